package flowfile

import (
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/collector/meter"
	"github.com/flowhound/flowhound/internal/flow"
)

func isTrace(begin []byte) bool { return capture.IsTrace(begin) }

// isExportTrace reports whether most UDP packets at the beginning of a capture are
// exports, with flows or templates among them.
func isExportTrace(begin []byte) bool {
	if !isTrace(begin) {
		return false
	}
	c, _ := capture.Read(bytes.NewReader(begin), "", nil) // which ends within a packet
	var refused uint64
	for reason := range decode.DatagramReasons {
		refused += c.Errors[reason.String()]
	}
	return 2*refused < c.Packets && c.Records+c.Options+c.Templates+c.OptionsTemplates+c.CounterSamples > 0
}

// isExport reports whether a raw file begins with a message of NetFlow v5, v9, IPFIX or
// sFlow.
func isExport(begin []byte) bool {
	if len(begin) < 16 {
		return false
	}
	switch binary.BigEndian.Uint16(begin) {
	case 5, 9, 10:
		return true
	}
	return binary.BigEndian.Uint32(begin) == 5
}

// packetRates are the sampling rules of a file, for its export packets.
type packetRates struct{ *File }

// Sampling implements [capture.Rates].
func (p packetRates) Sampling(from netip.Addr) decode.SamplingRule { return p.rule(p.orDefault(from)) }

// packetClocks note what the decoder does with the clocks of a capture.
type packetClocks struct{ *Repairs }

// Exported implements [capture.Clocks].
func (p packetClocks) Exported(from netip.Addr, exportMS, receivedMS, correctionMS int64) {
	rt := p.router(from)
	if clock.IsReplay(exportMS, receivedMS) { // it is not corrected, and as doubtful as a stored one
		p.measure(rt, &flow.Record{StartMS: exportMS, EndMS: exportMS}, receivedMS)
		return
	}
	rt.isCaptured = true
	if isLarge := clock.IsAhead(max(correctionMS, -correctionMS), 0); isLarge {
		rt.capturedSkewMS = correctionMS
	}
}

// exports reads export packets, captured or raw.
func (f *File) exports() error {
	reader := capture.Reader{Transition: f.transition, PartMS: flow.PartMS, V5RawSampling: f.v5RawSampling, Rates: packetRates{f}}
	reader.CorrectClocks = true
	reader.Clocks = packetClocks{f.repairs}
	count, err := reader.Read(f.in, f.name, func(from netip.Addr, records []flow.Record) error {
		if from.IsUnspecified() {
			f.unnamed += int64(len(records))
		}
		from = f.orDefault(from)
		f.counters.addRecords(records)
		f.noteDecoded(from, records)
		return f.emit(from, records, nil)
	})
	for _, reason := range slices.Sorted(maps.Keys(count.Errors)) {
		f.faults.all = append(f.faults.all, Fault{File: f.name, Reason: fmt.Sprintf("export packets or sets that could not be used: %s %d", reason, count.Errors[reason])})
	}
	return err
}

// packets assembles the packets of a capture into flows. Of a tunnel's packets the innermost counts.
func (f *File) packets() error {
	flows := meter.New(func(r flow.Record) error { return f.add(netip.Addr{}, &r, facts{}) })
	var stopped error // by emit
	err := capture.Frames(f.in, f.name, func(link packet.Link, frame []byte, ms int64) error {
		if h, ok := packet.ParseInner(link, frame, 0, f.transition); ok {
			stopped = flows.Add(&h, ms)
		}
		return stopped
	})
	if stopped != nil {
		return err
	}
	return errors.Join(err, flows.Flush())
}
