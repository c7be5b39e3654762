package snapshot

import (
	"encoding/binary"
	"fmt"
	"math"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// A block of folded visits, from version 8 on, is a shard and some of its hosts:
//
//	host    = pseudonym:16 n visits… m clients…
//	visits  = slice servers inSlice twoWay oneWay
//	clients = slice count collector
//
// All numbers are varints, and slices count from the oldest one.
const (
	foldedVersion = 8
	// foldedPayload is the size from which a block takes no further host. A host has at most one entry
	// for each slice of the longest window, which leaves room below maxPayload.
	foldedPayload = maxPayload / 4
)

// folded writes the blocks of folded visits.
func (w *writer) folded(saver *graph.Saver, oldest flow.Slice) {
	var hosts []graph.SavedFolded
	var b []byte
	for s := range flow.Shards {
		hosts = saver.Folded(hosts[:0], flow.Shard(s))
		for rest := hosts; len(rest) > 0; {
			b = append(b[:0], byte(s))
			for ; len(rest) > 0 && len(b) < foldedPayload; rest = rest[1:] {
				b = appendFolded(b, &rest[0], oldest)
			}
			w.block(kindFolded, b)
		}
	}
}

func appendFolded(b []byte, host *graph.SavedFolded, oldest flow.Slice) []byte {
	put := func(numbers ...uint32) {
		for _, n := range numbers {
			b = binary.AppendUvarint(b, uint64(n))
		}
	}
	b = append(b, host.Pseudonym[:]...)
	put(uint32(len(host.Visits)))
	for _, v := range host.Visits {
		put(uint32(v.Slice-oldest), v.Servers, v.InSlice, v.TwoWay, v.OneWay)
	}
	put(uint32(len(host.Clients)))
	for _, c := range host.Clients {
		put(uint32(c.Slice-oldest), uint32(c.Count), uint32(c.Collector))
	}
	return b
}

// folded restores the hosts of a block.
func (r *reader) folded(payload []byte) error {
	if r.version < foldedVersion {
		return fmt.Errorf("in version %d", r.version)
	}
	if len(payload) == 0 {
		return errShort
	}
	hosts, err := parseFolded(payload[1:], r.window.Oldest)
	if err != nil {
		return err
	}
	return r.restorer.Folded(flow.Shard(payload[0]), hosts)
}

// parseFolded returns the hosts that appendFolded wrote.
func parseFolded(b []byte, oldest flow.Slice) (hosts []graph.SavedFolded, err error) {
	in := varints{rest: b}
	for len(in.rest) > 0 && in.err == nil {
		var host graph.SavedFolded
		if len(in.rest) < len(host.Pseudonym) {
			return nil, errShort
		}
		in.rest = in.rest[copy(host.Pseudonym[:], in.rest):]
		for n := in.next(math.MaxUint16); n > 0 && in.err == nil; n-- {
			host.Visits = append(host.Visits, in.visits(oldest))
		}
		for n := in.next(math.MaxUint16); n > 0 && in.err == nil; n-- {
			host.Clients = append(host.Clients, in.clients(oldest))
		}
		hosts = append(hosts, host)
	}
	return hosts, in.err
}

// varints reads numbers. After an error it returns zeros.
type varints struct {
	rest []byte
	err  error
}

func (in *varints) next(most uint32) uint32 {
	n, size := binary.Uvarint(in.rest)
	switch {
	case in.err != nil:
	case size <= 0:
		in.err = errShort
	case n > uint64(most):
		in.err = fmt.Errorf("a count of %d, want at most %d", n, most)
	default:
		in.rest = in.rest[size:]
		return uint32(n)
	}
	return 0
}

func (in *varints) visits(oldest flow.Slice) (v graph.Visits) {
	v.Slice = oldest + flow.Slice(in.next(math.MaxUint32))
	for _, n := range [...]*uint32{&v.Servers, &v.InSlice, &v.TwoWay, &v.OneWay} {
		*n = in.next(math.MaxUint32)
	}
	return v
}

func (in *varints) clients(oldest flow.Slice) (c graph.Clients) {
	c.Slice = oldest + flow.Slice(in.next(math.MaxUint32))
	c.Count = uint16(in.next(math.MaxUint16))
	c.Collector = uint8(in.next(math.MaxUint8))
	return c
}
