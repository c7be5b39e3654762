package replay

import (
	"cmp"
	"sync"

	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// parcels is how many go round between a stage and its caller. They even out the pace of the two.
	parcels = 4
	// parcelSize is the number of records or contacts that is worth waking a processor.
	parcelSize = 1 << 12
)

// stage works on parcels in their order, on a goroutine of its own, while its caller fills the next ones. Only that
// caller may use its methods.
type stage[P any] struct {
	open        *P // the parcel that the caller fills
	full, empty chan *P
	pending     sync.WaitGroup // counts the parcels that are sent and not done
}

// startStage starts a stage. work must leave each parcel ready to be filled again.
func startStage[P any](work func(*P)) *stage[P] {
	s := &stage[P]{open: new(P), full: make(chan *P, parcels), empty: make(chan *P, parcels)}
	for range parcels - 1 {
		s.empty <- new(P)
	}
	go func() {
		for p := range s.full {
			work(p)
			s.empty <- p
			s.pending.Done()
		}
	}()
	return s
}

// send hands the open parcel over, and opens another one.
func (s *stage[P]) send() {
	s.pending.Add(1)
	s.full <- s.open
	s.open = <-s.empty
}

// wait returns when all parcels are done, with the open one. The caller may then read what the work has changed.
func (s *stage[P]) wait() {
	s.send()
	s.pending.Wait()
}

// stop waits, and ends the goroutine.
func (s *stage[P]) stop() {
	s.wait()
	close(s.full)
}

// parcel is records on their way to another goroutine. It returns empty, with the first error there.
type parcel struct {
	records []flow.Record
	err     error
}

// overlap is source(use) on two processors: use takes records while the source makes the next ones.
func overlap(source Source, use func([]flow.Record) error) error {
	var failed error // of use; the stage owns it until it has stopped
	using := startStage(func(p *parcel) {
		if failed == nil {
			failed = use(p.records)
		}
		*p = parcel{p.records[:0], failed}
	})
	err := source(func(records []flow.Record) error {
		for len(records) > 0 && using.open.err == nil {
			p := using.open
			n := min(len(records), parcelSize-len(p.records))
			p.records = append(p.records, records[:n]...)
			records = records[n:]
			if len(p.records) == parcelSize {
				using.send()
			}
		}
		return using.open.err
	})
	using.stop()
	return cmp.Or(failed, err)
}
