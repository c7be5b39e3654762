package api

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Every member of a ring has all groups and suspects, but only a part of the ranks and links: see
// [graph.View.InRing]. For the rest it asks the others:
//
//	scores CLOSE SHARD      its lines of /api/v1/scores, each after its [lineKey]
//	links CLOSE SHARD       its lines of /api/v1/links, likewise
//	host PSEUDONYM PEERS    a [hostAnswer], nothing unless it owns the host
//	peers PSEUDONYM PEERS CLOSE DIVISION
//	                        its [hostPart]; the owner of the host asks this
//	contacts CASE DIVISION  its [casePart]
//	find NAMES              those of the hosts that it has; each name is 16 bytes
//
// One who is to be stopped is told to leave the ring.
const (
	askShard    = "%s %d %d"
	askHost     = "host %s %d"
	askPeers    = "peers %s %d %d %d"
	askContacts = "contacts %d %d"
	askFind     = "find "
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
	if names, ok := bytes.CutPrefix(question, []byte(askFind)); ok {
		return a.answerFind(names, w)
	}
	var name string
	var at uint64
	var shard flow.Shard
	if n, _ := fmt.Sscanf(string(question), askShard, &name, &at, &shard); n == 3 {
		return a.answerShard(ctx, name, at, shard, w)
	}
	var pseudonym string
	var peers int
	if n, _ := fmt.Sscanf(string(question), askHost, &pseudonym, &peers); n == 2 {
		return a.answerHost(ctx, pseudonym, peers, w)
	}
	var division uint32
	if n, _ := fmt.Sscanf(string(question), askPeers, &pseudonym, &peers, &at, &division); n == 4 {
		return a.answerPeers(ctx, pseudonym, peers, at, division, w)
	}
	var number uint32
	if n, _ := fmt.Sscanf(string(question), askContacts, &number, &division); n == 2 {
		return a.answerContacts(number, division, w)
	}
	return errors.New("this release does not support the query")
}
