package testbench

import (
	"encoding/base64"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// The network of the calls: two customers connect to a listed server, and one does not.
const (
	callingBot, otherBot, cleanCaller, silentCaller = "100.64.0.1", "100.64.0.2", "100.64.0.3", "100.64.0.4"
	wronglyListed                                   = "203.0.113.40"
)

// A desk answers calls in the browser, and finds a wrong feed entry. A login without the right is told
// why it cannot.
func TestAddressesInConsole(t *testing.T) {
	b := peer.Browse(t)
	a := startCalledAppliance(t)
	v := viewer{Browser: b, t: t, base: "http://" + a.HTTPAddress() + "/"}
	v.Screen(390, 844, "dark")
	v.logIn("desk")
	v.look("", "Infected now")
	v.keep("overview")

	v.Screen(390, 844, "dark")
	v.search("192.0.2.99")
	v.awaitText("#looked-up", "Not a customer")
	v.check("the answer to a search")
	v.keep("search")
	v.searchAgain("100.64.0.0/29")
	v.awaitText("#looked-up", "Subscriber "+accountName(0)+": infected")
	v.check("the hosts of a prefix")
	v.keep("prefix")
	v.searchAgain("100.64.0.0/8")
	v.awaitText("#lookup [role=alert]", "too many hosts")
	v.searchAtATime()
	v.searchAgain(cleanCaller)
	v.awaitText("h1", cleanCaller)
	v.awaitText("#state", "no sign")
	v.search(silentCaller)
	v.awaitText("#looked-up", "No traffic")

	v.open("customers", accountName(0)) // the search's reason stands
	v.keep("customers")
	v.enter(accountName(0))
	v.awaitText("h1", accountName(0))
	v.Eval("document.querySelector('#evidence summary').click()")
	v.showsAddress("Infected", callingBot, "held by "+accountName(0))
	v.keep("host")
	exportConnection(t, a, callingBot, "192.0.2.80", 993)
	v.awaitText("main", "TCP 993") // the page was drawn again
	v.awaitText("#address", callingBot)

	v.open(v.Eval("document.querySelector('#evidence a[href^=case]').getAttribute('href')").(string), wronglyListed)
	v.Eval("document.querySelector('#wrong-entry').open = true")
	v.showsAddress("Named by demo-feed", "2 clients on TCP 8443", "kB", "harmless: mistake")
	v.keep("case")
	v.wantNothingKept()

	v.logIn("anna")
	v.open("customers", "infected customers")
	v.enter(callingBot)
	v.awaitText("#unsearched[open]", `login "anna" is not in http.roles.reveal`)
	v.check("the explanation of a search")
	v.keep("unsearched")
	v.open("host?pseudonym="+a.pseudonym(netip.MustParseAddr(callingBot)), "Request IP address")
	v.look("customers?search="+callingBot, "Not searched")
	v.keep("lookup")
	if url := v.Eval("location.href"); url != v.base+"lookup" {
		t.Errorf("the explanation is at %s", url)
	}
	isRefusal := func(fault string) bool { return strings.Contains(fault, "400 (Bad Request)") }
	if faults := slices.DeleteFunc(b.Faults, isRefusal); len(faults) > 0 {
		t.Errorf("the pages have faults: %q", faults)
	}
}

// startCalledAppliance starts an appliance that has analysed the network. Its login "desk" has the right.
func startCalledAppliance(t *testing.T) *Appliance {
	const hound = "$2a$04$Ljw8C4Gmt/f7p68mwG8cB.xunHRLeX/ZqgWH1rfK97Clq9uDIGCOe"
	logins := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(logins, fmt.Appendf(nil, "basic_auth_users: {anna: %[1]s, desk: %[1]s}", hound), 0o600); err != nil {
		t.Fatal(err)
	}
	a, err := StartAppliance(t.Context(), io.Discard, ApplianceConfig{
		Slice: time.Second, Flush: 200 * time.Millisecond, Customers: []netip.Prefix{netip.MustParsePrefix("100.64.0.0/24")},
		C2: []byte(wronglyListed + ":8443\n"), Named: []netip.Addr{netip.MustParseAddr(callingBot)},
		Configure: func(c *app.Config) {
			c.Window = time.Hour
			c.HTTP.WebConfig = logins
			c.HTTP.Roles.Reveal = []string{"desk"}
		},
	})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := a.Stop(); err != nil {
			t.Error(err)
		}
	})
	exportConnection(t, a, cleanCaller, "192.0.2.80", 993)
	exportConnection(t, a, callingBot, wronglyListed, 8443)
	exportConnection(t, a, otherBot, wronglyListed, 8443)
	return a
}

// exportConnection exports one TCP connection, and waits until it is analysed.
func exportConnection(t *testing.T, a *Appliance, client, server string, port uint16) {
	t.Helper()
	now := time.Now().UnixMilli()
	sent := flow.Record{
		Src: flow.AddrFrom(netip.MustParseAddr(client)), Dst: flow.AddrFrom(netip.MustParseAddr(server)), SrcPort: 40000, DstPort: port,
		Proto: 6, TCPFlags: flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin, Packets: 6, Bytes: 900, StartMS: now - 300, EndMS: now,
	}
	reply := sent
	reply.Src, reply.Dst = sent.Dst, sent.Src
	reply.SrcPort, reply.DstPort = sent.DstPort, sent.SrcPort
	want := a.Received() + 2
	if _, err := deliver(t.Context(), a, slices.Values([]flow.Record{sent, reply}), 1, io.Discard); err != nil {
		t.Fatal(err)
	}
	if err := AwaitProgress(t.Context(), a.Received, want, time.Minute); err != nil {
		t.Fatal(err)
	}
	if err := a.AwaitEpoch(t.Context()); err != nil {
		t.Fatal(err)
	}
}

// logIn makes the browser send a login, whose password is "hound".
func (v *viewer) logIn(name string) {
	credentials := base64.StdEncoding.EncodeToString([]byte(name + ":hound"))
	v.Call("Network.enable", nil, nil)
	v.Call("Network.setExtraHTTPHeaders", map[string]any{"headers": map[string]string{"Authorization": "Basic " + credentials}}, nil)
}

func (v *viewer) awaitText(selector, text string) {
	v.t.Helper()
	v.Await(fmt.Sprintf("document.querySelector(%q)?.innerText.includes(%q)", selector, text))
}

// enter types a text into the header's search box.
func (v *viewer) enter(text string) {
	v.t.Helper()
	v.Eval(fmt.Sprintf("document.querySelector('#find').value = %q", text))
	v.Eval("document.querySelector('.find').requestSubmit()")
}

// search finds an address, and accepts the reason that is offered.
func (v *viewer) search(text string) {
	v.t.Helper()
	v.enter(text)
	v.Await("document.querySelector('#lookup').open")
	v.Eval("document.querySelector('#lookup .main').click()")
}

// searchAgain changes the text in the open dialog.
func (v *viewer) searchAgain(text string) {
	v.t.Helper()
	v.Eval(fmt.Sprintf("document.querySelector('#lookup [name=search]').value = %q", text))
	v.Eval("document.querySelector('#lookup .main').click()")
}

// searchAtATime checks that the time field says its zone, and that the search reads it so.
func (v *viewer) searchAtATime() {
	v.t.Helper()
	enter := func(text string) {
		v.Eval(fmt.Sprintf("document.querySelector('#lookup [name=time]').value = %q", text))
		v.Eval("document.querySelector('#lookup [name=time]').dispatchEvent(new Event('input'))")
	}
	moveTo := func(zone string) { v.Call("Emulation.setTimezoneOverride", map[string]any{"timezoneId": zone}, nil) }
	moveTo("Europe/Berlin")
	enter("2026-07-01T12:00")
	v.awaitText("#time-zone", "UTC+02:00 (Europe/Berlin)")
	enter("2026-01-01T12:00")
	v.awaitText("#time-zone", "UTC+01:00 (Europe/Berlin)")

	moveTo("Asia/Tokyo")
	enter(time.Now().In(time.FixedZone("", 9*60*60)).Format("2006-01-02T15:04:05"))
	v.searchAgain(callingBot)
	v.awaitText("#looked-up", "Subscriber "+accountName(0)+": infected")
	v.awaitText("#looked-up", "+09:00 with no end so far")
	v.check("the holder at a time")
	v.keep("holder")
	enter("")
}

// showsAddress waits for some texts that need the right.
func (v *viewer) showsAddress(want ...string) {
	v.t.Helper()
	for _, text := range want {
		v.awaitText("main", text)
	}
	v.check("a revealed address")
}

// wantNothingKept searches the browser's history and storage for addresses and names.
func (v *viewer) wantNothingKept() {
	v.t.Helper()
	var history struct {
		Entries []struct{ URL, UserTypedURL, Title string }
	}
	v.Call("Page.getNavigationHistory", nil, &history)
	kept := fmt.Sprint(history, v.Eval("JSON.stringify([localStorage, sessionStorage, document.cookie])"))
	for _, personal := range []string{"100.64.", wronglyListed, "192.0.2.", "alice"} {
		if strings.Contains(kept, personal) {
			v.t.Errorf("the browser keeps %q: %s", personal, kept)
		}
	}
}

// keep writes a screenshot, if they are asked for.
func (v *viewer) keep(name string) {
	if *shots != "" {
		v.Shoot(filepath.Join(*shots, "addresses-"+name+".png"))
	}
}
