package files

import (
	"bytes"
	"compress/gzip"
	"fmt"
	"math/rand/v2"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/detector/score"
)

const (
	midnight   = 1798070400
	hour       = 3600
	flowHeader = "timestamp,src_ip,dst_ip,src_port,dst_port,protocol,packets,bytes,tcp_flags\n"
	keaHeader  = "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context\n"

	// homeFlows are those of one home to its C2 server: over IPv4, and from two /64 of its /56.
	homeFlows = flowHeader + "1798070400,198.19.1.1,203.0.113.40,40000,443,6,6,600,27\n" +
		"1798070460,2001:db8:10:1::5,3fff:f::1,40001,443,6,6,600,27\n1798070520,2001:db8:10:2::5,3fff:f::1,40002,443,6,6,600,27\n"
	homeC2    = "203.0.113.40:443\n[3fff:f::1]:443\n"
	customers = "198.19.0.0/16,2001:db8::/32"
)

// accounting returns a record of a detail file. Times are seconds after midnight.
func accounting(status, name, id string, at int, attributes ...string) string {
	return fmt.Sprintf("Thu Dec 24 00:00:00 2026\n\tAcct-Status-Type = %s\n\tUser-Name = %q\n\tAcct-Session-Id = %q\n"+
		"\tNAS-IP-Address = 192.0.2.1\n\t%s\n\tTimestamp = %d\n\n", status, name, id, strings.Join(attributes, "\n\t"), midnight+at)
}

// session returns the Start and the Stop of a session.
func session(name, id string, from, until int, attributes ...string) string {
	return accounting("Start", name, id, from, attributes...) + accounting("Stop", name, id, until, attributes...)
}

func framed(address string) string { return "Framed-IP-Address = " + address }

// call returns both directions of a connection.
func call(at int, client, server string, from, to int) string {
	return fmt.Sprintf("%d,%s,%s,%d,%d,6,20,4000,27\n%[1]d,%[3]s,%[2]s,%[5]d,%[4]d,6,20,4000,27\n", midnight+at, client, server, from, to)
}

// accountsOf returns the infected list, each host as address/subscriber/session.
func accountsOf(d detected) string {
	var hosts []string
	for _, h := range d.Infected {
		hosts = append(hosts, fmt.Sprint(h.ID, "/", h.Subscriber, "/", h.Session))
	}
	slices.Sort(hosts)
	return strings.Join(hosts, " ")
}

func TestDualStackHomeIsOneHost(t *testing.T) {
	args := []string{writeFile(t, "flows.csv", homeFlows), "--c2", writeFile(t, "c2.txt", homeC2), "--customers", customers}
	if got, _, _ := detectJSON(t, args...); len(got.Infected) != 3 {
		t.Fatalf("without subscribers: got %s, want three hosts", accountsOf(got))
	}
	detail := session("alice", "s1", -60, hour, framed("198.19.1.1"), "Delegated-IPv6-Prefix = 2001:db8:10::/56")
	var packed bytes.Buffer
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, detail)
	w.Close()
	leases4 := keaHeader + "198.19.1.1,02:00:00:00:00:01,,3600,1798073900,1,0,0,,0,\n"
	leases6 := "address,duid,valid_lifetime,expire,lease_type,prefix_len,hwaddr,state\n2001:db8:10::,00:03,3600,1798073900,2,56,02:00:00:00:00:01,0\n"
	for name, c := range map[string]struct {
		files []string
		want  account
	}{
		"detail": {[]string{detail}, account{"alice", "s1", holder.Confirmed}},
		"gzip":   {[]string{packed.String()}, account{"alice", "s1", holder.Confirmed}},
		"Kea":    {[]string{leases4, leases6}, account{"02:00:00:00:00:01", "", holder.Confirmed}},
		"lines":  {[]string{"198.19.1.1,alice\n", "prefix;name\n2001:db8:10::/56;alice\n"}, account{"alice", "", holder.Confirmed}},
	} {
		all := slices.Clone(args)
		for _, content := range c.files {
			all = append(all, "--subscribers", writeFile(t, "file", content))
		}
		got, _, _ := detectJSON(t, all...)
		if len(got.Infected) != 1 || got.Infected[0].account != c.want {
			t.Errorf("%s: got %s, want only %v", name, accountsOf(got), c.want)
			continue
		}
		h := got.Infected[0]
		evidence := h.Findings[0].Flow
		sentFrom := map[uint16]string{40000: "198.19.1.1", 40001: "2001:db8:10:1::/64", 40002: "2001:db8:10:2::/64"}[evidence.SrcPort]
		if h.ID != sentFrom || evidence.Public != sentFrom {
			t.Errorf("%s: got the id %v and the flow %+v, want the address %s in both", name, h.ID, evidence, sentFrom)
		}
	}
}

// Two holders of one address each fail to reach 20 SSH servers. Neither is a scanner, but one holder of
// two addresses is.
func TestHoldersDoNotAddUp(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 1))
	var flows strings.Builder
	flows.WriteString(flowHeader)
	browse := func(host string, visits, from, until int) {
		for range visits {
			flows.WriteString(call(from+r.IntN(until-from), host, fmt.Sprintf("23.0.0.%d", 1+r.IntN(200)), 32768+r.IntN(28000), 443))
		}
	}
	for i := range 250 {
		browse(fmt.Sprintf("198.19.0.%d", 1+i), 10, 0, 24*hour)
	}
	var detail string
	for i, s := range []struct {
		name, address string
		from, until   int
	}{
		{"alice", "198.19.100.1", 0, 8 * hour}, {"bob", "198.19.100.1", 9 * hour, 24 * hour},
		{"carol", "198.19.100.2", 0, 8 * hour}, {"carol", "198.19.100.3", 9 * hour, 24 * hour},
	} {
		detail += session(s.name, fmt.Sprint("s", i), s.from, s.until, framed(s.address))
		browse(s.address, 100, s.from, s.until)
		for range 20 {
			at, target := midnight+s.from+r.IntN(s.until-s.from), fmt.Sprintf("45.%d.%d.9", r.IntN(256), r.IntN(256))
			fmt.Fprintf(&flows, "%d,%s,%s,%d,22,6,3,180,2\n", at, s.address, target, 32768+r.IntN(28000))
		}
	}
	args := []string{writeFile(t, "flows.csv", flows.String()), "--customers", customers}
	if got, _, _ := detectJSON(t, args...); infectedOf(got) != "198.19.100.1" {
		t.Fatalf("without subscribers: got %q, want the shared address", infectedOf(got))
	}
	got, _, _ := detectJSON(t, append(args, "--subscribers", writeFile(t, "detail", detail))...)
	if hosts := accountsOf(got); hosts != "198.19.100.2/carol/s2" && hosts != "198.19.100.3/carol/s3" {
		t.Errorf("got %q, want carol with one of her sessions", hosts)
	}
}

// neighbours returns the arguments for clients of a C2 server: alice, who later has another address; an
// address without a holder; carol, whose address is also a static line; and dave with ports of a shared address. bob has
// alice's first address after her, and is clean.
func neighbours(t *testing.T) []string {
	const c2, web = "203.0.113.40", "23.0.0.1"
	flows := flowHeader + call(600, "198.19.1.1", c2, 40000, 443) + call(2*hour+600, "198.19.1.9", web, 40000, 443) +
		call(2*hour+600, "198.19.1.1", web, 40000, 443) + call(600, "198.19.1.2", c2, 40000, 443) +
		call(600, "198.19.1.3", c2, 40000, 443) + call(600, "198.19.1.4", c2, 2100, 443)
	detail := session("alice", "a1", 0, hour, framed("198.19.1.1")) + session("alice", "a2", 2*hour, 3*hour, framed("198.19.1.9")) +
		session("bob", "b1", 2*hour, 3*hour, framed("198.19.1.1")) + session("carol", "c1", 0, hour, framed("198.19.1.3")) +
		session("dave", "d1", 0, hour, "IP-Port-Range-Ext-IPv4-Addr = 198.19.1.4", "IP-Port-Range-Range-Start = 2048", "IP-Port-Range-Range-End = 4095")
	return []string{
		writeFile(t, "flows.csv", flows), "--c2", writeFile(t, "c2.txt", c2+":443\n"),
		"--subscribers", writeFile(t, "detail", detail), "--subscribers", writeFile(t, "lines.csv", "198.19.1.3,erin\n"),
	}
}

func TestSubscribersKeepExemptions(t *testing.T) {
	const alice, nobody, carol, dave = "198.19.1.1/alice/a1", "198.19.1.2//", "198.19.1.3/carol/c1", "198.19.1.4/dave/d1"
	f := func(flags string, want ...string) {
		t.Helper()
		got, _, said := detectJSON(t, append(neighbours(t), strings.Fields(flags)...)...)
		if accountsOf(got) != strings.Join(want, " ") || !strings.Contains(said, "because two holders fit: 0") {
			t.Errorf("%s: got %q, want %q; said %q", flags, accountsOf(got), want, said)
		}
	}
	f("", alice, nobody, carol, dave)
	f("--customers "+customers, alice, nobody, carol, dave)
	f("--exempt c2=198.19.1.1,198.19.1.4", nobody, carol)
	f("--exempt c2=subscriber:alice", nobody, carol, dave)
	f("--exempt c2=subscriber:bob,ff00::/8", alice, nobody, carol, dave)
}

func TestFeedsListTheHolder(t *testing.T) {
	seeds := writeFile(t, "bots.txt", "198.19.1.9\n198.19.1.1\n") // the second had two holders
	got, _, _ := detectJSON(t, append(neighbours(t), "--seeds", seeds, "--customers", customers)...)
	var listed []string
	for _, h := range slices.Concat(got.Infected, got.Watch) {
		if slices.ContainsFunc(h.Findings, func(p score.Part) bool { return p.Kind == "listed" }) {
			listed = append(listed, h.Subscriber)
		}
	}
	if !slices.Equal(listed, []string{"alice"}) {
		t.Errorf("got the listed hosts %q, want alice", listed)
	}
}

func TestAccountingEndsBeforeTheFlows(t *testing.T) {
	address := framed("198.19.1.1")
	var detail string
	for _, at := range []int{0, 600, 1200} {
		detail += accounting("Interim-Update", "alice", "s1", at, address)
	}
	flows := writeFile(t, "flows.csv", flowHeader+call(3000, "198.19.1.1", "203.0.113.40", 40000, 443))
	f := func(detail, want string, isWarned bool) {
		t.Helper()
		args := []string{"detect", flows, "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers", writeFile(t, "detail", detail)}
		var out, said strings.Builder
		code := cli.Run(t.Context(), newRoot(), args, nil, &out, &said)
		if code != 0 || !strings.Contains(out.String(), want) || strings.Contains(said.String(), "the accounting ends at") != isWarned {
			t.Errorf("exit status %d, want %q in %q; said %q", code, want, &out, &said)
		}
	}
	f(detail, "198.19.1.1 (alice, unconfirmed)", true)
	f(detail+accounting("Stop", "alice", "s1", hour, address), "198.19.1.1 (alice)", false)
}

func TestPortsOfTwoHoldersAreNoEvidence(t *testing.T) {
	ports := []string{"IP-Port-Range-Ext-IPv4-Addr = 198.19.1.4", "IP-Port-Range-Range-Start = 2048", "IP-Port-Range-Range-End = 4095"}
	detail := session("alice", "a1", 0, 600, ports...) + session("bob", "b1", 600, hour, ports...)
	flows := writeFile(t, "flows.csv", flowHeader+call(600, "198.19.1.4", "203.0.113.40", 2100, 443)+call(900, "198.19.1.4", "23.0.0.1", 2100, 443))
	got, _, said := detectJSON(t, flows, "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers", writeFile(t, "detail", detail))
	if len(got.Infected) != 0 || !strings.Contains(said, "subscribers with traffic: 1; flow records dropped because two holders fit: 2") {
		t.Errorf("got %q, want nobody; said %q", accountsOf(got), said)
	}
}

func TestLabelsMarkTheHolder(t *testing.T) {
	flows := writeFile(t, "flows.csv", strings.TrimSpace(flowHeader)+",label\n"+
		"1798071000,198.19.1.1,203.0.113.40,40000,443,6,6,600,27,malicious\n1798078200,198.19.1.1,23.0.0.1,40000,443,6,6,600,27,benign\n")
	args := neighbours(t)
	args[0] = flows
	got, _, _ := detectJSON(t, args...)
	if got.Labels == nil || got.Labels.Bots != 1 || got.Labels.Infected != 1 || got.Labels.Accused != 0 {
		t.Errorf("got %+v, want alice as the only bot, and infected", got.Labels)
	}
}

func TestOutputsNameSubscribers(t *testing.T) {
	var flows, lines string
	for host := 1; host <= 9; host++ {
		address, server := fmt.Sprintf("198.19.1.%d", host), "203.0.113.40"
		if host == 9 {
			server = "203.0.113.41" // a single beacon
		}
		lines += fmt.Sprintf("%s,=<b>%d\n", address, host)
		for i := range 100 {
			flows += call(60*i+host, address, server, 40000+i, 8443)
		}
	}
	args := []string{
		"detect", writeFile(t, "flows.csv", flowHeader+flows), "--subscribers", writeFile(t, "lines.csv", lines),
		"--c2", writeFile(t, "c2.txt", "203.0.113.40\n"), "--customers", customers,
	}
	internal := regexp.MustCompile(`\bff[0-9a-f]{2}:|p1\.\d+\.[a-z2-7]{26}`)
	for output, wanted := range map[string][]string{
		"table": {"  198.19.1.1 (=<b>1)  ", "(server), 198.19.1.", "198.19.1.9 (=<b>9), 203.0.113.41"},
		"csv":   {",known_bot,subscriber,session,attribution\r\n", ",198.19.1.1,", ",'=<b>1,,confirmed\r\n"},
		"html":  {"<td>198.19.1.1 (=&lt;b&gt;1)</td>", "198.19.1.9 (=&lt;b&gt;9)"},
		"json":  {`"subscriber":"=<b>1"`, `"subscribers":["","=<b>`, `"client_subscriber":"=<b>9"`},
	} {
		var out, said strings.Builder
		if code := cli.Run(t.Context(), newRoot(), append(args, "--output", output), nil, &out, &said); code != 0 {
			t.Fatalf("%s: exit status %d, %s", output, code, &said)
		}
		for _, want := range wanted {
			if !strings.Contains(out.String(), want) {
				t.Errorf("%s: no %q in\n%.3000s", output, want, &out)
			}
		}
		if leaked := internal.FindString(out.String() + said.String()); leaked != "" {
			t.Errorf("%s: shows the internal name %s", output, leaked)
		}
	}
}

func TestConfiguredSubscribers(t *testing.T) {
	leases := writeFile(t, "leases4.csv", keaHeader+`198.19.1.1,02:00:00:00:00:01,,3600,1798073900,1,0,0,,0,{ "ISC": { "relay-agent-info": "0x02026C31" } }`+"\n")
	lines := writeFile(t, "lines.csv", "2001:db8:10:1::/64,l1\n")
	detail := writeFile(t, "detail", session("alice", "s1", 0, hour, "Framed-IPv6-Prefix = 2001:db8:10:2::/64", `NAS-Port-Id = "l1"`))
	args := func(leases string) []string {
		settings := fmt.Sprintf("collector:\n  subscribers: {lines: %q, kea: {files: [%q], name: remote-id}, radius: {name: NAS-Port-Id}}\n", lines, leases)
		return []string{writeFile(t, "flows.csv", homeFlows), "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers", detail, "-c", writeFile(t, "c.yaml", settings)}
	}
	if got, _, _ := detectJSON(t, args(leases)...); len(got.Infected) != 1 || got.Infected[0].Subscriber != "l1" {
		t.Errorf("got %s, want only l1", accountsOf(got))
	}
	if said, printed := failure(t, args(leases+".missing")...); !strings.Contains(said, "not applied") || !strings.Contains(printed, "infected: 2 hosts") {
		t.Errorf("without the leases: said %q, printed %q", said, printed)
	}
}

func TestOneBadRecordCostsOnlyItself(t *testing.T) {
	const address, mac = "198.19.1.1", "02:00:00:00:00:01"
	flows, c2 := writeFile(t, "flows.csv", flowHeader+call(60, address, "203.0.113.40", 40000, 443)), writeFile(t, "c2.txt", homeC2)
	first := writeFile(t, "first.csv", "198.19.0.7,carol\n")
	detail := session("alice", "s", 0, hour, framed(address))
	dhcpd := "lease 198.19.1.1 {\n starts 4 2026/12/24 00:00:00;\n ends 4 2026/12/24 01:00:00;\n binding state active;\n hardware ethernet " + mac + ";\n}\n"
	for _, c := range []struct{ file, name, warning string }{
		{"198.19.0.7,bob\n198.19.1.1,alice\n", "alice", "a prefix overlaps one of an earlier file"},
		{"id,login,ipv4\n1,bob,\n2,bob,198.19.1.300\n3,alice,198.19.1.1\n", "alice", "line 3: want an address"},
		{detail + detail[:70], "alice", "line 19: User-Name: want a string"},
		{accounting("Start", "bob", "", 0, framed("198.19.1.2")) + detail, "alice", "line 1: the record has no Acct-Session-Id"},
		{keaHeader + "198.19.1.2\n198.19.1.1," + mac + ",,3600,1798073900,1,0,0,,0,\n", mac, "line 2: 1 columns"},
		{dhcpd + dhcpd[:30], mac, "the lease above has no end"},
	} {
		got, _, said := detectJSON(t, flows, "--c2", c2, "--subscribers", first, "--subscribers", writeFile(t, "file", c.file))
		if len(got.Infected) != 1 || got.Infected[0].Subscriber != c.name || !strings.Contains(said, c.warning) || strings.Contains(said, "198.19") {
			t.Errorf("%q: got %s and said %q, want %s and %q", c.file, accountsOf(got), said, c.name, c.warning)
		}
	}
}

func TestLeasesAfterTheCleanupOfKea(t *testing.T) {
	path := writeFile(t, "leases4.csv", keaHeader)
	if err := os.WriteFile(path+".2", []byte(keaHeader+"198.19.1.1,02:00:00:00:00:01,,3600,1798073900,1,0,0,,0,\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	got, _, _ := detectJSON(t, writeFile(t, "flows.csv", homeFlows), "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers", path)
	if !strings.Contains(accountsOf(got), "198.19.1.1/02:00:00:00:00:01/") {
		t.Errorf("got %s, want the holder in the cleaned file", accountsOf(got))
	}
}

func TestBadSubscribers(t *testing.T) {
	flows, first := writeFile(t, "flows.csv", homeFlows), writeFile(t, "first.csv", "198.19.0.0/24,alice\n")
	resaved := strings.ReplaceAll(keaHeader, ",", ";") + "198.19.1.1;;01:02;60;1798073900;1;0;0;;0;\n"
	for content, want := range map[string]string{
		homeFlows:                                "read as a CSV of prefix and name",
		resaved:                                  "bad: a lease file that was edited",
		keaHeader + "198.19.1.1\n":               "bad: line 2: 1 columns, want 11",
		session("bob", "s", 0, 1, framed("1.2")): "bad: line 6",
	} {
		if said, printed := failure(t, flows, "--subscribers", first, "--subscribers", writeFile(t, "bad", content)); !strings.Contains(said, want) || printed != "" {
			t.Errorf("said %q, want %q; printed %q", said, want, printed)
		}
	}
	if said, _ := failure(t, "--edges", writeFile(t, "edges", "1 2\n"), "--subscribers", first); !strings.Contains(said, "an edge list has no times") {
		t.Errorf("with an edge list: said %q", said)
	}
	for content, want := range map[string]string{
		"":                         "no subscriber in it",
		"192.0.2.1,alice\n":        "no flow belongs to a known subscriber",
		"2001:db8:10:1::5,alice\n": "1 of 1 records are not applied",
		keaHeader + "198.19.1.1,,01:02,3600,1798073900,1,0,0,,0,\n": "1 of 1 records have no name",
	} {
		if _, _, said := detectJSON(t, flows, "--subscribers", writeFile(t, "odd", content)); !strings.Contains(said, want) {
			t.Errorf("said %q, want %q", said, want)
		}
	}
}

func TestRoutesAndPortBlocksNameTheirLine(t *testing.T) {
	const c2 = "203.0.113.40"
	flows := flowHeader + call(600, "198.19.8.10", c2, 40000, 443) + call(600, "198.19.9.1", c2, 2100, 443) +
		call(600, "198.19.9.2", c2, 5000, 443) + call(600, "198.19.7.7", c2, 40000, 443)
	huawei := func(first, last int) string {
		return fmt.Sprintf("Huawei-NAT-Public-Address = 198.19.9.1\n\tHuawei-NAT-Start-Port = %d\n\tHuawei-NAT-End-Port = %d", first, last)
	}
	detail := session("shop", "s", 0, hour, framed("198.19.1.1"), `Framed-Route = "198.19.8.8/29 0.0.0.0 1"`) +
		session("wide", "w", 0, hour, framed("198.19.7.1"), "Framed-IP-Netmask = 255.255.255.0", `Framed-Route = "198.19.0.0/16 0.0.0.0 1"`) +
		session("alice", "a", 0, hour, framed("10.0.0.1"), huawei(1024, 2047)) + session("bob", "b", 0, hour, framed("10.0.0.2"), huawei(2048, 3071)) +
		// With L2-aware NAT, all lines have one inside address.
		session("carol", "c", 0, hour, framed("10.0.1.1"), `Alc-Nat-Port-Range = "198.19.9.2 4096-5119 router base"`) +
		session("dave", "d", 0, hour, framed("10.0.1.1"), `Alc-Nat-Port-Range = "198.19.9.2 5120-6143 router base"`)
	got, _, _ := detectJSON(t, writeFile(t, "flows.csv", flows), "--c2", writeFile(t, "c2.txt", homeC2), "--subscribers", writeFile(t, "detail", detail))
	if want := "198.19.7.7// 198.19.8.10/shop/s 198.19.9.1/bob/b 198.19.9.2/carol/c"; accountsOf(got) != want {
		t.Errorf("got %q, want %q", accountsOf(got), want)
	}
}
