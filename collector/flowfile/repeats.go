package flowfile

import (
	"hash/maphash"
	"sync"

	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/flow"
)

// Repeats remember the connections that may be reported again, so that each counts once. Zeek's
// logs of open connections give the totals so far, and conn.log gives them once more at the end.
// Argus reports an open connection every few seconds, with what is new.
//
// The zero value is empty. It is safe for concurrent use.
type Repeats struct {
	mu           sync.Mutex // guards newer, older
	newer, older map[uint64]report
}

// report is how far a connection has been reported.
type report struct {
	endMS          int64
	packets, bytes [2]uint64
}

const (
	// mostRepeats is how many connections are remembered at least, and half of how many at most:
	// some 60 MB.
	mostRepeats = 1 << 18
	// leastOpenMS is how long a connection lasts before Zeek is asked to report it as open.
	leastOpenMS = 60_000
	// mostSilenceMS is after how long the ports of an open connection are taken for another one's.
	mostSilenceMS = 4 * 60_000
)

// SetRepeats makes the file share its memory of connections with other files.
func (f *File) SetRepeats(r *Repeats) { f.repeats = r }

var repeatSeed = maphash.MakeSeed()

// subtract takes out of a line what earlier ones have told of the same connection.
func (p *Repeats) subtract(v *values, r *flow.Record, x *exchange) {
	switch {
	case v[identity] != nil:
		if r.EndMS-r.StartMS >= leastOpenMS && isSet(v[identity]) {
			p.totals(maphash.Bytes(repeatSeed, v[identity])^connection(r), r, x)
		}
	case v[arrow] != nil && r.Proto == packet.TCP && x.flags == [2]uint8{}:
		p.part(connection(r), r, x.open)
	}
}

// connection returns a hash of the addresses and ports of a record.
func connection(r *flow.Record) uint64 {
	type ends struct {
		src, dst         flow.Addr
		srcPort, dstPort uint16
	}
	return maphash.Comparable(repeatSeed, ends{r.Src, r.Dst, r.SrcPort, r.DstPort})
}

// totals turns the totals of a connection into what is new. The reports may come in any order.
func (p *Repeats) totals(key uint64, r *flow.Record, x *exchange) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, seen := p.get(key)
	now := report{endMS: max(r.EndMS, last.endMS)}
	for i := range 2 {
		now.packets[i], now.bytes[i] = max(x.packets[i], last.packets[i]), max(x.bytes[i], last.bytes[i])
	}
	if p.put(key, now); !seen {
		return
	}
	for i := range 2 {
		x.packets[i], x.bytes[i] = now.packets[i]-last.packets[i], now.bytes[i]-last.bytes[i]
		x.flags[i] &^= flow.TCPSyn
	}
	x.silent, x.answered = x.packets[0]|x.bytes[0] == 0, x.answered && x.packets[1]|x.bytes[1] != 0
	r.StartMS, r.Continues = min(last.endMS, r.EndMS), true
}

// part marks a record that goes on with an open connection, and notes whether that stays open.
func (p *Repeats) part(key uint64, r *flow.Record, open bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, seen := p.get(key)
	r.Continues = seen && r.StartMS-last.endMS <= mostSilenceMS
	if open {
		p.put(key, report{endMS: r.EndMS})
	} else if seen {
		delete(p.newer, key)
		delete(p.older, key)
	}
}

// notePorts notes the addresses and ports of a record, and reports whether another line had them within a day.
// Zeek begins a new line whenever a connection wakes from five minutes of silence.
func (p *Repeats) notePorts(r *flow.Record) (isKnown bool) {
	const dayMS = 24 * 3600_000
	p.mu.Lock()
	defer p.mu.Unlock()
	key := connection(r)
	last, seen := p.get(key)
	p.put(key, report{endMS: r.EndMS})
	return seen && r.StartMS-last.endMS <= dayMS
}

func (p *Repeats) get(key uint64) (r report, ok bool) {
	if r, ok = p.newer[key]; !ok {
		r, ok = p.older[key]
	}
	return r, ok
}

func (p *Repeats) put(key uint64, r report) {
	if p.newer == nil || len(p.newer) >= mostRepeats {
		p.older, p.newer = p.newer, map[uint64]report{}
	}
	p.newer[key] = r
}
