package keyholder

import (
	"io"
	"os"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter/mmdbtype"

	"github.com/flowhound/flowhound/cmd/internal/desk/asn/asntest"
)

// Whose address it is stands in databases of autonomous systems and of providers, which
// MaxMind's own writer makes here.
func TestNetworks(t *testing.T) {
	path := asntest.Write(t, 6, asntest.Records{
		"192.0.2.0/24":    asntest.GeoLite(64500, "EXAMPLE-AS"),
		"198.51.100.0/24": {"autonomous_system_number": mmdbtype.Uint32(64501), "autonomous_system_organization": mmdbtype.String("OTHER-AS"), "isp": mmdbtype.String("Example ISP")},
		"2001:db8::/32":   {"isp": mmdbtype.String("Example IPv6")},
	})
	keyFile, name := newKeys(t)
	reveal := func(address string) (string, error) {
		cmd, out := NewRevealCommand(), new(strings.Builder)
		cmd.SetOut(out)
		cmd.SetErr(io.Discard)
		cmd.SetArgs([]string{name(address), "--key", keyFile, "--case", "7", "--reason", "test", "--networks", path, "--output", "csv"})
		err := cmd.Execute()
		return out.String(), err
	}
	for address, want := range map[string]string{
		"192.0.2.7": "AS64500 EXAMPLE-AS", "198.51.100.1": "AS64501 Example ISP", "2001:db8:1:2::": "Example IPv6", "203.0.113.1": "",
	} {
		if got, err := reveal(address); err != nil || !strings.HasPrefix(got, "address,pseudonym,since,until,network,last_contact,first_contact,own_port,") ||
			!strings.Contains(got, "\r\n"+address) || !strings.HasSuffix(got, ","+want+",,,,,,,,,,,,\r\n") {
			t.Errorf("%s: got %q, %v, want %q", address, got, err, want)
		}
	}
	if err := os.WriteFile(path, []byte("no database"), 0o600); err != nil {
		t.Fatal(err)
	}
	if got, err := reveal("192.0.2.7"); err == nil || !strings.Contains(err.Error(), path) || strings.Contains(got, "192") {
		t.Errorf("a text as a database: got %q, %v", got, err)
	}
}
