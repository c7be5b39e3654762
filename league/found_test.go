package league

import (
	"slices"
	"strings"
	"testing"
	"time"

	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The outside hosts of a large swarm leave room for the botnet behind it, and the report tells of
// a group that does not fit.
func TestFoundRoom(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	known, err := newHosts(l.configs[0])
	if err != nil {
		t.Fatal(err)
	}
	h := joint.Host{Pseudonym: known.permuters[1].Host(flow.AddrFrom(outside(1))).Pseudonym, Generation: 1}
	group := func(customers, outside int) joint.Group {
		return joint.Group{Operators: 2, Gain: 1, Customers: slices.Repeat([]joint.Suspect{{Host: h}}, customers), Outside: slices.Repeat([]joint.Host{h}, outside)}
	}
	m := &member{Operator: &Operator{cfg: l.configs[0]}, hosts: known, report: &Report{With: []string{"isp-b"}, Searcher: "cert"}}
	found, err := m.found([]joint.Group{group(5000, 80_000), group(65_000, 10), group(57, 231)})
	if err != nil || len(found.Groups) != 2 || len(found.Groups[1].Hosts) != 57+231 || len(found.Groups[0].Hosts) < 65_000 {
		t.Fatalf("got %d groups, %v, want the swarm and all of the botnet", len(found.Groups), err)
	}
	if _, err := wire.ReadControl(found.Message()); err != nil {
		t.Error(err)
	}
	if said, want := m.report.String(), "groups left out by the size limit: 1"; !strings.Contains(said, want) {
		t.Errorf("got %q, want %q", said, want)
	}
}

// A subscriber is in no card's prefixes, and is a customer all the same.
func TestSubscriberIsCustomer(t *testing.T) {
	l := newLeague(t, 2, time.Minute)
	known, err := newHosts(l.configs[0])
	if err != nil {
		t.Fatal(err)
	}
	host := known.permuters[1].Host(known.keys.Namer().Subscriber("alice"))
	h := joint.Host{Pseudonym: host.Pseudonym, Generation: 1}
	if got := known.kind(h); got != joint.Customer {
		t.Errorf("got the kind %v, want %v", got, joint.Customer)
	}
	if named, err := known.named([]joint.Host{h}); err != nil || named[0].Host != host {
		t.Errorf("got %v, %v, want %v", named, err, host)
	}
}
