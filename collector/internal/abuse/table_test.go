package abuse

import (
	"slices"
	"strings"
	"testing"
)

func TestBadRowCostsOnlyItself(t *testing.T) {
	const (
		header = "time,ip,src_port,malware\n"
		first  = "2026-09-30 10:00:00,192.0.2.10,4379,zeus\n"
		last   = "\"2026-09-30 11:00:00\",192.0.2.11,4380,\"zeus\"\n"
		both   = "!list 192.0.2.10:4379 10:00:00=zeus, !list 192.0.2.11:4380 11:00:00=zeus, "
	)
	for _, row := range []string{
		"2026-09-30 10:00:00,,1,a", "2026-09-30 10:00:00,192.0.2.300,1,a", "2026-09-30 10:00:00,192.0.2.0/24,1,a",
		"2026-09-30 10:00:00,192.0.2.1,70000,a", "yesterday,192.0.2.1,1,a", "03/04/2026,192.0.2.1,1,a",
		"2026-09-30 10:00:00,192.0.2.1,1", "2026-09-30 10:00:00,192.0.2.1,1,a,b", "192.0.2.1", "garbage",
		`2026-09-30 10:00:00,192.0.2.1,1,"a`, `"2026-09-30 10:00:00,192.0.2.1,1,a`, "2026-09-30 10:00:00,192.0.2.1,1," + strings.Repeat("a", 1<<19),
	} {
		wantRows(t, header+first+row+"\n"+last, both+"1 bad")
		wantRows(t, header+first+strings.Repeat(row+"\n", 3)+last, both+"3 bad")
		wantRows(t, header+row+"\n"+first+last, both+"1 bad")
		wantRows(t, header+first+last+row+"\n", both+"1 bad")
	}
	if r := read(t, "report", header+"2026-09-30 10:00:00,192.0.2.300,1,a\n"); r.Problem == nil || r.Invalid != 1 {
		t.Errorf("got %+v, want a file without a good row to be unread", r)
	}
	// A row within a cell may be an attacker's text.
	wantRows(t, "type,ip,note\nbot,192.0.2.10,\"a\nbot,203.0.113.1,b\nc\"\n", "!bot 192.0.2.10")
}

// Wherever a file is cut after its first row, no row has another address, port or time than in the whole file.
func TestCutFileMisleadsNowhere(t *testing.T) {
	for _, text := range []string{
		"type,time,ip,src_port\nbot,1790762400,192.0.2.10,43790\nbot,1790762401,192.0.2.123,43791\n",
		"type,time,src_port,ip\nbot,1790762400,43790,192.0.2.10\nbot,1790762401,43791,192.0.2.123\n",
		"type,ip,time\nbot,192.0.2.10,2026-09-30T10:00:00+02:00\nbot,192.0.2.123,2026-09-30T11:00:00+02:00\n",
		"ip,type\n192.0.2.10,bot resolver\n192.0.2.123,bot resolver\n",
		certReport + `"64496","192.0.2.123","2026-09-30 11:00:00","Tinba","43791","203.0.113.1","80","a.example",""` + "\n",
	} {
		whole := strings.Split(show(read(t, "report", text)), ", ")
		for end := strings.LastIndexByte(text[:len(text)-1], '\n') + 1; end < len(text); end++ {
			r := read(t, "report", text[:end])
			r.Invalid = 0
			if n := len(r.Rows); !slices.Equal(strings.Split(show(r), ", "), whole[:n]) || end == len(text)-1 && n != 2 {
				t.Errorf("%q: got %s", text[:end], show(r))
			}
			if r := readWith(t, Options{Now: today, IsGrowing: true}, "report", text[:end]); show(r) != whole[0] {
				t.Errorf("%q, growing: got %s, want only the whole line", text[:end], show(r))
			}
		}
	}
}

func TestHeaderWithoutRows(t *testing.T) {
	for header, want := range map[string]bool{
		eventHeader + ",ssl_cipher": true, eventHeader + ",query_type": false, "asn,ip,timestamp,malware": true, "asn,ip,timestamp": false,
	} {
		if r := read(t, "2026-09-30-event4_sinkhole-example.csv", header+"\n"); r.IsAboutBots != want || show(r) != "" || r.Problem != nil {
			t.Errorf("%s: got %+v, want about bots: %v", header, r, want)
		}
	}
}
