package flowfile_test

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// Only a small, new connection without flags loses its idle time.
func TestZeekTrimsIdleTime(t *testing.T) {
	const zeek = "id.orig_h id.resp_h id.resp_p ts uid id.orig_p proto duration orig_ip_bytes resp_ip_bytes conn_state"
	const cic = "Src IP,Dst IP,Dst Port,Timestamp,Src Port,Protocol,Flow Duration,Tot Fwd Pkts,Tot Bwd Pkts,TotLen Fwd Pkts,TotLen Bwd Pkts"
	log := func(lines ...string) string {
		text := "#fields " + zeek + "\n"
		for _, line := range lines {
			text += "10.0.0.1 192.0.2.1 443 " + line + "\n"
		}
		return strings.ReplaceAll(text, " ", "\t")
	}
	f := func(what string, wantSeconds int64, content string) {
		t.Helper()
		file, err := flowfile.New(strings.NewReader(content), "f")
		if err != nil {
			t.Fatal(err)
		}
		var last flow.Record
		err = file.Read(func(records []flow.Record) error {
			last = records[len(records)-1]
			return nil
		})
		if got := (last.EndMS - last.StartMS) / 1000; got != wantSeconds || err != nil {
			t.Errorf("%s: the last record lasts %d s, error %v, want %d s", what, got, err, wantSeconds)
		}
	}
	const first = "1790000000 a 40000 tcp 65 900 1500 -"
	f("one request", 2, log(first))
	f("new ports", 2, log(first, "1790000400 b 40001 tcp 65 900 1500 -"))
	f("the same ports", 65, log(first, "1790000400 b 40000 tcp 65 900 1500 -"))
	f("the same ports after a day", 2, log(first, "1790090000 b 40000 tcp 65 900 1500 -"))
	f("the rest of a download", 60, log("1790000000 a 40000 tcp 60 900 99000 -", "1790000000 a 40000 tcp 120 1800 99900 -"))
	f("flags", 65, log("1790000000 a 40000 tcp 65 900 1500 SF"))
	f("midstream", 65, log("1790000000 a 40000 tcp 65 900 1500 OTH"))
	f("UDP", 65, log("1790000000 a 40000 udp 65 900 1500 -"))
	f("no answer", 65, log("1790000000 a 40000 tcp 65 900 0 -"))
	f("an upload", 65, log("1790000000 a 40000 tcp 65 99000 1500 -"))
	f("a download", 65, log("1790000000 a 40000 tcp 65 900 99000 -"))
	f("short", 29, log("1790000000 a 40000 tcp 29 900 1500 -"))
	f("a session", 301, log("1790000000 a 40000 tcp 301 900 1500 -"))
	f("a meter with an active timeout", 120, cic+"\n10.0.0.1,192.0.2.1,443,21/09/2026 12:00:06 PM,40000,6,120000000,5,4,900,1500\n")
}
