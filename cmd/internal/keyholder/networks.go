package keyholder

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/oschwald/maxminddb-golang/v2"
)

// networks knows whose network an address is in: a database of autonomous systems or
// providers in MaxMind's format. The zero value knows nothing.
type networks struct{ *maxminddb.Reader }

// openNetworks opens the database at a path, none if it is empty.
func openNetworks(path string) (n networks, err error) {
	if path != "" {
		if n.Reader, err = maxminddb.Open(path); err != nil {
			err = fmt.Errorf("--networks %s: %w", path, err)
		}
	}
	return n, err
}

// name fills in the hosts' networks.
func (n networks) name(hosts []revealedHost) error {
	if n.Reader == nil {
		return nil
	}
	for i := range hosts {
		if !hosts[i].Address.IsValid() { // a subscriber that is offline
			continue
		}
		var r struct {
			Provider     string `maxminddb:"isp"`
			Organisation string `maxminddb:"autonomous_system_organization"`
			Number       uint32 `maxminddb:"autonomous_system_number"`
		}
		if err := n.Lookup(hosts[i].Address).Decode(&r); err != nil {
			return fmt.Errorf("--networks: %w", err)
		}
		hosts[i].Network = cmp.Or(r.Provider, r.Organisation)
		if r.Number > 0 {
			hosts[i].Network = strings.TrimSpace(fmt.Sprintf("AS%d %s", r.Number, hosts[i].Network))
		}
	}
	return nil
}
