package files

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// noteRepairs says for each router what was corrected, and what cannot be known.
func (f *flowFiles) noteRepairs(routers []flowfile.Repaired) {
	slices.SortFunc(routers, func(a, b flowfile.Repaired) int { return a.Exporter.Compare(b.Exporter) })
	for _, r := range routers {
		name := "the unnamed router"
		if r.Exporter.IsValid() {
			name = "router " + f.sources.nameOf(r.Exporter)
		}
		texts := repairTexts(&r)
		if f.held.isTimed { // else no name depends on the time
			texts = append(texts, doubtTexts(&r)...)
		}
		for _, text := range texts {
			f.note(name + ": " + text)
		}
		f.doubts = append(f.doubts, slices.DeleteFunc(r.Clock.Doubts, f.held.endsLongBefore)...)
	}
}

// endsLongBefore reports whether the accounting knows nothing of the other time of a doubt, as that of an old
// capture knows nothing of its replay. Only its last sessions would seem to go on until then.
func (a *accounts) endsLongBefore(d clock.Doubt) bool {
	return !a.lastRecord.IsZero() && time.UnixMilli(d.FromMS+d.OffMS).Sub(a.lastRecord) > 24*time.Hour
}

func repairTexts(r *flowfile.Repaired) (texts []string) {
	if slices.ContainsFunc(r.Clock.Settings, func(s clock.Setting) bool { return s.SkewMS != 0 }) {
		texts = append(texts, settingsText(r.Clock.Settings))
	}
	count := func(n int64, text string) {
		if n > 0 {
			texts = append(texts, text+" ("+finding.Plural(int(n), "flow record")+")")
		}
	}
	count(r.Untrusted, "times that cannot be trusted confirm no subscriber")
	count(r.Timeless, "flows without times are dated by their receipt, and confirm no subscriber")
	count(r.Repeated, "its OUT counters repeat the IN counters, and are not taken for replies")
	count(r.OutAlone, "flows with OUT counters alone are taken for the source's own packets")
	count(r.Totals, "its totals repeat what earlier records have counted, which counts once")
	return texts
}

// settingsText describes a clock that was wrong.
func settingsText(settings []clock.Setting) string {
	const mostShown = 4
	parts := []string{"its clock is " + skewText(settings[0].SkewMS)}
	for _, s := range settings[1:min(len(settings), mostShown)] {
		parts = append(parts, "then "+skewText(s.SkewMS)+time.UnixMilli(s.SinceMS).UTC().Format(" from 2006-01-02 15:04 UTC"))
	}
	if more := len(settings) - mostShown; more > 0 {
		parts = append(parts, "with "+finding.Plural(more, "more step"))
	}
	text := strings.Join(parts, ", ") + ": flow times are corrected by the time of receipt"
	if len(settings) == 1 && settings[0].SkewMS < 0 {
		text += ", which is wrong if all flows were delayed or replayed by that time"
	}
	return text + "; check the router's NTP and time zone, and that the collector's clock is right"
}

func skewText(ms int64) string {
	switch {
	case ms > 0:
		return spanText(ms) + " ahead"
	case ms < 0:
		return spanText(-ms) + " behind"
	}
	return "right"
}

func spanText(ms int64) string {
	const dayMS, yearMS = 24 * 3600_000, 365 * 24 * 3600_000
	switch {
	case ms >= 2*yearMS:
		return fmt.Sprintf("%d years", (ms+yearMS/2)/yearMS)
	case ms >= 2*dayMS:
		return fmt.Sprintf("%d days", (ms+dayMS/2)/dayMS)
	}
	return finding.Lasting(time.Duration(ms) * time.Millisecond)
}

// doubtTexts says why the times of a router may name the wrong subscribers.
func doubtTexts(r *flowfile.Repaired) (texts []string) {
	explain := func(cause clock.Cause, format string) {
		if offMS := largestDoubt(r.Clock.Doubts, cause); offMS != 0 {
			texts = append(texts, fmt.Sprintf(format, spanText(offMS))+"; a name that depends on this is unconfirmed")
		}
	}
	explain(clock.Late, "flows arrived up to %s after their end, and keep their times: long timeouts or a backlog cannot be told from a slow clock")
	explain(clock.Replayed, "flows are up to %s from their time of receipt, and keep their times: a replay cannot be told from a wrong clock")
	explain(clock.Outvoted, "no router agrees with the collector's clock, while two agree with each other: that clock may be the one that is %s off")
	if r.Clock.IsFastReplay {
		texts = append(texts, "its flows seem to be a fast replay, and keep their own times")
	}
	if r.Unchecked > 0 {
		texts = append(texts, "its clock is not checked against a time of receipt: the names are right only if that clock is")
	}
	return texts
}

// largestDoubt returns by how many milliseconds the times may be off for a cause, in either direction.
func largestDoubt(doubts []clock.Doubt, cause clock.Cause) (ms int64) {
	for _, d := range doubts {
		if d.Cause == cause {
			ms = max(ms, d.OffMS, -d.OffMS)
		}
	}
	return ms
}

// dependsOnClock reports whether an evidence flow from an address is another subscriber's at a time that it
// may also have. The flow does not tell its router, so the doubts of all count.
func (n *names) dependsOnClock(host, address flow.Addr, f *flow.Evidence) bool {
	return slices.ContainsFunc(n.doubts, func(d clock.Doubt) bool {
		if ms := f.Time.UnixMilli(); ms < d.FromMS || ms > d.ToMS {
			return false
		}
		sighting := holder.SightingOf(host, address.NetIP(), f)
		sighting.Time = time.UnixMilli(f.Time.UnixMilli() + d.OffMS)
		other := n.table.Attribute(sighting, time.Time{})
		return other.Proof == flow.Disputed || !other.Subscriber.IsZero() && other.Subscriber != host
	})
}
