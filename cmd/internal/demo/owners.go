package demo

import (
	"bytes"
	"net"
	"os"

	"github.com/maxmind/mmdbwriter"
	"github.com/maxmind/mmdbwriter/mmdbtype"
)

// owners are the networks of the story's servers, with addresses and AS numbers for documentation
// (RFC 5737, RFC 5398).
var owners = []struct {
	prefix string
	asn    uint32
	name   string
}{
	{"192.0.2.64/27", 64511, "Example Research"},
	{"192.0.2.96/27", 64496, "Example Camera Cloud"},
	{"203.0.113.0/27", 64502, "Example Transit"},
	{"203.0.113.32/27", 64500, "Example Hosting"},
	{"203.0.113.64/27", 64509, "Example Colo"},
	{"203.0.113.160/27", 64507, "Example Cloud"},
	{"203.0.113.192/27", 64505, "Example VPS"},
}

// writeOwners is the step "owners FILE". It writes a database in the layout of GeoLite2-ASN.
func writeOwners(words []string) error {
	tree, err := mmdbwriter.New(mmdbwriter.Options{DatabaseType: "Demo", IPVersion: 4, IncludeReservedNetworks: true})
	if err != nil {
		return err
	}
	for _, o := range owners {
		_, network, err := net.ParseCIDR(o.prefix)
		if err != nil {
			return err
		}
		record := mmdbtype.Map{
			"autonomous_system_number":       mmdbtype.Uint32(o.asn),
			"autonomous_system_organization": mmdbtype.String(o.name),
		}
		if err := tree.Insert(network, record); err != nil {
			return err
		}
	}
	var database bytes.Buffer
	if _, err := tree.WriteTo(&database); err != nil {
		return err
	}
	return os.WriteFile(words[0], database.Bytes(), 0o600)
}
