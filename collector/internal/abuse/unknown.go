package abuse

import (
	"errors"
	"fmt"
	"strings"
)

// A type that its format defines, and that is no bot, is skipped. Any other type may be a new name for a bot. So
// its rows are left unread, and the operator is told.

var errUnknownType = errors.New("a type that is not known, and may be about bots: handle those rows yourself, or give them a type such as bot")

// unknownTypes returns an error if rows were left unread for their type. The other rows count.
func (d *document) unknownTypes() error {
	lines := d.faults[unknownType]
	if lines.count == 0 {
		return nil
	}
	return fmt.Errorf("%w (%d in all, first in line %d)", errUnknownType, lines.count, lines.first)
}

// claimsOf returns the claim of each type of a format, as [KeyOf] spells it.
func claimsOf(types map[Claim]string) map[string]Claim {
	all := map[string]Claim{}
	for claim, list := range types {
		for name := range strings.FieldsSeq(list) {
			all[KeyOf(name)] = claim
		}
	}
	return all
}

// isDefinedAsNoBot reports whether some format defines a type, and not for bots. The tables of CERTs borrow them.
func isDefinedAsNoBot(kind string) bool {
	key := KeyOf(kind)
	for _, claims := range []map[string]Claim{intelMQClaims, xarfClaims, ideaClaims, n6Claims, cymruClaims} {
		if claim, isDefined := claims[key]; isDefined {
			return claim < Infected
		}
	}
	return false
}
