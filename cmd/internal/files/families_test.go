package files

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Who knows three bots of a family finds the others in a day's conn.log.
func TestFamilies(t *testing.T) {
	if testing.Short() {
		t.Skip("clusters a day of 300 subscribers several times")
	}
	s := traffic.Subscribers{Hosts: 300, Bots: 6, Seed: 1}
	var log, known strings.Builder
	log.WriteString("#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\torig_ip_bytes\tresp_ip_bytes\n")
	records := slices.Collect(s.Records(1_700_000_000_000))
	for i, r := range records {
		if r.SrcPort < r.DstPort {
			continue // an answer
		}
		answer := uint64(0)
		if i+1 < len(records) && records[i+1].SrcPort < records[i+1].DstPort {
			answer = records[i+1].Bytes
		}
		fmt.Fprintf(&log, "%f\t%v\t%d\t%v\t%d\ttcp\t%d\t%d\n", float64(r.StartMS)/1000, r.Src.NetIP(), r.SrcPort, r.Dst.NetIP(), r.DstPort, r.Bytes, answer)
	}
	var want []string
	for host := range s.Len() {
		if s.Family(host) != "rustock" {
			continue
		}
		if strings.Count(known.String(), "\n") < 3 {
			fmt.Fprintln(&known, s.Addr(host), "rustock # from the honeypot")
		} else {
			want = append(want, s.Addr(host).String())
		}
	}
	dir := t.TempDir()
	file := func(name, content string) string {
		path := filepath.Join(dir, name)
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
		return path
	}
	detect := func(args ...string) string {
		t.Helper()
		var out, log strings.Builder
		if code := cli.Run(t.Context(), newRoot(), append([]string{"detect"}, args...), nil, &out, &log); code != 0 {
			return log.String()
		}
		return out.String()
	}
	conn, members := file("conn.log", log.String()), file("known", known.String())
	var found struct {
		Families        []alike
		Infected, Watch json.RawMessage
	}
	if err := json.Unmarshal([]byte(detect(conn, "--families", members, "--output", "json")), &found); err != nil {
		t.Fatal(err)
	}
	if len(found.Families) != 1 || found.Families[0].Family != "rustock" || !slices.Equal(found.Families[0].Hosts, want) {
		t.Errorf("got %v, want the hosts %v as rustock", found.Families, want)
	}
	if got := strings.Count(string(found.Infected)+string(found.Watch), "behaves like rustock: beacons"); got != len(want) {
		t.Errorf("got %d findings of the family, want %d", got, len(want))
	}
	if got, want := describeFamilies(found.Families), "rustock, 3 hosts, behaviour up to"; !strings.Contains(got, want) {
		t.Errorf("got %q, want %q in it", got, want)
	}
	var lines strings.Builder
	for host := range s.Len() {
		fmt.Fprintf(&lines, "%v,line of %[1]v\n", s.Addr(host))
	}
	named := detect(conn, "--families", members, "--subscribers", file("lines.csv", lines.String()))
	_, similar, _ := strings.Cut(named, "rustock, 3 hosts, behaviour up to")
	if !strings.Contains(similar, want[0]+" (line of "+want[0]+")") || !strings.Contains(named, "behaves like rustock") {
		t.Errorf("with subscribers: got %q, want the same hosts by name", named)
	}
	f := func(want string, args ...string) {
		t.Helper()
		if got := detect(args...); !strings.Contains(got, want) {
			t.Errorf("%v: got %q, want %q in it", args[2:], got, want)
		}
	}
	small := file("small.log", log.String()[:2000])
	f("none of the 3 known members opens a connection", small, "--families", members)
	f("bad:2: want an IP address and the name of a family", small, "--families", file("bad", "10.0.0.1 rustock\n10.0.0.2\n"))
	f("bad:1: want an IP address", small, "--families", file("bad", "rustock,10.0.0.1\n"))
	f("unknown format", file("links.txt", "1 2\n2 3\n"), "--families", members)
}
