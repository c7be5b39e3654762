package graph

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// Period is the slices from From to To, both included.
type Period struct{ From, To flow.Slice }

// HasBegin reports whether a link is known to have begun in the period. One whose first slice is the window's oldest
// may be much older.
func (p Period) HasBegin(first, oldest flow.Slice) bool {
	return first > oldest && p.From <= first && first <= p.To
}

// WebLinkBegan returns the first slice of a web link, which may be a visit. It is 0 unless that is in the client's period
// in [Choice.Dated].
func (a *Activity) WebLinkBegan(client Vertex, server flow.Host) flow.Slice {
	return a.extraOf(client).webBegins[server]
}

// webBeginsOf returns what [Activity.WebLinkBegan] tells of a host, by server.
func (in *gatherer) webBeginsOf(x Vertex) map[flow.Host]flow.Slice {
	if len(in.dated) == 0 {
		return nil
	}
	period, isDated := in.dated[in.view.Host(x).Pseudonym]
	if !isDated || period.To < in.graph.oldest {
		return nil
	}
	begins := map[flow.Host]flow.Slice{}
	for f := range in.pairsOf(x, func(_ int, p Peer) bool { return p.Layer() == Web }) {
		if first := f.pair().first(in.graph.oldest); period.HasBegin(first, in.graph.oldest) {
			begins[in.view.Host(f.peer.Vertex())] = first
		}
	}
	return begins
}

// withoutWalled removes the chains that began while their caller was walled: a captive portal's clients beacon to it.
func (in *gatherer) withoutWalled(chains []Chain, walled map[flow.Pseudonym]Period) []Chain {
	if len(walled) == 0 {
		return chains
	}
	return slices.DeleteFunc(chains, func(c Chain) bool {
		stay, wasWalled := walled[in.view.Host(c.Caller).Pseudonym]
		if !wasWalled || stay.To < in.graph.oldest {
			return false
		}
		beganWalled := false
		for f := range in.pairsOf(c.Caller, func(_ int, p Peer) bool { return p.Vertex() == c.Server }) {
			beganWalled = stay.HasBegin(f.pair().first(in.graph.oldest), in.graph.oldest)
		}
		return beganWalled
	})
}
