package testbench

import (
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// Two customers send mail to many servers. One of them is a relay.
var mailRelay, spamBot = netip.MustParseAddr("100.64.0.25"), netip.MustParseAddr("100.64.0.66")

// A desk clears a mail relay in the browser, and takes that back. A login that may only read sees why the
// relay was cleared, and no button.
func TestDismissInConsole(t *testing.T) {
	b := peer.Browse(t)
	a := startMailingAppliance(t)
	v := viewer{Browser: b, t: t, base: "http://" + a.HTTPAddress() + "/"}
	relay := "host?pseudonym=" + a.pseudonym(mailRelay)
	press := func(selector string) { v.Eval(fmt.Sprintf("document.querySelector(%q).click()", selector)) }
	save := func(reason string) {
		v.Eval(fmt.Sprintf("document.querySelector('#dismiss [name=reason]').value = %q", reason))
		press("#dismiss .main")
	}
	shoot := func(name string) {
		if *shots != "" {
			v.Shoot(filepath.Join(*shots, "dismiss-"+name+".png"))
		}
	}
	v.logIn("anna")
	v.look(relay, "Infected: Spam")
	v.Screen(390, 844, "dark")
	shoot("finding")
	press("#dismiss-spam")
	v.awaitText("#dismiss[open]", "your ticket system gets a retraction")
	v.Await("document.querySelector('#dismiss [name=by]').value === 'anna'")
	save("the relay at " + mailRelay.String())
	v.awaitText("#dismiss [role=alert]", "looks like an address")
	v.check("the dialog of a dismissal")
	shoot("dialog")
	save("mail relay, ticket 7")
	v.awaitText("#standing", "Not on the infected list: dismissed")
	v.awaitText("#withdrawn", "Reason: mail relay, ticket 7")
	v.awaitText("#withdrawn", "Dismissed by anna")
	v.Await("document.activeElement.matches('.evidence')")
	v.check("a dismissed finding")
	shoot("dismissed")

	v.open("case?number=1", "1 dismissed")
	v.awaitText("main", "To clear only one customer")
	v.awaitText(fmt.Sprintf("[data-reveal=%q] + .state", a.pseudonym(mailRelay)), "dismissed")
	v.check("a case with a dismissed member")
	v.open("customers", "1 infected customer")
	v.look(v.Eval("document.querySelector('#view-dismissed').getAttribute('href')").(string), "mail relay, ticket 7")
	shoot("list")

	v.logIn("ben")
	for path, text := range map[string]string{relay: "ticket 7", "dismissals": "ticket 7", "host?pseudonym=" + a.pseudonym(spamBot): "Infected"} {
		v.open(path, text)
		if v.Eval("Boolean(document.querySelector('main :is([id^=dismiss-], [id^=undo-])'))") == true {
			t.Errorf("/%s offers a button to a login that may only read", path)
		}
	}

	v.logIn("anna")
	v.open("dismissals", "1 dismissal")
	press("[id^=undo-]")
	v.awaitText("h1", "0 dismissals")
	v.open(relay, "Infected: Spam")
	press("#dismiss-spam")
	v.Await("document.querySelector('#dismiss [name=by]').value === 'anna'")
	save("a second look")
	v.awaitText("#withdrawn", "a second look")
	press("#withdrawn [id^=undo-]")
	v.awaitText("#standing", "Infected: Spam")

	v.Eval(`fetch("api/v1/cases/1/verdict", {method: "POST", headers: {"Content-Type": "application/json"}, body: '{"is": "harmless", "reason": "mistake"}'})`)
	v.Screen(390, 844, "dark")
	v.awaitText("#withdrawn", "case 1 is marked harmless")
	v.open("host?pseudonym="+a.pseudonym(spamBot), "collector.harmless.exempt")
	v.check("a harmless finding and an exemption")
	shoot("harmless")
	if len(b.Faults) > 0 {
		t.Errorf("the pages have faults: %q", b.Faults)
	}
}

// startMailingAppliance starts an appliance that has both senders on its infected list. Its login "anna"
// has the role triage, and "ben" the role read.
func startMailingAppliance(t *testing.T) *Appliance {
	const hound = "$2a$04$Ljw8C4Gmt/f7p68mwG8cB.xunHRLeX/ZqgWH1rfK97Clq9uDIGCOe"
	logins := filepath.Join(t.TempDir(), "web.yml")
	if err := os.WriteFile(logins, fmt.Appendf(nil, "basic_auth_users: {anna: %[1]s, ben: %[1]s}", hound), 0o600); err != nil {
		t.Fatal(err)
	}
	a, err := StartAppliance(t.Context(), io.Discard, ApplianceConfig{
		Slice: time.Second, Flush: 200 * time.Millisecond, Customers: []netip.Prefix{netip.MustParsePrefix("100.64.0.0/24")},
		Configure: func(c *app.Config) {
			c.Window = time.Hour
			c.Collector.Harmless.Exempt = seeds.Exempt{"flood": {{Prefix: netip.PrefixFrom(spamBot, 32)}}}
			c.HTTP.WebConfig = logins
			c.HTTP.Roles.Triage = []string{"anna"}
			c.HTTP.Roles.Read = []string{"ben"}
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
	records := slices.Concat(mailFrom(mailRelay), mailFrom(spamBot))
	if _, err := deliver(t.Context(), a, slices.Values(records), 1, io.Discard); err != nil {
		t.Fatal(err)
	}
	infected := func() uint64 { return uint64(len(a.Detector().Scores().Infected)) }
	if err := AwaitProgress(t.Context(), infected, 2, time.Minute); err != nil {
		t.Fatal(err)
	}
	return a
}

// mailFrom returns both directions of a short mail to each of 120 servers that no other sender uses.
func mailFrom(sender netip.Addr) (records []flow.Record) {
	now := time.Now().UnixMilli()
	for i := range byte(120) {
		server := netip.AddrFrom4([4]byte{45, i, sender.As4()[3], 1})
		sent := flow.Record{
			Src: flow.AddrFrom(sender), Dst: flow.AddrFrom(server), SrcPort: 40000 + uint16(i), DstPort: 25, Proto: 6,
			TCPFlags: flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin, Packets: 14, Bytes: 4000, StartMS: now - 300, EndMS: now,
		}
		reply := sent
		reply.Src, reply.Dst = sent.Dst, sent.Src
		reply.SrcPort, reply.DstPort = sent.DstPort, sent.SrcPort
		reply.Bytes = 1200
		records = append(records, sent, reply)
	}
	return records
}
