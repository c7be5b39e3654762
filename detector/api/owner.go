package api

import (
	"bytes"
	"context"
	"encoding/gob"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"slices"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The owner of a host explains it, for only it has the ranks. It has all links of a customer. For those of
// an outside host it asks the other members that have the host.

// partTimeout is shorter than askTimeout, so that an owner can still say who does not answer.
const partTimeout = askTimeout / 2

// hostAnswer is what the owner of a host says of it. It has one of the two fields.
type hostAnswer struct {
	Host  json.RawMessage `json:"host,omitempty"`  // a [Host]
	Error string          `json:"error,omitempty"` // why there is none
}

// write answers a request with the host.
func (h *hostAnswer) write(w http.ResponseWriter) error {
	if h.Error != "" {
		return &apiError{http.StatusServiceUnavailable, h.Error}
	}
	return writeJSON(w, h.Host)
}

// explainWhole explains a host that this member owns, with the links of all members.
func (a *API) explainWhole(ctx context.Context, e *epoch.Epoch, x graph.Vertex, limit int) *hostAnswer {
	ctx, cancel := context.WithTimeout(ctx, partTimeout)
	defer cancel()
	theirs, silent := askAll(otherHolders(e, x), func(m wire.Member) (hostPart, error) {
		part, err := askFor[hostPart](ctx, a, m, maxHostBytes, askPeers, e.Pseudonym(x), limit, e.Close, divisionOf(e))
		if err != nil {
			return part, err
		}
		return part, part.check(limit)
	})
	if len(silent) > 0 {
		return &hostAnswer{Error: "detector " + silent[0] + " does not answer, and has some links of the host"}
	}
	links := newHostPart(e, x, limit)
	for _, part := range theirs {
		links.add(part, limit)
	}
	host, err := json.Marshal(a.explain(e, x, links))
	if err != nil {
		return &hostAnswer{Error: "encode the host: " + err.Error()}
	}
	return &hostAnswer{Host: host}
}

// otherHolders returns the other members that may hold links of a host.
func otherHolders(e *epoch.Epoch, x graph.Vertex) (holders []wire.Member) {
	mirrors := e.View.Mirrors()
	at, isMirrored := slices.BinarySearch(mirrors.Hosts, x)
	if !isMirrored {
		return nil
	}
	for member, places := range mirrors.Hear {
		if _, holds := slices.BinarySearch(places, uint32(at)); holds {
			holders = append(holders, e.Ring.Members[member])
		}
	}
	return holders
}

// ownerFirst returns the other members, beginning with the one that owns a host. Another may own it in
// the next epoch.
func ownerFirst(e *epoch.Epoch, x graph.Vertex) []wire.Member {
	owner := e.Ring.Members[e.View.Owner(x)]
	rest := slices.DeleteFunc(otherMembers(e), func(m wire.Member) bool { return m == owner })
	return slices.Insert(rest, 0, owner)
}

// askForHost asks some members for a host, until one owns it. If none does, the answer is nil, and an
// error says who does not answer.
func (a *API) askForHost(ctx context.Context, members []wire.Member, pseudonym string, peers int) (_ *hostAnswer, err error) {
	for _, m := range members {
		answer, failure := a.askOwner(ctx, m, pseudonym, peers)
		if answer != nil {
			return answer, nil
		}
		if failure != nil && err == nil {
			err = &apiError{http.StatusServiceUnavailable, "detector " + m.Name + " does not answer, and no other detector can explain the host"}
		}
	}
	return nil, err
}

// askOwner returns what a member says of a host, nil if it does not own it.
func (a *API) askOwner(ctx context.Context, m wire.Member, pseudonym string, peers int) (*hostAnswer, error) {
	b, err := a.ask(ctx, m, maxHostBytes, askHost, pseudonym, peers)
	if err != nil || len(b) == 0 {
		return nil, err
	}
	answer := new(hostAnswer)
	if err := json.Unmarshal(b, answer); err != nil {
		return nil, err
	}
	if hasHost := bytes.HasPrefix(answer.Host, []byte("{")); !hasHost && answer.Error == "" {
		return nil, errors.New("an answer with neither a host nor an error")
	}
	return answer, nil
}

// answerHost explains a host to another member, if this one owns it.
func (a *API) answerHost(ctx context.Context, pseudonym string, peers int, w io.Writer) error {
	p, err := parseHostQuestion(pseudonym, peers)
	if err != nil {
		return err
	}
	e, _ := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	if x, ok := e.View.FindPseudonym(p); ok && e.View.Owns(x) {
		return json.NewEncoder(w).Encode(a.explainWhole(ctx, e, x, peers))
	}
	return nil
}

// answerPeers tells the owner of a host this member's part of its links, in the epoch of a Close or a later one.
func (a *API) answerPeers(ctx context.Context, pseudonym string, peers int, at uint64, division uint32, w io.Writer) error {
	p, err := parseHostQuestion(pseudonym, peers)
	if err != nil {
		return err
	}
	e, err := a.awaitEpoch(ctx, at)
	if err != nil {
		return err
	}
	if divisionOf(e) != division {
		return errDivision
	}
	var part hostPart
	if x, ok := e.View.FindPseudonym(p); ok {
		part = newHostPart(e, x, peers)
	}
	return gob.NewEncoder(w).Encode(part)
}

// parseHostQuestion checks the arguments of a question about a host.
func parseHostQuestion(pseudonym string, peers int) (flow.Pseudonym, error) {
	if peers < 0 || peers > maxPeers {
		return flow.Pseudonym{}, fmt.Errorf("%d peers: want 0 to %d", peers, maxPeers)
	}
	p, _, err := flow.ParsePseudonym(pseudonym)
	return p, err
}
