package files

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/internal/peer"
)

// detectedWith returns the hosts on the infected list and on the watch list, and the number of groups.
func detectedWith(t *testing.T, flows, feed string) (infected, watch []listedHost, groups int) {
	t.Helper()
	var out, said strings.Builder
	code := cli.Run(t.Context(), newRoot(), []string{"detect", flows, "--customers", "10.1.0.0/16", "--c2", feed, "--output", "json"}, nil, &out, &said)
	var found struct {
		Infected, Watch []listedHost
		Groups          []struct{}
	}
	if err := json.Unmarshal([]byte(out.String()), &found); code != 0 || err != nil {
		t.Fatalf("exit status %d, %v: %s", code, err, said.String())
	}
	return found.Infected, found.Watch, len(found.Groups)
}

// One wrong entry convicts none of its visitors, and makes no case of them. The flows are of 2025-12-15.
func TestWrongEntryConvictsNobody(t *testing.T) {
	f := func(name, server, feed, why string) {
		t.Run(name, func(t *testing.T) {
			flows := strings.TrimSuffix(zeekFields, "\n") + "\tconn_state\thistory\torig_pkts\tresp_pkts\n"
			for i := range 10 {
				flows += fmt.Sprintf("%d\t10.1.0.%d\t50000\t%s\t443\ttcp\tSF\tShADadFf\t8\t7\n", 1765800000+i, i+1, server)
			}
			infected, watch, groups := detectedWith(t, writeFile(t, "conn.log", flows), writeFile(t, "feed.csv", feed))
			if len(infected) > 0 || len(watch) != 10 || groups > 0 {
				t.Fatalf("got %d infected, %d to watch and %d groups, want only 10 to watch", len(infected), len(watch), groups)
			}
			if p := watch[0].Findings[0]; !strings.Contains(p.Text, why) || p.Server != server {
				t.Errorf("got %+v, want a hint about %s with %q", p, server, why)
			}
		})
	}
	const feodo = "first_seen_utc,dst_ip,dst_port,c2_status,last_online,malware\n"
	f("CDN", "104.21.32.1", "104.21.32.1:443\n", "shared server")
	f("offline", "203.0.113.60", feodo+"2022-06-04 21:24:53,203.0.113.60,443,offline,2022-07-01,Emotet\n", "since 2022-06-04, but marked as offline")
	f("frozen feed", "203.0.113.60", feodo+"2025-01-04 21:24:53,203.0.113.60,443,online,2025-03-01,Emotet\n", "outdated")
	f("low confidence", "203.0.113.61", "ioc_value,ioc_type,confidence_level\n203.0.113.61:443,ip:port,25\n", "low confidence")
}

// See the README of these inputs.
func TestLookAlikeFeeds(t *testing.T) {
	for feed, want := range map[string]string{
		"feed-doubtful.csv": "[10.1.0.1]", "feed-long-offline.csv": "[10.1.0.1]",
		"feed-port-column.csv": "[10.1.0.1 10.1.0.4]", "feed-address-list.rsc": "[10.1.0.4]",
	} {
		t.Run(feed, func(t *testing.T) {
			infected, _, _ := detectedWith(t, peer.Data(t, "inputs", "look-alikes", "clients.csv"), peer.Data(t, "inputs", "look-alikes", feed))
			var got []any
			for _, h := range infected {
				got = append(got, h.ID)
			}
			if fmt.Sprint(got) != want {
				t.Errorf("got %v, want %s", got, want)
			}
		})
	}
}
