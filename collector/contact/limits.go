package contact

import (
	"math"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Limits bound how many contacts each exporter begins in the time of one flush:
// who can forge the flows of one router cannot fill the graph with hosts that do
// not exist. An exporter that the configuration does not name is a stranger until
// it was heard for ten minutes. Strangers share a further limit, for who can
// forge one address can forge many, and one of them gets half of it. The graph has
// bounds of its own, which strangers meet first (detector/graph/config.go), and one
// for each host (detector/graph/cap.go).
type Limits struct {
	General   int           // of each exporter; 0 for none
	Strangers int           // of all strangers together; 0 for none
	Every     time.Duration // as long as a limit holds
	// Configured returns the limit that the configuration has for an exporter, 0
	// for none, and whether it names the exporter at all.
	Configured func(netip.Addr) (limit int, named bool)
}

const (
	// knownAfter is how long an exporter that the configuration does not name is
	// heard before it is known. After as long a silence it is a stranger again.
	knownAfter = 10 * time.Minute
	// maxAccounts bounds the accounts: as many as the exporters that a decoder
	// knows. All further addresses share one.
	maxAccounts = 4096
)

// allOthers is the account of the addresses beyond maxAccounts.
var allOthers = netip.IPv6Unspecified()

// accounts know how many contacts each exporter may still begin.
type accounts struct {
	limits    Limits
	renewMS   int64 // when all limits start anew
	strangers int   // contacts that strangers may still begin
	exporters map[netip.Addr]*account
	trusted   account // of all trusted spans: only the general limit holds
}

// account is that of one exporter.
type account struct {
	left     int   // contacts that it may still begin
	stranger bool  // neither named nor heard for long
	sinceMS  int64 // heard, and never beyond what strangers may begin
	heardMS  int64 // last, to the time of a flush
	cutMS    int64 // when it lost a record to its limit last
}

// run is a span of records with its exporter's account.
type run struct {
	end     int
	account *account
}

// runs appends a run for each span to to.
func (a *accounts) runs(to []run, spans []flow.Span, nowMS int64) []run {
	if every := a.limits.Every.Milliseconds(); nowMS >= a.renewMS || nowMS < a.renewMS-every {
		a.renew(nowMS)
		a.renewMS = nowMS + every
	}
	for _, s := range spans {
		r := run{end: s.End, account: &a.trusted}
		if !s.Trusted {
			r.account = a.of(s.Exporter, nowMS)
		}
		to = append(to, r)
	}
	return to
}

// renew starts all limits anew, and forgets the exporters that are silent.
func (a *accounts) renew(nowMS int64) {
	a.strangers, a.trusted.left = orMax(a.limits.Strangers), orMax(a.limits.General)
	for from, e := range a.exporters {
		if silent := nowMS - e.heardMS; silent > knownAfter.Milliseconds() || silent < 0 {
			delete(a.exporters, from)
			continue
		}
		a.refill(e, from, nowMS)
	}
}

// of returns the account of an exporter that is heard now.
func (a *accounts) of(from netip.Addr, nowMS int64) *account {
	e := a.exporters[from]
	if e == nil && len(a.exporters) >= maxAccounts {
		from = allOthers
		e = a.exporters[from]
	}
	if e == nil {
		if a.exporters == nil {
			a.exporters = make(map[netip.Addr]*account)
		}
		e = &account{sinceMS: nowMS}
		a.exporters[from] = e
		a.refill(e, from, nowMS)
	}
	e.heardMS = nowMS
	return e
}

// refill sets what an exporter may begin from now on.
func (a *accounts) refill(e *account, from netip.Addr, nowMS int64) {
	limit, named := a.limits.Configured(from)
	if limit == 0 {
		limit = orMax(a.limits.General)
	}
	known := nowMS-e.sinceMS >= knownAfter.Milliseconds() && from != allOthers
	if e.stranger = !named && !known; e.stranger {
		limit = min(limit, orMax(a.limits.Strangers)/2)
	}
	e.left = limit
}

func orMax(limit int) int {
	if limit == 0 {
		return math.MaxInt
	}
	return limit
}

// room returns how many contacts an exporter may still begin.
func (a *accounts) room(e *account) int {
	if e.stranger {
		return min(e.left, a.strangers)
	}
	return e.left
}

// cover reports whether no run's exporter can exceed its limit by n more
// contacts, as none can unless it is very large or forged.
func (a *accounts) cover(runs []run, n int) bool {
	for i := range runs {
		if a.room(runs[i].account) < n {
			return false
		}
	}
	return true
}

// charge takes the contacts that records began off what the runs' exporters may
// still begin. The indices in fresh count from the record first.
func (a *accounts) charge(runs []run, first int, fresh []int32) {
	for _, r := range runs {
		n := 0
		for n < len(fresh) && first+int(fresh[n]) < r.end {
			n++
		}
		if n == 0 {
			continue
		}
		r.account.left -= n
		if r.account.stranger {
			a.strangers -= n
		}
		fresh = fresh[n:]
	}
}
