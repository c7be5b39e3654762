package flowfile_test

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// repaired returns the records of a text whose local times are 3:30 behind UTC.
func repaired(t *testing.T, text string) (all []flow.Record) {
	t.Helper()
	file, err := flowfile.New(strings.NewReader(text), "f")
	if err != nil {
		t.Fatal(err)
	}
	file.SetZone(func() *time.Location { return newfoundland })
	err = file.Read(func(records []flow.Record) error {
		all = append(all, records...)
		return nil
	})
	if err != nil || len(all) == 0 {
		t.Fatalf("got %d records and %v", len(all), err)
	}
	return all
}

var newfoundland = time.FixedZone("", -12600)

func TestClocksOfEachProgram(t *testing.T) {
	local := func(ms int64) string { return time.UnixMilli(ms).In(newfoundland).Format("2006-01-02T15:04:05.000") }
	nanos := func(ms int64) string { return fmt.Sprint(ms * 1e6) }
	f := func(name, header, line string, stamp func(int64) string) {
		t.Run(name, func(t *testing.T) {
			text := header
			for i := range int64(30) {
				ms := exportMS + i*10_000
				text += fmt.Sprintf(line+"\n", stamp(ms+7_200_000), stamp(ms+15_000))
			}
			for i, r := range repaired(t, text) {
				if want := exportMS + int64(i)*10_000; r.EndMS != want || r.Untimed {
					t.Fatalf("two hours ahead: got %s, want the end %d", show(r), want)
				}
			}
			if r := repaired(t, header+fmt.Sprintf(line, stamp(0), stamp(exportMS)))[0]; r.EndMS != exportMS || !r.Untimed {
				t.Errorf("without times: got %s, want it untimed at its receipt", show(r))
			}
		})
	}
	f("nfdump JSON", "", `{"first":%q,"last":%[1]q,"received":%q,"src4_addr":"10.0.0.1","dst4_addr":"192.0.2.1"}`, local)
	f("nfdump CSV", "ts,te,sa,da,tr\n", "%s,%[1]s,10.0.0.1,192.0.2.1,%s", local)
	f("goflow2", "", `{"time_flow_start_ns":%s,"time_flow_end_ns":%[1]s,"time_received_ns":%s,"src_addr":"10.0.0.1","dst_addr":"192.0.2.1"}`, nanos)
	f("pmacct", "SRC_IP,DST_IP,TIMESTAMP_START,TIMESTAMP_END,TIMESTAMP_ARRIVAL\n", "10.0.0.1,192.0.2.1,%s,%[1]s,%s", local)
}

// The older flows of a clock that is minutes ahead seem to be on time.
func TestAllFlowsOfAClockMoveAlike(t *testing.T) {
	var text strings.Builder
	text.WriteString("ts,sa,da,ibyt,tr\n")
	for i := range int64(10_000) {
		ms := exportMS + i*100
		fmt.Fprintf(&text, "%d,10.0.0.1,192.0.2.1,%d,%d\n", ms+120_000, ms, ms+i%2*100_000)
	}
	for _, r := range repaired(t, text.String()) {
		if r.EndMS != int64(r.Bytes) {
			t.Fatalf("got the end %d, want %d", r.EndMS, r.Bytes)
		}
	}
}

func TestMeaningOfCounters(t *testing.T) {
	f := func(name string, wantSent, wantBack uint64, lines ...string) {
		t.Run(name, func(t *testing.T) {
			for range lines { // each is the first once
				lines = append(lines[1:], lines[0])
				bytes := map[bool]uint64{}
				for _, r := range repaired(t, strings.Join(lines, "\n")) {
					bytes[r.Src.NetIP().IsPrivate()] += r.Bytes
				}
				if bytes[true] != wantSent || bytes[false] != wantBack {
					t.Errorf("%s: got %d and %d bytes, want %d and %d", lines, bytes[true], bytes[false], wantSent, wantBack)
				}
			}
		})
	}
	nf := func(proto, packets, bytes, outPackets, outBytes int, more string) string {
		return fmt.Sprintf(`{"first":1767225600,"src4_addr":"10.0.0.1","dst4_addr":"192.0.2.1","proto":%d,`+
			`"in_packets":%d,"in_bytes":%d,"out_packets":%d,"out_bytes":%d%s}`, proto, packets, bytes, outPackets, outBytes, more)
	}
	ping, web, repeated, alone := nf(1, 1, 84, 1, 84, ""), nf(6, 5, 500, 9, 9000, ""), nf(6, 5, 500, 5, 500, ""), nf(17, 0, 0, 1, 100, "")
	f("repeated", 584, 0, ping, repeated)
	f("biflows", 1084, 9584, ping, repeated, web)
	f("only ping and NTP", 160, 160, ping, nf(17, 1, 76, 1, 76, ""))
	f("refused", 124, 124, ping, nf(6, 1, 40, 1, 40, `,"tcp_flags":"...A.RS."`))
	f("merged", 500, 600, alone, nf(6, 5, 500, 5, 500, `,"aggr_flows":2`))
	f("alone", 100, 0, alone)
	f("an answer alone", 500, 9100, alone, web)
	f("ASA", 700, 700, nf(6, 5, 500, 5, 500, `,"event":"UPDATE","t_event":1767225660`), nf(6, 7, 700, 7, 700, `,"event":"DELETE","t_event":1767225670`))

	ipfix := func(second int, counters string) string {
		return fmt.Sprintf(`{"iana:sourceIPv4Address":"10.0.0.1","iana:destinationIPv4Address":"192.0.2.1","iana:protocolIdentifier":6,`+
			`"iana:flowStartSeconds":1767225600,"iana:flowEndSeconds":%d,%s}`, 1767225600+second, counters)
	}
	const post = `"iana:postOctetDeltaCount":500,"iana:postPacketDeltaCount":5`
	f("ipfixcol2, alone", 500, 0, ipfix(1, post))
	f("ipfixcol2, repeated", 500, 0, ipfix(1, post+`,"iana:octetDeltaCount":500,"iana:packetDeltaCount":5`))
	f("ipfixcol2, totals", 900, 0, ipfix(60, `"iana:octetTotalCount":500`), ipfix(120, `"iana:octetTotalCount":900`))
	f("ipfixcol2, ASA", 700, 900, ipfix(60, `"iana:firewallEvent":5,"iana:initiatorOctets":500,"iana:responderOctets":600`),
		ipfix(70, `"iana:firewallEvent":2,"iana:initiatorOctets":700,"iana:responderOctets":900`))
}

// The names are those of output_ndjson.c in nfdump's branch devel_1.8.x.
func TestTranslationsOfNfdump18(t *testing.T) {
	const line = `{"first":1767225600,"src4_addr":"203.0.113.1","dst4_addr":"192.0.2.1","src_xlate_ip":"203.0.113.1","dst_xlate_ip":"100.64.0.5"}`
	if r := repaired(t, line)[0]; r.Dst.NetIP().String() != "100.64.0.5" {
		t.Errorf("got %s, want it at the customer", show(r))
	}
}

// Times that are in the wrong zone must not correct those that need none.
func TestLocalReceiptLeavesUnixTimesAlone(t *testing.T) {
	text := "ts,sa,da,tr\n"
	for i := range int64(30) {
		ms := exportMS + i*10_000
		text += fmt.Sprintf("%d,10.0.0.1,192.0.2.1,%s\n", ms, time.UnixMilli(ms).UTC().Format(time.DateTime))
	}
	if r := repaired(t, text)[0]; r.EndMS != exportMS {
		t.Errorf("got the end %d, want %d", r.EndMS, exportMS)
	}
}
