package feed

import (
	"fmt"
	"net/netip"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

var today = time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)

func parse(text string) (Feed, error) { return Read(strings.NewReader(text), "f", today) }

// show writes entries as address[:port][=family][@role][?doubt].
func show(entries []Entry) string {
	var all []string
	for _, e := range entries {
		s := e.Prefix.String()
		if e.Prefix.IsSingleIP() {
			s = e.Prefix.Addr().String()
		}
		if e.Port != 0 {
			s += fmt.Sprint(":", e.Port)
		}
		if e.Family != "" {
			s += "=" + e.Family
		}
		if e.Role != Unstated {
			s += "@" + e.Role.String()
		}
		if e.Doubt != "" {
			s += "?" + string(e.Doubt)
		}
		all = append(all, s)
	}
	return strings.Join(all, " ")
}

// want checks a feed's entries, and how each warning begins: "3: skipped: nearly" is "3 a malformed".
func want(t *testing.T, text, entries string, skipped ...string) {
	t.Helper()
	for _, text := range []string{text, "\ufeff" + strings.ReplaceAll(text, "\n", "\r\n")} {
		f, err := parse(text)
		if got := show(f.Entries); err != nil || got != entries {
			t.Errorf("%q:\ngot  %s, %v\nwant %s", text, got, err, entries)
			return
		}
		ok := len(f.Skipped) == len(skipped)
		for i := 0; ok && i < len(skipped); i++ {
			warning := strings.Replace(f.Skipped[i].Error(), ": skipped: ", ": ", 1)
			ok = strings.HasPrefix(warning, "f:"+strings.Replace(skipped[i], " ", ": ", 1))
		}
		if !ok {
			t.Errorf("%q: got the warnings %q, want %q", text, f.Skipped, skipped)
			return
		}
	}
}

func refused(t *testing.T, text, want string) {
	t.Helper()
	if f, err := parse(text); err == nil || !strings.HasPrefix(err.Error(), "f:"+want) {
		t.Errorf("%.200q: got %.200s, %v, want %q", text, show(f.Entries), err, want)
	}
}

const two = "192.0.2.10 198.51.100.7"

// Lists as people write and paste them.
func TestLists(t *testing.T) {
	for _, text := range []string{
		"192.0.2.10,ssh\n198.51.100.7,telnet\n",
		"192.0.2.10;ssh\n198.51.100.7;telnet\n",
		"ssh;192.0.2.10\ntelnet;198.51.100.7\n",
		"192.0.2.10\t8\n198.51.100.7\t7\n192.0.2.10\t6\n",
		"Bots of Monday,,\n\nip,service,\n192.0.2.10,ssh,\n,,\n198.51.100.7,telnet,\n",
		"Bots\nip\n192.0.2.10\n198.51.100.7 # like 203.0.113.1\n",
		"sep=;\nnote;ip\n;192.0.2.10\n203.0.113.1;198.51.100.7\n",
		"192.0.2.10 198.51.100.7\n",
		"192.0.2.10, 198.51.100.7\n",
		"192[.]0[.]2[.]10\n198.051.100.007\n",
		"192.0.2(.)10 and the rest\n::ffff:198.51.100.7\n",
		"192.0.2.10 ; seen by 203.0.113.1\n198.51.100.7,\"calls 203.0.113.1 first\"\n",
		"ticket,ip\n\"#1\",192.0.2.10\nINC #2,198.51.100.7\n",
		"\"#1\",192.0.2.10\nINC #2,198.51.100.7\n",
		"\"# saved by Excel, of 203.0.113.1\",\nip,note\n192.0.2.10,\"two\n203.0.113.1\nlines\"\nip,note\n198.51.100.7,\n",
		`["192.0.2.10", "198.51.100.7"]`,
		`{"rows": [["ssh", "192.0.2.10"], ["telnet", "198.51.100.7"]]}`,
		`[{"ip_address": "192.0.2.10", "reporter": "203.0.113.1"}, {"ip_address": "198.51.100.7"}]`,
		`{"192.0.2.10": {"by": "203.0.113.1"}, "198.51.100.7": {"score": 4}}`,
		`{"id1": {"ip": "192.0.2.10"}, "id2": {"ip": "198.51.100\u002e7", "n": -1.5e3, "x": null}}`,
	} {
		want(t, text, two)
	}
	want(t, "192.0.2.10|443\n[2001:db8::1]:80\n", "192.0.2.10:443 2001:db8::1:80")
	want(t, "ip,port,malware,role\n192.0.2.10,23,Mirai,C2\n", "192.0.2.10:23=Mirai@c2")
	want(t, `{"ipv4": ["192.0.2.10"], "ipv6": ["2001:db8::1"]}`, "192.0.2.10 2001:db8::1")
	want(t, "# Feodo Tracker\n\"first_seen_utc\",\"dst_ip\"\n# END 0 entries\n", "")
}

func TestSkippedLinesAreNamed(t *testing.T) {
	want(t, "192.0.2.10, ssh\n198.51.100.7, telnet\n192.0.2.300, typo\n", two, "3 a malformed IP address")
	want(t, "# firehol\n192.0.2.10\n198.51.100.7\n224.0.0.0/3\n", two, "4 a prefix shorter than /8")
	want(t, "127.0.0.1 localhost\n192.0.2.10\n198.51.100.7\n", two, "1 not a valid address for an Internet host")
	want(t, "192.0.2.10\n198.51.100.7\n203.0.113.1 called 203.0.113.2\n", two+" 203.0.113.1?uncertain-column", "3 several addresses")
	want(t, "[\n\"192.0.2.10\",\n\"192.0.2.300\",\n\"a.example\",\n\"198.51.100.7\"]", two, "3 a malformed", "4 a host name")
	want(t, "a.example\n192.0.2.10\nb.example\nc.example\n", "192.0.2.10", "1 a host name, not an IP address (3 in all, in lines 1, 3, 4)")
	want(t, "192.0.2.10\n"+strings.Repeat("a.example\n", 12), "192.0.2.10", "2 a host name, not an IP address (12 in all, first in lines 2, 3, 4, 5, 6, 7, 8, 9, 10, 11)")
}

func TestNetworks(t *testing.T) {
	want(t, "; Spamhaus DROP\n192.0.0.0/17 ; SBL256893\n198.51.100.0/24 ; SBL256894\n", "192.0.0.0/17 198.51.100.0/24")
	want(t, `{"cidr":"2001:db8::/32","sblid":"SBL303641"}`+"\n"+`{"type":"metadata","size":1}`, "2001:db8::/32")
	want(t, "203.0.113.8-203.0.113.9\n203.0.113.1 - 203.0.113.2\n203.0.113.4-5\n", "203.0.113.8 203.0.113.9 203.0.113.1 203.0.113.2 203.0.113.4 203.0.113.5")
	want(t, "198.18.0.0-198.18.2.255\n", "198.18.0.0/23 198.18.2.0/24")
	for _, text := range []string{
		"203.0.113.0/255.255.255.0", "203.0.113.0 255.255.255.0", "203.0.113.0,255.255.255.0,scans", "203.0.113.0 netmask 255.255.255.0",
		"deny ip 203.0.113.0 0.0.0.255 any", "network,netmask\n203.0.113.0,255.255.255.0", `{"ip": "203.0.113.0", "mask": 24}`,
		// DShield, with its names on a line, in comments, and without them.
		"Start\tEnd\tNetblock\tAttacks\tName\n203.0.113.0\t203.0.113.255\t24\t9\tA, Inc.",
		"# (1) start of netblock\n# (2) end of netblock\n203.0.113.0\t203.0.113.255\t24\t9\tA, Inc.\tZZ\ta@example.net",
		"Start End Netblock\n203.000.113.000 203.000.113.255 24",
	} {
		want(t, text, "203.0.113.0/24")
	}
	refused(t, "203.0.113.0 255.0.255.0", "1: an invalid netmask")
	refused(t, "192.0.2.9-192.0.2.1\n", "1: a range that ends before it begins")
}

func TestURLs(t *testing.T) {
	want(t, "http://a.example/?to=1,203.0.113.1\nhxxps://192[.]0[.]2[.]10/a#b\nhttp://u:p@198.51.100.7:81?x\nhttp://[2001:db8::1]/\n"+
		"http://203.0.113.1.example/\n198.51.100.8/bin.sh\nhttp://203.0.113.1@a.example/\n",
		"192.0.2.10:443 198.51.100.7:81 2001:db8::1:80 198.51.100.8", "1 a host name, not an IP address (3 in all, in lines 1, 5, 7)")
}

// What comes instead of a list is an error, with the place.
func TestNoLists(t *testing.T) {
	refused(t, "", "1: no address")
	refused(t, "[]", "1: no address")
	refused(t, "host.example\n", "1: no address")
	refused(t, `{"error": "your address 192.0.2.1 is blocked", "code": 429}`, "1: no address")
	refused(t, "Too many requests, try again later\n", "1: no address")
	refused(t, "<html>\n<!-- a, b -->\n#main {}\n<p>From 192.0.2.1, blocked.\n<p>Good bye\n", "1: ")
	refused(t, "10.0.0.1\n10.0.0.0/33\n", "2: ")
	refused(t, "# a\n\n10.0.0.1:x # b\n", "3: ")
	refused(t, "fe80::1%eth0\n", "1: ")
	refused(t, "10.0.0.0/8\n0.0.0.0/0\n", "2: ")
	refused(t, "1.1.1.1\n"+strings.Repeat("x", 1<<17), "2: a line longer")
	refused(t, "ip,note\n192.0.2.1,\"cut", "2: a quote")
	refused(t, "[\"192.0.2.10\",\n\"198.51.", "2: unexpected EOF")
	refused(t, "[\"192.0.2.10\"\n\"198.51.100.7\"]", "2: not valid JSON")
	refused(t, strings.Repeat("[", 200), "1: JSON with too many")
	refused(t, "{"+strings.Repeat(`"a":1,`, 1<<18), "1: a JSON object larger")
}

// The limit counts entries, not lines.
func TestLargeFeed(t *testing.T) {
	n := 1 << 17
	var b strings.Builder
	a := netip.MustParseAddr("10.0.0.0")
	for range n / 128 {
		fmt.Fprintf(&b, "%v-%d\n10.0.0.1\n", a, a.As4()[3]+127)
		for range 128 {
			a = a.Next()
		}
	}
	if f, err := parse(b.String()); err != nil || len(f.Entries) != n {
		t.Errorf("got %d entries, %v, want %d", len(f.Entries), err, n)
	}
}

// The files that were read wrong, see their READMEs.
func TestSharedFeeds(t *testing.T) {
	f := func(name, want string, skipped int) {
		t.Helper()
		got, err := ReadFile(peer.Data(t, "inputs", name), today)
		if (err == nil) != (want != "") || !regexp.MustCompile("^"+want+"$").MatchString(show(got.Entries)) || len(got.Skipped) != skipped {
			t.Errorf("%s: got %.200s, %v, %v, want %s and %d warnings", name, show(got.Entries), got.Skipped, err, want, skipped)
		}
	}
	f("files/seeds-bom.csv", two, 0)
	f("files/seeds-bom.txt", two, 0)
	f("files/seeds-defanged.csv", two+"( 203.0.113.[0-9]){10}", 1)
	f("files/seeds-error.json", "", 0)
	f("formats/feed-intelmq.json", "203.0.113.66=example@bot 198.51.100.7=example@bot", 0)
	f("formats/feed-cowrie.json", "198.51.100.7@attacker", 0)
	f("formats/feed-misp.csv", "203.0.113.66", 2)
	f("formats/feed-misp.json", "203.0.113.66 203.0.113.9:443 198.51.100.7", 0)
	f("formats/feed-dshield.txt", "203.0.113.0/24", 0)
	f("formats/feed-ticket-number.csv", "203.0.113.66 198.51.100.7", 0)
	f("formats/feed-typo.txt", "203.0.113.66 198.51.100.7", 1)
	f("formats/feed-botcc.rules", "203.0.113.66@c2 198.51.100.7@c2 203.0.113.9@c2", 0)
	f("formats/feed-stix.json", "203.0.113.66@c2 198.51.100.7@c2", 0)
	f("formats/feed-urls.txt", "203.0.113.66:48211", 1)
	f("formats/feed-repeats.csv.xz", `198.18.0.1:80(( \S+){999}){1}( \S+){1000}`, 0)
}

// Whatever a feed holds, it yields networks, or an error with a line and without an address.
func FuzzRead(f *testing.F) {
	for _, text := range []string{
		"10.0.0.1\n# c\n2001:db8::1 # bot\n", "10.0.0.0/8\n\x00", "10.0.0.0 255.255.0.0\n10.1.0.0\t10.1.0.255\t24\n10.2.0.1-9\nhxxp://10[.]0.0.1:81/a",
		"a,b\n10.0.0.1,\"x\n10.0.0.2\"\n", `{"10.0.0.1":{"a":["10.0.0.2"]},"b":{"c":"10.0.0.3"}}`,
		intelMQEvents, mispEvent, mispCSV, sinkholeReport, threatFoxCSV, stixBundle, rules, routerOSExport, maltrailFile, maltrailCSV, crowdSecCSV,
		crowdSecTable, "Ip:10.0.0.1\nRange:10.1.0.0/24\n",
		"ip,ports,confidence,last_seen,sensor\n10.0.0.1,\"80,8000-8003\",0.4,31/12/25,10.0.0.2\n",
	} {
		f.Add(text)
	}
	place, address := regexp.MustCompile(`^f:[1-9][0-9]*: `), regexp.MustCompile(`10\.[0-9]+\.[0-9]+\.[0-9]`)
	f.Fuzz(func(t *testing.T, text string) {
		got, err := parse(text)
		for _, err := range append(got.Skipped, err) {
			if err != nil && (!place.MatchString(err.Error()) || address.MatchString(err.Error())) {
				t.Fatalf("%q: %v", text, err)
			}
		}
		for _, e := range got.Entries {
			if p := e.Prefix; p != p.Masked() || p.Addr().Is4In6() || p.Addr().Zone() != "" || p.Bits() < leastBits || len(e.Family) > maxFamily {
				t.Fatalf("%q: got %+v", text, e)
			}
		}
	})
}
