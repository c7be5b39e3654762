package report

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

// Changed returns the time of the newest epoch or event that the store in a directory knows. It fails
// if the service could not go on with that store and these keys.
func Changed(dir string, keys *pseudonym.Keys) (time.Time, error) {
	path := Store(dir).path(stateName)
	text, err := os.ReadFile(path)
	if err != nil {
		return time.Time{}, err
	}
	st, err := parseState(text)
	if err == nil {
		err = checkKeys(st, keys)
	}
	if err != nil {
		return time.Time{}, fmt.Errorf("%s: %w", path, err)
	}
	newest := st.Clock.End
	for _, c := range st.Customers {
		for _, in := range c.Incidents {
			if in.Last != nil && in.Last.Created.After(newest) {
				newest = in.Last.Created
			}
		}
	}
	return newest, nil
}

// checkKeys fails if a state has pseudonyms that the keys cannot have made.
func checkKeys(st *state, keys *pseudonym.Keys) error {
	if st.Keys != keys.Fingerprint() {
		return errors.New("it belongs to another key file")
	}
	ring, err := newKeyring(keys)
	if err != nil {
		return err
	}
	if _, err := ring.adopt(st); err != nil {
		return errors.New("it needs a generation that the key file lacks")
	}
	return nil
}

// Needs reports whether the store in dir would lose tickets or events if a key generation were erased.
// A store that is missing, or that the keys cannot read anyway, needs nothing.
func Needs(dir string, keys *pseudonym.Keys, g flow.Generation) bool {
	lostWithout := func(erased flow.Generation) int {
		text, errRead := os.ReadFile(Store(dir).path(stateName))
		st, errParse := parseState(text)
		ring, errKeys := newKeyring(keys)
		if errors.Join(errRead, errParse, errKeys) != nil {
			return 0
		}
		delete(ring.permuters, erased)
		dropped, _ := ring.adopt(st) // it drops nothing of another key file
		return dropped
	}
	const none = 0
	return lostWithout(g) > lostWithout(none)
}
