package inbox

import (
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/phrase"
)

// Names reports whether a text is the name of a subscriber. It may be nil.
type Names func(string) bool

// withheld stands for the name of a file or a folder that must not leave the collector.
const withheld = "(name withheld)"

// Shown returns a path without the names in it that have an address or a subscriber's name. Desks and
// reporters name files after the customer.
func (isName Names) Shown(path string) string {
	parts := strings.Split(path, string(filepath.Separator))
	for i, name := range parts {
		if wire.CheckRemark(name) != nil || strings.Contains(name, "@") || isName.isWithin(name) {
			parts[i] = withheld
		}
	}
	return strings.Join(parts, string(filepath.Separator))
}

// isWithin reports whether a text has a name.
func (isName Names) isWithin(text string) bool {
	identifies := func(p phrase.Phrase) bool { return !p.IsOrdinary() && isName(p.Text) }
	return isName != nil && slices.ContainsFunc(phrase.All(text), identifies)
}
