package report

import (
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
)

// excerpt is [Store.loadFor] for some customers alone, so that a page need not decode all the others.
func (d *Desk) excerpt(keys *keyring, names []string) (*state, error) {
	st := &state{State: notice.State{Customers: map[string]*notice.Customer{}}}
	file, err := os.Open(d.store.path(stateName))
	if errors.Is(err, fs.ErrNotExist) {
		return st, nil
	}
	if err != nil {
		return nil, err
	}
	defer file.Close()
	x, err := d.indexOf(file)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", file.Name(), err)
	}
	isWanted := map[string]bool{}
	for _, name := range names {
		if keys.newestIfKnown(name) != "" {
			isWanted[keys.inGeneration(name, x.generation)] = true
		}
	}
	for i := range x.entries {
		e := &x.entries[i]
		if !isWanted[e.name] {
			continue
		}
		if st.Customers[e.name], err = e.customer(file); err != nil {
			return nil, fmt.Errorf("%s: %w", file.Name(), err)
		}
	}
	st.Keys = x.keys
	_, err = keys.adopt(st)
	return st, err
}
