package api

import (
	"net/http"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// defaultPeers and maxPeers bound the peers that a host is explained with.
const (
	defaultPeers = 20
	maxPeers     = 10_000
)

// Host is the answer of /api/v1/hosts/{pseudonym}: all that an epoch knows of a
// host. One that has left the window, but is remembered in a case, has no links and
// no numbers.
type Host struct {
	Pseudonym string `json:"pseudonym"`
	// ListedAs is the subscriber under which the lists and cases have the findings of this address.
	ListedAs string     `json:"listed_as,omitempty"`
	Slice    flow.Slice `json:"slice"`
	Case     uint32     `json:"case"`             // that it is in, or was in last; 0 for none
	Left     time.Time  `json:"left,omitzero"`    // when it was in that case last, if it left
	Victim   bool       `json:"victim,omitempty"` // the others of that case attack it
	Gain     float64    `json:"gain"`             // of its most significant group
	Score    float64    `json:"score"`            // the former name of Gain
	// BotScore is from 0 to 100, and Findings are its parts, the heaviest first. List is infected,
	// watch, or "" at a score of 0.
	BotScore int          `json:"bot_score"`
	List     string       `json:"list"`
	Findings []score.Part `json:"findings"`
	// Convicting counts the first Findings, each of which justifies a notice. The others are hints.
	Convicting int `json:"convicting,omitempty"`
	// HasEvidence is [score.HasEvidence] of the Findings. Without it no notice is sent.
	HasEvidence bool `json:"has_evidence,omitempty"`
	Standing
	Joined []JoinedCase `json:"joined,omitempty"` // the cases of its findings
	// Withdrawn are its findings that do not count, and Dismissals those in force, with or without a finding.
	Withdrawn  []WithdrawnFinding `json:"withdrawn,omitempty"`
	Dismissals []Dismissal        `json:"dismissals,omitempty"`
	// Cleanup is its latest one, and BeforeCleanup are the findings that do not count because of it.
	Cleanup       *Cleanup     `json:"cleanup,omitempty"`
	BeforeCleanup []score.Part `json:"before_cleanup,omitempty"`
	// PastCleanups are the earlier and the undone ones, the latest first.
	PastCleanups []Cleanup `json:"past_cleanups,omitempty"`
	// Outside says that it has traffic, and is outside the customer prefixes; false if none are known.
	Outside bool `json:"outside,omitempty"`
	// Customer says that it is within the customer prefixes; false if none are known.
	Customer bool `json:"customer,omitempty"`
	// Ranks are multiples of the average; a share is that of the hosts with a
	// rank at least as high.
	ClientRank  float64 `json:"client_rank"`
	ServerRank  float64 `json:"server_rank"`
	ClientShare float64 `json:"client_share"`
	ServerShare float64 `json:"server_share"`
	// Ranks from the seeds, null when there are none.
	SeededClientRank *float64     `json:"seeded_client_rank"`
	SeededServerRank *float64     `json:"seeded_server_rank"`
	Seed             bool         `json:"seed"`
	Feeds            []string     `json:"feeds,omitempty"` // the lists that have it, if it is a seed
	Out              uint32       `json:"out"`             // links to others
	In               uint32       `json:"in"`
	Suspect          *SuspectHost `json:"suspect"` // null if it is none
	Beats            []HostBeat   `json:"beats"`   // the surest first
	PeersTotal       int          `json:"peers_total"`
	Peers            []Peer       `json:"peers"`
	// Services sum up the traffic with its first 50,000 peers. A detector of an older release has none.
	Services []HostService `json:"services,omitempty"`
}

// JoinedCase says when a host joined a case.
type JoinedCase struct {
	Case uint32    `json:"case"`
	Time time.Time `json:"time"`
}

// SuspectHost is what is known of a host because it is a suspect.
type SuspectHost struct {
	Place    int         `json:"place"`          // among the suspects, from 1
	Since    time.Time   `json:"since,omitzero"` // when it joined the case
	Group    epoch.Group `json:"cluster"`
	Evidence []string    `json:"evidence"`
}

// Peer is a host that has a link with the one that is explained.
type Peer struct {
	Pseudonym string    `json:"pseudonym"`
	BotScore  int       `json:"bot_score"`
	Gain      float64   `json:"gain"`  // of its most significant group
	Score     float64   `json:"score"` // the former name of Gain
	Suspect   bool      `json:"suspect"`
	SameGroup bool      `json:"same_cluster"`
	Seed      bool      `json:"seed"`
	Feeds     []string  `json:"feeds,omitempty"` // the lists that have it, if it is a seed
	Out       bool      `json:"out"`             // it was sent to
	In        bool      `json:"in"`              // it sent
	Answered  bool      `json:"answered"`        // or the exporter cannot tell
	LastSeen  time.Time `json:"last_seen"`       // end of the slice
	Flows     uint32    `json:"flows"`
	Bytes     uint64    `json:"bytes"`
	Port      uint16    `json:"port"`
	Proto     uint8     `json:"proto"`
}

func (a *API) getHost(w http.ResponseWriter, r *http.Request) error {
	p, _, err := flow.ParsePseudonym(r.PathValue("pseudonym"))
	if err != nil {
		return &apiError{http.StatusBadRequest, err.Error()}
	}
	limit, err := intParam(r, "peers", defaultPeers, 0, maxPeers)
	if err != nil {
		return err
	}
	e, _ := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	x, isHere := e.View.FindPseudonym(p)
	if isHere && e.View.Owns(x) {
		return a.explainWhole(r.Context(), e, x, limit).write(w)
	}
	candidates := otherMembers(e)
	if isHere {
		candidates = ownerFirst(e, x)
	}
	elsewhere, err := a.askForHost(r.Context(), candidates, r.PathValue("pseudonym"), limit)
	if elsewhere != nil {
		return elsewhere.write(w)
	}
	if err != nil && (isHere || isInGroup(e, p)) { // it must not look like a host that has left the window
		return err
	}
	h := Host{Pseudonym: r.PathValue("pseudonym"), Slice: e.Slice, Beats: []HostBeat{}, Peers: []Peer{}}
	h.findCase(a, e, p)
	h.setScore(a, e, p)
	if isCleared := len(h.Withdrawn)+len(h.Dismissals) > 0 || h.Cleanup != nil; h.Case > 0 || h.State != "" || isCleared {
		return writeJSON(w, h)
	}
	if err != nil {
		return err
	}
	return &apiError{http.StatusNotFound, "host " + r.PathValue("pseudonym") + " is not in the window"}
}

// isInGroup reports whether a host is in a group of an epoch. All members know that.
func isInGroup(e *epoch.Epoch, p flow.Pseudonym) bool {
	for i := range e.Groups {
		members := e.Groups[i].Members
		for k := range members {
			if members[k].Host.Pseudonym == p {
				return true
			}
		}
	}
	return false
}

// findCase says which case the host is in, or was in last.
func (h *Host) findCase(a *API, e *epoch.Epoch, p flow.Pseudonym) {
	in, left := a.detector.Cases().Of(p)
	if subscriber, kinds := a.detector.Scores().ListedAs(p); in == nil && kinds != nil {
		p = subscriber.Pseudonym
		in, left = a.detector.Cases().Of(p)
	}
	if in != nil {
		h.Case, h.Victim = in.Number, in.ActsAs(cases.Member{Host: flow.Host{Pseudonym: p}}) == finding.Victim
	}
	if left > 0 {
		h.Left = e.End(left)
	}
}

// setScore sets the bot score, its parts, the standing, and what does not count.
func (h *Host) setScore(a *API, e *epoch.Epoch, p flow.Pseudonym) {
	all := a.customers()
	c := all.of(p)
	h.BotScore, h.List, h.Findings, h.Standing = c.Score, c.List(), append([]score.Part{}, c.Parts...), c.Standing
	h.HasEvidence = score.HasEvidence(h.Findings)
	h.Withdrawn = all.withdrawnOf(all.known.Name(cases.Member{Host: flow.Host{Pseudonym: p}}).Host.Pseudonym)
	h.Dismissals = newDismissals(e, all.known, all.dismissalsOf(p))
	customer := p
	if subscriber, kinds := all.lists.ListedAs(p); kinds != nil {
		h.ListedAs = subscriber.Pseudonym.Text(subscriber.Generation)
		customer = subscriber.Pseudonym
	}
	if cleanup, isCleaned := all.known.CleanupOf(customer); isCleaned {
		h.Cleanup = new(newCleanup(cleanup))
		h.BeforeCleanup = all.lists.BeforeCleanup(cleanup.Host.Pseudonym)
	}
	h.PastCleanups = all.pastCleanupsOf(customer)
	for _, part := range c.Parts {
		if part.Convicts() {
			h.Convicting++
		}
		if x := all.known.Find(part.Case); x != nil {
			h.Joined = append(h.Joined, JoinedCase{x.Number, e.End(x.Joined(c.Host))})
		}
	}
}

// explain says everything that an epoch knows of a host, with its strongest
// peers: those of its group first, then by gain. This member owns the host, and links are those of all.
func (a *API) explain(e *epoch.Epoch, x graph.Vertex, links hostPart) Host {
	h := Host{
		Pseudonym: e.Pseudonym(x), Slice: e.Slice, Gain: e.Score(x), Score: e.Score(x),
		Seed: e.IsSeed(x), Feeds: e.Feeds(e.View.Host(x)),
	}
	h.findCase(a, e, e.View.Host(x).Pseudonym)
	h.setScore(a, e, e.View.Host(x).Pseudonym)
	h.ClientRank, h.ServerRank = e.Multiples(x)
	h.ClientShare, h.ServerShare = e.Shares(x)
	h.Out, h.In = links.Out, links.In
	if client, server, ok := e.SeededMultiples(x); ok {
		h.SeededClientRank, h.SeededServerRank = &client, &server
	}
	if i, ok := e.Place(x); ok {
		annotated := a.detector.Cases().Annotate(&e.Result, e.Suspects[i])
		e.AddEvidence(annotated)
		s := annotated[0]
		h.Suspect = &SuspectHost{Place: i + 1, Since: s.Since, Group: e.Group(s.Group), Evidence: s.Evidence}
	}
	h.Customer = e.View.Has(x, graph.Customer)
	h.Beats = beats(e.View.Host(x), links.Pairs)
	h.Services = services(e, links.Pairs)
	h.PeersTotal = int(links.Peers)
	h.Peers = make([]Peer, len(links.Strongest))
	lists := a.detector.Scores()
	h.Outside = lists.CustomersKnown && !h.Customer
	for i, p := range links.Strongest {
		h.Peers[i] = p.Peer
		h.Peers[i].BotScore = lists.Of(p.Host.Pseudonym).Score
	}
	return h
}
