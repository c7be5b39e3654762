package files

import (
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/peer"
)

// detectJSON returns what detect prints, decoded and as it is, and what it says besides.
func detectJSON(t *testing.T, args ...string) (got detected, printed, said string) {
	t.Helper()
	printed, said, code := runDetect(t, append([]string{"--output", "json"}, args...)...)
	if err := json.Unmarshal([]byte(printed), &got); code != 0 || err != nil {
		t.Fatalf("%q: exit status %d, %v, %s", args, code, err, said)
	}
	return got, printed, said
}

func runDetect(t *testing.T, args ...string) (printed, said string, code int) {
	var out, errs strings.Builder
	code = cli.Run(t.Context(), newRoot(), append([]string{"detect"}, args...), nil, &out, &errs)
	return out.String(), errs.String(), code
}

func TestTransitionFlags(t *testing.T) {
	path := writeFile(t, "conn.log", zeekFields+
		"1765800000\t2001:db8:1::5\t5000\t64:ff9b::203.0.113.5\t80\ttcp\n"+
		"1765800001\t2001:db8:1::5\t5001\t2001:db8:64::203.0.113.6\t80\ttcp\n"+
		"1765800002\t192.0.2.18\t1232\t203.0.113.5\t80\ttcp\n"+
		"1765800003\t192.0.0.2\t5002\t203.0.113.5\t80\ttcp\n")
	f := func(want string, args ...string) {
		t.Helper()
		got, _, said := detectJSON(t, append(args, path)...)
		var hosts []string
		for _, h := range got.Hosts {
			hosts = append(hosts, fmt.Sprint(h.ID))
		}
		if slices.Sort(hosts); strings.Join(hosts, " ") != want || !strings.Contains(said, "1 flow records have an address in 192.0.0.0/29") {
			t.Errorf("%q: got the hosts %s, want %s; said %q", args, hosts, want, said)
		}
	}
	f("192.0.0.2 192.0.2.18 2001:db8:1::/64 2001:db8:64::/64 203.0.113.5")
	f("192.0.0.2 2001:db8:12:3400::/64 2001:db8:1::/64 203.0.113.5 203.0.113.6", "--nat64-prefix", "2001:db8:64::/96", "--map-rule", "2001:db8::/40 192.0.2.0/24 ea=16")
}

// Behind NAT64 each pair has an IPv6 and an IPv4 host.
func TestStarBehindNAT64(t *testing.T) {
	log := zeekFields
	for call := range 12 {
		for host := range 8 {
			log += fmt.Sprintf("%d\t2001:db8:%d::5\t%d\t64:ff9b::203.0.113.5\t443\ttcp\n", 1765800000+300*call+30*host, host+1, 5000+call)
		}
	}
	got, _, _ := detectJSON(t, writeFile(t, "conn.log", log))
	if len(got.Groups) != 1 || len(got.Groups[0].Members) != 9 || got.Groups[0].Members[0] != "203.0.113.5" {
		t.Errorf("got %+v, want a star of 9 around 203.0.113.5", got.Groups)
	}
}

// Captures and logs of NATs and tunnels that were read wrong hold one star, see their README.
func TestSharedNATs(t *testing.T) {
	f := func(name, caller string) {
		t.Helper()
		got, printed, _ := detectJSON(t, peer.Data(t, "inputs/formats", name))
		if len(got.Groups) != 1 || len(got.Hosts) != 65 {
			t.Errorf("%s: got %d groups among %d hosts, want 1 among 65", name, len(got.Groups), len(got.Hosts))
			return
		}
		members := got.Groups[0].Members
		if len(members) != 9 || members[0] != "203.0.113.66" || !slices.Contains(members, any(caller)) {
			t.Errorf("%s: got the members %v, want 203.0.113.66 and 8 callers such as %s", name, members, caller)
		}
		if !strings.Contains(printed, "every 5 minutes") || strings.Contains(printed, "get no reply") {
			t.Errorf("%s: want calls every 5 minutes, and no sign of unanswered ones", name)
		}
	}
	f("nat64.log", "2001:db8:1:8::/64")
	f("ds-lite.pcap", "2001:db8:1:8::/64")
	f("nat-sessions-created.pcap", "10.1.0.8")
	f("nat-sessions.pcap", "10.1.0.8")
}
