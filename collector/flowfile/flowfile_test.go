package flowfile_test

import (
	"bytes"
	"compress/gzip"
	"errors"
	"fmt"
	"io/fs"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

const argus = "StartTime,Dur,Proto,SrcAddr,Sport,Dir,DstAddr,Dport,State,sTos,dTos,TotPkts,TotBytes,SrcBytes,Label\n"

// read returns a file's flows, a word for each, its faults, and the error.
func read(t *testing.T, content string) (flows string, faults []string, f *flowfile.File, err error) {
	t.Helper()
	f, err = flowfile.New(strings.NewReader(content), "f")
	if err != nil {
		return "", nil, nil, err
	}
	var text strings.Builder
	err = f.Read(func(records []flow.Record) error {
		for _, r := range records {
			fmt.Fprintf(&text, " %v:%d>%v:%d/%d,%dB,%d+%d", r.Src.NetIP(), r.SrcPort, r.Dst.NetIP(), r.DstPort, r.Proto, r.Bytes, r.StartMS, r.EndMS-r.StartMS)
		}
		return nil
	})
	for _, x := range f.Faults() {
		faults = append(faults, x.String())
	}
	return strings.TrimSpace(text.String()), faults, f, err
}

// Each format's columns, as its program writes them; a flow with an answer is two.
func TestColumns(t *testing.T) {
	f := func(content, want string) {
		t.Helper()
		if got, faults, _, err := read(t, content); got != want || err != nil || faults != nil {
			t.Errorf("%s\ngot  %s, %q, %v\nwant %s", content, got, faults, err, want)
		}
	}
	// Argus, in CTU-13 (scenario 1, first line) and with tabs; what is not IP is left out.
	f(argus+"2011/08/10 09:46:53.058760,20.360268,tcp,147.32.3.93,443,  <?>,147.32.84.59,51790,FPA_FRPA,0,0,133,81929,67597,flow=Background-Established-cmpgw-CVUT\n",
		"147.32.3.93:443>147.32.84.59:51790/6,67597B,1312969613058+20360 147.32.84.59:51790>147.32.3.93:443/6,14332B,1312969613058+20360")
	f("StartTime\tDur\tProto\tSrcAddr\tSport\tDir\tDstAddr\tDport\n"+
		"2018/05/10 10:52:47.283479\t0.045010\tman\t0\t0\t\t0\t0\n"+
		"2018/05/10 10:52:48.000000\t0.000000\tarp\t10.0.2.15\t\t  who\t10.0.2.2\t\n"+
		"2018/05/10 10:52:49.000000\t0.000000\ticmp\t10.0.2.15\t0x0008\t  ->\t10.0.2.2\t0x3a\n",
		"10.0.2.15:0>10.0.2.2:2048/1,0B,1525949569000+0")
	// Zeek, with tabs and as JSON.
	f("#separator \\x09\n#path\tconn\n#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\tduration\torig_ip_bytes\tresp_ip_bytes\n#types\ttime\n"+
		"1258531221.486539\t2001:db8::1\t68\t2001:db8::2\t67\tudp\t-\t329\t0\n#close\t2014-05-23-18-02-35\n",
		"2001:db8::1:68>2001:db8::2:67/17,329B,1258531221486+0")
	f(`{"ts":"2019-03-14T23:59:49.920582Z", "note":"a \"b\",{", "tags":["}",[1]], "id.orig_h":"10.0.0.1","id.orig_p":1,"id.resp_h":"10.0.0.2","id.resp_p":2,"proto":"tcp","resp_ip_bytes":40}`,
		"10.0.0.1:1>10.0.0.2:2/6,0B,1552607989920+0 10.0.0.2:2>10.0.0.1:1/6,40B,1552607989920+0")
	f(`{"ts":1700828217.3,"id.orig_h":"10.0.0.1","id.resp_h":"10.0.0.2","proto":"icmp","duration":1.5e-2}`, "10.0.0.1:0>10.0.0.2:0/1,0B,1700828217300+15")
	// nfdump, before and after its columns changed, with the sums at the end.
	f("ts,te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,opkt,obyt,in,out\n"+
		"2018-01-12 15:37:30,2018-01-12 15:37:31,1.000,147.32.80.119,147.32.82.62,52324,902,TCP,......S.,0,0,1,60,0,0,0,0\n"+
		"Summary\nflows,bytes,packets,avg_bps,avg_pps,avg_bpp\n4593,241025,4652,58357,140,51\n",
		"147.32.80.119:52324>147.32.82.62:902/6,60B,1515771450000+1000")
	f("firstSeen,duration,proto,srcAddr,srcPort,dstAddr,dstPort,packets,bytes,flows\r\n2023-11-14 23:14:50.250,9.000,6,192.0.2.10,51000,198.51.100.20,80,6,693,1\r\n",
		"192.0.2.10:51000>198.51.100.20:80/6,693B,1700003690250+9000")
}

// What is wrong with a line is told once for each reason, and the rest is read.
func TestFaults(t *testing.T) {
	line := func(begin, took, src, label string) string {
		return begin + "," + took + ",udp," + src + ",53,->,10.0.0.9,53,CON,0,0,1,60,60," + label + "\n"
	}
	now := "2026/12/17 10:00:00.000000"
	flows, faults, f, err := read(t, argus+
		line(now, "1", "10.0.0.1", "flow=From-Botnet-V42-UDP-DNS")+
		line(now, "1", "10.0.0", "")+
		line(now, "1", "10.0.0.256", "")+
		line("1970/01/01 01:00:08.140073", "1", "10.0.0.2", "flow=From-Normal-V42-Jist")+
		line(now, "-3", "10.0.0.3", "flow=Background")+
		line("yesterday", "1", "10.0.0.4", "flow=To-Botnet-V42")+
		"2026/12/17 10:00:00.000000,1,udp\n"+
		line(now, "1", "10.0.0.5", "virus")+
		"{broken\n"+
		argus+
		line(now, "1", "10.0.0.6", "flow=To-Normal-V42"))
	if n := len(strings.Fields(flows)); n != 6 || err != nil {
		t.Errorf("got %d flows, %v, want 6: %s", n, err, flows)
	}
	want := []string{
		`f:3: "10.0.0": not an IP address: skipped (2 such lines)`,
		`f:5: time "1970/01/01 01:00:08.140073": before 1990, the clock was probably not set`,
		`f:6: time "2026/12/17 10:00:00.000000": the flow ends before it begins`,
		`f:7: time "yesterday": not a time`,
		`f:8: "2026/12/17 10:00:00.000000,1,udp": too few columns: skipped`,
		`f:9: label "virus": neither botnet, normal nor background`,
		`f:10: "{broken": not a JSON object: skipped`,
	}
	if strings.Join(faults, "\n") != strings.Join(want, "\n") {
		t.Errorf("got  %s\nwant %s", strings.Join(faults, "\n"), strings.Join(want, "\n"))
	}
	if bots := f.Bots(); len(bots) != 1 || !bots[flow.AddrFrom(netip.MustParseAddr("10.0.0.1"))] {
		t.Errorf("got %d bots, want 10.0.0.1", len(bots))
	}
}

// A file ends where it is damaged, with the place; what came before is read.
func TestDamaged(t *testing.T) {
	var b bytes.Buffer
	w := gzip.NewWriter(&b)
	fmt.Fprint(w, argus)
	for i := range 50_000 {
		fmt.Fprintf(w, "2026/12/17 10:00:00.%06d,1,udp,10.0.%d.%d,53,->,10.0.0.9,53,CON,0,0,1,60,60,\n", i, i>>8, i&255)
	}
	_ = w.Close()
	whole := b.String()
	if flows, _, _, err := read(t, whole); err != nil || strings.Count(flows, ">") != 50_000 {
		t.Errorf("whole file: %d flows, %v", strings.Count(flows, ">"), err)
	}
	flows, faults, _, err := read(t, whole[:len(whole)/2])
	n := strings.Count(flows, ">")
	if want := fmt.Sprintf("f:%d: unexpected EOF", n+2); n < 1000 || fmt.Sprint(err) != want || faults != nil {
		t.Errorf("half a file: %d flows, %q, %v, want %s", n, faults, err, want)
	}
	if _, _, _, err := read(t, whole[:5]); err == nil {
		t.Error("five bytes of gzip: no error")
	}
	for content, want := range map[string]string{
		"":                        "f: the file is empty",
		"hello\nworld\n":          `f:1: "hello": unknown format`,
		"\x0c\xa5\x01\x00":        "nfdump -r f -o json",
		"a,b\n1,2\n":              "unknown format",
		`{"ts":1,"query":"a.b"}`:  "unknown format",
		"ts,sa,da\n" + "\x00\x00": "no usable line",
	} {
		_, _, _, err := read(t, content)
		if want == "" && err != nil || want != "" && (err == nil || !strings.Contains(err.Error(), want)) {
			t.Errorf("%q: got %v, want %q", content, err, want)
		}
	}
	if _, _, _, err := read(t, "hello\n"); !errors.Is(err, flowfile.ErrFormat) {
		t.Errorf("got %v, want ErrFormat", err)
	}
}

// Real captures of exports give the flows that decode prints; real captures of other
// traffic give packets.
func TestCaptures(t *testing.T) {
	dir := os.Getenv("FLOWHOUND_SHARED")
	if dir == "" {
		dir = "../../../shared"
	}
	dir = filepath.Join(dir, "captures")
	if _, err := os.Stat(dir); err != nil {
		t.Skipf("no captures: set FLOWHOUND_SHARED to the folder that holds them (%v)", err)
	}
	files, flows := 0, 0
	err := filepath.WalkDir(dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || d.IsDir() || strings.HasSuffix(path, ".md") {
			return err
		}
		b, err := os.ReadFile(path)
		if err != nil {
			return err
		}
		want, got := 0, 0
		_, _ = capture.Read(bytes.NewReader(b), path, func(_ netip.Addr, r []flow.Record) error { want += len(r); return nil })
		f, err := flowfile.New(bytes.NewReader(b), path)
		if err != nil {
			return err
		}
		err = f.Read(func(r []flow.Record) error { got += len(r); return nil })
		if want > 0 && got != want {
			t.Errorf("%s: got %d flows, %v, want %d", path, got, err, want)
		}
		files, flows = files+1, flows+got
		return nil
	})
	if err != nil || files < 50 || flows < 1000 {
		t.Errorf("%d files, %d flows, %v: want hundreds and thousands", files, flows, err)
	}
}

// A capture of DNS is one of packets, though the random number that begins a query is
// now and then that of NetFlow v5, here in half of them.
func TestNoExports(t *testing.T) {
	b := []byte("\xd4\xc3\xb2\xa1\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x65\x00\x00\x00") // link type 101: IP
	const size = 28 + 100
	for i := range 10 {
		ip := make([]byte, size)
		copy(ip, []byte{0x45, 0, 0, size, 0, 0, 0, 0, 64, 17, 0, 0, 10, 0, 0, 1, 10, 0, 0, byte(2 + i), 200, 0, 0, 53, 0, size - 20})
		copy(ip[28:], []byte{byte(i % 2), 5, 1, 0, 0, 1})
		b = append(b, 0, 0, 0, 0x66, 0, 0, 0, 0, size, 0, 0, 0, size, 0, 0, 0)
		b = append(b, ip...)
	}
	if flows, _, _, err := read(t, string(b)); err != nil || len(strings.Fields(flows)) != 10 || !strings.HasPrefix(flows, "10.0.0.1:51200>10.0.0.2:53/17,128B") {
		t.Errorf("got %s, %v, want 10 packets", flows, err)
	}
}

// FuzzRead reads any file: it ends, and finds no more than the file can hold.
func FuzzRead(f *testing.F) {
	f.Add([]byte(argus + "2011/08/10 09:46:53.058760,20.360268,tcp,147.32.3.93,443,  <?>,147.32.84.59,51790,FPA_FRPA,0,0,133,81929,67597,flow=From-Botnet\n"))
	f.Add([]byte("#fields\tts\tid.orig_h\tid.resp_h\tproto\n1258531221.486539\t2001:db8::1\t2001:db8::2\tudp\n"))
	f.Add([]byte(`{"ts":1.5,"tags":["}",[1]],"id.orig_h":"10.0.0.1","id.resp_h":"10.0.0.2","resp_ip_bytes":40}`))
	f.Add([]byte("ts,te,sa,da,pr,obyt\n2018-01-12 15:37:30,2018-01-12 15:37:31,10.0.0.1,10.0.0.2,TCP,7\nSummary\n1,2\n"))
	f.Add([]byte("\xd4\xc3\xb2\xa1\x02\x00\x04\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x00\x01\x00\x01\x00\x00\x00"))
	f.Add([]byte(ipfixcolOthers + ipfixcolFlow + ipfixcolBiflow))
	for _, s := range samples {
		f.Add([]byte(s.content))
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		file, err := flowfile.New(bytes.NewReader(b), "f")
		if err != nil {
			return
		}
		n := 0
		err = file.Read(func(r []flow.Record) error { n += len(r); return nil })
		if n > len(b) {
			t.Errorf("%d flows in %d bytes", n, len(b))
		}
		for _, x := range file.Faults() {
			if strings.Contains(x.String(), "\n") {
				t.Errorf("fault of two lines: %q", x)
			}
		}
		if err != nil && strings.Contains(err.Error(), "\n") {
			t.Errorf("error of two lines: %q", err)
		}
	})
}
