package graph

import "github.com/flowhound/flowhound/internal/flow"

// storedDetail is a [Detail] in the store. Most have one burst and nothing else, which takes a third of the memory.
type storedDetail struct {
	slice   flow.Slice
	flags   uint8
	packets [2]uint64
	newest  Burst
	rest    *detailRest // nil if it would be zero
}

type detailRest struct {
	scan    Scan
	largest Burst
	uses    [3]Use
}

// load sets d to the stored detail.
func (s *storedDetail) load(d *Detail) {
	*d = Detail{Slice: s.slice, Flags: s.flags, Packets: s.packets, Newest: s.newest}
	if s.rest != nil {
		d.Scan, d.Largest, d.Uses = s.rest.scan, s.rest.largest, s.rest.uses
	}
}

// store replaces the stored detail.
func (s *storedDetail) store(d *Detail) {
	s.slice, s.flags, s.packets, s.newest = d.Slice, d.Flags, d.Packets, d.Newest
	if isPlain := d.Largest == (Burst{}) && d.Scan == (Scan{}) && d.Uses == [3]Use{}; isPlain {
		s.rest = nil
		return
	}
	if s.rest == nil {
		s.rest = new(detailRest)
	}
	s.rest.scan, s.rest.largest, s.rest.uses = d.Scan, d.Largest, d.Uses
}

// loadDetail sets d to the detail of the pair at a place, and reports whether it has one.
func (ps *pairs) loadDetail(local uint32, d *Detail) bool {
	if ps.entries[local].ends&detailBit == 0 {
		return false
	}
	ps.details[local].load(d)
	return true
}

// storeDetail gives the pair at a place a copy of a detail, instead of the one that it may have.
func (ps *pairs) storeDetail(local uint32, d *Detail) {
	stored := ps.details[local]
	if stored == nil {
		stored = new(storedDetail)
		if ps.details == nil {
			ps.details = map[uint32]*storedDetail{}
		}
		ps.details[local] = stored
	}
	stored.store(d)
	ps.entries[local].ends |= detailBit
}

func (ps *pairs) removeDetail(local uint32) {
	if p := &ps.entries[local]; p.ends&detailBit != 0 {
		delete(ps.details, local)
		p.ends &^= detailBit
		ps.touch(local)
	}
}
