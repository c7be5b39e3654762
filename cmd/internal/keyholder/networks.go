package keyholder

import (
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/asn"
)

// networks knows whose network an address is in. The zero value knows nothing.
type networks struct{ database *asn.Database }

// openNetworks opens the database of --networks, none if its path is empty.
func openNetworks(path string) (networks, error) {
	if path == "" {
		return networks{}, nil
	}
	database, err := asn.Open(path)
	if err != nil {
		return networks{}, fmt.Errorf("--networks: %w", err)
	}
	return networks{database}, nil
}

// name fills in the hosts' networks.
func (n networks) name(hosts []revealedHost) error {
	if n.database == nil {
		return nil
	}
	for i := range hosts {
		system, err := n.database.Lookup(hosts[i].Address)
		if err != nil {
			return fmt.Errorf("--networks: %w", err)
		}
		hosts[i].Network = system.String()
	}
	return nil
}

// nameOutsideHosts fills in the networks of outside hosts from the configuration's database, unless
// --networks names one. CSV gets none, because scripts count its columns. A bad file is only a warning.
func (r *revealCall) nameOutsideHosts(hosts []revealedHost) {
	path := cli.Configured(r.cmd, cli.ASNDatabase)
	showsNetworks := r.output == cli.Table || r.output == cli.JSON
	if path == "" || r.database != "" || !showsNetworks {
		return
	}
	if err := nameOutsideHosts(path, hosts); err != nil {
		r.warnings = append(r.warnings, "asn_database: "+err.Error())
	}
}

func nameOutsideHosts(path string, hosts []revealedHost) error {
	database, err := asn.Open(path)
	if err != nil {
		return err
	}
	defer database.Close()
	for i := range hosts {
		h := &hosts[i]
		if h.Customer || !h.subscriber.IsZero() {
			continue
		}
		system, err := database.Lookup(h.Address)
		if err != nil {
			return err
		}
		h.Network = system.String()
	}
	return nil
}

// hasNetworks reports whether the list of some hosts has a column for their networks.
func (r *revealCall) hasNetworks(hosts []revealedHost) bool {
	isNamed := func(h revealedHost) bool { return h.Network != "" }
	return r.database != "" || slices.ContainsFunc(hosts, isNamed)
}
