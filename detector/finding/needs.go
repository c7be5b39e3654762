package finding

import (
	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Needs says what a customer's own traffic must have before a rule can match. Few customers have that, and only these
// are flagged: the rule judges no others, and between searches their links are not even frozen.
//
// Needs do not depend on other hosts or on earlier epochs. So they may be met in vain, but no finding waits for them.
type Needs struct {
	// Links returns how many such links a hit takes at least, 0 if they make none. It is not asked about an answered web
	// link without an access chain. Sent does the same for a link's bursts and skipped targets. Either may be nil.
	Links func(Glance) int
	Sent  func(Glance, *graph.Sent) int
	// Listing says that the rule judges every customer, and reads only the links to listed hosts.
	Listing bool
	// Family says that they count only while a family is confirmed. Such a rule judges every customer too, for a window
	// of files gets its families after its freeze.
	Family bool
}

// Glance is what a link shows by itself, before anything is known of its hosts.
type Glance struct {
	link  Link // without a window
	state *chain.State
}

// Glance returns what the link shows by itself, without its access chain.
func (l Link) Glance() Glance { return Glance{link: Link{raw: l.raw}} }

// Service is [Link.Service].
func (g Glance) Service() Service { return g.link.Service() }

// Flows is [Link.Flows].
func (g Glance) Flows() uint32 { return g.link.Flows() }

// IsSampled reports whether the link has a [Link.Rate].
func (g Glance) IsSampled() bool { return g.link.Rate() > 0 }

// SurePackets is [Link.SurePackets].
func (g Glance) SurePackets() uint64 { return g.link.SurePackets() }

// IsAnswered reports whether [Link.Reply] is [AnswerYes].
func (g Glance) IsAnswered() bool { return g.link.isAnswered() }

// MayBeIgnored reports whether the flows leave it open that the peer sent nothing, or nothing but refusals.
func (g Glance) MayBeIgnored() bool { return g.link.mayBeIgnored() }

// Chain is [Link.Chain].
func (g Glance) Chain() (chain.State, bool) {
	if g.state == nil || !g.state.Recurs() {
		return chain.State{}, false
	}
	return *g.state, true
}

// AnySkipped is the [Needs.Sent] of a rule for which one count of skipped targets may be enough.
func AnySkipped(_ Glance, sent *graph.Sent) int {
	if sent.Skipped == (flow.Skipped{}) {
		return 0
	}
	return 1
}

// AnyBurst returns the [Needs.Sent] of a rule for which one burst of some kind may be enough.
func AnyBurst(isOfKind func(*graph.Burst) bool) func(Glance, *graph.Sent) int {
	return func(_ Glance, sent *graph.Sent) int {
		for i := range sent.Bursts {
			if isOfKind(&sent.Bursts[i]) {
				return 1
			}
		}
		return 0
	}
}

// ScreenOf returns the screen that flags all customers who meet the needs of some rules. It is nil if a rule names none.
func ScreenOf(rules []Rule, families []Family) *graph.Screen {
	var all screen
	var name string
	for _, r := range rules {
		switch n := r.Needs; {
		case n == nil:
			return nil
		case n.Family && len(families) == 0:
		default:
			all.add(n)
			name += r.Name + " "
		}
	}
	return &graph.Screen{Name: name, Link: all.link, Sent: all.sent, Failures: severalFailures}
}

// screen has the functions of some [Needs].
type screen struct {
	ofLinks []func(Glance) int
	ofSent  []func(Glance, *graph.Sent) int
}

func (s *screen) add(n *Needs) {
	if n.Links != nil {
		s.ofLinks = append(s.ofLinks, n.Links)
	}
	if n.Sent != nil {
		s.ofSent = append(s.ofSent, n.Sent)
	}
}

func (s *screen) link(r *graph.Recurring) (least int) {
	g := Glance{Link{raw: &r.Outbound}, &r.State}
	for _, needed := range s.ofLinks {
		least = fewer(least, needed(g))
	}
	return least
}

func (s *screen) sent(sent *graph.Sent) (least int) {
	g := Glance{link: Link{raw: &sent.Outbound}}
	for _, needed := range s.ofSent {
		least = fewer(least, needed(g, sent))
	}
	return least
}

// fewer returns the lesser of two numbers of links, of which 0 stands for no number.
func fewer(a, b int) int {
	if a == 0 || b == 0 {
		return max(a, b)
	}
	return min(a, b)
}

// judges reports whether the rule is applied to a customer.
func (r *Rule) judges(isFlagged bool) bool {
	return isFlagged || r.Needs == nil || r.Needs.Listing || r.Needs.Family
}
