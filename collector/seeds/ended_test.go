package seeds

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

// A listed server either ends or is withdrawn. Only one that has ended convicts the flows from before.
func TestEndedOrWithdrawn(t *testing.T) {
	const (
		own, download    = "", "https://feed.example/"
		ends, withdrawn  = "before", ""
		stays            = "before after"
		server, other    = "203.0.113.1\n", "203.0.113.2\n"
		header           = "ip,status,confidence,first_seen\n"
		online, older    = "203.0.113.1,online,100,2026-12-02\n", "203.0.113.2,online,100,2026-12-01\n"
		newer            = "203.0.113.3,online,100,2026-12-03\n"
		stix             = `{"type":"indicator","id":"indicator--1","pattern":"[ipv4-addr:value = '203.0.113.1']"%s}`
		misp             = `{"type":"ip-dst","value":"203.0.113.1","to_ids":%t}`
		deletedMISPEvent = `{"Object":[{"Attribute":[{"type":"ip-dst","value":"203.0.113.1","to_ids":true}],"deleted":true}]}`
	)
	reloaded := time.Date(2026, 12, 10, 12, 0, 0, 0, time.UTC)
	// convicts says whether flows from before and after the reload convict the server's clients.
	convicts := func(l Loaded) string {
		var when []string
		for name, at := range map[string]time.Time{"before": reloaded.Add(-time.Hour), "after": reloaded} {
			if slices.ContainsFunc(l.Lists["f"], func(e Entry) bool {
				return e.Prefix.Contains(netip.MustParseAddr("203.0.113.1")) && e.seed("f").At(at).Doubt == ""
			}) {
				when = append(when, name)
			}
		}
		slices.Sort(when)
		slices.Reverse(when)
		return strings.Join(when, " ")
	}
	f := func(name, url, before, after, want string) {
		t.Run(name, func(t *testing.T) {
			d := newDirectory(t)
			var loaded Loaded
			load := func(text string, since time.Duration) string {
				d.write("f", wire.C2, text)
				d.feeds["f"] = Feed{Path: d.feeds["f"].Path, Role: wire.C2, URL: url}
				loaded = Loader{Now: reloaded.Add(since), Window: 24 * time.Hour, Previous: loaded, Warn: func(error) {}}.Load(d.feeds)
				if loaded.Err != nil {
					t.Fatal(loaded.Err)
				}
				return convicts(loaded)
			}
			if got := load(before, -2*time.Hour); !strings.HasPrefix(got, "before") {
				t.Fatalf("at first it convicts %q", got)
			}
			for _, since := range []time.Duration{0, time.Hour, 47 * time.Hour} {
				if got := load(after, since); got != want {
					t.Errorf("%v after the reload it convicts %q, want %q", since, got, want)
				}
			}
			if got := load(after, 49*time.Hour); want == ends && got != "" {
				t.Errorf("a day beyond the window it convicts %q, want it forgotten", got)
			}
		})
	}
	f("unchanged", download, server, server, stays)
	f("within a listed network", download, server, "203.0.113.0/28\n", stays)
	f("offline", own, header+online, header+strings.Replace(online, "online", "offline", 1), ends)
	f("expired", download, fmt.Sprintf(stix, ""), fmt.Sprintf(stix, `,"valid_until":"2026-12-09T00:00:00Z"`), ends)
	f("dropped from a download", download, server+other, other, ends)
	f("a download drops its network", download, "203.0.113.0/28\n", other, ends)
	f("a rolling file moves on", own, header+online, header+newer, ends)

	f("the operator removes it", own, server+other, other, withdrawn)
	f("the operator removes the oldest line", own, header+online+newer, header+newer, withdrawn)
	f("the operator replaces it", own, header+older+online, header+older+newer, withdrawn)
	f("low confidence", download, header+online, header+strings.Replace(online, "100", "25", 1), withdrawn)
	f("offline with low confidence", download, header+online, header+strings.Replace(online, "online,100", "offline,25", 1), withdrawn)
	f("revoked", download, fmt.Sprintf(stix, ""), fmt.Sprintf(stix, `,"revoked":true`), withdrawn)
	f("benign", download, fmt.Sprintf(stix, ""), fmt.Sprintf(stix, `,"indicator_types":["benign"]`), withdrawn)
	f("not for detection", download, fmt.Sprintf(misp, true), fmt.Sprintf(misp, false), withdrawn)
	f("a deleted object", download, fmt.Sprintf(misp, true), deletedMISPEvent, withdrawn)
	f("deleted", download, "ip,deleted\n203.0.113.1,0\n", "ip,deleted\n203.0.113.1,1\n203.0.113.2,0\n", withdrawn)
}

// The operator can withdraw an entry that has ended.
func TestEndedEntryIsWithdrawn(t *testing.T) {
	f := func(name, want string, change func(*directory)) {
		t.Run(name, func(t *testing.T) {
			d := newDirectory(t)
			var loaded Loaded
			for _, text := range []string{"203.0.113.1\n", "203.0.113.2\n"} {
				d.write("f", wire.C2, text)
				d.feeds["f"] = Feed{Path: d.feeds["f"].Path, Role: wire.C2, URL: "https://feed.example/"}
				loaded = d.load(loaded)
			}
			change(d)
			if got := convicting(d.load(loaded).Lists["f"]); got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
	f("not at all", "203.0.113.1 203.0.113.2", func(*directory) {})
	f("as a shared server", "203.0.113.2", func(d *directory) { d.write("own", wire.Shared, "203.0.113.1\n") })
	f("with its feed", "", func(d *directory) { delete(d.feeds, "f") })
	f("with the role of its feed", "203.0.113.2", func(d *directory) {
		d.feeds["f"] = Feed{Path: d.feeds["f"].Path, Role: wire.Infected, URL: d.feeds["f"].URL}
	})
}

func TestEndedEntryGoesByTheExpiry(t *testing.T) {
	const day = 24 * time.Hour
	begin := time.Date(2026, 12, 10, 12, 0, 0, 0, time.UTC)
	d := newDirectory(t)
	var loaded Loaded
	f := func(text string, now, expiry time.Duration, want int) {
		t.Helper()
		d.write("f", wire.C2, text)
		d.feeds["f"] = Feed{Path: d.feeds["f"].Path, Role: wire.C2, URL: "https://feed.example/"}
		loaded = Loader{Now: begin.Add(now), Expiry: begin.Add(expiry), Window: day, Previous: loaded, Warn: func(error) {}}.Load(d.feeds)
		if got := len(loaded.Lists["f"]); got != want {
			t.Errorf("at %v, by %v: got %d entries, want %d", now, expiry, got, want)
		}
	}
	f("203.0.113.1\n", 0, 0, 1)
	f("203.0.113.2\n", 0, 0, 2)
	f("203.0.113.2\n", 40*day, 0, 2)
	f("203.0.113.2\n", 40*day, 40*day, 1)
}
