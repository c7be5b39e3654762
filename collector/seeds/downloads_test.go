package seeds

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/manifest"
)

func TestSourceIsValidated(t *testing.T) {
	for want, f := range map[string]Feed{
		"<nil>":             {Source: Shadowserver, Role: wire.Infected, KeyFile: "key"},
		"want shadowserver": {Source: "cert", Role: wire.Infected, KeyFile: "key"},
		"want the role":     {Source: Shadowserver, Role: wire.C2, KeyFile: "key"},
		"want a key_file":   {Source: Shadowserver, Role: wire.Infected},
		"want no {key}":     {Source: Shadowserver, Role: wire.Infected, KeyFile: "key", URL: "https://api.example/{key}"},
	} {
		f.Path = "reports"
		if err := (Feeds{"a": f}).Validate(); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%+v: got %v, want %s", f, err, want)
		}
	}
}

func TestLostDownloadKeepsItsRows(t *testing.T) {
	const name = "2026-03-02-event4_sinkhole-example-asn.csv"
	d, report := newDesk(t), sinkholeHeader+sinkholed("198.51.100.1", 4000, "10h")
	d.session("alice", "198.51.100.1", "1h", "20h")
	d.loader.Now = d.now
	f := func(what, hosts string, issues int) {
		t.Helper()
		d.loader.Previous, _ = d.loader.LoadInboxes(t.Context(), Feeds{"a": {Path: d.folder, Role: wire.Infected, Source: Shadowserver}})
		d.reports = NewReports(d.network, d.loader.Previous)
		if rows := d.want(hosts).Feeds[0]; len(rows.Issues) != issues || rows.BadFiles > 0 {
			t.Errorf("%s: got %+v, want %d issues and no unread file", what, rows, issues)
		}
	}
	remove := func(name string) {
		if err := os.Remove(filepath.Join(d.folder, name)); err != nil {
			t.Fatal(err)
		}
	}
	d.drop(name, report)
	d.drop(manifest.File, fmt.Sprintf(`{"complete": true, "reports": {%q: {"size": %d}}}`, name, len(report)))
	f("whole", "alice", 1)
	d.drop(name, "damaged")
	f("damaged", "alice", 1)
	remove(name)
	f("deleted", "alice", 1)
	remove(manifest.File)
	f("empty folder", "alice", 0)
	d.drop(manifest.File, `{"complete": true, "reports": {}, "newest": "2026-03-04T00:00:00Z"}`)
	f("no report about bots", "", 0)
	if got := d.loader.Previous.States[0].State(d.now); got != wire.FeedOK {
		t.Errorf("a network without bots: got the state %s, want ok", got)
	}
}
