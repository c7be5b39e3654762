package lines

import (
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/subscribers"
)

func TestRead(t *testing.T) {
	const want = "[{192.0.2.8/29 bakery} {198.51.100.7/32 Müller, Jo} {2001:db8:100::/48 bakery}]"
	for name, file := range map[string]string{
		"plain":       "192.0.2.8/29,bakery\n2001:db8:100::/48,bakery\n198.51.100.7,\"Müller, Jo\"",
		"comments":    "# 192.0.2.9, \"old\nIPv4 or IPv6,account\n\n 192.0.2.8/29 , bakery \n  # more\n2001:DB8:100::/48,bakery\n198.51.100.7, \"Müller, Jo\"\n",
		"spreadsheet": "\ufeffsep=;\r\nStatic lines;;\r\n;;\r\nPrefix;Name;\r\n198.51.100.7;Müller, Jo;\r\n192.0.2.8/29;bakery;\r\n2001:db8:100::/48;bakery;\r\n;;\r\n",
		"quotes":      "\"prefix\",\"name\"\n\"192.0.2.8/29\",\"bakery\"\n\"2001:db8:100::/48\",\"bakery\"\n\"198.51.100.7\",\"Müller, Jo\"\n",
		"Windows":     "192.0.2.8/29;bakery\r\n2001:db8:100::/48;bakery\r\n198.51.100.7;M\xfcller, Jo\r\n",
		"columns":     "note\tname\taddress\tprefix\n\tbakery\tHigh St\t192.0.2.8/29\n\"a\nb\"\tbakery\t\t2001:db8:100::/48\n\tMüller, Jo\t\t198.51.100.7\n",
		"name first":  "bakery,192.0.2.8/29\nbakery,2001:db8:100::/48\n\"Müller, Jo\",198.51.100.7\n",
		"no-break":    "192.0.2.8/29;bakery\n2001:db8:100::/48;bakery\u00a0\n198.51.100.7;Müller,\u00a0Jo\n",
		"nested":      "192.0.2.9,bakery\n192.0.2.8/29,bakery\n192.0.2.8/30,bakery\n192.0.2.8/29,bakery\n2001:db8:100::/48,bakery\n198.51.100.7,\"Müller, Jo\"",
	} {
		lines, err := Read(strings.NewReader(file))
		if got := fmt.Sprint(lines); err != nil || got != want {
			t.Errorf("%s: got %s and %v, want %s", name, got, err, want)
		}
	}
}

func TestNoLines(t *testing.T) {
	for _, file := range []string{"", "\n# none yet\n", "prefix;name\r\n"} {
		if lines, err := Read(strings.NewReader(file)); err != nil || len(lines) > 0 {
			t.Errorf("%q: got %v and %v, want no lines and no error", file, lines, err)
		}
	}
}

func TestExports(t *testing.T) {
	const want = "[{192.0.2.8/29 anna} {198.51.100.7/32 anna} {198.51.100.9/32 ben} {2001:db8:100::/48 anna}]"
	dynamic := strings.Repeat("9,zoe,\n", 2*maxHeading)
	for name, file := range map[string]string{
		"LibreQoS": "# shaped devices\nCircuit ID,Circuit Name,Device ID,Device Name,Parent Node,MAC,IPv4,IPv6,Download Min Mbps,Comment\n" +
			"anna,\"7 Mill Lane, Upton\",1,router,AP1,,\"198.51.100.7, 192.0.2.8/29\",,5,\nanna,\"7 Mill Lane, Upton\",2,tv,AP1,,,2001:db8:100::/48,5,\n" +
			"ben,9 Mill Lane,3,router,AP1,,198.51.100.9,,5,was 198.51.100.7\n",
		"services": "id;customer_id;login;status;nas_ip;ipv4;ipv4_route;ipv6_delegated\n1;11;anna;active;203.0.113.1;198.51.100.7;192.0.2.8/29;2001:db8:100::/48\n" +
			"2;12;ben;blocked;203.0.113.1;198.51.100.9;NULL;\\N\n3;13;carl;Terminated;203.0.113.1;198.51.100.10;;\n4;14;dora;active;203.0.113.1;0.0.0.0;;::\n",
		"postal address": "Name,Address,IP-Address\nzoe,\"1 Mill Lane\nUpton\",\nanna,7 Mill Lane,198.51.100.7 192.0.2.8/29|2001:db8:100::/48\nben,,198.51.100.9\n",
		"stray address":  "name,address,ip\nanna,7 Mill Lane,198.51.100.7 192.0.2.8/29 2001:db8:100::/48\nben,9 Mill Lane,198.51.100.9\nzoe,203.0.113.1,\n",
		"dynamic first":  "id,name,ip\n" + dynamic + "1,anna,\"198.51.100.7\n192.0.2.8/29\n2001:db8:100::/48\"\n2,ben,198.51.100.9\n3,yuri,0.0.0.0\n4,xena,0.0.0.0\n",
		"no header":      "\"198.51.100.7, 192.0.2.8/29, 2001:db8:100::/48\",anna\n,zoe\n198.51.100.9,ben\n",
		"list in a cell": "user;ips\nanna;198.51.100.7,192.0.2.8/29,2001:db8:100::/48\nben;198.51.100.9\n",
		"routed subnet":  "name,ip,subnet,ipv6\nanna,198.51.100.7,192.0.2.8/29,2001:db8:100::/48\nben,198.51.100.9,,\n",
		"pool":           "name,ip,network,gateway\nanna,198.51.100.7,198.51.100.0/29,198.51.100.1\nzoe,,203.0.113.0/24,203.0.113.1\nben,198.51.100.9,,\nanna,192.0.2.8/29,,\nanna,2001:db8:100::/48,,\n",
		"netmask":        "name,ip,subnet\nanna,198.51.100.7 192.0.2.8/29 2001:db8:100::/48,255.255.255.0\nben,198.51.100.9,255.255.255.255\n",
	} {
		lines, err := Read(strings.NewReader(file))
		if got := fmt.Sprint(lines); err != nil || got != want {
			t.Errorf("%s: got %s and %v, want %s", name, got, err, want)
		}
	}
}

// wantFaults checks the lines of a file, and the start of its fault, which is "" for none.
func wantFaults(t *testing.T, file, want, wantFault string) {
	t.Helper()
	lines, err := Read(strings.NewReader(file))
	_, isFaults := errors.AsType[*subscribers.Faults](err)
	if got := fmt.Sprint(lines); got != want || isFaults != (wantFault != "") || err != nil && !strings.HasPrefix(err.Error(), wantFault) {
		t.Errorf("%q: got %s and %v, want %s and %q", file, got, err, want, wantFault)
	}
	wantNoQuote(t, err)
}

func wantNoQuote(t *testing.T, err error) {
	t.Helper()
	for _, private := range []string{"alice", "bob", "203.0", "198.51", "db8"} {
		if err != nil && strings.Contains(err.Error(), private) {
			t.Errorf("the error quotes the file: %v", err)
		}
	}
}

// Release 0.5.0 read these files, by their first basic titles alone.
func TestBasicFilesKeepTheirNames(t *testing.T) {
	const alice, both = "[{203.0.113.1/32 alice}]", "[{203.0.113.1/32 alice} {203.0.113.2/32 bob}]"
	wantFaults(t, "login,subscriber,name,ip\na,C1,alice,203.0.113.1\nb,C2,bob,203.0.113.2\n", both, "")
	wantFaults(t, "Name:,subscriber,ip\na,alice,203.0.113.1\n", alice, "")
	wantFaults(t, "name,ip,status\nalice,203.0.113.1,closed\n", alice, "")
	wantFaults(t, "name,ip\nNone,203.0.113.1\n", "[{203.0.113.1/32 None}]", "")
	wantFaults(t, "name,ip,prefix\nalice,203.0.113.1,203.0.113.0/29\n", "[{203.0.113.0/29 alice}]", "")
	wantFaults(t, "login,ipv4\n203.0.113.1,alice\n", alice, "")
	wantFaults(t, "ip address,network\n203.0.113.1,alice\n", alice, "")
	wantFaults(t, "prefix,name\n203.0.113.1;alice\n", alice, "")
	wantFaults(t, "203.0.113.1;203.0.113.9\n", "[{203.0.113.1/32 203.0.113.9}]", "")
	wantFaults(t, "name,ip,route\nalice,203.0.113.1,203.0.113.2\nbob,203.0.113.2,\n", both, "lines 2 and 3: the prefixes overlap")
	wantFaults(t, "name,ip,ipv6\nalice,203.0.113.1,soon\nbob,203.0.113.2,::\n", both, "line 2: column 3: want an address")
	wantFaults(t, "customer id,name,ip\n1,alice,203.0.113.1\n2,alice,203.0.113.2\n", "[{203.0.113.1/32 alice} {203.0.113.2/32 alice}]",
		"lines 2 and 3: two customers have one name")
}

func TestNamesakesAreNamedBySubscriber(t *testing.T) {
	const file = "subscriber,name,ip\nC1,bob,203.0.113.1\nC2,bob,203.0.113.2\nC3,alice,203.0.113.3\nC3,alice,203.0.113.4\n"
	const want = "[{203.0.113.1/32 C1} {203.0.113.2/32 C2} {203.0.113.3/32 alice} {203.0.113.4/32 alice}]"
	wantFaults(t, file, want, "")
	wantFaults(t, file+",bob,203.0.113.5\n", want, "line 6: several customers have the name")
	wantFaults(t, file+"alice,bob,203.0.113.5\n", want, "line 6: several customers have the name")
}

func TestBadRowCostsOnlyItself(t *testing.T) {
	const good, want = "203.0.113.0/24,alice\n", "[{203.0.113.0/24 alice}]"
	for bad, fault := range map[string]string{
		"198.51.100.1/24,bob":                        "want an address",
		"198.51.100.300,bob":                         "want an address",
		"2001:db8::g/48,bob":                         "want an address",
		"198.51.100.1 bob":                           "want an address",
		"198.51.100.1":                               "no name",
		"198.51.100.1,bob, junior":                   "3 columns, want 2",
		"198.51.100.1,\"bob":                         `extraneous or missing "`,
		"198.51.100.1,b\"ob":                         `bare "`,
		"198.51.100.1,\"bob\nalice\"":                "the name has a line break",
		"198.51.100.1," + strings.Repeat("bob", 100): "the name has 300 bytes",
	} {
		wantFaults(t, "# lines\n"+good+bad+"\n", want, "line 3: "+fault)
		wantFaults(t, "prefix,name\n"+bad+"\n"+good, want, "line 2: "+fault)
		wantFaults(t, bad+"\n"+good, want, "line 1: "+fault)
	}
	const header = "login,ipv6,ipv4,note\nalice,2001:db8::/48,203.0.113.1,\n"
	const alice = "[{203.0.113.1/32 alice} {2001:db8::/48 alice}]"
	wantFaults(t, header+"bob, junior,2001:db8:1::/48,198.51.100.1,\n", alice, "line 3: want an address")
	wantFaults(t, header+"NULL,,198.51.100.1,\n", alice, "line 3: no name")
	wantFaults(t, "a\"\n"+good+"b\"\n\n# c\nd\"\n", want, `line 3: bare " in non-quoted-field; line 6: bare "`)
}

func TestContestedAddressHasNoName(t *testing.T) {
	const carl, overlap = "[{198.51.100.1/32 carl}]", "lines 2 and 3: the prefixes overlap"
	const first = "198.51.100.1,carl\n"
	wantFaults(t, first+"203.0.113.7,alice\n203.0.113.7,bob\n", carl, overlap)
	wantFaults(t, first+"203.0.113.0/24,alice\n203.0.113.7,bob\n", carl, overlap)
	wantFaults(t, first+"203.0.113.7,alice\n203.0.113.7,bob\n203.0.113.7,dora\n", carl, overlap)
	wantFaults(t, first+"203.0.0.0/8,pool\n203.0.113.7,alice\n203.0.113.8,bob\n",
		"[{198.51.100.1/32 carl} {203.0.113.7/32 alice} {203.0.113.8/32 bob}]", overlap)
	wantFaults(t, "name,ip,status\nalice,198.51.100.1,cancelled\ncarl,198.51.100.1,active\n", carl, overlap)
	wantFaults(t, "name,ip,route\ncarl,198.51.100.0/29,\nalice,,198.51.100.2\nbob,,198.51.100.3\n", "[{198.51.100.0/29 carl}]", overlap)
}

func TestNoList(t *testing.T) {
	for file, want := range map[string]string{
		"203.0.113.1 alice\n": "line 1: want an address",
		"username,acctsessionid,framedipaddress\nalice,81000a2f,203.0.113.1\n": "the header is that of sessions",
		"\nalice\nbob\n": "line 2: want an address",
		"from,to,owner\n203.0.113.1,203.0.113.9,alice\n": "the header has more than two columns",
	} {
		lines, err := Read(strings.NewReader(file))
		if _, isFaults := errors.AsType[*subscribers.Faults](err); err == nil || isFaults || !strings.HasPrefix(err.Error(), want) || lines != nil {
			t.Errorf("%q: got %v and %v, want %s", file, lines, err, want)
		}
		wantNoQuote(t, err)
	}
}

// FuzzRead checks that lines are usable, and that no address has two.
func FuzzRead(f *testing.F) {
	f.Add("192.0.2.8/29,bakery\n192.0.2.9,bakery\n2001:db8::/48,\"a, b\"\n")
	f.Add("\ufeff# x\r\nnote;name;prefix\r\n;a;192.0.2.1\r\n;b;::ffff:192.0.2.2\r\n")
	f.Add("login,status,ipv4,route,network\na,active,\"192.0.2.1, 192.0.2.2\",192.0.2.8/29,192.0.2.0/24\nb,ended,192.0.2.9,,\nc,,0.0.0.0,192.0.2.0/30,\n")
	f.Add("subscriber,name,address,ip\n1,a,\"High St\n2,a,x,192.0.2.1\n3,a,,192.0.0.0/16\n4,b,,192.0.2.2\n")
	f.Fuzz(func(t *testing.T, file string) {
		lines, _ := Read(strings.NewReader(file))
		for i, l := range lines {
			if !l.Prefix.IsValid() || l.Prefix != l.Prefix.Masked() || checkName(l.Name) != nil {
				t.Fatalf("got %q", l)
			}
			for _, other := range lines[:i] {
				if other.Prefix.Overlaps(l.Prefix) {
					t.Fatalf("%v overlaps %v", other, l)
				}
			}
		}
	})
}
