package subscribers

import (
	"math"
	"net/netip"
	"time"
)

const (
	// shortestInterval is the least time between periodic interim updates (RFC 2869 §5.16).
	shortestInterval = minute
	// missedUpdates is after how many intervals without a record a session counts as over.
	missedUpdates = 3
	// probation is how long a NAS must send no updates until none is expected.
	probation = 2 * hour
	// A NAS that is silent for shortestOutage, and for missedRecords times its mean pause, has lost records.
	shortestOutage = hour
	missedRecords  = 20
	// readEvery is in which steps the table notes how far the leases of DHCP are read.
	readEvery second = 5
)

// nasKey tells one NAS from another. Routers with a default configuration have one name.
type nasKey struct {
	name   string
	source netip.Addr // of its records; zero if that is not known
}

// natLog stands for the NATs that log port blocks. DHCP and static lines have the zero key.
var natLog = nasKey{name: "\x00nat"}

// nasState is what is stored of a NAS.
type nasState struct {
	since    second // from when on its records were received; 0 if none was
	heard    second // its newest record, to the minute; for DHCP, until when its files are read
	resumed  second // the end of the last gap, in which records may have been lost
	interval second // between the last two updates of a session; 0 if it sends none
	records  uint32
	behind   int32 // by how many seconds its clock is
}

// nas is a router that sends accounting.
type nas struct {
	nasKey
	nasState
	address   netip.Addr // that its name spells, if any
	same      nasRef     // the same router, heard through another proxy; 0 if none is known
	skew      skew
	stretches []stretch // before resumed, the oldest first
}

// nasOf returns the NAS of a key. Beyond 65,535 keys the others count as one.
func (t *Table) nasOf(key nasKey) nasRef {
	ref, known := t.byName[key]
	if !known && len(t.nases) <= math.MaxUint16 {
		ref = nasRef(len(t.nases))
		address, _ := netip.ParseAddr(key.name)
		t.nases = append(t.nases, nas{nasKey: key, address: address})
		t.byName[key] = ref
		t.nasCount.Store(int32(ref))
	}
	return ref
}

// adopt takes the state that a record has, unless it is older.
func (n *nas) adopt(s nasState) {
	if s.since == 0 { // of format 12, where a lease may show that there are updates
		n.interval = max(n.interval, s.interval)
	}
	if s != (nasState{interval: s.interval}) && s.heard >= n.heard && s.resumed >= n.resumed {
		n.nasState = s
	}
}

// router returns the one NAS that stands for all sources of a router.
func (ls *leases) router(ref nasRef) nasRef {
	for ls.nases[ref].same != 0 {
		ref = ls.nases[ref].same
	}
	return ref
}

// routerOf returns the router of a claim. Two sources that tell of one session are proxies of one router.
func (ls *leases) routerOf(c *claim) nasRef {
	router := ls.router(c.nas)
	for _, l := range ls.ofSession(c) {
		known := ls.router(l.nas)
		if known != router && ls.nases[known].source.IsValid() {
			ls.nases[router].same = known
			return known
		}
	}
	return router
}

// isOneRouter reports whether nothing tells two NASes apart.
func (ls *leases) isOneRouter(a, b nasRef) bool {
	x, y := &ls.nases[a], &ls.nases[b]
	lacksSource := !x.source.IsValid() || !y.source.IsValid()
	return x.name == y.name && (lacksSource || ls.router(a) == ls.router(b))
}

// hear notes a record of a NAS.
func (t *Table) hear(ref nasRef, at second) {
	n := &t.nases[ref]
	n.records = min(n.records, math.MaxUint32-1) + 1
	if n.since == 0 {
		n.since = at
	}
	if at < n.heard+minute {
		return
	}
	if n.isSilent(at) {
		t.interrupt(ref, at, at-1)
	}
	n.heard = at
	t.saveNAS(ref)
}

// isSilent reports whether a NAS has been silent for too long to be chance.
func (n *nas) isSilent(at second) bool {
	if n.records < missedRecords {
		return false
	}
	meanPause := n.heard.minus(n.since) / second(n.records)
	return at.minus(n.heard) > max(shortestOutage, missedRecords*meanPause)
}

// resume notes that records may have been lost while the table was not open.
func (t *Table) resume(now second) {
	t.settleFormat12(now)
	t.noteGuess(now)
	stopped := now // a journal of release 0.6.0 does not say
	if !t.storedDate.Highest.IsZero() {
		stopped = min(now, secondOf(t.storedDate.Highest)+minute)
	}
	for ref := 1; ref < len(t.nases); ref++ {
		n := &t.nases[ref]
		t.interrupt(nasRef(ref), stopped, now)
		if isOnProbation := n.heard < n.since+probation; isOnProbation {
			n.since = now
		}
		t.saveNAS(nasRef(ref))
	}
}

// LeasesRead notes that the table has all that the DHCP servers had written by a time. From the first call
// on, their leases are proven only that far.
func (t *Table) LeasesRead(until time.Time) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if at, dhcp := secondOf(until), &t.nases[0]; at >= dhcp.heard+readEvery {
		dhcp.heard = at
		t.saveNAS(0)
	}
}

func (t *Table) saveNAS(ref nasRef) {
	if t.journaled && len(t.all) > 1 { // otherwise the first lease brings it
		t.unsaved = t.appendRecord(t.unsaved, &lease{nas: ref})
	}
}
