package family

import (
	"bytes"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// dealings are what two hosts sent each other in records that do not tell who called. All
// of them together say it better than each alone, as in a contact of the appliance.
type dealings struct {
	flow.Roles
	firstMS int64
	by      [2]chain // as if this side had called; received is the part that is an answer
}

// addUntold takes a record that does not tell who called.
func (c *part) addUntold(r *flow.Record) {
	p, from := pair{r.Src, r.Dst}, uint8(0)
	if bytes.Compare(r.Src[:], r.Dst[:]) > 0 {
		p, from = pair{r.Dst, r.Src}, 1
	}
	d := c.untold[p]
	switch {
	case d == nil:
		d = &dealings{Roles: flow.RolesOf(r, from), firstMS: r.StartMS}
		c.untold[p] = d
	case d.by[from].flows == 0:
		d.Roles = d.With(r, from, int(r.StartMS-d.firstMS))
	}
	d.firstMS = min(d.firstMS, r.StartMS)
	d.by[from].call(r, r.DstPort)
	if !r.Refuses() {
		d.by[from].received += r.Bytes
	}
}

// settle decides who called in the records that do not tell it. Others of the same pair
// may have told.
func (c *part) settle() {
	for p, d := range c.untold {
		ends := [2]flow.Addr{p.client, p.server}
		if _, called := c.of[pair{p.server, p.client}]; called {
			d.Called = 0
		}
		if _, called := c.of[p]; called {
			d.Called = 1
		}
		calls, answers := &d.by[d.Called^1], &d.by[d.Called]
		if calls.flows == 0 { // only answers were seen
			*calls = chain{port: d.Port, ports: [4]uint16{d.Port}, proto: answers.proto}
		}
		x := c.between(pair{ends[d.Called^1], ends[d.Called]})
		x.join(calls)
		x.received += answers.received
	}
	clear(c.untold)
}

// join adds the calls of another chain.
func (x *chain) join(o *chain) {
	if !x.at(o.proto, o.port) {
		o.calls = nil
	}
	for _, port := range o.ports {
		if port != 0 {
			x.at(o.proto, port)
		}
	}
	x.flows += o.flows
	x.sent += o.sent
	x.calls = slices.Concat(x.calls, o.calls)
}
