package api

import (
	"encoding/json"
	"errors"
	"fmt"
	"net/http"

	"github.com/flowhound/flowhound/federation/wire"
)

// Garden is the body of PUT /api/v1/garden.
type Garden struct {
	Walled []string `json:"walled"` // the pseudonyms of all customers who are in the walled garden now
}

// putGarden writes into the log who has entered or left the garden, if anybody has, and answers with their number.
func (a *API) putGarden(w http.ResponseWriter, r *http.Request) error {
	walled, err := readGarden(r)
	if err != nil {
		return err
	}
	if e, _ := a.detector.Epoch(); e == nil {
		return errNoEpoch
	}
	a.changeGarden.Lock()
	defer a.changeGarden.Unlock()
	last, err := a.catchUp(r.Context(), wire.GardenKey)
	if err != nil {
		return err
	}
	change := a.decided().known.GardenChange(walled)
	if change.Len() > 0 {
		if err := a.append(r.Context(), last, change, "the garden was changed at the same time; try again"); err != nil {
			return err
		}
	}
	return writeJSON(w, map[string]int{"changed": change.Len()})
}

// readGarden returns the hosts of a request. No error quotes the body, which may have a name or an address.
func readGarden(r *http.Request) ([]wire.Name, error) {
	var asked Garden
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&asked); errors.As(err, new(*http.MaxBytesError)) {
		return nil, err
	} else if err != nil {
		return nil, &apiError{http.StatusBadRequest, `body: want {"walled": ["p1.…"]}`}
	}
	if len(asked.Walled) > wire.MaxWalled {
		return nil, &apiError{http.StatusBadRequest, fmt.Sprintf("walled: want at most %d customers, got %d", wire.MaxWalled, len(asked.Walled))}
	}
	walled := make([]wire.Name, len(asked.Walled))
	for i, pseudonym := range asked.Walled {
		if walled[i].UnmarshalText([]byte(pseudonym)) != nil {
			return nil, errNoPseudonym
		}
	}
	return walled, nil
}
