package main

import (
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const feedSettings = `  customers: [%s]
  feeds:
    tracker: {path: %q, role: c2, url: %q}
report:
  interval: 100ms
  listen: %q
  outputs:
    tickets: {format: flowhound, file: %q}
`

// An operator subscribes to a feed, and gets a notice that names server and family. Then the feed gains
// the address of a CDN, and later turns into an error page: no customer is added or lost.
func TestFeedFromDownloadToNotice(t *testing.T) {
	t.Parallel()
	c2, cdn := netip.MustParseAddr("203.0.113.40"), netip.MustParseAddr("104.21.32.1")
	row := func(server netip.Addr) string {
		return fmt.Sprintf("%[1]s 00:00:00,%[2]s,443,online,%[1]s,QakBot\n", time.Now().UTC().Format(time.DateOnly), server)
	}
	var published atomic.Value
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, published.Load().(string)) }))
	t.Cleanup(server.Close)
	file, tickets, metrics := filepath.Join(t.TempDir(), "tracker.csv"), filepath.Join(t.TempDir(), "tickets.jsonl"), peer.FreeTCP(t)
	dir := t.TempDir()
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf(feedSettings, subscriber.Network, file, server.URL, metrics, tickets)
	})
	config := a.cmd.Args[len(a.cmd.Args)-1]
	update := func(feed string, wantStatus int, want string) {
		t.Helper()
		published.Store(feed)
		if status, said := invoke(t, "feeds", "update", "--config", config); status != wantStatus || !strings.Contains(said, want) {
			t.Fatalf("feeds update: got status %d and %q, want %d and %q", status, said, wantStatus, want)
		}
	}
	reload := func(what string, done func(api.Feed) bool) {
		t.Helper()
		if err := a.cmd.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		a.await(what, hangTimeout, func() bool {
			var got api.Feeds
			a.getJSON("/api/v1/feeds", &got)
			return slices.ContainsFunc(got.Feeds, done)
		})
	}
	traffic := func(wantWarning bool, wantInfected int) {
		t.Helper()
		s := &situations{rng: rand.New(rand.NewPCG(42, 0)), begin: time.Now().Add(-5 * time.Second)}
		s.flow(subscriber.Address(0), c2, s.ephemeral(), 443, 0, request)
		for i := range 10 {
			s.flow(subscriber.Address(1+i), cdn, s.ephemeral(), 443, 0, request)
		}
		a.deliver(s.records)
		var list api.Infected
		a.getJSON("/api/v1/infected", &list)
		if list.Infected != wantInfected || (list.FeedWarning != "") != wantWarning {
			t.Fatalf("got %d infected and the warning %q, want %d and a warning: %t", list.Infected, list.FeedWarning, wantInfected, wantWarning)
		}
	}
	traffic(true, 0)

	feed := "first_seen_utc,dst_ip,dst_port,c2_status,last_online,malware\n" + row(c2)
	update(feed, 0, "tracker: 1 c2")
	reload("feed", func(f api.Feed) bool { return f.State == wire.FeedOK })
	traffic(false, 1)
	service := &appliance{t: t, http: metrics}
	service.start(exec.Command("flowhound", "report", "--config", config))
	a.await("notice", hangTimeout, func() bool { return strings.HasSuffix(textOf(tickets), "\n") })
	if got, want := textOf(tickets), `"family":"qakbot","server":"203.0.113.40","server_port":443`; !strings.Contains(got, want) {
		t.Errorf("got the notice %s, want one with %s", got, want)
	}
	for _, hosts := range []string{"--infected", "--case=1"} {
		_, said := invoke(t, "reveal", hosts, "--output", "xarf", "--reason", "test", "--reporter", "ISP <abuse@isp.example>",
			"--server", a.http, "--key", filepath.Join(dir, "keys"))
		if want := `"malware_family":"qakbot","c2_server":"203.0.113.40","c2_port":443`; !strings.Contains(said, want) {
			t.Errorf("reveal %s: got the report %s, want one with %s", hosts, said, want)
		}
	}

	update(feed+row(cdn), 0, "set aside: 1 shared-server")
	reload("CDN address", func(f api.Feed) bool { return f.SetAside["shared-server"] == 1 })
	traffic(false, 1)

	const page = "<html><body>Access denied for 198.51.100.7 </body></html>"
	update(page, 1, "the old file stays")
	if err := os.WriteFile(file, []byte(page), 0o600); err != nil { // as a download with curl would
		t.Fatal(err)
	}
	reload("problem", func(f api.Feed) bool { return f.State == wire.FeedUnreadable })
	traffic(false, 1)

	if _, said := invoke(t, "feeds", "--server", a.http, "--output", "csv"); !strings.Contains(said, ",c2,unreadable,1,0,0,0,1 shared-server,") {
		t.Errorf("flowhound feeds: got %s, want one C2 server and one set aside", said)
	}
	if want := `flowhound_detector_feed_customers{feed="tracker"} 1`; !strings.Contains(string(a.get("/metrics")), want) {
		t.Errorf("the metrics lack %s", want)
	}
	if got := string(a.get("/feeds")); !strings.Contains(got, "1 shared-server") || !strings.Contains(got, "an error page") {
		t.Errorf("the console shows %s, want the feed's state", got)
	}
	service.stop()
	if got := textOf(tickets); strings.Count(got, "\n") != 1 {
		t.Errorf("got the events\n%swant one", got)
	}
}
