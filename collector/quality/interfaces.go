package quality

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// interfaces counts what enters on each interface on which outside hosts send data to customers. A BNG's
// thousands of subscriber interfaces are not among them.
type interfaces map[uint32]*entered

// mostInterfaces bounds the interfaces of an exporter.
const mostInterfaces = 256

// entered is what came in on one interface.
type entered struct {
	// inbound counts the connections with data that go to a customer, of all that cross the edge. A forged
	// source cannot complete a handshake, so spoofed probes do not change it.
	inbound share
	// fromCustomers counts the records of any kind with a customer's source address.
	fromCustomers share
}

// add counts a record from or to a customer.
func (all *interfaces) add(r *flow.Record, fromCustomer bool) {
	if r.InIf == 0 { // not exported
		return
	}
	isConnection := r.Proto == tcp && r.CarriesData()
	e := (*all)[r.InIf]
	if e == nil {
		if fromCustomer || !isConnection || len(*all) == mostInterfaces {
			return
		}
		if *all == nil {
			*all = interfaces{}
		}
		e = new(entered)
		(*all)[r.InIf] = e
	}
	e.fromCustomers.add(fromCustomer)
	if isConnection {
		e.inbound.add(!fromCustomer)
	}
}

// uplinks implements [Profile.Uplinks].
func (all interfaces) uplinks() (uplinks []uint32, spoofed int) {
	const leastConnections, nearlyAll = 100, 0.99
	for index, e := range all {
		if e.inbound.all >= leastConnections && e.inbound.above(nearlyAll) {
			uplinks = append(uplinks, index)
			spoofed += e.fromCustomers.yes
		}
	}
	slices.Sort(uplinks)
	return uplinks, spoofed
}
