package keyholder

import (
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
)

// desk runs commands with one key file.
type desk struct {
	t       *testing.T
	keyFile string
	name    func(address string) string
}

func newDesk(t *testing.T) *desk {
	keyFile, name := newKeys(t)
	return &desk{t, keyFile, name}
}

func (d *desk) run(args ...string) (out, said string, status int) {
	var stdout, stderr strings.Builder
	status = cli.Run(d.t.Context(), newRoot(), append(args, "--key", d.keyFile), nil, &stdout, &stderr)
	return stdout.String(), stderr.String(), status
}

func (d *desk) must(args ...string) string {
	d.t.Helper()
	out, said, status := d.run(args...)
	if status != 0 {
		d.t.Fatalf("%q: status %d: %s", args, status, said)
	}
	return out
}

// announce returns the routes of a case whose present members have some addresses.
func (d *desk) announce(number uint32, speaker string, addresses ...string) string {
	var c api.CaseDetails
	c.Number, c.Kind = number, "overlay"
	for _, a := range addresses {
		c.Members = append(c.Members, api.CaseMember{Pseudonym: d.name(a)})
	}
	out, _ := revealFrom(d.t, d.keyFile, func(*http.Request) any { return c })("--case", fmt.Sprint(number), "--output", speaker)
	return out
}

var routed = regexp.MustCompile(`\S+/\d+`)

// withdraws checks which routes a call withdraws, and what else it says.
func (d *desk) withdraws(want, wantSaid string, args ...string) {
	d.t.Helper()
	out, said, _ := d.run(append([]string{"routes", "withdraw", "--output", "gobgp"}, args...)...)
	if got := strings.Join(routed.FindAllString(out, -1), " "); got != want || !strings.Contains(said, wantSaid) || wantSaid == "" && said != "" {
		d.t.Errorf("withdraw %q: got %q, %q, want %q, %q", args, got, said, want, wantSaid)
	}
}

// Routes are withdrawn without an appliance, and after their generation of keys was erased.
func TestWithdraw(t *testing.T) {
	d := newDesk(t)
	d.announce(7, "gobgp", "192.0.2.1", "192.0.2.2", "2001:db8:1:2::9")
	d.announce(8, "gobgp", "192.0.2.2", "192.0.2.3")
	d.announce(9, "exabgp", "192.0.2.1")
	d.must("keys", "rotate", "--forget-cases")
	d.must("keys", "erase", "1", "--yes")
	if b, err := os.ReadFile(filepath.Join(filepath.Dir(d.keyFile), "routes.json")); err != nil || strings.Contains(string(b), "192.0.2") || strings.Contains(string(b), "c000020") {
		t.Errorf("got %s, %v, want a file without addresses", b, err)
	}

	d.withdraws("2001:db8:1:2::/64", "", "2001:db8:1:2::77")
	d.withdraws("192.0.2.1/32 2001:db8:1:2::/64", "not withdrawn: 1 route of case 8 for gobgp: still announced for that case", "--case", "07")
	want := regexp.MustCompile(`\n7,gobgp,0,3,.*\n8,gobgp,2,0,.*\n9,exabgp,1,0,`)
	if out := d.must("routes", "list", "--output", "csv"); !want.MatchString(out) {
		t.Errorf("list: got %s, want %s", out, want)
	}
	d.withdraws("192.0.2.2/32 192.0.2.3/32", "", "--case", "8", "--reason", "cleaned")
	d.withdraws("192.0.2.1/32 192.0.2.2/32 192.0.2.3/32", "1 route of case 9 for exabgp: run this again", "192.0.2.0/24")
	d.withdraws("", "has no such route", "--case", "10")
	d.withdraws("", "want --case N")
	d.withdraws("", "want --case N", "--all", "--case", "7")
	d.withdraws("", "want an IP address", "example.net")
	d.withdraws("", "want --output", "--all", "--output", "csv")
	if audit, _ := os.ReadFile(filepath.Join(filepath.Dir(d.keyFile), "audit.jsonl")); strings.Count(string(audit), `"case":"8","reason":"cleaned"`) != 2 {
		t.Errorf("want a line for each host of case 8 in\n%s", audit)
	}
}

// A route that is announced again is wanted again. Only withdrawn ones are ever forgotten.
func TestLedgerOverTime(t *testing.T) {
	d := newDesk(t)
	d.announce(7, "gobgp", "192.0.2.1", "192.0.2.2")
	d.announce(8, "gobgp", "192.0.2.1")
	d.withdraws("192.0.2.2/32", "case 8", "--case", "7")
	d.announce(7, "gobgp", "192.0.2.1")
	d.withdraws("", "case 7", "--case", "8")
	if err := withLedger(d.keyFile, func(l *ledger) error { return l.save(time.Now().AddDate(1, 0, 0)) }); err != nil {
		t.Fatal(err)
	}
	d.withdraws("192.0.2.1/32", "", "--all")
}

// No route is printed that is not remembered, and a file that cannot be read is not replaced.
func TestLedgerFails(t *testing.T) {
	d, other := newDesk(t), newDesk(t)
	other.announce(7, "gobgp", "192.0.2.1")
	foreign, err := os.ReadFile(filepath.Join(filepath.Dir(other.keyFile), ledgerName))
	if err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(filepath.Dir(d.keyFile), ledgerName)
	for text, want := range map[string]string{string(foreign): "another key file", string(foreign[:50]): "unexpected end", `{"routes":[{"host":"00"}]}`: "route 1 is damaged"} {
		if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
		out := d.announce(7, "gobgp", "192.0.2.2")
		if after, _ := os.ReadFile(path); out != "" || string(after) != text {
			t.Errorf("%s: printed %q, and left %s", text, out, after)
		}
		d.withdraws("", want, "--all")
	}
}

func TestAnnounceAtOnce(t *testing.T) {
	d := newDesk(t)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			host := netip.MustParsePrefix(fmt.Sprintf("192.0.2.%d/32", i))
			if err := announce(io.Discard, d.keyFile, gobgp, "7", []target{{prefix: host}}); err != nil {
				t.Error(err)
			}
		})
	}
	all.Wait()
	if out := d.must("routes", "withdraw", "--case", "7", "--output", "gobgp"); strings.Count(out, "\n") != 8 {
		t.Errorf("got %s, want 8 routes", out)
	}
}

// Whatever is read of a ledger, each route is one host, and withdrawing all keeps none.
func FuzzLedger(f *testing.F) {
	keys, err := pseudonym.NewKeys(strings.NewReader(strings.Repeat("secret", 20)), pseudonym.DefaultRealm, pseudonym.DefaultIPv6Prefix)
	if err != nil {
		f.Fatal(err)
	}
	lasting, err := keys.Lasting()
	if err != nil {
		f.Fatal(err)
	}
	empty := ledger{Keys: keys.Fingerprint(), keys: keys, lasting: lasting}
	seed := empty
	seed.announce(gobgp, "7", []target{{prefix: netip.MustParsePrefix("192.0.2.1/32")}, {prefix: netip.MustParsePrefix("2001:db8::/64")}}, time.Unix(1, 0).UTC())
	b, _ := json.Marshal(seed)
	f.Add(b)
	f.Fuzz(func(t *testing.T, b []byte) {
		l := empty
		if l.parse(b) != nil {
			return
		}
		free, kept := l.withdraw(gobgp, func(route) bool { return true }, time.Unix(2, 0))
		for _, p := range free {
			if len(kept) > 0 || p.Bits() != 32 && p.Bits() != 64 {
				t.Fatalf("%s: got %v, and %v are kept", b, p, kept)
			}
		}
	})
}
