package replay

import (
	"bytes"
	"cmp"
	"math/bits"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/prefetch"
)

const (
	// runBytes is the memory for entries that are sorted at a time: some 120,000 records.
	runBytes = 4 << 20
	// fanIn is how many runs of one size are merged into a longer one. It bounds the read buffers.
	fanIn = 256
	// batch is how many records are handed on at a time.
	batch = 256
)

// sorter is an external merge sort of flow records (Knuth, TAOCP vol. 3, §5.4). Records that fit
// into one run never reach the disk.
type sorter struct {
	runBytes, fanIn int

	entries     []byte // of the run that is being filled
	keys, spare []key
	spill       spill
	runs        []run // in the spill file, by falling level
}

// key is the end of a flow, and the place of its entry.
type key struct {
	endMS uint64
	at    uint32
}

func newSorter(runBytes, fanIn int) *sorter { return &sorter{runBytes: runBytes, fanIn: fanIn} }

func (s *sorter) close() error { return s.spill.close() }

func (s *sorter) add(records []flow.Record) error {
	if s.entries == nil { // pages that stay untouched cost nothing
		most := s.runBytes / (1 + minEntry)
		s.entries, s.keys, s.spare = make([]byte, 0, s.runBytes), make([]key, 0, most), make([]key, 0, most)
	}
	for i := range records {
		if len(s.entries)+1+maxEntry > s.runBytes {
			if err := s.spillRun(); err != nil {
				return err
			}
		}
		at := len(s.entries)
		s.entries = appendEntry(s.entries, &records[i])
		s.keys = append(s.keys, key{entryAt(s.entries[at:]).endMS(), uint32(at)})
	}
	return nil
}

// spillRun writes the entries in memory as a run, and merges runs of which there are enough.
func (s *sorter) spillRun() error {
	r, err := s.spill.write(s.sorted)
	s.entries, s.keys, s.runs = s.entries[:0], s.keys[:0], append(s.runs, r)
	for err == nil && len(s.runs) >= s.fanIn && s.runs[len(s.runs)-s.fanIn].level == r.level {
		first, level := len(s.runs)-s.fanIn, r.level+1
		r, err = s.spill.write(func(use func(entry) bool) error { return s.spill.merge(s.runs[first:], use) })
		r.level = level
		s.runs = append(s.runs[:first], r)
	}
	return err
}

// each is a [Source] of all records in order. No record may be added after it.
func (s *sorter) each(use func([]flow.Record) error) (failed error) {
	all := s.sorted
	if len(s.runs) > 0 {
		if err := s.spillRun(); err != nil {
			return err
		}
		s.entries, s.keys, s.spare = nil, nil, nil
		all = func(use func(entry) bool) error { return s.spill.merge(s.runs, use) }
	}
	records, n := make([]flow.Record, batch), 0
	err := all(func(e entry) bool {
		e.decode(&records[n])
		if n++; n == batch {
			failed, n = use(records), 0
		}
		return failed == nil
	})
	if err = cmp.Or(err, failed); err != nil {
		return err
	}
	return use(records[:n])
}

// sorted calls use with the entries in memory, in order, until it returns false. It never fails.
func (s *sorter) sorted(use func(entry) bool) error {
	const ahead = 16 // keys whose entries are on their way from memory
	s.sortByEnd()
	byContent := func(a, b key) int { return bytes.Compare(entryAt(s.entries[a.at:]), entryAt(s.entries[b.at:])) }
	for keys := s.keys; len(keys) > 0; {
		n := 1
		for n < len(keys) && keys[n].endMS == keys[0].endMS {
			n++
		}
		if len(keys) > ahead {
			prefetch.Value(&s.entries[keys[ahead].at])
			prefetch.Value(&s.entries[keys[ahead].at+minEntry])
		}
		slices.SortFunc(keys[:n], byContent)
		for _, k := range keys[:n] {
			if !use(entryAt(s.entries[k.at:])) {
				return nil
			}
		}
		keys = keys[n:]
	}
	return nil
}

// sortByEnd is a radix sort over the bits in which the ends differ: three passes for a day.
func (s *sorter) sortByEnd() {
	const digit = 11 // bits
	least, most := uint64(1<<64-1), uint64(0)
	for _, k := range s.keys {
		least, most = min(least, k.endMS), max(most, k.endMS)
	}
	s.spare = s.spare[:len(s.keys)]
	for shift := 0; shift < bits.Len64(most-least); shift += digit {
		var next [1 << digit]uint32
		for _, k := range s.keys {
			next[(k.endMS-least)>>shift%(1<<digit)]++
		}
		at := uint32(0)
		for i, n := range next {
			next[i], at = at, at+n
		}
		for _, k := range s.keys {
			place := &next[(k.endMS-least)>>shift%(1<<digit)]
			s.spare[*place] = k
			*place++
		}
		s.keys, s.spare = s.spare, s.keys
	}
}
