package flowfile

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/internal/flow"
)

// nfcapdFormat is what the files of nfcapd are called.
const nfcapdFormat = "nfcapd"

// latestMS is the end of the year 9999. nfcapd stores times before 1970 as far later ones.
const latestMS = 253_402_300_800_000

// nfcapd reads one file of nfcapd.
func (f *File) nfcapd() error {
	err := f.readNfcapd(new(nffile.Reader), f.in, f.name)
	if !errors.Is(err, nffile.ErrUnreadable) {
		return err
	}
	if f.name == "-" {
		return withJSONPipe(err, "-r FILE")
	}
	return withJSONPipe(err, "-r "+f.name)
}

// withJSONPipe adds to an error how nfdump converts its input.
func withJSONPipe(err error, input string) error {
	return fmt.Errorf("%w; try nfdump %s -o json | flowhound detect -", err, input)
}

// readNfcapd adds the flows of one of nfcapd's files.
func (f *File) readNfcapd(reader *nffile.Reader, in *bufio.Reader, name string) error {
	f.program = nfdump
	err := reader.Read(in, f.addStored)
	if errors.Is(err, nffile.ErrUnreadable) {
		return fmt.Errorf("%s: %w", name, err)
	}
	return err
}

// addStored adds a flow of nfcapd, as [File.flow] does with a line of nfdump's JSON.
func (f *File) addStored(s *nffile.Flow) error {
	if !s.HasAddresses {
		f.fault(noAddresses, nil)
		return nil
	}
	if !isExporter(s.Exporter) {
		f.unnamed++
	}
	from := f.orDefault(s.Exporter)
	r := flow.Record{Src: s.Src, Dst: s.Dst, Proto: s.Proto, InIf: s.InIf, OutIf: s.OutIf, Direction: s.Direction, Sampling: 1}
	x := storedExchange(s)
	if x.uncounted && s.EndsSession || !f.storedTimes(s, &r, &x.facts) {
		return nil
	}
	r.LooseEnd = s.EndsSession
	switch s.Proto {
	case packet.TCP, packet.UDP, packet.SCTP:
		r.SrcPort = s.SrcPort
		r.DstPort = s.DstPort
	case packet.ICMP, packet.ICMP6:
		r.DstPort = s.DstPort
	}
	if s.IsTranslated {
		made := s.Translated
		f.learnNAT(from, &r, &flow.Record{Src: made.Src, Dst: made.Dst, SrcPort: made.SrcPort, DstPort: made.DstPort})
	}
	f.findInside(from, &r)
	f.counters.add(x.packets[0]+x.packets[1], x.bytes[0]+x.bytes[1], x.uncounted)
	if !x.uncounted {
		f.applyStoredRate(from, s.Rate, &r, &x)
	}
	t := traces{flows: s.Flows, firewall: s.FirewallEvent, isNATEvent: s.IsNATEvent, endsSession: s.EndsSession, hasOut: s.HasOut}
	t.showsEvents = true
	t.goesOn = s.GoesOn
	t.lacksTime = r.Untimed || s.StartMS == 0 || s.EndMS|s.EventMS == 0
	return f.addNfdump(from, &r, &x, &t)
}

// storedExchange returns what a flow of nfcapd tells of both directions.
func storedExchange(s *nffile.Flow) exchange {
	x := exchange{packets: s.Packets, bytes: s.Bytes, direction: flow.DirectionUnknown}
	if s.IsSFlow { // sfcapd counts whole frames
		const ethernetBytes = 18 // header and checksum
		x.bytes[0] -= min(x.bytes[0], ethernetBytes*x.packets[0])
	}
	x.flags[0] = s.TCPFlags
	x.uncounted = s.Packets == [2]uint64{} && s.Bytes == [2]uint64{}
	x.answered = s.Bytes[1] > 0
	x.silent = x.answered && s.Bytes[0] == 0
	if x.answered {
		x.bytes[1] = max(x.bytes[1], leastPacket*max(x.packets[1], 1))
	}
	return x
}

// storedTimes sets the times of a record, and reports whether they are possible.
func (f *File) storedTimes(s *nffile.Flow, r *flow.Record, about *facts) bool {
	endMS := cmp.Or(s.EndMS, s.EventMS, s.StartMS)
	startMS := cmp.Or(s.StartMS, s.EventMS, endMS)
	laterMS := max(startMS, endMS)
	hasReceipt := s.ReceivedMS >= earliest && s.ReceivedMS < latestMS
	switch {
	case hasReceipt && (laterMS == 0 || laterMS >= latestMS):
		dateByReceipt(r, int64(s.ReceivedMS))
		return true
	case laterMS >= latestMS:
		f.fault(impossibleTime, strconv.AppendUint(nil, laterMS, 10))
		return false
	case hasReceipt:
		about.receivedMS = int64(s.ReceivedMS)
	}
	about.isByRouter = true
	r.StartMS = int64(startMS)
	r.EndMS = int64(endMS)
	if why, isOdd := oddTimes(r, about); isOdd {
		f.fault(why, timeText(r.StartMS))
	}
	return true
}

func timeText(ms int64) []byte { return time.UnixMilli(ms).UTC().AppendFormat(nil, time.RFC3339) }

// applyStoredRate gives a record its sampling rate. nfcapd has multiplied the counts by stored, which is 0
// if the file does not tell whether it has.
func (f *File) applyStoredRate(from netip.Addr, stored uint32, r *flow.Record, x *exchange) {
	if stored == 0 {
		r.RateUnknown = true
		return
	}
	r.Sampling = f.rateOf(from, stored)
	if r.Sampling == stored {
		return
	}
	// The exporter's rule forces another rate.
	for i := range x.packets {
		x.packets[i] = flow.Multiply(x.packets[i]/uint64(stored), r.Sampling)
		x.bytes[i] = flow.Multiply(x.bytes[i]/uint64(stored), r.Sampling)
	}
}
