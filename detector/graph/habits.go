package graph

import (
	"sync/atomic"

	"github.com/flowhound/flowhound/internal/bitset"
)

// Habit is something that a host does, as all of its links show.
type Habit uint8

// Habits of hosts. A view made from links knows of none.
const (
	// Bulk is a link with 1 MB or more to a port that is not a well-known service's
	// (RFC 6335 §6: from 1024 on). File sharing has such links.
	Bulk Habit = iota
	// Scans is to have called 100 hosts that were not seen to answer. A sampled link counts only with a SYN.
	Scans
	// Mails is to have sent mail to 100 servers.
	Mails
	// Customer is to be one of the operator's customers, as a collector says.
	Customer
	// Serves is to have answered a host that called.
	Serves
	// ScansBySyn is [Scans] by TCP SYNs without an ACK, which one direction shows.
	ScansBySyn
	habits
)

// many is how many hosts someone calls who scans or sends spam.
const many = 100

// Has reports whether the host of vertex x has a habit. For those that take 100 hosts, one node
// must store all these links, as it does for a customer.
func (v *View) Has(x Vertex, h Habit) bool { return v.habits[h] != nil && v.habits[h].Has(x) }

// calls counts the hosts that each vertex called. Many may add at the same time.
type calls struct {
	unanswered, syns, mail []uint32
	serves                 bitset.Set[Vertex]
}

// add counts a pair of hosts.
func (c calls) add(p *pair, lo, hi Vertex) {
	caller, server := lo, hi
	if p.bits&loServesBit != 0 {
		caller, server = hi, lo
	}
	if !p.answered() {
		syn := p.rate&synBit != 0
		if syn {
			atomic.AddUint32(&c.syns[caller], 1)
		}
		mayBeKeepalive := p.proto == tcp && p.bits&liveBits == liveBits // without flags, it looks like a refusal
		if syn || p.sampling() == 0 && !mayBeKeepalive {
			atomic.AddUint32(&c.unanswered[caller], 1)
		}
		return
	}
	c.serves.AddAtomic(server)
	if IsSMTP(p.port) {
		atomic.AddUint32(&c.mail[caller], 1)
	}
}

// withMany returns the vertices that called many hosts.
func withMany(called []uint32) bitset.Set[Vertex] {
	s := bitset.New[Vertex](len(called))
	for x, n := range called {
		if n >= many {
			s.Add(Vertex(x))
		}
	}
	return s
}
