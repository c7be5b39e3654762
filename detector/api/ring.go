package api

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Every member of a ring has all groups and suspects, but only a part of the ranks and links: see
// [graph.View.InRing]. For the rest it asks the others:
//
//	scores CLOSE SHARD      its lines of /api/v1/scores, each after its [lineKey]
//	links CLOSE SHARD       its lines of /api/v1/links, likewise
//	host PSEUDONYM PEERS    the answer of /api/v1/hosts, nothing if it is another's host
//	contacts CASE           the contacts of its hosts in a case, by pseudonym
//
// One who is to be stopped is told to leave the ring.
const (
	askShard    = "%s %d %d"
	askHost     = "host %s %d"
	askContacts = "contacts %d"
	askLeave    = "leave"
)

// Member is a detector of the ring.
type Member struct {
	Name    string     `json:"name"`
	Address string     `json:"address"` // where the others reach it
	Shards  int        `json:"shards"`  // that it owned when the newest slice with a result was ranked
	Hosts   int        `json:"hosts"`   // of its own in the newest epoch
	Slice   flow.Slice `json:"slice"`   // the newest that it ranked
	Heard   time.Time  `json:"heard"`   // when it greeted last, zero if it is silent
	Reaches []string   `json:"reaches"` // the members that answer it
	// Missed is since when the ring goes on without it, or soon will, zero if it takes part;
	// Why says the reason and what to do.
	Missed time.Time `json:"missed,omitzero"`
	Why    string    `json:"why,omitempty"`
}

// Members is the answer of /api/v1/members: those that rank the newest epoch, greet now
// or are missed, by name. A detector that is alone has none.
type Members struct {
	Members []Member `json:"members"`
}

func (a *API) getMembers(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, Members{append([]Member{}, a.detector.Members()...)})
}

// postDrain lets a member leave the ring. It owns nothing once the others have ranked a
// slice without it.
func (a *API) postDrain(w http.ResponseWriter, r *http.Request) error {
	name, all := r.PathValue("name"), a.detector.Members()
	at := slices.IndexFunc(all, func(m Member) bool { return m.Name == name && !m.Heard.IsZero() })
	switch {
	case at < 0:
		return &apiError{http.StatusNotFound, "no detector " + strconv.Quote(name) + " is reachable"}
	case !slices.ContainsFunc(all, func(m Member) bool { return m.Name != name && !m.Heard.IsZero() && m.Missed.IsZero() }):
		return &apiError{http.StatusConflict, "no other detector is reachable to take over the shards of " + name}
	}
	if _, err := a.ask(r.Context(), wire.Member{Name: name, Address: all[at].Address}, 0, askLeave); err != nil {
		return &apiError{http.StatusServiceUnavailable, "detector " + name + " does not answer"}
	}
	return writeJSON(w, all[at])
}

// Answer answers the question of another member.
func (a *API) Answer(ctx context.Context, question []byte, w io.Writer) error {
	if string(question) == askLeave {
		a.detector.Leave()
		return nil
	}
	var name string
	var at uint64
	var shard flow.Shard
	if n, _ := fmt.Sscanf(string(question), askShard, &name, &at, &shard); n == 3 {
		return a.answerShard(ctx, name, at, shard, w)
	}
	var pseudonym string
	var peers int
	if n, _ := fmt.Sscanf(string(question), askHost, &pseudonym, &peers); n == 2 && peers >= 0 {
		return a.answerHost(pseudonym, peers, w)
	}
	var number uint32
	if n, _ := fmt.Sscanf(string(question), askContacts, &number); n == 1 {
		return a.answerContacts(number, w)
	}
	return errors.New("this release does not support the query")
}

func (a *API) answerHost(pseudonym string, peers int, w io.Writer) error {
	p, _, err := flow.ParsePseudonym(pseudonym)
	e, _ := a.detector.Epoch()
	if err != nil || e == nil {
		return errors.Join(err, errNoEpoch)
	}
	if x, ok := e.View.FindPseudonym(p); ok && e.View.Owned(e.View.ShardOf(x)) {
		return json.NewEncoder(w).Encode(a.explain(e, x, peers))
	}
	return nil
}

// askForHost asks the other members for a host. An error says who does not answer, if
// none of the others has it.
func (a *API) askForHost(ctx context.Context, e *epoch.Epoch, pseudonym string, peers int) (answer []byte, err error) {
	for i, m := range e.Ring.Members {
		if i == e.Ring.Self {
			continue
		}
		answer, failure := a.ask(ctx, m, maxHostBytes, askHost, pseudonym, peers)
		if failure == nil && len(answer) > 0 {
			return bytes.TrimSpace(answer), nil
		}
		if failure != nil {
			err = &apiError{http.StatusServiceUnavailable, "detector " + m.Name + " does not answer, and no other detector has the host"}
		}
	}
	return nil, err
}
