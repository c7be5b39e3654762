package report

import (
	"errors"
	"fmt"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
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
		if c.Last != nil && c.Last.Created.After(newest) {
			newest = c.Last.Created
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
