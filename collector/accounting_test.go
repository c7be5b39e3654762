package collector

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
)

func TestSilence(t *testing.T) {
	started := time.Unix(1_700_000_000, 0)
	f := func(records uint64, during, pause time.Duration, want bool) {
		t.Helper()
		last := started.Add(during)
		if got := silence(growth{records, last}, started, last.Add(pause)); (got != "") != want {
			t.Errorf("%d records in %v, then none for %v: got %q, want silence: %v", records, during, pause, got, want)
		}
	}
	f(0, 0, 30*time.Second, false)
	f(0, 0, 2*time.Minute, true)
	f(10_000, time.Hour, 9*time.Minute, false)
	f(10_000, time.Hour, 11*time.Minute, true)
	f(4, time.Hour, 50*time.Minute, false)
	f(4, time.Hour, 61*time.Minute, true)
}

// Health shows a table that refuses leases, and a RADIUS server that gets nothing.
func TestAccountingProblems(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		defer r.stop()
		want := func(text string) {
			t.Helper()
			problem := r.Status().Accounting.Problem
			if !strings.Contains(problem, text) || (problem == "") != (text == "") || r.Notice() != problem {
				t.Errorf("got the problem %q and the notice %q, want %q", problem, r.Notice(), text)
			}
		}
		if a := r.Status().Accounting; a != nil {
			t.Errorf("without subscribers: got %+v", a)
		}
		r.account("anna", "a1", "203.0.113.1")
		want("")
		r.account(strings.Repeat("x", subscribers.MaxText+1), "x1", "203.0.113.2")
		time.Sleep(2 * holdersEvery)
		want("refuses leases")

		later := func() time.Time { return time.Now().Add(fullFor) }
		unheard := holders{Store: r.holders.Store, now: later, counts: r.holders.read(), started: r.holders.started, radius: new(radius.Server)}
		if got := unheard.problem(); !strings.Contains(got, "no RADIUS accounting") {
			t.Errorf("later, without a record: got %q", got)
		}
	})
}

// Health shows one NAS that falls silent, and not its address.
func TestSilentNAS(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := startRig(t, setup{})
		defer r.stop()
		update := func() {
			prefixes := []netip.Prefix{netip.MustParsePrefix("203.0.113.1/32")}
			r.holders.Apply(subscribers.Update{Kind: subscribers.Interim, Name: "anna", Session: "a1", NAS: "192.0.2.5", Prefixes: prefixes, Time: time.Now()})
			time.Sleep(2 * time.Minute)
		}
		f := func(silent float64) {
			t.Helper()
			notice, metric := r.Notice(), r.metric("silent_subscriber_sources")
			if metric != silent || strings.Contains(notice, "from 1 NAS,") != (silent > 0) {
				t.Errorf("got %v silent sources and the notice %q, want %v", metric, notice, silent)
			}
		}
		update()
		update()
		f(0)
		time.Sleep(15 * time.Minute)
		f(1)
		update()
		f(0)
	})
}

func TestKeyIsInUseWhileRunning(t *testing.T) {
	if _, err := os.Stat("/proc/locks"); err != nil {
		t.Skip("needs the locks of Linux")
	}
	r := startRig(t, setup{})
	file := r.cfg.Keys.File
	other := filepath.Join(filepath.Dir(file), "other")
	if err := os.WriteFile(other, nil, 0o600); err != nil {
		t.Fatal(err)
	}
	if !pseudonym.IsUsed(file, 1) || pseudonym.IsUsed(file, 2) || pseudonym.IsUsed(other, 1) {
		t.Error("want only generation 1 of the collector's key file in use")
	}
	r.stop()
	if pseudonym.IsUsed(file, 1) {
		t.Error("the key of a stopped collector is in use")
	}
}
