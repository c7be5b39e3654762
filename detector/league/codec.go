package league

import (
	"bufio"
	"encoding/binary"
	"errors"
	"io"

	"github.com/flowhound/flowhound/detector/graph"
)

// message is the kind of a message, which follows the round.
type message byte

const (
	partMessage message = iota + 1
	namesMessage
	keptMessage
	linksMessage
	groupsMessage
)

// writer writes a message. The first error stays, and close returns it.
type writer struct {
	*bufio.Writer
	scratch [binary.MaxVarintLen64]byte
}

func newWriter(w io.Writer, round Round, kind message) *writer {
	to := &writer{Writer: bufio.NewWriterSize(w, 1<<16)}
	_, _ = to.Write(round[:])
	_ = to.WriteByte(byte(kind))
	return to
}

func (w *writer) number(n uint64) { _, _ = w.Write(binary.AppendUvarint(w.scratch[:0], n)) }

// peers writes a row. Each peer is the gap to the one before, with its directions, so that no
// reader can get a row in disorder or with a double.
func (w *writer) peers(row []graph.Peer) {
	w.number(uint64(len(row)))
	next := graph.Vertex(0)
	for _, p := range row {
		w.number(uint64(p.Vertex()-next)<<2 | uint64(p&bothWays))
		next = p.Vertex() + 1
	}
}

// places writes an ascending list in the same way.
func (w *writer) places(list []uint32) {
	w.number(uint64(len(list)))
	next := uint32(0)
	for _, x := range list {
		w.number(uint64(x - next))
		next = x + 1
	}
}

// tally writes numbers of hosts by their coarse number of peers.
func (w *writer) tally(t *tally) {
	for _, hosts := range t {
		w.number(uint64(hosts))
	}
}

// reader reads a message. After an error, which stays, all numbers are 0.
type reader struct {
	*bufio.Reader
	err error
}

func newReader(r io.Reader, round Round, kind message) *reader {
	from := &reader{Reader: bufio.NewReaderSize(r, 1<<16)}
	var got Round
	from.bytes(got[:])
	if k := message(from.byte()); from.err == nil && (got != round || k != kind) {
		from.fail(fault(OtherRound, "a message of another round, or in another order"))
	}
	return from
}

func (r *reader) fail(err error) {
	if r.err == nil {
		r.err = err
	}
}

func (r *reader) bytes(b []byte) {
	if r.err != nil {
		clear(b)
		return
	}
	if _, err := io.ReadFull(r, b); err != nil {
		r.short(err)
	}
}

// short notes why there is nothing more: the message is cut short, or the connection broke.
func (r *reader) short(err error) {
	if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
		err = fault(Cut, "the message ends too early")
	}
	r.fail(err)
}

func (r *reader) byte() byte {
	if r.err != nil {
		return 0
	}
	b, err := r.ReadByte()
	if err != nil {
		r.short(err)
	}
	return b
}

// number reads a number of at most most; what it is stands in the error.
func (r *reader) number(most uint64, what string) uint64 {
	if r.err != nil {
		return 0
	}
	n, shift := uint64(0), 0
	for {
		b := r.byte()
		n |= uint64(b&0x7f) << shift
		if b < 0x80 {
			break
		}
		if shift += 7; shift > 63 {
			r.fail(fault(Range, "%s: a number without an end", what))
			return 0
		}
	}
	if r.err == nil && n > most {
		r.fail(fault(Range, "%s: more than %d", what, most))
		return 0
	}
	return n
}

// peers appends a row of at most most peers below limit.
func (r *reader) peers(row []graph.Peer, most, limit int, what string) []graph.Peer {
	next := uint64(0)
	for range r.number(uint64(min(most, limit)), "number of "+what) {
		n := r.number(uint64(limit)<<2, what)
		x, ways := next+n>>2, graph.Peer(n)&bothWays
		if r.err == nil && (x >= uint64(limit) || ways == 0) {
			r.fail(fault(Range, "%s: a link to place %d of %d, or without a direction", what, x, limit))
		}
		if r.err != nil {
			return row
		}
		row = append(row, ways.At(graph.Vertex(x)))
		next = x + 1
	}
	return row
}

// places reads an ascending list of numbers below limit.
func (r *reader) places(limit int, what string) (list []uint32) {
	next := uint64(0)
	for range r.number(uint64(limit), "number of "+what) {
		x := next + r.number(uint64(limit), what)
		if r.err == nil && x >= uint64(limit) {
			r.fail(fault(Range, "%s: place %d of %d", what, x, limit))
		}
		if r.err != nil {
			return list
		}
		list = append(list, uint32(x))
		next = x + 1
	}
	return list
}

func (r *reader) tally() (t tally) {
	for i := range t {
		t[i] = uint32(r.number(mostHosts, "number of hosts"))
	}
	return t
}

// more reports whether the message goes on.
func (r *reader) more() bool {
	if r.err != nil {
		return false
	}
	_, err := r.Peek(1)
	if err != nil && !errors.Is(err, io.EOF) {
		r.fail(err)
	}
	return err == nil
}

// end returns the first error, and one if more follows.
func (r *reader) end() error {
	if r.more() {
		r.fail(fault(Cut, "the message goes on after its end"))
	}
	return r.err
}
