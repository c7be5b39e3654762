package asn

import (
	"bytes"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"github.com/flowhound/flowhound/cmd/internal/desk/asn/asntest"
)

type text = mmdbtype.String

var oneSystem = asntest.Records{"192.0.2.0/24": asntest.GeoLite(64500, "Example")}

func open(t *testing.T, path string) *Database {
	t.Helper()
	d, err := Open(path)
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(d.Close)
	return d
}

func TestLookup(t *testing.T) {
	d := open(t, asntest.Write(t, 6, asntest.Records{
		"192.0.2.0/28":  asntest.GeoLite(4_200_000_000, "GeoLite"),
		"192.0.2.16/28": {"autonomous_system_number": mmdbtype.Uint32(64501), "autonomous_system_organization": text("Carrier"), "isp": text("Reseller")},
		"192.0.2.32/28": {"asn": text("AS64502"), "name": text("IPinfo ASN"), "domain": text("example.net")},
		"192.0.2.48/28": {"asn": text("AS64503"), "as_name": text("IPinfo Lite"), "country": text("Norway")},
		"192.0.2.64/28": {"asn": mmdbtype.Uint32(64504), "name": mmdbtype.Map{"en": text("Other")}},
		"192.0.2.80/28": {"name": text("Oslo")},
		"2001:db8::/32": asntest.GeoLite(64505, "Six"),
	}))
	f := func(address, want string) {
		t.Helper()
		a, _ := netip.ParseAddr(address)
		if got, err := d.Lookup(a); err != nil || got.String() != want {
			t.Errorf("%q: got %q, %v, want %q", address, got, err, want)
		}
	}
	f("192.0.2.1", "AS4200000000 GeoLite")
	f("192.0.2.17", "AS64501 Reseller")
	f("192.0.2.33", "AS64502 IPinfo ASN")
	f("192.0.2.49", "AS64503 IPinfo Lite")
	f("192.0.2.65", "AS64504")
	f("192.0.2.81", "")
	f("2001:db8:1::", "AS64505 Six")
	f("203.0.113.1", "")
	f("", "")

	d = open(t, asntest.Write(t, 4, oneSystem))
	f("::ffff:192.0.2.1", "AS64500 Example")
	f("2001:db8:1::", "")
}

func TestCheck(t *testing.T) {
	path := asntest.Write(t, 6, oneSystem)
	if err := Check(path); err != nil {
		t.Fatal(err)
	}
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	f := func(path, want string) {
		t.Helper()
		if err := Check(path); err == nil || !strings.Contains(err.Error(), path) || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want the path and %q", err, want)
		}
	}
	f(filepath.Join(t.TempDir(), "missing"), "no such file")
	f(t.TempDir(), "not a regular file")
	f(asntest.Write(t, 6, asntest.Records{"192.0.2.0/24": {"city": text("Oslo")}}), "has no autonomous systems")

	badTree := bytes.Clone(whole)
	copy(badTree, bytes.Repeat([]byte{0xff}, 8))
	badRecord := bytes.Clone(whole)
	badRecord[bytes.Index(whole, []byte("Example"))-1] = 0 // the type and size of the string
	for _, content := range [][]byte{nil, []byte("<html>"), whole[:len(whole)/2], badTree, badRecord} {
		if err := os.WriteFile(path, content, 0o600); err != nil {
			t.Fatal(err)
		}
		f(path, "damaged")
	}
}

// An update with cp truncates the file under a reader.
func TestTruncatedWhileOpen(t *testing.T) {
	path := asntest.Write(t, 6, oneSystem)
	d := open(t, path)
	if err := os.Truncate(path, 0); err != nil {
		t.Skip("this system does not truncate a mapped file:", err)
	}
	if got, err := d.Lookup(netip.MustParseAddr("192.0.2.1")); err == nil || !strings.Contains(err.Error(), "truncated") {
		t.Errorf("got %q, %v, want an error about the truncation", got, err)
	}
}
