package subscribers

import (
	"math/bits"

	"github.com/flowhound/flowhound/internal/prefetch"
)

// survivors is a set of the indexes of a slice, and numbers them as they are once the others are removed.
type survivors struct {
	words  []uint64
	before []uint32 // the members in the words before each; see count
}

// newSurvivors returns a set with only index 0, which stands for none in each slice of [leases].
func newSurvivors(length int) *survivors {
	s := &survivors{words: make([]uint64, length/64+1)}
	s.add(0)
	return s
}

func (s *survivors) add(i uint32)      { s.words[i/64] |= 1 << (i % 64) }
func (s *survivors) has(i uint32) bool { return s.words[i/64]>>(i%64)&1 != 0 }

// count must follow the last add.
func (s *survivors) count() {
	s.before = make([]uint32, len(s.words))
	for i := 1; i < len(s.words); i++ {
		s.before[i] = s.before[i-1] + uint32(bits.OnesCount64(s.words[i-1]))
	}
}

// moved returns the new index of a member.
func moved[R ~uint32](s *survivors, ref R) R {
	lower := s.words[ref/64] & (1<<(ref%64) - 1)
	return R(s.before[ref/64]) + R(bits.OnesCount64(lower))
}

// closeUp removes all but the survivors from a slice. It copies the slice only if that frees much memory.
func closeUp[E any](all []E, s *survivors) []E {
	s.count()
	n := 0
	for i, word := range s.words {
		for ; word != 0; word &= word - 1 {
			all[n] = all[64*i+bits.TrailingZeros64(word)]
			n++
		}
	}
	clear(all[n:])
	if cap(all) > n+n/8 {
		return append(make([]E, 0, n+n/16), all[:n]...)
	}
	return all[:n]
}

// sweep is one removal of the past from a table. It works in place, because a copy would double the memory.
type sweep struct {
	*leases
	keptLeases, keptHolders, keptText *survivors
	keptSpellings                     map[spelt]textRef
}

// forget removes the leases that ended before a time. Of a subscriber's newest lease it leaves the name,
// unless that ended before namesFrom. It invalidates all references but those to NASes.
func (ls *leases) forget(leasesFrom, namesFrom second) {
	s := sweep{ls, newSurvivors(len(ls.all)), newSurvivors(len(ls.holders)), newSurvivors(len(ls.text)), map[spelt]textRef{}}
	s.mark(leasesFrom, namesFrom)
	ls.all = closeUp(ls.all, s.keptLeases)
	ls.holders = closeUp(ls.holders, s.keptHolders)
	ls.text = closeUp(ls.text, s.keptText)
	s.moveHolders()
	s.moveSpellings()
	s.moveLeases()
	s.moveBlocks()
}

// mark chooses the survivors.
func (s *sweep) mark(leasesFrom, namesFrom second) {
	for ref := leaseRef(1); int(ref) < len(s.all); ref++ {
		l := &s.all[ref]
		if l.until < leasesFrom {
			if l.until < namesFrom || !s.isNewestOfSubscriber(ref) {
				continue
			}
			*l = l.nameOnly()
		}
		s.keptLeases.add(uint32(ref))
		s.keptHolders.add(uint32(l.holder))
		s.keepText(l.session)
		if spelling, differs := s.spellings[l.spelt()]; differs {
			s.keptSpellings[l.spelt()] = spelling
			s.keepText(spelling)
		}
	}
	for ref := range s.holders {
		if s.keptHolders.has(uint32(ref)) {
			s.keepText(s.holders[ref].name)
		}
	}
}

func (s *sweep) keepText(ref textRef) {
	if s.keptText.has(uint32(ref)) {
		return
	}
	for i := range 1 + uint32(s.text[ref]) {
		s.keptText.add(uint32(ref) + i)
	}
}

// moveHolders indexes the holders anew, without their leases.
func (s *sweep) moveHolders() {
	s.byAddr.reset()
	for ref := holderRef(1); int(ref) < len(s.holders); ref++ {
		if next := int(ref) + lookAhead; next < len(s.holders) {
			prefetch.Value(s.byAddr.first(s.hash(&s.holders[next].addr, 0)))
		}
		h := &s.holders[ref]
		*h = holder{addr: h.addr, name: moved(s.keptText, h.name), flags: h.flags}
		s.byAddr.insert(s.hash(&h.addr, 0), ref)
	}
	for canonical, ref := range s.aliases {
		if s.keptHolders.has(uint32(ref)) {
			s.aliases[canonical] = moved(s.keptHolders, ref)
		} else {
			delete(s.aliases, canonical)
		}
	}
}

func (s *sweep) moveSpellings() {
	s.spellings = make(map[spelt]textRef, len(s.keptSpellings))
	for key, spelling := range s.keptSpellings {
		key.holder = moved(s.keptHolders, key.holder)
		key.session = moved(s.keptText, key.session)
		s.spellings[key] = moved(s.keptText, spelling)
	}
}

// lookAhead is for how many elements the cache misses of a sweep overlap.
const lookAhead = 16

// moveLeases links the leases to their holders and prefixes anew.
func (s *sweep) moveLeases() {
	s.byPrefix.reset()
	clear(s.conflicts)
	clear(s.routers)
	for ref := leaseRef(1); int(ref) < len(s.all); ref++ {
		if next := int(ref) + lookAhead; next < len(s.all) {
			l := &s.all[next]
			prefetch.Value(s.byPrefix.first(s.hash(&l.addr, l.bits)))
			prefetch.Value(&s.holders[moved(s.keptHolders, l.holder)])
		}
		l := &s.all[ref]
		l.holder = moved(s.keptHolders, l.holder)
		l.session = moved(s.keptText, l.session)
		s.link(ref)
		if l.flags&contested != 0 {
			s.conflicts[ref] = struct{}{}
		}
	}
}

func (s *sweep) moveBlocks() {
	s.ports.blocks = 0
	for key, p := range s.ports.pools {
		kept := p.blocks[:0]
		for _, b := range p.blocks {
			if !s.keptLeases.has(uint32(b.lease)) {
				continue
			}
			b.lease = moved(s.keptLeases, b.lease)
			if l := &s.all[b.lease]; l.isPorts() { // else only its name is left
				kept = append(kept, b)
				s.ports.count(l)
			}
		}
		p.blocks = kept
		if len(kept) == 0 {
			delete(s.ports.pools, key)
		}
	}
}
