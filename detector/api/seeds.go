package api

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// apiSource is the source of the seeds that the API sets.
const apiSource = "api"

// seedsBody is the body of POST and DELETE: pseudonyms.
type seedsBody struct {
	Hosts []string `json:"hosts"`
}

func (a *API) getSeeds(w http.ResponseWriter, r *http.Request) error {
	return writeJSON(w, map[string]any{"seeds": a.listSeeds(r.Context())})
}

// listSeeds returns the seeds of all sources, and whether the last epoch knows
// the hosts.
func (a *API) listSeeds(ctx context.Context) []Seed {
	list := append([]Seed{}, a.detector.Seeds()...)
	e, _ := a.detector.Epoch()
	if e == nil {
		return list
	}
	var hosts []flow.Host
	for _, s := range list {
		hosts = append(hosts, s.Host)
		hosts = append(hosts, s.Others...)
	}
	found := a.findHosts(ctx, e, hosts)
	inGraph := func(h flow.Host) bool { return found[h.Pseudonym] }
	for i, s := range list {
		list[i].InGraph = inGraph(s.Host) || slices.ContainsFunc(s.Others, inGraph)
	}
	return list
}

func (a *API) postSeeds(w http.ResponseWriter, r *http.Request) error {
	return a.updateSeeds(w, r, func(old, given []wire.Seed) ([]wire.Seed, error) {
		known := keysOf(old)
		for _, s := range given {
			if key := keyOf(s); !known[key] {
				known[key], old = true, append(old, s)
			}
		}
		if len(old) > wire.MaxSeeds {
			return nil, &apiError{http.StatusRequestEntityTooLarge, fmt.Sprintf("%d seeds: want at most %d", len(old), wire.MaxSeeds)}
		}
		return old, nil
	})
}

func (a *API) deleteSeeds(w http.ResponseWriter, r *http.Request) error {
	return a.updateSeeds(w, r, func(old, given []wire.Seed) ([]wire.Seed, error) {
		known, gone := keysOf(old), keysOf(given)
		for _, s := range given {
			if !known[keyOf(s)] {
				return nil, &apiError{http.StatusNotFound, "seed " + s.Host.Pseudonym.Text(s.Generation) + " was not set by the API"}
			}
		}
		return slices.DeleteFunc(old, func(s wire.Seed) bool { return gone[keyOf(s)] }), nil
	})
}

// seedKey tells seeds apart: the shard may be unknown.
type seedKey struct {
	pseudonym  flow.Pseudonym
	generation flow.Generation
}

func keyOf(s wire.Seed) seedKey { return seedKey{s.Host.Pseudonym, s.Generation} }

func keysOf(seeds []wire.Seed) map[seedKey]bool {
	keys := make(map[seedKey]bool, len(seeds))
	for _, s := range seeds {
		keys[keyOf(s)] = true
	}
	return keys
}

// updateSeeds replaces the API's seeds by what change makes of them and of the
// hosts in the request, and answers with the list of all seeds.
func (a *API) updateSeeds(w http.ResponseWriter, r *http.Request, change func(old, given []wire.Seed) ([]wire.Seed, error)) error {
	given, err := a.readSeeds(r)
	if err != nil {
		return err
	}
	err = a.replaceSeeds(r, func(old []wire.Seed) ([]wire.Seed, error) { return change(old, given) })
	if err != nil {
		return err
	}
	return a.getSeeds(w, r)
}

// renameSeeds gives the API's seeds the names that they have since the keys rotated.
func (a *API) renameSeeds(r *http.Request, now map[wire.Name]wire.Name) error {
	return a.replaceSeeds(r, func(seeds []wire.Seed) ([]wire.Seed, error) {
		for i, s := range seeds {
			if n, ok := now[wire.Name{Pseudonym: s.Host.Pseudonym, Generation: s.Generation}]; ok {
				seeds[i].Host.Pseudonym, seeds[i].Generation = n.Pseudonym, n.Generation
			}
		}
		return seeds, nil
	})
}

// replaceSeeds writes into the log what change makes of the API's seeds, and into the program log
// who asked for it.
func (a *API) replaceSeeds(r *http.Request, change func(old []wire.Seed) ([]wire.Seed, error)) error {
	a.changeSeeds.Lock()
	defer a.changeSeeds.Unlock()
	seq, old, err := a.lastSeeds(r.Context())
	if err != nil {
		return err
	}
	next, err := change(slices.Clone(old))
	if err != nil || len(old)+len(next) == 0 {
		return err
	}
	err = a.append(r.Context(), seq, wire.Seeds{Source: apiSource, Hosts: next}, "the uploaded hosts were changed by a concurrent request; try again")
	if added, removed := missingIn(old, next), missingIn(next, old); err == nil && len(added)+len(removed) > 0 {
		a.logger.Info("seeds changed", "by", LoginOf(r).Name, "added", len(added), "removed", len(removed), "seeds", len(next),
			"hosts", slices.Concat(added, removed)[:min(len(added)+len(removed), loggedSeeds)])
	}
	return err
}

// loggedSeeds is how many hosts of a change the program log names.
const loggedSeeds = 10

// missingIn returns the pseudonyms of those seeds that a list lacks.
func missingIn(list, seeds []wire.Seed) (missing []string) {
	listed := keysOf(list)
	for _, s := range seeds {
		if !listed[keyOf(s)] {
			missing = append(missing, s.Host.Pseudonym.Text(s.Generation))
		}
	}
	return missing
}

// readSeeds reads the hosts of a request. The shard of a host that is not in
// the window stays 0; an epoch finds it by its pseudonym.
func (a *API) readSeeds(r *http.Request) ([]wire.Seed, error) {
	var body seedsBody
	decoder := json.NewDecoder(r.Body)
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&body); err != nil {
		var tooLarge *http.MaxBytesError
		if errors.As(err, &tooLarge) {
			return nil, err
		}
		return nil, &apiError{http.StatusBadRequest, `body: want {"hosts": ["p1.…", …]}: ` + err.Error()}
	}
	if len(body.Hosts) == 0 {
		return nil, &apiError{http.StatusBadRequest, "hosts: want at least one pseudonym"}
	}
	e, _ := a.detector.Epoch()
	seeds := make([]wire.Seed, len(body.Hosts))
	for i, text := range body.Hosts {
		p, g, err := flow.ParsePseudonym(text)
		if err != nil {
			return nil, &apiError{http.StatusBadRequest, err.Error()}
		}
		seeds[i] = wire.Seed{Host: flow.Host{Pseudonym: p}, Generation: g}
		if e != nil {
			if x, ok := e.View.FindPseudonym(p); ok {
				seeds[i].Host = e.View.Host(x)
			}
		}
	}
	return seeds, nil
}

// lastSeeds returns the API's seeds as the log has them. If it has dropped their message, or that
// is unreadable, they are those that the detector remembers.
func (a *API) lastSeeds(ctx context.Context) (seq uint64, seeds []wire.Seed, err error) {
	last, err := a.log.Last(ctx, wire.SeedsKey(apiSource))
	if err != nil {
		return 0, nil, err
	}
	if c, _ := wire.ReadControl(last.Message); c != nil {
		return last.Seq, c.(wire.Seeds).Hosts, nil
	}
	for _, s := range a.detector.Seeds() {
		if s.Source == apiSource {
			_, g, _ := flow.ParsePseudonym(s.Pseudonym) // it was made from one
			seeds = append(seeds, wire.Seed{Host: s.Host, Generation: g})
		}
	}
	return last.Seq, seeds, nil
}
