package subscribers

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"slices"
	"sort"

	"github.com/flowhound/flowhound/internal/flow"
)

// Protocols whose ports a NAT shares out.
const (
	tcp = 6
	udp = 17
)

const (
	maxStep    = 8       // between the ports of a block
	maxPerPool = 1 << 16 // blocks, the former ones too
)

// sharesPorts reports whether a lease can be for the ports of a protocol, of which 0 stands for both.
func sharesPorts(proto uint8) bool { return proto == 0 || proto == tcp || proto == udp }

// ports finds the leases of shared addresses by port.
type ports struct {
	pools  map[poolKey]*pool
	steps  [1 << 16]uint8 // by /16: bit n-1 says that it has blocks with step n
	blocks int            // those for TCP and UDP count twice
}

// poolKey names the ports of an address that leave a remainder when divided by a step. Where the ports of
// a block lie some steps apart, those between them are other subscribers'.
type poolKey struct {
	addr            uint32
	step, remainder uint16
}

// pool has blocks in the order of their first ports.
type pool struct {
	blocks []block
	widest uint16 // the most that the first and the last port of a block differ
}

// block repeats enough of a lease that a search skips the former holders without reading their leases.
type block struct {
	first, last uint16
	until       second
	lease       leaseRef
}

func keyOf(a *flow.Addr, port uint16, step uint8) poolKey {
	return poolKey{binary.BigEndian.Uint32(a[12:]), uint16(step), port % uint16(step)}
}

// behind returns the place after the last block that begins at a port or before it.
func (p *pool) behind(port uint16) int {
	return sort.Search(len(p.blocks), func(i int) bool { return p.blocks[i].first > port })
}

func (ps *ports) hasRoom(at *place) bool {
	p := ps.pools[keyOf(&at.addr, at.first, at.step)]
	return ps.blocks < maxBlocks && (p == nil || len(p.blocks) < maxPerPool)
}

func (ps *ports) add(ref leaseRef, l *lease) {
	key := keyOf(&l.addr, l.first, l.step)
	p := ps.pools[key]
	if p == nil {
		p = new(pool)
		ps.pools[key] = p
	}
	p.blocks = slices.Insert(p.blocks, p.behind(l.first), block{l.first, l.last, l.until, ref})
	p.widest = max(p.widest, l.last-l.first)
	ps.steps[key.addr>>16] |= 1 << (l.step - 1)
	ps.count(l)
}

func (ps *ports) count(l *lease) {
	ps.blocks++
	if l.proto == 0 {
		ps.blocks++
	}
}

func (ps *ports) update(ref leaseRef, l *lease) {
	p := ps.pools[keyOf(&l.addr, l.first, l.step)]
	i := p.behind(l.first) - 1
	for p.blocks[i].lease != ref {
		i--
	}
	p.blocks[i].until = l.until
}

// mayShare reports whether an address may have blocks.
func (ps *ports) mayShare(a *flow.Addr) bool {
	return ps.steps[binary.BigEndian.Uint16(a[12:])] != 0 && a.Is4()
}

// overlapping yields the leases of any protocol that have some of the ports from first to last, and may
// have lasted until a time. Of blocks with steps it yields those that are in step with first.
func (ps *ports) overlapping(a *flow.Addr, first, last uint16, since second) iter.Seq[leaseRef] {
	return func(yield func(leaseRef) bool) {
		for steps := ps.steps[binary.BigEndian.Uint16(a[12:])]; steps != 0; steps &= steps - 1 {
			p := ps.pools[keyOf(a, first, uint8(bits.TrailingZeros8(steps)+1))]
			if p == nil {
				continue
			}
			lowest := first - min(first, p.widest)
			for i := p.behind(last) - 1; i >= 0 && p.blocks[i].first >= lowest; i-- {
				b := &p.blocks[i]
				if b.last >= first && b.until+clocks >= since && !yield(b.lease) {
					return
				}
			}
		}
	}
}
