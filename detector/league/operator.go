package league

import (
	"io"
	"math/rand/v2"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Host is a host of the operator's own graph.
type Host struct {
	Pseudonym  flow.Pseudonym
	Generation flow.Generation
	Peers      uint32 // that it has in the layer [graph.Open]
}

// Kind is what a host is to its operator.
type Kind uint8

// The kinds of hosts.
const (
	Nobody   Kind = iota // not to be told: a partner's customer, a private or reserved address
	Customer             // in the operator's own networks
	Outside              // in no partner's networks
)

// Operator is an operator's side of a round. Its methods are called in the order in which they
// stand in the package's comment, one at a time.
type Operator struct {
	round  Round
	rule   Rule
	random *rand.Rand

	hosts []Host
	kinds []Kind
	rest  tally // hosts that are not in the list

	who     []graph.Vertex // customers with enough outside hosts, ascending
	links   graph.Rows     // by place in who, their outside hosts and fellow customers
	outside []graph.Vertex // outside hosts that need a name, ascending
	// row is, by outside host, its row among the names, and once the searcher has answered its row
	// among those that are kept. By customer it is the place under which it is told.
	row  []uint32
	rows int            // among the names, then of those that are kept
	told []graph.Vertex // customers, by the place under which they are told

	counts Told
}

// none is no row, and no place.
const none = 1<<32 - 1

// Told says how much of its graph an operator tells.
type Told struct {
	Names     int // outside hosts that get a joint name
	Customers int // whose links are told, under a number of their own
	Links     int // of these customers
}

// NewOperator reads what the operator's detector wrote with [Choose]. kindOf says what a host is;
// it is called once for each, in order. secret is drawn anew for each round: the places of
// customers come from it.
func NewOperator(round Round, rule Rule, part io.Reader, kindOf func(Host) Kind, secret [32]byte) (*Operator, error) {
	if err := rule.Validate(); err != nil {
		return nil, err
	}
	o := &Operator{round: round, rule: rule, random: rand.New(rand.NewChaCha8(secret))}
	from := newReader(part, Round{}, partMessage)
	o.readHosts(from, kindOf)
	o.readRows(from)
	if err := from.end(); err != nil {
		return nil, err
	}
	o.row = make([]uint32, len(o.hosts))
	for x := range o.row {
		o.row[x] = none
	}
	for _, p := range o.links.Peers {
		if o.kinds[p.Vertex()] == Outside {
			o.row[p.Vertex()] = 0
		}
	}
	for x, row := range o.row {
		if row != none {
			o.outside = append(o.outside, graph.Vertex(x))
		} else if o.kinds[x] == Outside {
			o.rest.add(o.hosts[x].Peers)
		}
	}
	o.counts = o.most()
	return o, nil
}

// most returns what can be told at most, if all outside hosts are kept.
func (o *Operator) most() Told {
	told := Told{Names: len(o.outside), Customers: len(o.who)}
	for i := range o.who {
		outside := 0
		for _, p := range o.links.Of(graph.Vertex(i)) {
			if o.kinds[p.Vertex()] == Outside {
				outside++
			}
		}
		told.Links += min(outside, o.rule.Most) + len(o.links.Of(graph.Vertex(i))) - outside
	}
	return told
}

// mostHosts is what a view can have.
const mostHosts = 1 << 27

func (o *Operator) readHosts(from *reader, kindOf func(Host) Kind) {
	o.rest = from.tally()
	for range from.number(mostHosts, "hosts") {
		var h Host
		from.bytes(h.Pseudonym[:])
		h.Generation = flow.Generation(from.byte())
		h.Peers = uint32(from.number(mostHosts, "peers of a host"))
		if from.err != nil {
			return
		}
		o.hosts, o.kinds = append(o.hosts, h), append(o.kinds, kindOf(h))
	}
}

// readRows keeps the rows of customers that have enough outside hosts which few others have.
func (o *Operator) readRows(from *reader) {
	o.links.Start = []uint32{0}
	var row []graph.Peer
	next := uint64(0)
	for from.more() {
		x := from.number(mostHosts, "row")
		row = from.peers(row[:0], len(o.hosts), len(o.hosts), "peers")
		if from.err == nil && (x < next || x >= uint64(len(o.hosts))) {
			from.fail(fault(Order, "row of host %d of %d after that of %d", x, len(o.hosts), next))
		}
		if from.err != nil {
			return
		}
		if next = x + 1; o.kinds[x] != Customer {
			continue
		}
		begin, outside := len(o.links.Peers), 0
		for _, p := range row {
			switch y := p.Vertex(); {
			case o.kinds[y] == Outside && o.hosts[y].Peers <= uint32(o.rule.Popular):
				outside++
			case o.kinds[y] != Customer:
				continue
			}
			o.links.Peers = append(o.links.Peers, p)
		}
		if outside < o.rule.Least {
			o.links.Peers = o.links.Peers[:begin]
			continue
		}
		o.who = append(o.who, graph.Vertex(x))
		o.links.Start = append(o.links.Start, uint32(len(o.links.Peers)))
	}
}

// Outside returns the number of outside hosts that need a joint name.
func (o *Operator) Outside() int { return len(o.outside) }

// OutsideHost returns one of them, 0 ≤ i < Outside().
func (o *Operator) OutsideHost(i int) Host { return o.hosts[o.outside[i]] }

// Told returns what was told. Before [Operator.TellLinks] it is what can be told at most.
func (o *Operator) Told() Told { return o.counts }
