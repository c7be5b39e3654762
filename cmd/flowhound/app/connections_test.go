package app

import (
	"encoding/binary"
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/flow"
)

// plainHosts names hosts by their addresses.
type plainHosts struct{}

func (plainHosts) Name(h *flow.Host, a *flow.Addr) { h.Pseudonym = flow.Pseudonym(*a) }

// export is what a router tells of an open connection after a while.
type export struct{ upMS, exportMS, startMS, endMS int64 }

// A connection that stays open is no call, each time that a router tells of it: 40
// customers of a chat would look like bots that call a server on a clock. It does not
// matter what is wrong with the router's times.
func TestOpenConnectionsAreNoCalls(t *testing.T) {
	const day = 24 * 3600_000
	be := binary.BigEndian
	milliseconds := func(b []byte, r export) []byte {
		return be.AppendUint64(be.AppendUint64(b, uint64(r.startMS)), uint64(r.endMS))
	}
	ms := []uint16{152, 8, 153, 8}
	// countCalls returns the contacts of an hour, and how many of them are calls.
	countCalls := func(every, skewMS, began int64, flags uint8, fields []uint16, times func([]byte, export) []byte) (contacts []flow.Contact, calls int) {
		decoder := decode.New(decode.Config{PartMS: flow.PartMS})
		decoder.SetReceipt(clock.Receipt{})
		sieve := filter.New(filter.Config{Slice: 5 * time.Minute})
		table := contact.New(contact.Config{})
		for nowMS := int64(1.79e12); nowMS < 1.79e12+3600_000; nowMS += every * 1000 {
			at := nowMS + skewMS
			r := export{upMS: 60*day + at - 1.79e12, exportMS: at, startMS: at - every*1000 + 500, endMS: at - 500}
			if began != 0 {
				r.startMS = at - began
			}
			p := connection(fields, flags, times(nil, r), uint32(at/1000))
			records := decoder.Decode(nil, netip.MustParseAddr("192.0.2.1"), p, nowMS)
			records, slices := sieve.Apply(records, []flow.Span{{End: len(records)}}, nil, nowMS)
			table.Add(records, slices)
			contacts = table.Drain(contacts, plainHosts{}) // as every flush does
		}
		for i := range contacts {
			if _, ok := chain.CallOf(&contacts[i]); ok {
				calls++
			}
		}
		return contacts, calls
	}
	f := func(what string, every, skewMS, began int64, flags uint8, fields []uint16, times func([]byte, export) []byte) {
		t.Helper()
		contacts, calls := countCalls(every, skewMS, began, flags, fields, times)
		if len(contacts) == 0 || calls != 0 {
			t.Errorf("%s: %d contacts have %d calls, want none", what, len(contacts), calls)
		}
	}
	uptimes := func(b []byte, r export) []byte {
		b = be.AppendUint32(be.AppendUint32(b, uint32(r.upMS-r.exportMS+r.startMS)), uint32(r.upMS-r.exportMS+r.endMS))
		return be.AppendUint64(b, uint64(r.exportMS-r.upMS))
	}
	none := func(b []byte, _ export) []byte { return b }
	f("all is right", 60, 0, 0, 0, ms, milliseconds)
	f("up for 60 days", 60, 0, 0, 0, []uint16{22, 4, 21, 4, 160, 8}, uptimes)
	f("ahead by 10 minutes", 60, 600_000, 0, 0, ms, milliseconds)
	f("behind by 2 days", 60, -2*day, 0, 0, ms, milliseconds)
	f("open for 3 days", 60, 0, 3*day, 0, ms, milliseconds)
	f("open for 3 days, with its SYN", 60, 0, 3*day, flow.TCPSyn|flow.TCPAck, ms, milliseconds)
	f("no times", 60, 0, 0, 0, nil, none)
	f("empty times", 60, 0, 0, 0, ms, func(b []byte, _ export) []byte { return append(b, make([]byte, 16)...) })
	f("told every 10 s", 10, 0, 0, flow.TCPAck, ms, milliseconds)
	f("told every 10 s, with the reason", 10, 0, 0, 0, []uint16{152, 8, 153, 8, 136, 1}, func(b []byte, r export) []byte {
		return append(milliseconds(b, r), 2)
	})
	contacts, calls := countCalls(60, 600_000, 0, flow.TCPSyn|flow.TCPAck, ms, func(b []byte, r export) []byte {
		r.startMS = r.endMS - 1000
		return milliseconds(b, r)
	})
	if calls != 60 || len(contacts) != 60 {
		t.Errorf("a new connection every minute: %d contacts have %d calls, want 60", len(contacts), calls)
	}
}

// connection returns an IPFIX message with the template of a TCP connection and a record
// of it, which ends in times.
func connection(fields []uint16, flags uint8, times []byte, seconds uint32) []byte {
	be := binary.BigEndian
	fields = append([]uint16{8, 4, 12, 4, 7, 2, 11, 2, 4, 1, 6, 1, 2, 1, 1, 2}, fields...)
	set := []byte{1, 0, 0, uint8(len(fields) / 2)}
	for _, f := range fields {
		set = be.AppendUint16(set, f)
	}
	record := []byte{10, 0, 0, 5, 203, 0, 113, 9, 200, 1, 1, 187, 6, flags, 3, 1, 44}
	record = append(record, times...)
	b := be.AppendUint16([]byte{0, 10}, uint16(16+4+len(set)+4+len(record)))
	b = append(be.AppendUint32(b, seconds), make([]byte, 8)...)
	b = append(be.AppendUint16(append(b, 0, 2), uint16(4+len(set))), set...)
	return append(be.AppendUint16(append(b, 1, 0), uint16(4+len(record))), record...)
}
