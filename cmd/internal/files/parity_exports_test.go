package files

import (
	"bytes"
	"cmp"
	"encoding/binary"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/peer"
)

// export is what a collector receives from one router.
type export []peer.Datagram

// sharedExports returns the files of each export in the test data, by its name.
func sharedExports(t *testing.T) map[string][]string {
	t.Helper()
	exports := make(map[string][]string)
	add := func(folder, pattern string, nameOf func(path string) string) {
		paths, _ := filepath.Glob(filepath.Join(peer.Data(t, folder), pattern))
		if len(paths) == 0 {
			t.Fatalf("%s has no %s", folder, pattern)
		}
		for _, path := range paths {
			name := nameOf(path)
			exports[name] = append(exports[name], path)
		}
	}
	suffix := regexp.MustCompile(`(_opttpl|_tpl|_data|_dpi|\.).*`)
	byFile := func(path string) string { return suffix.ReplaceAllString(filepath.Base(path), "") }
	byFolder := func(path string) string { return filepath.Base(filepath.Dir(path)) }
	add("captures", "logstash-codec-netflow/spec/codecs/*", byFile)
	add("captures", "fluent-plugin-netflow/test/dump/*", byFile)
	add("captures", "telegraf/plugins/inputs/netflow/testcases/*/*", byFolder)
	add("captures", "ipfixcol2/doc/data/ipfix/*", byFile)
	add("captures", "tcpdump/tests/*", byFile)
	add("inputs", "*/*.pcap", byFile)
	add("inputs", "*/*/*.pcap", byFile)
	delete(exports, "ds-lite") // a capture of the traffic itself
	return exports
}

// readExport reads one capture, or files of raw messages, which arrive at their export time. It also
// returns the path of a capture of them.
func readExport(t *testing.T, paths ...string) (e export, captured string) {
	t.Helper()
	if filepath.Ext(paths[0]) == ".pcap" {
		return readCapture(t, paths[0]), paths[0]
	}
	byTurn := func(a, b string) int { return turnOf(a) - turnOf(b) }
	for _, path := range slices.SortedStableFunc(slices.Values(paths), byTurn) {
		messages, err := capture.Messages(path)
		if err != nil {
			t.Fatal(err)
		}
		for _, m := range messages {
			receivedMS := cmp.Or(decode.ExportMS(m), midnight*1000) // sFlow has no export time
			e = append(e, peer.Datagram{Payload: m, ReceivedMS: receivedMS})
		}
	}
	return e, e.captured(t)
}

// turnOf orders raw files as a router sends them: templates, sampling rates, flows.
func turnOf(path string) int {
	switch name := filepath.Base(path); {
	case strings.Contains(name, "tpl"), strings.Contains(name, "template"):
		return 0
	case strings.Contains(name, "sampler"):
		return 1
	}
	return 2
}

func readCapture(t *testing.T, path string) (e export) {
	t.Helper()
	err := capture.Frames(strings.NewReader(readText(t, path)), path, func(link packet.Link, frame []byte, ms int64) error {
		if h, ok := packet.Parse(link, frame, 0); ok && h.Proto == packet.UDP {
			e = append(e, peer.Datagram{Payload: bytes.Clone(packet.Payload(h.Body)), ReceivedMS: ms})
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return e
}

// captured returns the path of the capture that tcpdump would write beside the collector.
func (e export) captured(t *testing.T) string {
	t.Helper()
	return e.capturedFrom(t, loopback)
}

const loopback = 0x7f000001

// capturedFrom is captured for an exporter with another IPv4 address.
func (e export) capturedFrom(t *testing.T, exporter int64) string {
	t.Helper()
	const rawIP, ipHeader, udpHeader = 101, 20, 8
	file := appendWords(nil, 0xa1b2c3d4, 2<<16|4, 0, 0, 1<<16, rawIP)
	for _, d := range e {
		udpSize := int64(udpHeader + len(d.Payload))
		ipSize := ipHeader + udpSize
		file = appendWords(file, d.ReceivedMS/1000, d.ReceivedMS%1000*1000, ipSize, ipSize)
		file = appendWords(file, 0x45<<24|ipSize, 0, 64<<24|packet.UDP<<16, exporter, loopback)
		file = appendWords(file, 50000<<16|2055, udpSize<<16)
		file = append(file, d.Payload...)
	}
	return writeFile(t, "export.pcap", string(file))
}

// appendWords appends numbers of 32 bits in network byte order.
func appendWords(b []byte, words ...int64) []byte {
	for _, w := range words {
		b = binary.BigEndian.AppendUint32(b, uint32(w))
	}
	return b
}

// stored returns the folder that nfcapd writes, or sfcapd.
func (e export) stored(t *testing.T) string {
	t.Helper()
	isNetFlow := func(d peer.Datagram) bool { return !bytes.HasPrefix(d.Payload, []byte{0, 0, 0, 5}) }
	if slices.ContainsFunc(e, isNetFlow) {
		return peer.Collect(t, "nfcapd", e)
	}
	return peer.Collect(t, "sfcapd", e)
}

// dumped returns the path of nfdump's listing of a folder, as json or csv.
func dumped(t *testing.T, folder, format string) string {
	t.Helper()
	nfdump := exec.CommandContext(t.Context(), peer.Need(t, "nfdump"), "-R", folder, "-o", format)
	nfdump.Env = []string{"TZ=UTC"}
	listing, err := nfdump.Output()
	if err != nil {
		t.Fatalf("nfdump -o %s: %v", format, err)
	}
	return writeFile(t, "flows."+format, string(listing))
}
