package flowfile_test

import (
	"encoding/binary"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// exportMS is when the packets of these tests are exported.
const exportMS = 1_767_225_600_000

var loopback = netip.MustParseAddr("127.0.0.1")

// collect returns the directory in which a real nfcapd has stored export packets. Its callers are not
// parallel: a child that is being started can still hold the port that another test has found free.
func collect(t *testing.T, packets [][]byte, options ...string) string {
	t.Helper()
	peer.Need(t, "nfcapd")
	dir := t.TempDir()
	nfcapd, err := peer.StartNfcapd(t.Context(), peer.FreeUDP(t), dir, append(options, "-t", "3600")...)
	if err != nil {
		t.Fatal(err)
	}
	for _, packet := range packets {
		err = errors.Join(err, nfcapd.Send(packet))
	}
	if err := errors.Join(err, nfcapd.Stop()); err != nil {
		t.Fatal(err)
	}
	return dir
}

// recordsOf returns all records of a file, which must be from loopback.
func recordsOf(t *testing.T, file *flowfile.File, rules rates) (all []flow.Record, err error) {
	t.Helper()
	file.SetSampling(rules)
	err = file.ReadByExporter(func(from netip.Addr, records []flow.Record) error {
		if from != loopback {
			t.Errorf("got the exporter %v, want %v", from, loopback)
		}
		all = append(all, records...)
		return nil
	})
	return all, err
}

func readTree(t *testing.T, dir string, rules rates) ([]flow.Record, *flowfile.File, error) {
	t.Helper()
	file, err := flowfile.NewTree(dir)
	if err != nil {
		t.Fatal(err)
	}
	records, err := recordsOf(t, file, rules)
	return records, file, err
}

// wantAsJSON checks that nfcapd's files have the n records that nfdump's JSON has with the rules, and returns them.
func wantAsJSON(t *testing.T, dir string, rules rates, n int) []flow.Record {
	t.Helper()
	nfdump := exec.CommandContext(t.Context(), peer.Need(t, "nfdump"), "-R", dir, "-o", "json")
	nfdump.Env = append(os.Environ(), "TZ=UTC")
	listing, err := nfdump.Output()
	if err != nil {
		t.Fatal(err)
	}
	file, _ := flowfile.New(strings.NewReader(string(listing)), "json")
	want, jsonErr := recordsOf(t, file, rules)
	got, _, err := readTree(t, dir, nil)
	if err != nil || jsonErr != nil || len(got) != n || len(want) != n {
		t.Fatalf("got %d records and %v, and from JSON %d and %v; want %d", len(got), err, len(want), jsonErr, n)
	}
	for i, r := range got {
		if isICMP(r.Proto) { // the JSON has no flags for it
			r.TCPFlags = 0
		}
		if r != want[i] {
			t.Fatalf("record %d:\ngot  %s\nwant %s", i, show(r), show(want[i]))
		}
	}
	return got
}

func isICMP(proto uint8) bool { return proto == 1 || proto == 58 }

func show(r flow.Record) string { return fmt.Sprintf("%v > %v %+v", r.Src.NetIP(), r.Dst.NetIP(), r) }

// randomRecord returns a record of the minute before exportMS.
func randomRecord(rng *rand.Rand, isIPv6 bool, rate uint64) flow.Record {
	address := func() flow.Addr {
		a := flow.Addr4{byte(1 + rng.IntN(200)), byte(rng.Int()), byte(rng.Int()), byte(rng.Int())}.Addr()
		if isIPv6 {
			copy(a[:], "\x20\x01\x0d\xb8\x01\x02\x03\x04\x05\x06\x07\x08")
		}
		return a
	}
	r := flow.Record{Src: address(), Dst: address(), InIf: rng.Uint32N(999), OutIf: rng.Uint32N(999)}
	r.Direction = []uint8{flow.Ingress, flow.Egress}[rng.IntN(2)]
	r.StartMS = exportMS - 60_000 + rng.Int64N(30_000)
	r.EndMS = r.StartMS + rng.Int64N(30_000)
	r.Packets = rate * (1 + rng.Uint64N(9))
	r.Bytes = r.Packets * (40 + rng.Uint64N(1000))
	r.Proto = []uint8{1, 6, 17, 47, 58}[rng.IntN(5)]
	r.DstPort = uint16(rng.Int())
	if !isICMP(r.Proto) {
		r.SrcPort = uint16(rng.Int())
	}
	if r.Proto == 6 {
		r.TCPFlags = uint8(rng.IntN(64))
	}
	return r
}

// exported returns n random records, and their export packets.
func exported(t *testing.T, protocol exporter.Protocol, rate uint32, n int) (records []flow.Record, packets [][]byte) {
	t.Helper()
	router, err := exporter.New(exporter.Config{Protocol: protocol, Sampling: rate, BootMS: exportMS - 3_600_000})
	if err != nil {
		t.Fatal(err)
	}
	keep := func(packet []byte) error {
		packets = append(packets, slices.Clone(packet))
		return nil
	}
	if protocol == exporter.NetFlow9 && rate > 1 {
		packets = append(packets, samplingOption(rate))
	}
	rng := rand.New(rand.NewPCG(peer.Seed(t), 0))
	for i := range n {
		isIPv6 := protocol != exporter.NetFlow5 && i >= n/2
		r := randomRecord(rng, isIPv6, uint64(rate))
		records = append(records, r)
		err = errors.Join(err, router.Add(&r, exportMS, keep))
	}
	if err := errors.Join(err, router.Flush(exportMS, keep)); err != nil {
		t.Fatal(err)
	}
	return records, packets
}

// samplingOption returns a NetFlow v9 packet with only SAMPLING_INTERVAL. nfcapd 1.7.1 ignores the options
// of package exporter, which have the algorithm too.
func samplingOption(rate uint32) []byte {
	header := []byte{1: 9, 3: 2, 19: 0}
	template := []byte{0, 1, 0, 20, 2, 0, 0, 4, 0, 4, 0, 1, 0, 4, 0, 34, 0, 4, 0, 0}
	data := binary.BigEndian.AppendUint32([]byte{2, 0, 0, 12, 0, 0, 0, 0}, rate)
	return slices.Concat(header, template, data)
}

func TestNfcapdAsJSON(t *testing.T) {
	const n = 400
	f := func(name string, protocol exporter.Protocol, rate uint32, options ...string) {
		t.Run(name, func(t *testing.T) {
			sent, packets := exported(t, protocol, rate, n)
			var rules rates // the JSON needs the rate, and the files do not
			if rate > 1 {
				rules = rates{loopback: {Rate: rate}}
			}
			for i, r := range wantAsJSON(t, collect(t, packets, options...), rules, n) {
				// In v9, nfcapd 1.7.1 drops an ICMP type that is sent as the port.
				hasType := !isICMP(r.Proto) || protocol == exporter.NetFlow9 || r.DstPort == sent[i].DstPort
				if !hasType || r.Src != sent[i].Src || r.EndMS != sent[i].EndMS || r.Sampling != rate {
					t.Fatalf("record %d:\ngot  %s\nsent %s", i, show(r), show(sent[i]))
				}
			}
		})
	}
	f("v5 uncompressed", exporter.NetFlow5, 1)
	f("v9 LZO, the router's rate", exporter.NetFlow9, 100, "-z")
	f("IPFIX LZ4, nfcapd's rate", exporter.IPFIX, 1000, "-y", "-s", "1000")
	f("IPFIX bzip2", exporter.IPFIX, 64, "-j", "-s", "64")
}

// element is a field with its value.
type element struct {
	id, size uint16
	value    uint64
}

// message returns a NetFlow v9 packet with a template and one record.
func message(template uint16, elements ...element) []byte {
	be := binary.BigEndian
	var fields, values []byte
	for _, e := range elements {
		fields = be.AppendUint16(be.AppendUint16(fields, e.id), e.size)
		values = append(values, be.AppendUint64(nil, e.value)[8-e.size:]...)
	}
	b := []byte{1: 9, 3: 2, 19: 0}
	be.PutUint32(b[8:], exportMS/1000)
	for _, n := range []int{0, 8 + len(fields), int(template), len(elements)} {
		b = be.AppendUint16(b, uint16(n))
	}
	b = append(b, fields...)
	b = be.AppendUint16(be.AppendUint16(b, template), uint16(4+len(values)))
	return append(b, values...)
}

func TestNfcapdEventsAsJSON(t *testing.T) {
	const customer, public, server = 0x64400005, 0xc0000201, 0xcb007109
	event := func(template uint16, src, dst, srcPort, dstPort uint64, more ...element) []byte {
		ends := []element{{8, 4, src}, {12, 4, dst}, {7, 2, srcPort}, {11, 2, dstPort}, {4, 1, 6}, {323, 8, exportMS + 123}}
		return message(template, append(ends, more...)...)
	}
	packets := [][]byte{
		// A NAT creates a session, the reply goes to its public address, and it deletes the session.
		event(256, customer, server, 5000, 443, element{230, 1, 1}, element{225, 4, public}, element{226, 4, server}, element{227, 2, 61000}, element{228, 2, 443}),
		event(257, server, public, 443, 61000, element{233, 1, 5}, element{2, 4, 3}, element{1, 4, 500}),
		event(258, customer, server, 5000, 443, element{230, 1, 2}),
		// A firewall deletes a session, and counts both directions.
		event(259, customer, server, 5001, 443, element{233, 1, 2}, element{298, 4, 4}, element{231, 4, 400}, element{299, 4, 9}, element{232, 4, 9000}),
	}
	got := wantAsJSON(t, collect(t, packets), nil, 4)
	if reply := got[1]; reply.Dst != got[0].Src || reply.DstPort != 5000 || reply.EndMS != exportMS+123 {
		t.Errorf("got the reply %s, want it at the customer", show(reply))
	}
	if reply := got[3]; reply.Bytes != 9000 || !reply.LooseEnd {
		t.Errorf("got the reply %s, want its 9000 bytes", show(reply))
	}
}

// The rate of a file wins over a given one, unless that is forced. Counts never have it twice.
func TestNfcapdWithGivenRate(t *testing.T) {
	sent, packets := exported(t, exporter.NetFlow9, 100, 1)
	dir := collect(t, packets)
	for _, isForced := range []bool{false, true} {
		want := uint32(100)
		if isForced {
			want = 500
		}
		got, _, err := readTree(t, dir, rates{loopback: {Rate: 500, Force: isForced}})
		if err != nil || got[0].Sampling != want || got[0].Packets != sent[0].Packets/100*uint64(want) {
			t.Errorf("forced %v: got %+v and %v, want the rate %d once", isForced, got, err, want)
		}
	}
}

func TestTree(t *testing.T) {
	_, packets := exported(t, exporter.NetFlow9, 1, 10)
	stored, _ := filepath.Glob(filepath.Join(collect(t, packets), "nfcapd.*"))
	content, err := os.ReadFile(stored[0])
	if err != nil {
		t.Fatal(err)
	}
	whole := string(content)
	f := func(name string, files map[string]string, wantRecords int, says string) {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			err := os.Symlink(dir, filepath.Join(dir, "loop"))
			for name, content := range files {
				path := filepath.Join(dir, name)
				err = errors.Join(err, os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600))
			}
			if err != nil {
				t.Fatal(err)
			}
			records, file, err := readTree(t, dir, rates{loopback: {Rate: 100}})
			said := strings.ReplaceAll(fmt.Sprint(file, file.Faults(), err), dir, "DIR")
			if done, total := file.Progress(); len(records) != wantRecords || !strings.Contains(said, says) || done != total {
				t.Errorf("got %d records, %d of %d files, %s; want %d and %s", len(records), done, total, said, wantRecords, says)
			}
		})
	}
	f("days", map[string]string{"17/nfcapd.1": whole, "18/renamed": whole}, 20, "2 files of nfcapd, 20 flow records [] <nil>")
	f("still written", map[string]string{"nfcapd.1": whole, "nfcapd.current.7": whole[:50], ".nfstat": "x"}, 10, "[] <nil>")
	f("concatenated", map[string]string{"nfcapd.1": whole + whole}, 20, "[] <nil>")
	f("other files", map[string]string{"nfcapd.1": whole, "notes.txt": "x"}, 10, `"notes.txt" and anything else`)
	f("none", map[string]string{"conn.log": "x"}, 0, "without finished files of nfcapd")
	f("damaged", map[string]string{"nfcapd.1": whole[:99], "nfcapd.2": "", "nfcapd.3": whole}, 10,
		"DIR/nfcapd.1: unreadable nfcapd file: unexpected EOF (2 files are unreadable); try nfdump -R DIR -o json | flowhound detect -")
}
