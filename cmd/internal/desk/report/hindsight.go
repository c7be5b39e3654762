package report

import (
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
)

// hindsight decides whose evidence the flows of the infected list are, by the table as it is now. It
// does no I/O, and knows hosts by their newest pseudonyms.
type hindsight struct {
	keys  *keyring
	table *subscribers.Table
	known map[string]*notice.Customer // what the last step left; only read
	now   time.Time                   // the end of the list's epoch
}

// attribute returns the view of the listed customers in which each finding is with the holder of its
// flow, and how many of them have nothing but disputed flows.
func (h hindsight) attribute(listed map[string]notice.Host) (v notice.View, disputed int) {
	v = notice.View{Hosts: map[string]notice.Host{}, Active: map[string]time.Time{}, Seal: h.seal}
	var open []unproven
	for _, name := range slices.Sorted(maps.Keys(listed)) {
		if !h.file(&v, &open, name, listed[name]) {
			disputed++
		}
	}
	for name, host := range v.Hosts {
		if len(host.Waiting) > 0 {
			v.Hosts[name] = h.recall(name, host)
		}
	}
	h.fileUnproven(&v, open)
	v.Moves = h.moves(&v, listed)
	return v, disputed
}

// check returns whose the flow of a host's finding is.
func (h hindsight) check(name string, p score.Part) holder.Answer {
	host := h.keys.address(name)
	switch {
	case p.Flow.Public != "":
		return holder.Check(h.table, host, h.keys.address(p.Flow.Public), p.Flow)
	case holder.IsSubscriber(host): // the flow has no address
		return holder.Answer{Verdict: holder.Disputed}
	}
	return holder.Check(h.table, host, host, p.Flow)
}

// file adds the convicting findings of a listed host to the view, and to open those that name nobody.
// It returns false if all are disputed.
func (h hindsight) file(v *notice.View, open *[]unproven, name string, listed notice.Host) bool {
	var filed, disputed int
	for _, p := range listed.Findings {
		if !p.Convicts() {
			continue
		}
		var a holder.Answer
		if p.HasFlow() {
			a = h.check(name, p)
		}
		isUnproven := a.Verdict != holder.Unknown && !h.isEvidence(name, p, a)
		if isUnproven {
			*open = append(*open, unproven{name, listed.Score, p})
		}
		if a.Verdict == holder.Disputed {
			disputed++
			continue
		}
		owner := name
		if a.Verdict != holder.Unknown {
			owner = h.keys.name(a.Subscriber)
			p = sentFrom(name, p)
		}
		host := v.Hosts[owner]
		host.Score = max(host.Score, listed.Score)
		if isUnproven { // activity, but no evidence yet
			host.Waiting = append(host.Waiting, p)
			p.Flow = nil
			if p.Time.After(v.Active[name]) {
				v.Active[name] = p.Time
			}
		}
		host.Findings = append(host.Findings, p)
		v.Hosts[owner] = host
		filed++
	}
	return filed > 0 || disputed == 0
}

// sentFrom returns a finding of an address as one of a subscriber, whose flow must name its address.
func sentFrom(address string, p score.Part) score.Part {
	if p.Flow.Public == "" {
		named := *p.Flow
		named.Public = address
		p.Flow = &named
	}
	return p
}

// recall gives each waiting finding of a subscriber its newest earlier flow that is confirmed by now.
// The list has only the newest flow of a finding, and that of a busy bot may be ahead of the
// last Interim-Update whenever the list is read. So a flow waits until the next one confirms it.
func (h hindsight) recall(name string, host notice.Host) notice.Host {
	c := h.known[name]
	if c == nil {
		return host
	}
	for i, p := range host.Waiting {
		session := h.check(name, p).Session
		var newest *score.Part
		for _, earlier := range slices.Concat(c.Findings, c.Review, c.Waiting) {
			if notice.SourceOf(earlier) != notice.SourceOf(p) {
				continue
			}
			a := h.check(name, earlier)
			isNewest := newest == nil || earlier.Flow.Time.After(newest.Flow.Time)
			// A session that has ended without a Stop never confirms its last flows.
			stillWaits := a.Verdict == holder.Unconfirmed && a.Session == session && h.holding(name, earlier).Awaited
			switch {
			case isNewest && h.isEvidence(name, earlier, a):
				newest = &earlier
			case stillWaits:
				host.Waiting[i] = earlier
			}
		}
		if newest != nil && !hasEvidenceSince(host.Findings, *newest) {
			host.Findings = append(host.Findings, *newest)
		}
	}
	return host
}

// hasEvidenceSince reports whether one of findings is the same finding as p, with a flow that is no older.
func hasEvidenceSince(findings []score.Part, p score.Part) bool {
	return slices.ContainsFunc(findings, func(q score.Part) bool {
		return q.HasFlow() && notice.SourceOf(q) == notice.SourceOf(p) && !q.Flow.Time.Before(p.Flow.Time)
	})
}
