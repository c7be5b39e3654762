package replay

import (
	"bufio"
	"bytes"
	"cmp"
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/internal/scratch"
)

// bufferBytes is what is read of a run, or written, at a time.
const bufferBytes = 32 << 10

// spill is a temporary file with sorted runs of entries.
type spill struct {
	file *scratch.File // nil until the first run
}

// run is a part of the spill file.
type run struct {
	from, to int64
	level    int // how often its entries were merged
}

func (s *spill) close() error { return spillError(s.file.Close()) }

func spillError(err error) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("sort flow records in a temporary file (TMPDIR sets its directory): %w", err)
}

// write appends a run of the entries that each yields.
func (s *spill) write(each func(use func(entry) bool) error) (r run, err error) {
	if s.file == nil {
		if s.file, err = scratch.Create(); err != nil {
			return r, spillError(err)
		}
	}
	r.from = s.file.Size()
	s.file.BeginPart()
	buffer := make([]byte, 0, bufferBytes)
	flush := func() {
		if err == nil {
			_, err = s.file.Write(buffer)
		}
		buffer = buffer[:0]
	}
	unread := each(func(e entry) bool {
		if len(buffer)+1+len(e) > bufferBytes {
			flush()
		}
		buffer = append(append(buffer, byte(len(e))), e...)
		return err == nil
	})
	flush()
	r.to = s.file.Size()
	return r, cmp.Or(unread, spillError(err))
}

// cursor reads a run.
type cursor struct {
	in    *bufio.Reader
	rest  []byte // of in's buffer, behind head
	head  entry  // nil at the end
	endMS uint64 // of head
}

// next moves on to the next entry.
func (c *cursor) next() error {
	if len(c.rest) <= maxEntry {
		_, _ = c.in.Discard(c.in.Buffered() - len(c.rest)) // they are there
		var err error
		if c.rest, err = c.in.Peek(bufferBytes); err != nil && err != io.EOF {
			return spillError(err)
		}
		if len(c.rest) == 0 {
			c.head = nil
			return nil
		}
	}
	c.head = entryAt(c.rest)
	c.rest, c.endMS = c.rest[1+len(c.head):], c.head.endMS()
	return nil
}

func (c *cursor) before(o *cursor) bool {
	return c.endMS < o.endMS || c.endMS == o.endMS && bytes.Compare(c.head, o.head) < 0
}

// merge calls use with the entries of some runs, in order, until it returns false. An entry is valid
// during the call only.
func (s *spill) merge(runs []run, use func(entry) bool) error {
	var heap []*cursor
	for _, r := range runs {
		c := &cursor{in: bufio.NewReaderSize(s.file.Part(r.from, r.to), bufferBytes)}
		if err := c.next(); err != nil {
			return err
		}
		if c.head != nil {
			heap = append(heap, c)
		}
	}
	slices.SortFunc(heap, func(a, b *cursor) int { return bytes.Compare(a.head, b.head) })
	for len(heap) > 0 && use(heap[0].head) {
		if err := heap[0].next(); err != nil {
			return err
		}
		if last := len(heap) - 1; heap[0].head == nil {
			heap[0], heap = heap[last], heap[:last]
		}
		siftDown(heap)
	}
	return nil
}

// siftDown restores the order of a binary heap whose root has changed.
func siftDown(heap []*cursor) {
	for at, child := 0, 1; child < len(heap); at, child = child, 2*child+1 {
		if child+1 < len(heap) && heap[child+1].before(heap[child]) {
			child++
		}
		if !heap[child].before(heap[at]) {
			return
		}
		heap[at], heap[child] = heap[child], heap[at]
	}
}
