package testbench

import (
	"fmt"
	"io"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// c2Clients returns the connections of so many customers, from the first one on, to a server on TCP 4444.
func c2Clients(server string, first, clients int) (records []flow.Record) {
	for i := first; i < first+clients; i++ {
		out := flow.Record{
			Src: flow.AddrFrom(netip.AddrFrom4([4]byte{198, 18, 0, byte(i)})), Dst: flow.AddrFrom(netip.MustParseAddr(server)),
			SrcPort: 50_000, DstPort: 4444, Proto: 6, TCPFlags: flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin,
			Packets: 8, Bytes: 900, EndMS: 300, Sampling: 1,
		}
		back := out
		back.Src, back.Dst = out.Dst, out.Src
		back.SrcPort, back.DstPort = out.DstPort, out.SrcPort
		records = append(records, out, back)
	}
	return records
}

// browsing gives each connection the bytes of a web page.
func browsing(records []flow.Record) []flow.Record {
	for i := range records {
		records[i].Packets, records[i].Bytes = 300, 400_000
	}
	return records
}

// Three servers with one port and one feed have three titles. The page of the largest case shows its
// feed entry, and leads to all its members.
func TestConsoleOfC2Cases(t *testing.T) {
	b := peer.Browse(t)
	a, err := startDemoAppliance(t.Context(), io.Discard, ApplianceConfig{
		Customers: []netip.Prefix{netip.MustParsePrefix("198.18.0.0/24")},
		C2:        []byte("203.0.113.1:4444\n203.0.113.2:4444\n203.0.113.3:4444\n"),
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = a.Stop() })
	records := slices.Concat(c2Clients("203.0.113.1", 1, 105), c2Clients("203.0.113.2", 200, 1), browsing(c2Clients("203.0.113.3", 201, 1)))
	if _, err := deliver(t.Context(), a, endingNow(slices.Values(records)), 1, io.Discard); err != nil {
		t.Fatal(err)
	}
	found := a.Found()
	largest := slices.IndexFunc(found, func(f Found) bool { return f.Hosts == 106 })
	if len(found) != 3 || largest < 0 {
		t.Fatalf("got %d cases, want 3, and one with 106 hosts", len(found))
	}
	v := viewer{b, t, "http://" + a.HTTPAddress() + "/", fmt.Sprint(found[largest].Number)}
	text := func(selector string) string {
		return v.Eval(fmt.Sprintf("[...document.querySelectorAll(%q)].map((x) => x.innerText).join('|')", selector)).(string)
	}
	look := func(name, path, want string) {
		t.Helper()
		v.look(path, want)
		if *shots != "" {
			v.Shoot(filepath.Join(*shots, name+".png"))
		}
	}

	look("c2-cases", "cases", "3 cases to triage")
	titles := map[string]bool{}
	for _, f := range found {
		titles[f.Says] = true
		if !strings.Contains(text("main"), f.Says) || !strings.HasSuffix(f.Says, " on TCP 4444, named by demo-feed") {
			t.Errorf("got the title %q, want it on the page, with port and feed", f.Says)
		}
	}
	if levels := text("td .level"); len(titles) != 3 || strings.Count(levels, "likely infected") != 2 {
		t.Errorf("got the titles %v with %q, want three, and two single hosts that are no botnets", titles, levels)
	}
	if got := text("td .blind"); strings.Count(got, "The feed entry may be wrong") != 1 {
		t.Errorf("got the doubts %q, want one for the server that is browsed", got)
	}
	doubted := v.Eval("document.querySelector('tr:has(.blind) a').getAttribute('href')").(string)
	look("c2-doubted", doubted, "set the verdict harmless: mistake")
	v.Eval("document.querySelector('#decision .main').click()")
	v.Eval(`{ const f = document.querySelector("#judge form"); f.verdict.value = "harmless mistake"; f.verdict.dispatchEvent(new Event("change")); f.by.value = "anna" }`)
	v.awaitText("#judge-effect", "their notices are retracted")
	v.check("the effect of a verdict")
	v.Eval("document.querySelector('#judge .main').click()")
	v.awaitText(".heading .state.fine", "harmless")
	look("c2-overview", "", "Check case "+v.botnet+": C2 connection, 105 customers")

	page := "case?number=" + v.botnet
	look("c2-case", page, "Show more of the 105")
	if got := text("#entry dd"); !strings.HasPrefix(got, "demo-feed|not named|unknown|105|") {
		t.Errorf("got the entry %q, want its feed and its 105 clients", got)
	}
	v.Eval("document.querySelector('#members-more').click()")
	v.Await("document.querySelector('#members-last')")
	v.Eval("document.querySelector('#members-last').click()")
	v.Await("document.querySelector('#members')?.innerText.includes('101 to 105 of 105')")
	v.check("the last page of members")
	if got := text("#members td.name"); strings.Count(got, "p1.") != 5 || text("#entry") == "" {
		t.Errorf("got the customers %q on the last page, want five below the feed entry", got)
	}
	if len(b.Faults) > 0 {
		t.Errorf("the pages have faults: %q", b.Faults)
	}

	v.Call("Page.addScriptToEvaluateOnNewDocument", map[string]any{"source": "fetch = () => new Promise(() => {})"}, nil)
	v.open(page, "Loading…")
}
