package radacct

import (
	"cmp"
	"container/heap"
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
)

// Read calls add with the updates of all files, merged by their arrival. Those of one file keep their order. A table
// needs that: it judges lost accounting and silent NASes by what it has had so far. name is as in
// [radius.ReadDetail]. Read works only once.
func (s *Set) Read(name string, add func(subscribers.Update)) error {
	slices.SortFunc(s.files, byNext)
	waiting := queue(slices.Clone(s.files)) // sorted, and so a heap
	hasNames := false
	for len(waiting) > 0 {
		f := waiting[0]
		if u, ok := f.take(); ok {
			hasNames = hasNames || u.Name != ""
			add(u.Update)
		}
		if f.advance(name) {
			heap.Fix(&waiting, 0)
			continue
		}
		heap.Pop(&waiting)
		if f.hasFailed() {
			return fmt.Errorf("%s: %w", f.path, f.err)
		}
	}
	if hasNames { // a single NAS may send none
		return nil
	}
	for _, f := range s.files {
		if errors.Is(f.err, radius.ErrNoName) {
			return fmt.Errorf("%s: %w", f.path, f.err)
		}
	}
	return nil
}

// byNext orders files by their next updates. The path decides a tie, so that the order of the arguments does not.
func byNext(a, b *file) int {
	return cmp.Or(a.next.Compare(b.next), cmp.Compare(turnOf(a), turnOf(b)), cmp.Compare(a.path, b.path))
}

// turnOf orders the files whose next updates arrived within one second.
func turnOf(f *file) int {
	switch {
	case len(f.pending) == 0: // it must be opened to tell
		return 0
	case f.pending[0].Kind != subscribers.Start: // one NAS frees an address before another gives it out
		return 1
	}
	return 2
}

// queue is a heap of files, see [byNext].
type queue []*file

func (q *queue) Len() int           { return len(*q) }
func (q *queue) Less(i, j int) bool { return byNext((*q)[i], (*q)[j]) < 0 }
func (q *queue) Swap(i, j int)      { (*q)[i], (*q)[j] = (*q)[j], (*q)[i] }
func (q *queue) Push(f any)         { *q = append(*q, f.(*file)) }

func (q *queue) Pop() any {
	last := (*q)[len(*q)-1]
	*q = (*q)[:len(*q)-1]
	return last
}
