package visit

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// Bytes returns the memory of the tables.
func (g *Gate) Bytes() int {
	return g.pairBytes + g.customers.used*customerBytes + g.customers.bytes() + g.servers.bytes()
}

func (g *Gate) isFull() bool { return g.Bytes() >= g.cfg.MaxBytes }

// hash returns the key of a host. It is not 0.
func (g *Gate) hash(h *flow.Host) uint64 {
	first := flow.MixTwice(binary.LittleEndian.Uint64(h.Pseudonym[:8]), g.seed)
	return flow.MixTwice(first, binary.LittleEndian.Uint64(h.Pseudonym[8:])) | 1
}

// fetchHosts asks for the memory of a visit's hosts.
func (g *Gate) fetchHosts(v *visit) {
	g.customers.fetch(v.caller)
	g.servers.fetch(v.called)
}

// fetchCustomer looks a visit's caller up, and asks for its memory.
func (g *Gate) fetchCustomer(v *visit) {
	if found := g.customers.find(v.caller); found != nil {
		v.client = *found
		prefetch.Value(v.client)
	}
}

// fetchPair asks for the memory of a visit's pair.
func (v *visit) fetchPair() {
	if v.client != nil {
		v.client.pairs.fetch(tagOf(v.called))
	}
}

// caller is [Gate.customer] for the caller of a visit.
func (g *Gate) caller(v *visit) *customer {
	if v.client == nil {
		return g.customer(v.caller)
	}
	g.catchUp(v.client)
	return v.client
}

// customer returns a customer, or nil if it is new and the tables are full.
func (g *Gate) customer(key uint64) *customer {
	if found := g.customers.find(key); found != nil {
		g.catchUp(*found)
		return *found
	}
	if g.isFull() {
		return nil
	}
	c := &customer{period: g.period}
	*g.customers.add(key) = c
	return c
}

// catchUp begins the current period for a customer that was last seen in an earlier one.
func (g *Gate) catchUp(c *customer) {
	if c.period == g.period {
		return
	}
	g.pairBytes -= c.pairs.bytes()
	c.begin(g.period, tickOf(g.beganMS))
	g.pairBytes += c.pairs.bytes()
}

// pair returns that of a customer and a server, or nil if it is new and there is no room for it.
func (g *Gate) pair(c *customer, server uint64) *pair {
	tag := tagOf(server)
	if p := c.pairs.find(tag); p != nil {
		return p
	}
	if g.isFull() || c.pairs.used == mostPairs {
		return nil
	}
	g.pairBytes -= c.pairs.bytes()
	p := c.pairs.add(tag)
	g.pairBytes += c.pairs.bytes()
	return p
}

// server returns a server, or nil if it is new and the tables are full.
func (g *Gate) server(key uint64) *server {
	if s := g.servers.find(key); s != nil || g.isFull() {
		return s
	}
	return g.servers.add(key)
}

// fade begins a period when one is over, or when the clock has gone back as far. It forgets the hosts that
// were idle for a whole period. Each other customer fades its pairs at its next contact.
func (g *Gate) fade(nowMS int64) {
	length := g.cfg.Window.Milliseconds()
	age := max(nowMS-g.beganMS, g.beganMS-nowMS)
	if age < length {
		return
	}
	follows := age < 2*length
	g.customers.keepOnly(func(found **customer) bool {
		c := *found
		isActive := follows && c.period == g.period
		if !isActive {
			g.pairBytes -= c.pairs.bytes()
		}
		return isActive
	})
	g.servers.keepOnly(func(s *server) bool {
		s.begin()
		return follows && s.former > 0
	})
	g.period++
	g.beganMS = nowMS
}
