package shared

import (
	"math"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/bruteforce"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/finding/spam"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// isAttack reports whether a link of a known bot leads to one of its victims. Bots of one botnet share these too.
func (n *node) isAttack(x graph.Vertex, l finding.Link) bool {
	return slices.ContainsFunc(n.bots[x].attacks, func(f finding.Finding) bool {
		switch {
		case f.Kind == flood.Rule.Name:
			return flood.MayBeVictim(n.Window, x, l)
		case f.Kind == spam.Rule.Name:
			return graph.IsSMTP(l.Service().Port)
		case f.Kind == bruteforce.Rule.Name:
			return isOnService(&f, l)
		}
		// Mirai scans TCP 23, and its C2 server listens there too.
		isSampledSession := l.Rate() > 0 && l.Handshake() == finding.AnswerNo
		isHeld := l.Reply() == finding.AnswerYes && (lasts(l) || isSampledSession)
		return !isHeld && isOnService(&f, l)
	})
}

// raid returns the flood of a known bot's finding. The bot may be nil.
func (bot *knownBot) raid() raid {
	if bot == nil {
		return raid{}
	}
	for _, f := range bot.attacks {
		if f.Kind == flood.Rule.Name {
			return raid{f.Target, f.Slice}
		}
	}
	return raid{}
}

// isOnService reports whether a link uses the service that a scan or a brute-force attack is aimed at.
func isOnService(f *finding.Finding, l finding.Link) bool {
	if f.Flow.Known() {
		return l.Service() == finding.Service{Proto: f.Flow.Proto, Port: f.Flow.DstPort}
	}
	return f.Key == l.Service().String()
}

// history has the times of a known bot that [node.beganWithAttack] needs. They are zero if they are not known.
type history struct{ online, attack time.Time }

// historyOf returns when a customer was first seen, and when its attack was.
func (n *node) historyOf(x graph.Vertex) (h history) {
	bot, links := n.bots[x], n.Links(x)
	if bot == nil || len(bot.attacks) == 0 || n.End == nil {
		return h
	}
	online, attack := flow.Slice(math.MaxUint32), flow.Slice(math.MaxUint32)
	for l := range links.All() {
		online = min(online, l.First())
		if l.First() < attack && n.isAttack(x, l) {
			attack = l.First()
		}
	}
	if attack == math.MaxUint32 {
		return h
	}
	return history{online: n.End(online), attack: n.End(attack)}
}

// beganWithAttack reports whether a link began within an hour of the attack. All links begin together at the start
// of the window, and when an address gets a new holder, which says nothing.
func (n *node) beganWithAttack(h history, use serverUse) bool {
	if h.attack.IsZero() || use.began == 0 {
		return false
	}
	began := n.End(use.began)
	wasOnline := began.Sub(h.online) >= time.Hour
	return wasOnline && h.attack.Sub(began).Abs() < time.Hour
}
