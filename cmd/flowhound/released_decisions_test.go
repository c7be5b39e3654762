package main

import (
	"fmt"
	"net/http/httptest"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
)

// These are the settings with which 0.7.0 wrote its state, but no reminder is due when the test runs years later.
const releasedSettings = `  customers: [100.64.0.0/10]
  subscribers: {lines: %q}
report:
  interval: 100ms
  remind_after: 876000h
  listen: ""
  outputs:
    siem: {format: flowhound, url: %q}
`

// In the state of 0.7.0, twelve bots have moved from a confirmed server to its successor. The bakery has
// cleaned up, the florist has said so and returned, and a scanner is dismissed. All that holds after the
// upgrade, which sends no event.
func TestReleasedDecisions(t *testing.T) {
	t.Parallel()
	const (
		bakery  = "p1.1.jupzdmpbr5iry7ltfglyjuaphe"
		florist = "p1.1.ovpbfl2u5g4cwrkknco5vjhz5a"
		butcher = "p1.1.nm6ck7gnoigy6by24kgorrujbu"
	)
	system := &ticketSystem{open: true}
	a := upgradeWithReport(t, "v0.7.0", system)

	// Events are delivered in order, and the first poll sees the state as it was left.
	a.await("poll", hangTimeout, func() bool {
		var page api.Tickets
		a.getJSON("/api/v1/tickets", &page)
		return !page.Service.Polled.IsZero() && page.Service.Error == ""
	})
	f := func(path string, wanted ...string) {
		t.Helper()
		got := string(a.get("/api/v1/" + path))
		for _, want := range wanted {
			if !strings.Contains(got, want) {
				t.Errorf("%s: got %s, want %s", path, got, want)
			}
		}
	}
	f("cases/2", `"state":"botnet"`, `"family":"mirai"`)
	f("dismissals", `"kind":"scan","reason":"security scanner"`)
	f("infected?ended=true", `"total":11,`, bakery+`","time":"2027-01-01T20:08:05Z"`, florist+`","time":"2027-01-01T20:08:09Z"`)
	f("tickets", `"notified":11,`, `"quiet":1,`, `"retracted":1,`)
	var details api.CaseDetails
	a.getJSON("/api/v1/cases/2", &details)
	var confirmed []string
	for _, s := range details.Servers {
		confirmed = append(confirmed, fmt.Sprintf("by case %d, successor %t", s.ListedBy, s.Successor))
	}
	if want := []string{"by case 2, successor true", "by case 2, successor false"}; !slices.Equal(confirmed, want) {
		t.Errorf("got the servers %q, want %q", confirmed, want)
	}

	if !a.post("/api/v1/cleanups", api.CleanupRequest{Pseudonym: butcher}) {
		t.Fatal("the butcher's cleanup was refused")
	}
	if got := system.await(a, "event", &system.accepted, 1); len(got) != 1 || got[0].Type != "quiet" || got[0].Address != "100.64.0.3" {
		t.Errorf("got the events %+v, want only the end of the butcher's ticket", got)
	}
}

// upgradeWithReport starts the appliance and flowhound report on the state of a release.
func upgradeWithReport(t *testing.T, release string, system *ticketSystem) *appliance {
	receiver := httptest.NewServer(system)
	t.Cleanup(receiver.Close)
	dir := t.TempDir()
	unpack(t, release, dir)
	lines, config := filepath.Join(dir, "lines.csv"), filepath.Join(dir, "flowhound.yaml")
	writeText(t, lines, "100.64.0.1,bakery\n100.64.0.2,florist\n100.64.0.3,butcher\n")
	a := startConfigured(t, filepath.Join(dir, "state"), func(text string) string {
		text = strings.Replace(text, "slice: 1s", "slice: 2s", 1) + fmt.Sprintf(releasedSettings, lines, receiver.URL)
		writeText(t, config, text)
		return text
	})
	service := &appliance{t: t}
	service.start(exec.Command("flowhound", "report", "--config", config))
	return a
}
