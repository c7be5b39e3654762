package holder

import (
	"math/rand/v2"
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// Two routers give out one inside address. A flow is checked against the router of the host that got it.
func TestCheckInPoolOfTwoRouters(t *testing.T) {
	keys, err := pseudonym.NewKeys(rand.NewChaCha8([32]byte{1}), "test", 64)
	if err != nil {
		t.Fatal(err)
	}
	table, began := subscribers.New(keys.Namer(), 64), time.Unix(1_700_000_000, 0)
	inside, public := netip.MustParseAddr("100.64.0.1"), netip.MustParseAddr("203.0.113.7")
	for _, when := range []time.Time{began, began.Add(time.Hour)} {
		for name, nas := range map[string]string{"anna": "north", "ben": "south"} {
			prefixes := []netip.Prefix{netip.PrefixFrom(inside, 32)}
			table.Apply(subscribers.Update{Kind: subscribers.Interim, Name: name, Session: "1", NAS: nas, Prefixes: prefixes, Time: when})
		}
		block := flow.PortBlock{Inside: flow.AddrFrom(inside), Outside: flow.AddrFrom(public), First: 1024, Last: 2047, Step: 1, AtMS: when.UnixMilli()}
		table.Tell(block, block.AtMS)
	}
	f := &flow.Evidence{Proto: 6, SrcPort: 1500, Time: began.Add(10 * time.Minute)}
	atMS := f.Time.UnixMilli()
	records := []flow.Record{{Src: flow.AddrFrom(inside), StartMS: atMS, EndMS: atMS}}
	table.ResolveOf(table.RouterOf(subscribers.Exporter{Name: "south"}, atMS), records, atMS)

	ben := records[0].Src
	if got := Check(table, ben.NetIP(), public, f, f.Time); got.Verdict != Confirmed || got.Name != "ben" {
		t.Errorf("for the subscriber: got %+v, want ben confirmed", got)
	}
	if got := Check(table, inside, public, f, f.Time); got != (Answer{}) {
		t.Errorf("for the address: got %+v, want nobody", got)
	}
	if got := Inside(table, ben, public, f); got != inside {
		t.Errorf("got the inside address %v, want %v", got, inside)
	}
}

// The list has a flow that no record has proven in time under its address, and so has reveal.
func TestOverdueFlowNamesNobody(t *testing.T) {
	address := netip.MustParseAddr("198.51.100.7")
	began := time.Date(2026, 12, 17, 10, 0, 0, 0, time.UTC)
	table := subscribers.New(pseudonym.Namer{}, 64)
	for _, when := range []time.Time{began, began.Add(5 * time.Minute)} {
		table.Apply(subscribers.Update{Kind: subscribers.Interim, Name: "anna", Session: "1", Prefixes: []netip.Prefix{netip.PrefixFrom(address, 32)}, Time: when})
	}
	f := &flow.Evidence{Time: began.Add(10 * time.Minute)}
	if got := Check(table, address, address, f, f.Time); got.Verdict != Unconfirmed || got.Name != "anna" {
		t.Errorf("at once: got %+v, want anna unconfirmed", got)
	}
	if got := Check(table, address, address, f, f.Time.Add(time.Hour)); got != (Answer{}) {
		t.Errorf("an hour later: got %+v, want nobody", got)
	}
}
