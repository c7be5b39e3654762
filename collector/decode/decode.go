// Package decode turns export datagrams into flow records: NetFlow v5, NetFlow
// v9 (RFC 3954), IPFIX (RFC 7011, biflows of RFC 5103) and sFlow version 5.
//
// A datagram passes through these files, from the first to the last:
//
//	message.go    its steps, the same for all protocols
//	header.go     which protocol it speaks, and what its header says
//	exporter.go   whose it is: exporter, transport session, observation domain
//	clocks.go     how wrong its exporter's clock is, if the caller asks for that
//	sets.go       the sets of a v9 or IPFIX message, one after the other
//	templates.go  a template set teaches how to read data sets
//	records.go    a data set becomes flow records
//	rows.go       the fields of a flow record; columns.go has all others
//	frames.go     what the fields mean, as do softwires.go, translated.go, times.go,
//	              counters.go, events.go, icmp.go and sampling.go; nat.go for the
//	              port blocks of a NAT
//
// NetFlow v5 and sFlow have no templates: netflow5.go, sflow.go. Their state is
// kept for each exporter (exporters.go), and survives a restart (saved.go).
//
// The decoder is bounded by the datagram and never by what a header claims.
package decode

import (
	"net/netip"
	"sync"

	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/template/lru"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
)

// Config are the settings of a [Decoder].
type Config struct {
	// Sampling returns the rule of an exporter; nil means no rules.
	Sampling func(exporter netip.Addr) SamplingRule
	// V5RawSampling takes all 16 bits of the v5 sampling field as the rate,
	// for exporters that ignore the two mode bits.
	V5RawSampling bool
	// HoldMS is how long a data set waits for its template; 0 means 60 000.
	HoldMS int64
	// HoldBytes bounds the waiting sets of one exporter; 0 means 256 KiB.
	HoldBytes int
	// PartMS is how long a flow lasts at the least whose record tells no duration, or
	// that the flow goes on; 0 leaves the times as the exporter told them.
	PartMS int64
	// Transition tells the softwires of customers from other tunnels; nil knows
	// those that need no configuration.
	Transition *transition.Rules
	// OnRefused is told, where it is not nil, of each datagram that is refused
	// as a whole; the datagram is valid only during the call.
	OnRefused func(exporter netip.Addr, pkt []byte, why Reason)
	// OnPortBlock is told, where it is not nil, which ports of a shared address a
	// NAT gives to a customer, or takes from him.
	OnPortBlock func(exporter netip.Addr, b flow.PortBlock)
	// OnForgotten is told, where it is not nil, of a session (see SetSession)
	// whose templates were forgotten for the caps: it will not tell them again.
	OnForgotten func(session uint64)
	// Saved is what exporters told before a restart, by the names that
	// SavedName gives them; nil for nothing. SavedName is called by one
	// goroutine at a time.
	Saved     *Saved
	SavedName Namer
}

// Decoder decodes the datagrams of any number of exporters, one at a time.
// Only its methods that say so may be called while another runs.
type Decoder struct {
	mu        sync.Mutex // guards all below; uncontended but for readers of the counts
	cfg       Config
	stats     Stats
	exporters *lru.Map[netip.Addr, *exporter]
	last      *session // of the previous datagram, nil if it may be another's now

	templateBytes, waitingBytes int // of all exporters

	totals       recent[counted] // by flowKey
	translations Translations[*exporter]

	// Where the datagrams that follow come from.
	sessionID uint64 // 0 for UDP
	port      uint16 // 0 if not known

	// What their receive times are worth: see SetReceipt and SetRelayed.
	receipt   clock.Receipt
	corrects  bool
	relayedMS int64

	// Valid during one call of Decode.
	message  message
	datagram []byte // a copy with slack
	window   *window
	segments segments
	columns  columns
	scratch  [chunk]flow.Record
}

// New returns a decoder that knows no exporter. Each worker has its own.
func New(cfg Config) *Decoder {
	if cfg.HoldMS == 0 {
		cfg.HoldMS = 60_000
	}
	if cfg.HoldBytes == 0 {
		cfg.HoldBytes = 256 << 10
	}
	d := &Decoder{cfg: cfg, exporters: lru.New[netip.Addr, *exporter](MaxExporters), window: new(window)}
	d.message.Decoder = d
	return d
}

// Decode appends the flow records of one datagram to dst and returns it: at
// most two for each 8 bytes, besides those of sets that waited for a template
// of this datagram (of 256 KiB at most). It never fails; what cannot be used is
// counted by reason. It allocates only where dst is too small, or an exporter,
// a template or a sampler is new.
//
// exporter is the unmapped source address, without zone; receivedMS is in Unix
// milliseconds. pkt belongs to Decode only during the call. It is copied unless
// its capacity exceeds its length by 8 bytes, which may then be read but do not
// matter.
func (d *Decoder) Decode(dst []flow.Record, exporter netip.Addr, pkt []byte, receivedMS int64) []flow.Record {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stats.Datagrams++
	m := d.begin(dst, exporter, receivedMS)
	if why := m.decode(d.withSlack(pkt)); why != accepted {
		d.stats.Drops[why]++
		if d.cfg.OnRefused != nil {
			d.cfg.OnRefused(exporter, pkt, why)
		}
	}
	d.stats.Records += uint64(len(m.flows) - len(dst))
	return m.flows
}

// ClockSkewMS returns by how much the clock of the last datagram's exporter was ahead, 0
// where it told no time.
func (d *Decoder) ClockSkewMS() int64 {
	if d.message.exportMS == 0 {
		return 0
	}
	return d.message.exportMS - d.message.receivedMS
}

// begin returns the message at hand, of which nothing is known yet.
func (d *Decoder) begin(dst []flow.Record, source netip.Addr, receivedMS int64) *message {
	m := &d.message
	m.header, m.carried = header{}, carried{}
	m.source, m.receivedMS, m.flows = source, receivedMS, dst
	return m
}

// slack is how many bytes behind a datagram must be readable: the search for padding
// and for the lengths of variable fields looks beyond a set's end.
const slack = 8

// withSlack returns pkt with a capacity of at least slack bytes more.
func (d *Decoder) withSlack(pkt []byte) []byte {
	if cap(pkt) >= len(pkt)+slack {
		return pkt
	}
	if cap(d.datagram) < len(pkt)+slack {
		d.datagram = make([]byte, 0, max(len(pkt), 9216)+slack)
	}
	return append(d.datagram[:0], pkt...)
}

// Adopt appends a record that another collector has decoded to dst and returns
// it, with the accounts of a datagram that holds it alone. r.Sampling is the
// rate that the exporter told, 0 for none, and not applied yet: Adopt does
// that, as the exporter's rule says. r.Version is 0 where it is not known.
func (d *Decoder) Adopt(dst []flow.Record, exporter netip.Addr, r flow.Record, receivedMS int64) []flow.Record {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.stats.Datagrams++
	d.stats.DataRecords++
	m := d.begin(dst, exporter, receivedMS)
	m.accept()
	if r.Version != 0 {
		m.exporter.speaks(r.Version)
	}
	rate := r.Sampling
	r.Sampling = 1
	if r.Packets|r.Bytes != 0 {
		m.single(&r, rate)
		m.checkRelayed(m.flows[len(dst):])
	} else {
		d.stats.Empty++
	}
	d.stats.Records += uint64(len(m.flows) - len(dst))
	return m.flows
}
