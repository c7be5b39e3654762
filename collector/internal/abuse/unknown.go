package abuse

import (
	"errors"
	"fmt"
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
