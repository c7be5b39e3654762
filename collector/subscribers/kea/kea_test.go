package kea

import (
	"fmt"
	"math"
	"net/netip"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/iotest"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// The headers of Kea 2.0, and of 2.4 to 3.x.
const (
	old4 = "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context\n"
	new4 = "address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context,pool_id\n"
	old6 = "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context\n"
	new6 = "address,duid,valid_lifetime,expire,subnet_id,pref_lifetime,lease_type,iaid,prefix_len,fqdn_fwd,fqdn_rev,hostname,hwaddr,state,user_context," +
		"hwtype,hwaddr_source,pool_id\n"
)

const t0 = 1_800_000_000

// row4 returns a row of the header new4 for the address 192.0.2.host, renewed so many seconds after t0.
func row4(host, mac int, renewed, lifetime int64, s state) string {
	return fmt.Sprintf("192.0.2.%d,02:00:00:00:00:%02d,,%d,%d,1,0,0,,%d,,0\n", host, mac, lifetime, t0+renewed+lifetime, s)
}

func at(ms int64) time.Time { return time.UnixMilli(t0*1000 + ms) }

func outline(updates []subscribers.Update) (lines []string) {
	kinds := map[subscribers.Kind]string{subscribers.Interim: "lease", subscribers.Stop: "stop"}
	for _, u := range updates {
		lines = append(lines, fmt.Sprintf("%s %s %s", kinds[u.Kind], u.Prefixes[0], u.Name))
	}
	return lines
}

func read(t *testing.T, content, name string) (updates []subscribers.Update) {
	t.Helper()
	if err := Read(strings.NewReader(content), name, func(u subscribers.Update) { updates = append(updates, u) }); err != nil {
		t.Fatal(err)
	}
	return updates
}

func write(t *testing.T, path, content string) {
	t.Helper()
	if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
		t.Fatal(err)
	}
}

// versions are one line's leases as Kea's versions write them, with the circuit-id "e1" and the remote-id "a,b".
var versions = []struct{ name, file, prefix string }{
	{"IPv4 2.0", old4 + `192.0.2.1,02:00:00:00:00:01,,60,1800000060,1,0,0,a&#x2cb,0,{ "ISC": { "relay-agent-info": "0x010265310203612C62" } }`, "192.0.2.1/32"},
	{"IPv4 3.0", new4 + `192.0.2.1,02:00:00:00:00:01,01:02,60,1800000060,1,0,0,,0,{ "ISC": { "relay-agent-info": ` +
		`{ "remote-id": "612C62"&#x2c "sub-options": "0x010265310203612C62" } }&#x2c "note": "R&#x26D &#xzz" },0`, "192.0.2.1/32"},
	{"IA_NA 2.0", old6 + `2001:db8::1,00:03,60,1800000060,1,30,0,1,128,0,0,,02:00:00:00:00:01,0,{ "ISC": { "relays": ` +
		`[ { "hop": 0&#x2c "options": "0x0012000265310025000700000DE9612C62" } ] } }`, "2001:db8::1/128"},
	{"IA_PD 3.0", new6 + `2001:db8:1::,00:03,60,1800000060,1,30,2,1,48,0,0,,02:00:00:00:00:01,0,{ "ISC": { "relay-info": ` +
		`[ { "hop": 2&#x2c "options": "0x001200017A" }&#x2c { "hop": 1&#x2c "options": "0x0012000265310025000700000009612C62"&#x2c ` +
		`"remote-id": "00000009612C62" }&#x2c { "hop": 0 } ] } },1,2,0`, "2001:db8:1::/48"},
	{"spreadsheet", old4 + `192.0.2.1,02:00:00:00:00:01,,60,1800000060,1,0,0,,0,"{ ""ISC"": { ""relay-agent-info"": ""0x010265310203612C62"" } }"` +
		"\r\n,,,,,,,,,,\r\n", "192.0.2.1/32"},
}

func TestVersions(t *testing.T) {
	for _, v := range versions {
		if !IsLeases([]byte(v.file)) {
			t.Errorf("%s: not recognised", v.name)
		}
		for name, want := range map[string]string{"": "02:00:00:00:00:01", HWAddress: "02:00:00:00:00:01", RemoteID: "a,b", CircuitID: "e1"} {
			got := read(t, v.file, name)
			if !slices.Equal(outline(got), []string{"lease " + v.prefix + " " + want}) {
				t.Fatalf("%s by %q: got %q, want %s of %s", v.name, name, outline(got), v.prefix, want)
			}
			if !got[0].Time.Equal(at(0)) || !got[0].Expires.Equal(at(60_000)) {
				t.Errorf("%s: got %v to %v, want a minute from %v", v.name, got[0].Time, got[0].Expires, at(0))
			}
		}
	}
}

func TestRemoteIDOfASwitchIsNoLine(t *testing.T) {
	// Each takes the number of the address, and that of the client.
	for head, lease := range map[string]string{
		old4: `192.0.2.%d,02:00:00:00:00:%02d,,60,1800000060,1,0,0,,0,{ "ISC": { "relay-agent-info": "0x02027377" } }`,
		old6: `2001:db8:%d::,00:03:%02d,60,1800000060,1,30,2,1,48,0,0,,,0,{ "ISC": { "relays": [ { "options": "0x0025000600000DE97377" } ] } }`,
		dhcpdHead: "lease 192.0.2.%d {\n starts epoch 1800000000;\n ends epoch 1800000060;\n binding state active;\n" +
			" hardware ethernet 02:00:00:00:00:%02d;\n option agent.remote-id \"sw\";\n}",
	} {
		for clients, want := range map[int]bool{1: false, 8: true} {
			file := head
			for n := range 8 {
				file += fmt.Sprintf(lease+"\n", n+1, n%clients)
			}
			table := subscribers.New(pseudonym.Namer{}, 64)
			table.Apply(read(t, file, RemoteID)...)
			if got := table.IsSharedLogin(table.Subscriber("sw")); got != want {
				t.Errorf("%s\ngot shared %v, want %v", file, got, want)
			}
		}
	}
}

func TestLeaseWithoutTheID(t *testing.T) {
	agent := func(subOptions string) string { return `{ "ISC": { "relay-agent-info": "0x` + subOptions + `" } }` }
	for why, context := range map[string]string{
		"no context":      "",
		"no JSON":         `{ "ISC": `,
		"only circuit-id": agent("01026531"),
		"cut short":       agent("020561"),
		"zeros":           agent("0203000000"),
		"blanks":          agent("02022020"),
		"too long":        agent("02FF" + strings.Repeat("61", 255)),
	} {
		got := outline(read(t, old4+"192.0.2.1,02:00:00:00:00:01,,60,1800000060,1,0,0,,0,"+context, RemoteID))
		if want := []string{"lease 192.0.2.1/32 "}; !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", why, got, want)
		}
	}
}

func TestTimes(t *testing.T) {
	lease := row4(1, 1, 0, 600, assigned)
	for _, c := range []struct {
		name, rows string
		want       []string // kind and milliseconds after t0, from the second update on
	}{
		{"deleted", row4(1, 1, 0, 0, assigned), []string{"stop 0"}},
		{"released after another lease", row4(2, 2, 90, 600, assigned) + row4(1, 1, 0, 0, released), []string{"lease 90000", "stop 90000"}},
		{"released, reclaimed and flushed", row4(1, 1, 0, 0, released) + row4(1, 1, 0, 0, reclaimed), []string{"stop 0"}},
		{"expired and flushed", row4(1, 1, 0, 600, reclaimed) + row4(1, 1, 0, 0, reclaimed), []string{"stop 600000"}},
		{"declined and recovered", row4(1, 0, 5, 86400, declined) + row4(1, 0, 5, 0, declined), []string{"stop 5000"}},
		{"registered", row4(1, 1, 7, 600, registered), []string{"lease 7000"}},
		{"back within the second", row4(1, 1, 0, 0, released) + lease + row4(1, 1, 0, 0, released), []string{"stop 0", "lease 0", "stop 0"}},
	} {
		var got []string
		updates := read(t, new4+lease+c.rows, HWAddress)[1:]
		for i, line := range outline(updates) {
			got = append(got, fmt.Sprint(strings.Fields(line)[0], " ", updates[i].Time.Sub(at(0)).Milliseconds()))
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// The table must end up the same if a restart reads the rows again.
func TestHolders(t *testing.T) {
	file := new4 + row4(1, 1, 0, 600, assigned) + row4(1, 1, 300, 600, assigned) + row4(9, 9, 400, 60, assigned) +
		row4(1, 1, 300, 0, released) + row4(1, 1, 400, 600, assigned) + // back within the second
		row4(9, 9, 500, 60, assigned) + row4(1, 1, 400, 0, assigned) + row4(1, 2, 700, 600, assigned) +
		row4(1, 2, 700, 600, reclaimed) + row4(1, 3, 2000, 600, assigned) + row4(1, 0, 2100, 86400, declined)
	table := subscribers.New(pseudonym.Namer{}, pseudonym.DefaultIPv6Prefix)
	for range 2 {
		table.Apply(read(t, file, HWAddress)...)
		for second, want := range map[int64]string{-10: "", 100: "01", 350: "01", 450: "01", 600: "", 800: "02", 1400: "", 2050: "03", 2200: ""} {
			holding := table.AttributeAddress(netip.MustParseAddr("192.0.2.1"), at(1000*second))
			if got := strings.TrimPrefix(holding.Name, "02:00:00:00:00:"); got != want || holding.Holders > 1 {
				t.Errorf("second %d: got %+v, want %q", second, holding, want)
			}
		}
	}
}

func TestInfiniteLease(t *testing.T) {
	u := read(t, new4+row4(1, 1, 0, math.MaxUint32, assigned), HWAddress)[0]
	if !u.Time.Equal(at(0)) || u.Expires.Before(at(0).AddDate(100, 0, 0)) {
		t.Errorf("got %v to %v, want over 100 years from %v", u.Time, u.Expires, at(0))
	}
}

func TestBadRows(t *testing.T) {
	const good = "2001:db8:1::,00:03,60,1800000060,1,30,2,1,48,0,0,,02:00:00:00:00:01,0,\n"
	for _, c := range []struct{ from, to, want string }{
		{"2001:db8:1::", "2001:db8:1:::", "address: want an IP address"},
		{",60,", ",-1,", "valid_lifetime: want a number from 0 to 4294967295"},
		{"1800000060", "59", "expire: less than valid_lifetime"},
		{"1800000060", "1800000060000", "expire: want a number from 0 to 4294967355"},
		{",48,", ",32,", "prefix_len: too short for the address"},
		{",48,", ",129,", "prefix_len: want a number from 0 to 128"},
		{",30,2,", ",30,3,", "lease_type: want a number from 0 to 2"},
		{"01,0,", "01,9,", "state: want a number from 0 to 4"},
		{"01,0,", "01", "13 columns, want 15"},
		{"01,0,", "01,0," + strings.Repeat("x", 3*maxRow), "longer than 65536 bytes"},
	} {
		leases := 0
		err := Read(strings.NewReader(old6+good+strings.Replace(good, c.from, c.to, 1)+good), "", func(subscribers.Update) { leases++ })
		if want := "line 3: " + c.want; err == nil || err.Error() != want || leases != 2 {
			t.Errorf("got %d leases and %v, want 2 and %s", leases, err, want)
		}
	}
}

func TestOtherFiles(t *testing.T) {
	for _, content := range []string{"", "address,name\n192.0.2.1,valid_lifetime\n", row4(1, 1, 0, 60, assigned) + new4} {
		err := Read(strings.NewReader(content), "", func(subscribers.Update) { t.Errorf("%q: got a lease", content) })
		if err == nil || IsLeases([]byte(content)) {
			t.Errorf("%q is taken for a lease file", content)
		}
	}
}

func TestJoinedFiles(t *testing.T) {
	joined := "\ufeff" + strings.ReplaceAll(versions[0].file+"\n\n"+versions[3].file, "\n", "\r\n")
	want := []string{"lease 192.0.2.1/32 a,b", "lease 2001:db8:1::/48 a,b"}
	if got := outline(read(t, joined, RemoteID)); !slices.Equal(got, want) {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestValidate(t *testing.T) {
	for want, c := range map[string]Config{
		`name: "mac", want hw-address, remote-id or circuit-id`: {Name: "mac"},
		"files: an empty path, want a lease file":               {Files: []string{""}},
		`files: "a" is given twice`:                             {Files: []string{"a", "b", "a"}},
		"<nil>":                                                 DefaultConfig(),
	} {
		if got := fmt.Sprint(c.Validate()); got != want {
			t.Errorf("%+v: got %s, want %s", c, got, want)
		}
	}
}

// FuzzRead checks that updates are usable, and do not depend on how a file is cut into reads.
func FuzzRead(f *testing.F) {
	for i, v := range versions {
		f.Add(v.file, uint8(i))
	}
	f.Add(new4+row4(1, 1, 0, 60, assigned)+row4(1, 1, 0, 0, released)+row4(1, 2, 0, 60, declined), uint8(2))
	f.Add(dhcpd4, uint8(0))
	f.Add(dhcpd4, uint8(2))
	f.Add(dhcpd6, uint8(2))
	f.Fuzz(func(t *testing.T, content string, choice uint8) {
		name := []string{RemoteID, CircuitID, HWAddress}[choice%3]
		var whole, bytewise []subscribers.Update
		_ = Read(strings.NewReader(content), name, func(u subscribers.Update) { whole = append(whole, u) })
		_ = Read(iotest.OneByteReader(strings.NewReader(content)), name, func(u subscribers.Update) { bytewise = append(bytewise, u) })
		if !slices.Equal(outline(whole), outline(bytewise)) {
			t.Fatalf("got %q at once, and %q byte by byte", outline(whole), outline(bytewise))
		}
		for _, u := range whole {
			p := u.Prefixes[0]
			isPrintable := !strings.ContainsFunc(u.Name, func(c rune) bool { return c < ' ' || c > '~' })
			endsLater := u.Kind == subscribers.Stop || u.Expires.After(u.Time)
			if !p.IsValid() || p != p.Masked() || !isPrintable || len(u.Name) > subscribers.MaxText || !endsLater {
				t.Fatalf("got %+v", u)
			}
		}
	})
}
