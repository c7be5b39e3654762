package score

import (
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
)

func (w *world) dismiss(i int, kind string) {
	d := wire.Dismissal{Host: wire.Name{Pseudonym: host(i).Pseudonym}, Kind: kind, Days: 1, Reason: "test"}
	w.known.Dismiss([]cases.Dismissal{{At: w.known.DismissedAt + 1, Since: w.known.At, Dismissal: d}})
}

// wantWithdrawn checks the kinds of a host's withdrawn findings, each with its dismissal: "star/c2".
func (w *world) wantWithdrawn(i int, want string) {
	w.t.Helper()
	var got []string
	for _, f := range Compute(&w.Result, w.known).WithdrawnOf(host(i).Pseudonym) {
		got = append(got, f.Kind+"/"+f.Dismissal)
	}
	if strings.Join(got, " ") != want {
		w.t.Errorf("host %d: got %q withdrawn, want %q", i, got, want)
	}
}

// A dismissal takes one kind from one host, with the hints that the traffic explains, until it expires.
func TestDismissedRule(t *testing.T) {
	w := newWorld(t)
	w.find(1, 2, telnet, dead)
	w.find(3, 3, telnet, finding.Finding{Kind: "spam", Key: "mail servers", Weight: 80})
	w.find(4, 4, dead, finding.Finding{Kind: "odd-port", Weight: 15})
	w.group(keyed("scan", "TCP 23"), 1, 3)
	w.step()
	w.dismiss(1, "scan")
	w.dismiss(3, "scan")
	w.dismiss(4, "dead-server")
	for range 287 {
		w.step()
	}
	w.want(1, "0")
	w.wantWithdrawn(1, "scan/scan")
	w.want(2, "88 scan dead-server")
	w.want(3, "80 spam")
	w.want(4, "15 odd-port")
	w.step()
	w.want(1, "88 scan dead-server")
	w.wantWithdrawn(1, "")
}

// A dismissed membership takes its rank along, also in a confirmed botnet.
func TestDismissedMember(t *testing.T) {
	w := newWorld(t)
	g := w.group(overlay(nil), 1, 60)
	g.Members[0].Rank = group.Rank{Times: 30, Surprise: 8}
	w.find(1, 1, dead)
	w.step()
	w.want(1, "81 overlay dead-server rank")
	w.dismiss(1, "overlay")
	w.judge(wire.Verdict{Case: 1, Is: cases.Botnet, Family: "mirai"})
	w.want(1, "0")
	w.wantWithdrawn(1, "overlay/overlay")
	w.want(2, "90 overlay")
	if v := w.known.Verdicts(); len(v.Bots) != 59 || len(w.known.Families()[0].Bots) != 59 || v.Cleared[host(1).Pseudonym] == nil {
		t.Errorf("got %d known bots, want 59 without the dismissed one", len(v.Bots))
	}
	w.judge(wire.Verdict{Case: 1, Is: cases.Harmless})
	w.want(1, "0")
	w.wantWithdrawn(2, "overlay/")
}

// A dismissal of c2 covers the beacon to that server, and no other beacon.
func TestDismissedC2(t *testing.T) {
	w := newWorld(t)
	w.find(2, 3, finding.Finding{Kind: "c2", Key: "a listed C2 server", Target: host(1).Pseudonym, Weight: 90})
	w.around(keyed("c2", "a listed C2 server"), 1, 3)
	w.around(star(nil), 1, 12)
	w.around(star(nil), 20, 31)
	other := &w.Groups[2]
	other.Members = slices.Insert(other.Members, 0, w.Groups[1].Members[2]) // host 3 beacons to both servers
	other.Gain = 50
	w.step()
	w.judge(wire.Verdict{Case: 2, Is: cases.Botnet})
	w.judge(wire.Verdict{Case: 3, Is: cases.Botnet})
	w.want(2, "99 c2 star")
	w.dismiss(2, "c2")
	w.dismiss(3, "c2")
	w.want(2, "0")
	w.wantWithdrawn(2, "c2/c2 star/c2")
	if e := w.want(3, "90 star"); e.Parts[0].Case != 3 {
		t.Errorf("got %+v, want the beacon of case 3", e.Parts)
	}
}
