package keyholder

import (
	"net/http"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

func TestParseAt(t *testing.T) {
	want := time.Date(2026, 12, 22, 3, 0, 0, 0, time.UTC)
	now := want.Add(36 * time.Hour)
	for _, text := range []string{"36h", "2026-12-22T03:00:00Z", "2026-12-22 03:00:00 UTC", "2026-12-22 04:00 +01:00", "2026-12-21T22:00:00.000-0500"} {
		if got, err := parseAt(text, now); err != nil || !got.Equal(want) {
			t.Errorf("%q: got %v, %v, want %v", text, got, err, want)
		}
	}
	for _, text := range []string{"2026-12-22", "2026-12-22 03:00:00", "2026-12-22 03:00 CET", "2026-12-24T03:00:00Z", "-1h"} {
		if got, err := parseAt(text, now); err == nil {
			t.Errorf("%q: got %v, want an error", text, got)
		}
	}
}

// An abuse report is five days old, and no traffic of that time is stored.
func TestLookUpAtATime(t *testing.T) {
	const fiveDays = 5 * 24 * 60
	l := newLines(t)
	now := time.Now()
	store, err := subscribers.Open(l.beside("subscribers"), l.keys.Keys, 1, func() time.Time { return now })
	l.check(err)
	now = now.Add(time.Hour) // the date has held
	erin := subscribers.Update{
		Name: "erin", Session: "e1", Time: l.ago(fiveDays + 60), Prefixes: []netip.Prefix{netip.MustParsePrefix("192.0.2.2/32")},
		Ports: []subscribers.Ports{{Addr: netip.MustParseAddr("198.51.100.1"), First: 2000, Last: 2999}},
	}
	stop := erin
	stop.Kind, stop.Time = subscribers.Stop, l.ago(fiveDays-60)
	l.check(store.Save(erin, stop))
	l.check(store.Close())
	store, err = subscribers.Open(l.beside("subscribers"), l.keys.Keys, 1, time.Now) // which moves her to a day file
	l.check(err)
	l.check(store.Close())

	appliance := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		http.Error(w, `{"error": "not in the window"}`, http.StatusNotFound)
	}))
	defer appliance.Close()
	f := func(args []string, want ...string) {
		t.Helper()
		out, said, _ := l.run(append([]string{"lookup", "--server", appliance.URL}, args...)...)
		wantAll(t, args, out+said, want...)
	}
	then := l.ago(fiveDays).Format(time.RFC3339)
	session := "  confirmed: session e1, from " + exactly(erin.Time) + " until " + exactly(stop.Time) + "\n"
	for _, args := range [][]string{{"192.0.2.2", "--at", then}, {"198.51.100.1", "--port", "2500", "--at", "120h"}} {
		f(args, "subscriber erin ", session, "!carol")
		l.wantAudited(l.subscriber("erin"))
	}
	f([]string{"192.0.2.2", "--at", then, "--output", "json"}, `"attribution": "confirmed"`, `"until": "`+stop.Time.Format(time.RFC3339))
	f([]string{"192.0.2.2"}, "subscriber carol ", "unconfirmed: session c1", "with no end so far, last record "+exactly(l.ago(20)), "!erin")
	f([]string{"192.0.2.2", "--at", "100h"}, "no holder is known", "!erin")
	f([]string{"198.51.100.1", "--port", "3000", "--at", then}, "no holder is known", "!erin")
	f([]string{"198.51.100.1:1", "--port", "2500"}, "want one address")

	days, _ := filepath.Glob(l.beside("subscribers.1.*"))
	l.check(os.Truncate(days[0], 10))
	f([]string{"192.0.2.2", "--at", then}, "former holders cannot be read", "!erin")
}
