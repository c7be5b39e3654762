package files

import (
	"encoding/binary"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/peer"
)

const routerHeader = "timestamp,src_ip,dst_ip,src_port,dst_port,protocol,tcp_flags,packets,bytes,exporter,in_if\n"

// scanLines returns a host's scan of 300 addresses, as a router saw it on an interface, beside
// answered connections of other hosts.
func scanLines(host, router string, in int) string {
	var b strings.Builder
	for i := range 300 {
		at := 1767225600 + i
		target := fmt.Sprintf("%d.%d.7.9", 31+i%60, i%250)
		client, server := fmt.Sprintf("10.0.9.%d", i%50), fmt.Sprintf("151.%d.%d.1", i%200, i/200)
		fmt.Fprintf(&b, "%d,%s,%s,%d,23,6,2,1,44,%s,%d\n", at, host, target, 40000+i, router, in)
		fmt.Fprintf(&b, "%d,%s,%s,%d,443,6,27,11,%d,%s,1\n", at, client, server, 50000+i, 1200+i, router)
		fmt.Fprintf(&b, "%d,%s,%s,443,%d,6,27,13,%d,%s,9\n", at, server, client, 50000+i, 9000+i, router)
	}
	return b.String()
}

// infectedOf returns the hosts on the infected list, in order.
func infectedOf(d detected) string {
	var hosts []string
	for _, h := range d.Infected {
		hosts = append(hosts, fmt.Sprint(h.ID))
	}
	slices.Sort(hosts)
	return strings.Join(hosts, " ")
}

// failure returns what detect says when it fails, and what it prints nevertheless.
func failure(t *testing.T, args ...string) (said, printed string) {
	t.Helper()
	var out, errs strings.Builder
	if code := cli.Run(t.Context(), newRoot(), append([]string{"detect"}, args...), nil, &out, &errs); code == 0 {
		t.Errorf("%q: exit status 0, want an error", args)
	}
	return errs.String(), out.String()
}

func TestConfig(t *testing.T) {
	const c2Client = "1767225700,10.0.0.3,203.0.113.66,50000,8443,6,27,9,900,192.0.2.1,1\n1767225700,203.0.113.66,10.0.0.3,8443,50000,6,27,8,700,192.0.2.1,9\n"
	flows := writeFile(t, "flows.csv", routerHeader+scanLines("10.0.0.1", "192.0.2.1", 1)+scanLines("10.1.0.2", "192.0.2.2", 5)+c2Client)
	feed := writeFile(t, "c2.txt", "203.0.113.66\n")
	f := func(name, settings, want, wantSaid string, flags ...string) {
		t.Run(name, func(t *testing.T) {
			config := writeFile(t, "flowhound.yaml", "collector:\n  customers: [10.0.0.0/8]\n  "+settings+"\n")
			got, _, said := detectJSON(t, append(flags, flows, "-c", config)...)
			if infectedOf(got) != want || !strings.Contains(said, wantSaid) {
				t.Errorf("got %q, want %q; said %q, want %q in it", infectedOf(got), want, said, wantSaid)
			}
		})
	}
	f("customers", "", "10.0.0.1 10.1.0.2", "")
	f("--customers replaces", "", "10.1.0.2", "", "--customers", "10.1.0.0/16,10.0.9.0/24")
	f("feeds", "feeds: {own: {path: "+feed+", role: c2}}", "10.0.0.1 10.0.0.3 10.1.0.2", "")
	f("--c2 adds", "", "10.0.0.1 10.0.0.3 10.1.0.2", "", "--c2", feed)
	f("exempt", "harmless: {exempt: {scan: [10.0.0.1]}}", "10.1.0.2", "")
	f("--exempt adds", "harmless: {exempt: {scan: [10.0.0.1]}}", "", "", "--exempt", "scan=10.1.0.2")
	f("infrastructure", "harmless: {infrastructure: [10.0.0.1, 10.1.0.0/24]}", "", "")
	f("unlisted exporter", "exporters: [{name: edge, from: [192.0.2.1]}]", "10.0.0.1", "900 flow records were dropped, because collector.exporters does not list 192.0.2.2")
	f("ignore", "ignore: [10.1.0.0/16]", "10.0.0.1", "")
	f("uplinks", "exporters: [{name: edge, from: [192.0.2.0/24], uplinks: [5, 9]}]", "10.0.0.1", "300 flow records were dropped as spoofed")
	f("tcp_flags", "exporters: [{name: edge, from: [192.0.2.0/24], tcp_flags: none}]", "10.0.0.1 10.1.0.2", "warning: edge: The records have no TCP flags.")
	f("IPv6 hosts", "keys: {ipv6_prefix: 56}", "10.0.0.1 10.1.0.2", "ipv6_prefix 56 is not applied")
}

// Two routers report one answered connection, beside one between loopback addresses.
func TestConfigOfIntake(t *testing.T) {
	lines := routerHeader + "1767225600,127.0.0.2,127.0.0.3,50000,443,6,27,9,900,192.0.2.1,0\n"
	for _, router := range []string{"192.0.2.1", "192.0.2.2"} {
		lines += "1767225600,10.0.0.3,203.0.113.66,50000,443,6,27,9,900," + router + ",0\n"
		lines += "1767225600,203.0.113.66,10.0.0.3,443,50000,6,27,8,700," + router + ",0\n"
	}
	flows, feed := writeFile(t, "flows.csv", lines), writeFile(t, "c2.txt", "203.0.113.66\n")
	f := func(name, settings, want string) {
		t.Run(name, func(t *testing.T) {
			_, printed, said := detectJSON(t, flows, "--c2", feed, "-c", writeFile(t, "flowhound.yaml", "collector: {"+settings+"}"))
			if !strings.Contains(said+printed, want) {
				t.Errorf("got %s%s, want %q in it", said, printed, want)
			}
		})
	}
	f("default", "", "(1 flow)")
	f("dedup", "dedup: {mode: off}", "(2 flows)")
	f("keep_loopback", "keep_loopback: true", `"127.0.0.2"`)
	f("transition", "transition: {map_rules: ['2001:db8::/40 10.0.0.0/24 ea=8']}", `"2001:db8:3::/64"`)
	f("no interfaces", "exporters: [{name: edge, from: [192.0.2.0/24], uplinks: [9]}]", "the uplinks of edge are not applied")
}

func TestConfigErrors(t *testing.T) {
	flows := writeFile(t, "flows.csv", routerHeader+scanLines("10.0.0.1", "192.0.2.1", 1))
	f := func(name, want string, args ...string) {
		t.Run(name, func(t *testing.T) {
			if said, _ := failure(t, args...); !strings.Contains(said, want) {
				t.Errorf("said %q, want %q in it", said, want)
			}
		})
	}
	config := func(text string) string { return writeFile(t, "flowhound.yaml", text) }
	f("no file", "no such file", flows, "-c", flows+".yaml")
	f("typing error", "flowhound.yaml:1:", flows, "-c", config("collector: {custumers: []}"))
	f("unknown exemption", `collector.harmless.exempt: kind "mail": want one of`, flows, "-c", config("collector: {harmless: {exempt: {mail: [10.0.0.1]}}}"))
	f("other routers", "lists none of the exporters", flows, "-c", config("collector: {exporters: [{name: edge, from: [192.0.2.7]}]}"))
	f("edge list", "--config: its settings need flow records", writeFile(t, "edges", "1 2\n2 3\n"), "-c", config("slice: 1m"))
	f("rate 0", "--sampling 0: want 1 to", flows, "--sampling", "0")

	said, printed := failure(t, flows, "-c", config("collector: {feeds: {gone: {path: "+flows+".txt, role: c2}}}"))
	if !strings.Contains(said, "feed gone") || !strings.Contains(printed, "infected: 1 host") {
		t.Errorf("with a missing feed: said %q and printed %q, want its name and the result", said, printed)
	}
}

// An analyst has a copy of the configuration, and none of the appliance's other files.
func TestConfigNeedsNoState(t *testing.T) {
	dir := filepath.Join(t.TempDir(), "absent")
	config := writeFile(t, "flowhound.yaml", strings.ReplaceAll(`state_dir: DIR
http: {listen: "192.0.2.80:8470", web_config: DIR/web.yaml}
collector:
  customers: [10.0.0.0/8]
  keys: {file: DIR/keys}
  sessions: {tls: {certificate: DIR/certificate.pem, key: DIR/key.pem, client_ca: DIR/ca.pem}}
`, "DIR", dir))
	got, _, _ := detectJSON(t, writeFile(t, "flows.csv", routerHeader+scanLines("10.0.0.1", "192.0.2.1", 1)), "--config", config)
	if infectedOf(got) != "10.0.0.1" || exists(dir) {
		t.Errorf("got %q, want 10.0.0.1; the state directory exists: %v", infectedOf(got), exists(dir))
	}
}

func TestFileWithoutExporters(t *testing.T) {
	flows := writeFile(t, "flows.csv", routerHeader+scanLines("10.0.0.1", "", 1))
	f := func(name, list string, wantSaid ...string) {
		t.Run(name, func(t *testing.T) {
			config := writeFile(t, "flowhound.yaml", "collector: {customers: [10.0.0.0/8], exporters: ["+list+"]}")
			got, _, said := detectJSON(t, flows, "-c", config)
			if len(got.Hosts) == 0 {
				t.Error("no flow was used")
			}
			for _, want := range wantSaid {
				if !strings.Contains(said, want) {
					t.Errorf("said %q, want %q in it", said, want)
				}
			}
		})
	}
	const edge = "{name: edge, from: [192.0.2.0/24], sampling: {default: 10}}"
	f("one entry", edge, "they count as edge", "900 flow records have sampled counts, which FlowHound multiplied by 10")
	f("two entries", edge+", {name: core, from: [198.51.100.1]}", "they are used without the settings of collector.exporters")
}

// The groups of all allowlist rules are harmless, and their hosts leave the lists.
func TestAllowlistRules(t *testing.T) {
	flows := peer.Data(t, "inputs/formats", "open_conn.log.gz")
	before, _, _ := detectJSON(t, flows)
	if len(before.Groups) != 1 || len(before.Infected)+len(before.Watch) == 0 {
		t.Fatalf("without rules: %d groups and no listed host", len(before.Groups))
	}
	port := before.Groups[0].Ports[0]
	config := writeFile(t, "flowhound.yaml", fmt.Sprintf("collector: {harmless: {ports: [%d/tcp, %[1]d/udp]}}", port.Port))
	got, _, _ := detectJSON(t, flows, "-c", config)
	if g := got.Groups[0]; g.Rule != "application" || g.Level != "probably harmless" || len(got.Infected)+len(got.Watch) > 0 {
		t.Errorf("got the rule %q, the level %q, %d infected and %d watched", g.Rule, g.Level, len(got.Infected), len(got.Watch))
	}
}

// netflow5 returns a NetFlow v5 packet with one flow, and the given sampling field.
func netflow5(sampling uint16) string {
	packet := make([]byte, 24+48)
	binary.BigEndian.PutUint32(packet, 5<<16|1)
	binary.BigEndian.PutUint32(packet[8:], 1767225600)
	binary.BigEndian.PutUint16(packet[22:], sampling)
	record := packet[24:]
	copy(record, []byte{10, 0, 0, 1, 203, 0, 113, 5})
	binary.BigEndian.PutUint32(record[16:], 3)
	binary.BigEndian.PutUint32(record[20:], 180)
	record[38] = 17
	return string(packet)
}

func TestSamplingOfExports(t *testing.T) {
	f := func(name string, field uint16, settings, want string, flags ...string) {
		t.Run(name, func(t *testing.T) {
			config := writeFile(t, "flowhound.yaml", "collector: {"+settings+"}")
			_, _, said := detectJSON(t, append(flags, writeFile(t, "export", netflow5(field)), "-c", config)...)
			if !strings.Contains(said, want) {
				t.Errorf("said %q, want %q in it", said, want)
			}
		})
	}
	const edge = "exporters: [{name: edge, from: [192.0.2.1], sampling: {default: 50%s}}]"
	f("flag", 0, "", "multiplied by 100\n", "--sampling", "100")
	f("stated", 64, "", "state their own rate, 1:64,", "--sampling", "100")
	f("configured", 0, fmt.Sprintf(edge, ""), "multiplied by 50\n")
	f("forced", 64, fmt.Sprintf(edge, ", force: true"), "multiplied by 50\n")
	f("the flag replaces", 0, fmt.Sprintf(edge, ""), "multiplied by 100\n", "--sampling", "100")
	f("v5_raw_sampling", 20000, "v5_raw_sampling: true", "state their own rate, 1:20000,", "--sampling", "100")
}

// realKinds writes the generated files that are modelled on real traffic, and returns their directory.
func realKinds(t *testing.T) string {
	t.Helper()
	script, err := filepath.Abs(peer.Data(t, "inputs/real-kinds", "make.py"))
	if err != nil {
		t.Fatal(err)
	}
	generate := exec.CommandContext(t.Context(), peer.Need(t, "python3"), script)
	generate.Dir = t.TempDir()
	if out, err := generate.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	return generate.Dir
}

func TestRealKinds(t *testing.T) {
	dir := realKinds(t)
	run := func(path string, flags ...string) (detected, string) {
		t.Helper()
		got, printed, _ := detectJSON(t, append(flags, path, "--customers", "198.51.100.0/24")...)
		return got, printed
	}
	if got, _ := run(filepath.Join(dir, "pkt-byt-header.csv")); infectedOf(got) != "198.51.100.9" {
		t.Errorf("pkt and byt: got %q, want the worm", infectedOf(got))
	}
	withColumn := filepath.Join(dir, "office-mail-sampled.csv")
	text, err := os.ReadFile(withColumn)
	if err != nil {
		t.Fatal(err)
	}
	_, want := run(withColumn)
	withoutColumn := writeFile(t, "sampled.csv", strings.Replace(string(text), "sampling_rate", "remark", 1))
	for _, path := range []string{filepath.Join(dir, "office-mail-sampled-multiplied.csv"), withoutColumn} {
		if got, printed := run(path, "--sampling", "100"); printed != want || infectedOf(got) != "" {
			t.Errorf("%s: infected %q; the same result as with the rate column: %v", path, infectedOf(got), printed == want)
		}
	}
}
