package keyholder

import (
	"bytes"
	"io"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"
)

// Whose address it is stands in databases of autonomous systems and of providers, which
// MaxMind's own writer makes here.
func TestNetworks(t *testing.T) {
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "GeoIP2-ISP", IncludeReservedNetworks: true})
	if err != nil {
		t.Fatal(err)
	}
	for prefix, value := range map[string]mmdbtype.Map{
		"192.0.2.0/24":    {"autonomous_system_number": mmdbtype.Uint32(64500), "autonomous_system_organization": mmdbtype.String("EXAMPLE-AS")},
		"198.51.100.0/24": {"autonomous_system_number": mmdbtype.Uint32(64501), "autonomous_system_organization": mmdbtype.String("OTHER-AS"), "isp": mmdbtype.String("Example ISP")},
		"2001:db8::/32":   {"isp": mmdbtype.String("Example IPv6")},
	} {
		_, network, err := net.ParseCIDR(prefix)
		if err == nil {
			err = tree.Insert(network, value)
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	var b bytes.Buffer
	if _, err := tree.WriteTo(&b); err != nil {
		t.Fatal(err)
	}
	path := filepath.Join(t.TempDir(), "isp.mmdb")
	if err := os.WriteFile(path, b.Bytes(), 0o600); err != nil {
		t.Fatal(err)
	}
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
