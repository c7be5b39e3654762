package c2

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Evidence is judged at its flow's time. An entry that has ended still convicts the flows from before, and no
// later ones. The graph has only the newest flow of a link, so a bot that keeps calling a dead server would
// hide its own evidence. The cases remember the flow that convicted it.

// judged returns the connection with the entries that match it. isClient is as in [match].
func (c connection) judged(w *finding.Window, entries []wire.Seed, isClient bool) connection {
	c.evidence = c.flow
	c.entries, c.convicts = match(asOf(entries, timeOf(w, c.flow, c.Last())), c.Service(), isClient, c.isIncidental())
	mayHaveEnded := slices.ContainsFunc(entries, func(e wire.Seed) bool { return e.Until != 0 })
	if c.convicts || !mayHaveEnded {
		return c
	}
	for _, earlier := range []flow.OwnFlow{c.remembered(w), {}} {
		if matching, convicts := match(asOf(entries, timeOf(w, earlier, c.First())), c.Service(), isClient, c.isIncidental()); convicts {
			c.entries = matching
			c.convicts = true
			c.evidence = earlier
			c.isPast = true
			break
		}
	}
	return c
}

// remembered returns the flow that convicted the client on this service in the last epoch, zero if none did.
func (c connection) remembered(w *finding.Window) flow.OwnFlow {
	f, _ := w.Verdicts.Conviction(w.View.Host(c.client).Pseudonym, w.View.Host(c.Peer()).Pseudonym)
	if (finding.Service{Proto: f.Proto, Port: f.DstPort}) != c.Service() {
		return flow.OwnFlow{}
	}
	return f
}

// timeOf returns the time of a flow. If the flow is not known, it returns the last second of a slice.
func timeOf(w *finding.Window, f flow.OwnFlow, s flow.Slice) time.Time {
	switch {
	case f.Known():
		return f.Time()
	case w.End == nil:
		return time.Time{}
	}
	return w.End(s).Add(-time.Second)
}

// asOf returns entries as they count for a flow at a time.
func asOf(entries []wire.Seed, t time.Time) []wire.Seed {
	if !slices.ContainsFunc(entries, func(e wire.Seed) bool { return e.At(t) != e }) {
		return entries
	}
	then := make([]wire.Seed, len(entries))
	for i, e := range entries {
		then[i] = e.At(t)
	}
	return then
}

// entriesOfListed returns the entries that list a host itself. There is no flow to judge, so one that has ended
// counts only if it had convicted the host before.
func entriesOfListed(w *finding.Window, h flow.Host) []wire.Seed {
	if _, wasConvicted := w.Verdicts.Conviction(h.Pseudonym, h.Pseudonym); wasConvicted {
		return w.Listed(h)
	}
	return asOf(w.Listed(h), timeOf(w, flow.OwnFlow{}, w.Slice))
}
