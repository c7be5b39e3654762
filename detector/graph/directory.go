package graph

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
)

// A node does not know who else has an outside host. So the owner of each shard is the directory of its
// hosts: every node lists those that it has, and gets an answer for each, in the same order.
//
//	list    1 if the node has a customer; then by shard of the receiver: the number of hosts (4 bytes),
//	        and for each its pseudonym and hostFacts
//	answer  for each host its hostFacts on all nodes, its owner, the number of other nodes that have it,
//	        and these, one byte each
//
// The directory keeps nothing between epochs, so it needs no checkpoint and no takeover.

// hostFacts are a host's habits, both its roles, and its clients in two bytes.
type hostFacts [5]byte

const (
	listedSize = len(flow.Pseudonym{}) + len(hostFacts{})
	answerSize = len(hostFacts{}) + 2
)

func (f *hostFacts) clients() uint16 { return binary.LittleEndian.Uint16(f[3:]) }

func (f *hostFacts) addClients(n uint16) { binary.LittleEndian.PutUint16(f[3:], max(f.clients(), n)) }

func (f *hostFacts) add(other *hostFacts) {
	for i := range f[:3] {
		f[i] |= other[i]
	}
	f.addClients(other.clients())
}

func (v *View) factsOf(x Vertex) (f hostFacts) {
	for h := range habits {
		if v.Has(x, h) {
			f[0] |= 1 << h
		}
	}
	if v.roles != nil {
		copy(f[1:], v.roles[x][:])
	}
	f.addClients(v.clientsOf(x))
	return f
}

func (v *View) setFacts(x Vertex, f *hostFacts) {
	for h := range habits {
		v.habits[h].AddIf(x, f[0]>>h&1 != 0)
	}
	v.roles[x] = roles(f[1:])
	v.clients[x] = f.clients()
}

// lookUpHosts returns the view with what the directories say of its hosts, in two rounds.
func (v *View) lookUpHosts(ring *round.Ring) (*View, error) {
	lists, err := ring.Send(v.listHosts(ring))
	if err != nil {
		return nil, err
	}
	d, err := newDirectory(ring, lists)
	if err != nil {
		return nil, err
	}
	answers, err := ring.Send(d.answer(v))
	if err != nil {
		return nil, err
	}
	return v.takeAnswers(ring, answers, d.knowsCustomers)
}

// listHosts returns the list for each member.
func (v *View) listHosts(ring *round.Ring) [][]byte {
	sizes := make([]int, ring.Members)
	for s, member := range ring.Owner {
		sizes[member] += 4 + listedSize*int(v.bounds[s+1]-v.bounds[s])
	}
	lists := make([][]byte, ring.Members)
	for member := range lists {
		lists[member] = make([]byte, 1, 1+sizes[member])
		if v.hasCustomers() {
			lists[member][0] = 1
		}
	}
	for s, member := range ring.Owner {
		b := binary.LittleEndian.AppendUint32(lists[member], uint32(v.bounds[s+1]-v.bounds[s]))
		for x := v.bounds[s]; x < v.bounds[s+1]; x++ {
			name, facts := v.pseudonym(x), v.factsOf(x)
			b = append(b, name[:]...)
			b = append(b, facts[:]...)
		}
		lists[member] = b
	}
	return lists
}

func (v *View) hasCustomers() bool { return v.habits[Customer].Count() > 0 }

// directory has what the members listed of this node's shards.
type directory struct {
	ring           *round.Ring
	listed         [flow.Shards][][]byte // by shard and member; nil for the shards of others
	knowsCustomers bool                  // some member has a customer
}

func newDirectory(ring *round.Ring, lists [][]byte) (*directory, error) {
	d := &directory{ring: ring}
	for member, list := range lists {
		if !d.take(list) {
			return nil, fmt.Errorf("list of member %d: %w", member, errMessage)
		}
	}
	return d, nil
}

// take adds the list of the next member, and reports whether it is whole.
func (d *directory) take(list []byte) bool {
	if len(list) == 0 {
		return false
	}
	d.knowsCustomers = d.knowsCustomers || list[0] != 0
	list = list[1:]
	for s, owner := range d.ring.Owner {
		if owner != d.ring.Self {
			continue
		}
		if len(list) < 4 {
			return false
		}
		end := 4 + uint64(listedSize)*uint64(binary.LittleEndian.Uint32(list))
		if end > uint64(len(list)) {
			return false
		}
		d.listed[s] = append(d.listed[s], list[4:end])
		list = list[end:]
	}
	return len(list) == 0
}

// answer returns the answer for each member. The view has the counts of clients.
func (d *directory) answer(v *View) [][]byte {
	var parts [flow.Shards][][]byte
	inParallel(flow.Shards, func(s int) {
		var unlinked []unlinkedServer
		if v.unlinked != nil {
			unlinked = v.unlinked[s]
		}
		parts[s] = d.answerShard(d.listed[s], unlinked)
	})
	answers := make([][]byte, d.ring.Members)
	for member := range answers {
		var own [][]byte
		for _, part := range parts {
			if len(part) > 0 {
				own = append(own, part[member])
			}
		}
		answers[member] = slices.Concat(own...)
	}
	return answers
}

// answerShard merges the lists of one shard, which it consumes, and returns the answers by member.
func (d *directory) answerShard(lists [][]byte, unlinked []unlinkedServer) [][]byte {
	answers := make([][]byte, len(lists))
	for member, list := range lists {
		answers[member] = make([]byte, 0, len(list)/2)
	}
	name, holders := nextHost(lists, nil)
	for ; len(holders) > 0; name, holders = nextHost(lists, holders[:0]) {
		var facts hostFacts
		for _, member := range holders {
			facts.add((*hostFacts)(lists[member][len(flow.Pseudonym{}):]))
			lists[member] = lists[member][listedSize:]
		}
		for len(unlinked) > 0 && unlinked[0].name.before(name) {
			unlinked = unlinked[1:]
		}
		if len(unlinked) > 0 && unlinked[0].name == name {
			facts.addClients(unlinked[0].clients)
		}
		owner := d.ownerAmong(holders, name)
		for i, member := range holders {
			b := append(answers[member], facts[:]...)
			b = append(b, owner, uint8(len(holders)-1))
			b = append(b, holders[:i]...)
			answers[member] = append(b, holders[i+1:]...)
		}
	}
	return answers
}

// nextHost returns the least host at the heads of some lists, and appends the members that list it.
func nextHost(lists [][]byte, holders []uint8) (least sortKey, _ []uint8) {
	for member, list := range lists {
		if len(list) == 0 {
			continue
		}
		switch name := newSortKey((*flow.Pseudonym)(list), 0); {
		case len(holders) == 0 || name.before(least):
			least = name
			holders = append(holders[:0], uint8(member))
		case name == least:
			holders = append(holders, uint8(member))
		}
	}
	return least, holders
}

// ownerAmong chooses the [View.Owner] of a host. Most outside hosts have one link, and so stay on one node.
func (d *directory) ownerAmong(holders []uint8, name sortKey) uint8 {
	if self := uint8(d.ring.Self); slices.Contains(holders, self) {
		return self
	}
	return holders[uint32(name.low)%uint32(len(holders))]
}

// takeAnswers returns the view with its placement, and with the facts of its hosts on all nodes.
func (v *View) takeAnswers(ring *round.Ring, answers [][]byte, knowsCustomers bool) (*View, error) {
	part := *v
	for h := range part.habits {
		part.habits[h] = bitset.New[Vertex](v.Len())
	}
	part.roles = huge.Make[roles](v.Len())
	part.clients = huge.Make[uint16](v.Len())
	part.unlinked = nil
	part.ring = &placement{self: ring.Self, owners: huge.Make[uint8](v.Len()), owned: bitset.New[Vertex](v.Len())}
	part.ring.mirrors = Mirrors{Tell: make([][]uint32, ring.Members), Hear: make([][]uint32, ring.Members)}
	for s, member := range ring.Owner {
		for x := v.bounds[s]; x < v.bounds[s+1]; x++ {
			a, rest, ok := readAnswer(answers[member], ring)
			if !ok {
				return nil, fmt.Errorf("answer of member %d: %w", member, errMessage)
			}
			answers[member] = rest
			part.setFacts(x, a.facts)
			isSplit := knowsCustomers && !part.Has(x, Customer)
			part.ring.place(x, a, isSplit)
		}
	}
	if member := slices.IndexFunc(answers, func(rest []byte) bool { return len(rest) > 0 }); member >= 0 {
		return nil, fmt.Errorf("answer of member %d: %w", member, errMessage)
	}
	return &part, nil
}

// answer is what a directory says of one host.
type answer struct {
	facts  *hostFacts
	owner  uint8
	others []uint8
}

func readAnswer(b []byte, ring *round.Ring) (a answer, rest []byte, ok bool) {
	if len(b) < answerSize {
		return a, nil, false
	}
	end := answerSize + int(b[answerSize-1])
	if len(b) < end {
		return a, nil, false
	}
	a = answer{facts: (*hostFacts)(b), owner: b[answerSize-2], others: b[answerSize:end]}
	for _, member := range a.others {
		if int(member) >= ring.Members || int(member) == ring.Self {
			return a, nil, false
		}
	}
	hasOwner := int(a.owner) == ring.Self || slices.Contains(a.others, a.owner)
	return a, b[end:], hasOwner
}

// place notes where a host is. Every node may hold links of one that is split, else only its owner does.
func (p *placement) place(x Vertex, a answer, isSplit bool) {
	p.owners[x] = a.owner
	isOwned := int(a.owner) == p.self
	if isOwned {
		p.owned.Add(x)
	}
	if len(a.others) == 0 {
		return
	}
	m := &p.mirrors
	at := uint32(len(m.Hosts))
	m.Hosts = append(m.Hosts, x)
	for _, member := range a.others {
		if isSplit || isOwned {
			m.Tell[member] = append(m.Tell[member], at)
		}
		if isSplit || a.owner == member {
			m.Hear[member] = append(m.Hear[member], at)
		}
	}
}
