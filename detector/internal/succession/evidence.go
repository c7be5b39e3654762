package succession

import (
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
)

// Proxies begin to scrape a site together, and keep returning to it. If their gateways change meanwhile, the times are
// those of a move. So a successor needs the evidence that any proposed server needs.

// UseBy returns how its clients use a server, some of which are known bots.
func (s *Server) UseBy(bots Clients) group.Use {
	traces := s.traces(bots)
	if len(traces) == 0 {
		return group.UseNotJudged
	}
	return traces.Use()
}

func (s *Server) traces(bots Clients) (traces serveruse.Traces) {
	for _, u := range s.Uses {
		if u.Trace == (serveruse.Trace{}) {
			continue
		}
		if _, isBot := bots[u.Client]; isBot {
			u.Trace.Facts |= serveruse.ByKnownBot
		}
		traces = append(traces, u.Trace)
	}
	return traces
}

// byEvidence returns what remains of a standing that follows from the times alone.
func (c *candidate) byEvidence(s Standing) Standing {
	use := c.UseBy(c.Bots)
	isMove := s == Successor || s.NeedsDecision()
	if !isMove || use.IsEvidence() || use == group.UseNotJudged {
		return s
	}
	hasCalledPerson := c.Before[c.Host].Standing.NeedsDecision() // only an answer ends that
	switch {
	case !hasCalledPerson && c.isYoung():
		return Pending
	case !hasCalledPerson && c.isScraped(use):
		return Unrelated
	case s == Successor || s == Unsure:
		return UnsureOfUse
	}
	return s
}

// isScraped reports whether the server is one more site of a proxy's buyers, and worth no person's time. If the flows
// hide the downloads, and the bots have left the listed servers, it may be their next one.
func (c *candidate) isScraped(use group.Use) bool {
	return c.traces(c.Bots).MayBeScraped() && (use == group.UseDownloads || !c.fromC2.hasEnded())
}
