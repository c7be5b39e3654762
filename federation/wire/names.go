package wire

import "github.com/flowhound/flowhound/internal/flow"

// Names tells the pseudonyms that hosts of cases have after a rotation of the keys,
// by those that they had before. The key holder makes it: nobody else can.
type Names struct {
	Now map[Name]Name `json:"now"`
}

// Message implements Control.
func (n Names) Message() Message { return encode(namesKey, n) }

// valid reports whether every name is of a later generation than the one before it, and each
// pseudonym of one generation only, so that no chain of them has no end.
func (n Names) valid() bool {
	generations := make(map[flow.Pseudonym]flow.Generation, 2*len(n.Now))
	for before, now := range n.Now {
		if now.Generation <= before.Generation {
			return false
		}
		for _, name := range [...]Name{before, now} {
			if g, known := generations[name.Pseudonym]; known && g != name.Generation {
				return false
			}
			generations[name.Pseudonym] = name.Generation
		}
	}
	return len(n.Now) <= MaxNames
}

// Name is a pseudonym and the key generation that made it.
type Name struct {
	Pseudonym  flow.Pseudonym
	Generation flow.Generation
}

// MarshalText returns the printed pseudonym.
func (n Name) MarshalText() ([]byte, error) { return []byte(n.Pseudonym.Text(n.Generation)), nil }

// UnmarshalText reads a printed pseudonym.
func (n *Name) UnmarshalText(text []byte) (err error) {
	n.Pseudonym, n.Generation, err = flow.ParsePseudonym(string(text))
	return err
}
