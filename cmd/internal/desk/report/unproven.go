package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// sameEpisode is within which time two flows of one kind of finding at one subscriber need only one notice.
const sameEpisode = time.Hour

// unproven is a finding whose flow names nobody: no record proves its holder, or the table disputes it.
type unproven struct {
	listed   string // the pseudonym of the host that has it on the list
	botScore int
	score.Part
}

// holding returns who held the source of a finding's flow.
func (h hindsight) holding(name string, p score.Part) subscribers.Holding {
	return h.table.Holder(h.keys.address(cmp.Or(p.Flow.Public, name)), p.Flow.Proto, p.Flow.SrcPort, p.Flow.Time)
}

// isEvidence reports whether a notice may name the holder that the table has for the flow of a finding.
func (h hindsight) isEvidence(name string, p score.Part, a holder.Answer) bool {
	if a.Verdict != holder.Unconfirmed {
		return a.Verdict == holder.Confirmed
	}
	held := h.holding(name, p)
	return held.Assumed && !h.now.Before(held.Due)
}

// fileUnproven gives findings to their addresses, as without accounting, once no proof is expected any
// more. It leaves out those for which a subscriber gets a notice anyway.
func (h hindsight) fileUnproven(v *notice.View, findings []unproven) {
	findings = slices.DeleteFunc(findings, func(u unproven) bool { return !h.needsOwnNotice(v, u) })
	for _, u := range findings {
		if owner := h.holding(u.listed, u.Part).Subscriber; !owner.IsZero() {
			withdraw(v, h.keys.name(owner), u.Part)
		}
		address, p := u.listed, u.Part
		if holder.IsSubscriber(h.keys.address(u.listed)) {
			sent := *p.Flow
			address, sent.Public = sent.Public, ""
			p.Flow = &sent
		}
		host := v.Hosts[address]
		host.Score = max(host.Score, u.botScore)
		host.Findings = append(host.Findings, p)
		v.Hosts[address] = host
	}
}

func (h hindsight) needsOwnNotice(v *notice.View, u unproven) bool {
	listed := flow.AddrFrom(h.keys.address(u.listed))
	hasNoAddress := listed.IsSubscriber() && u.Flow.Public == ""
	// The finding of a shared login may be the sum of clean lines.
	if hasNoAddress || h.table.IsSharedLogin(listed) {
		return false
	}
	held := h.holding(u.listed, u.Part)
	isHandover := held.Certainty == subscribers.Ambiguous && !held.Lasting
	due := held.Due
	if isAnothers := listed.IsSubscriber() && held.Subscriber != listed && !held.Lasting; isAnothers {
		due = u.Flow.Time.Add(sameEpisode) // a bot that goes on is found under its own name meanwhile
	}
	if isHandover || h.now.Before(due) || h.isCovered(v, u.listed, u.Part) {
		return false
	}
	return held.Subscriber.IsZero() || !h.isCovered(v, h.keys.name(held.Subscriber), u.Part)
}

// isCovered reports whether a subscriber has evidence of its own for a finding of about the same time.
func (h hindsight) isCovered(v *notice.View, name string, p score.Part) bool {
	if !holder.IsSubscriber(h.keys.address(name)) {
		return false
	}
	own := v.Hosts[name].Findings
	if c := h.known[name]; c != nil {
		if slices.Contains(c.Discarded, notice.SourceOf(p)) {
			return true
		}
		own = slices.Concat(own, c.Findings, c.Review)
	}
	return slices.ContainsFunc(own, func(q score.Part) bool {
		return q.HasFlow() && q.Kind == p.Kind && q.Flow.Time.After(p.Flow.Time.Add(-sameEpisode))
	})
}

// withdraw takes a waiting finding from a subscriber.
func withdraw(v *notice.View, name string, p score.Part) {
	host, listed := v.Hosts[name]
	if !listed {
		return
	}
	isSame := func(q score.Part) bool { return notice.SourceOf(q) == notice.SourceOf(p) && q.Time.Equal(p.Time) }
	host.Findings = slices.DeleteFunc(host.Findings, func(q score.Part) bool { return !q.HasFlow() && isSame(q) })
	host.Waiting = slices.DeleteFunc(host.Waiting, isSame)
	v.Hosts[name] = host
	if len(host.Findings) == 0 {
		delete(v.Hosts, name)
	}
}
