package main

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// An operator removes a wrong line from a feed. Its case closes and its alert ends, and both come back
// with the line.
func TestCaseFollowsItsFeedEntry(t *testing.T) {
	const other, wrong = "203.0.113.9:443\n", "203.0.113.40:443\n"
	feed := filepath.Join(t.TempDir(), "tracker.txt")
	write := func(lines string) {
		if err := os.WriteFile(feed, []byte(lines), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(other + wrong)
	a := startConfigured(t, t.TempDir(), func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n  feeds:\n    tracker: {path: %q, role: c2}\n", subscriber.Network, feed)
	})
	// awaitState keeps the customer connecting until its case has a state.
	awaitState := func(state string, wantAlerted int) (c api.CaseDetails) {
		t.Helper()
		if err := a.cmd.Process.Signal(syscall.SIGHUP); err != nil {
			t.Fatal(err)
		}
		a.await("case that is "+state, hangTimeout, func() bool {
			s := &situations{rng: rand.New(rand.NewPCG(42, 0)), begin: time.Now().Add(-5 * time.Second)}
			s.flow(subscriber.Address(0), netip.MustParseAddr("203.0.113.40"), s.ephemeral(), 443, 0, request)
			a.deliver(s.records)
			var list api.Cases
			a.getJSON("/api/v1/cases", &list)
			return list.Total == 1 && list.Cases[0].State == state
		})
		alarm := fmt.Sprintf(`flowhound_detector_case_alarm_hosts{case="1",severity="critical"} %d`, wantAlerted)
		a.await(alarm, hangTimeout, func() bool { return strings.Contains(string(a.get("/metrics")), alarm) })
		a.getJSON("/api/v1/cases/1", &c)
		return c
	}
	awaitState(cases.Open, 1)

	write(other)
	c := awaitState(string(cases.Gone), 0)
	var customer api.Host
	a.getJSON("/api/v1/hosts/"+c.Members[1].Pseudonym, &customer)
	if customer.Left.IsZero() || customer.List != "" || c.Seeds != 0 || c.Feeds != nil {
		t.Errorf("got a host on the list %q that left at %v, and a case listed by %v; want neither listed", customer.List, customer.Left, c.Feeds)
	}
	_, said := invoke(t, "case", "1", "--server", a.http)
	for _, want := range []string{"confidence: no longer listed", "went away: " + cases.EntryGone, "feed entry: tracker, without a date"} {
		if !strings.Contains(said, want) {
			t.Errorf("flowhound case 1: got\n%s\nwant %q", said, want)
		}
	}
	t.Log(said)

	write(other + wrong)
	awaitState(cases.Open, 1)
}
