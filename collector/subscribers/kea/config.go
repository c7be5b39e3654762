package kea

import (
	"errors"
	"fmt"
	"slices"
)

// What can name a subscriber: the values of [Config.Name].
const (
	HWAddress = "hw-address"
	RemoteID  = "remote-id"
	CircuitID = "circuit-id"
)

// Config are the settings of the leases of a DHCP server: Kea or ISC dhcpd.
type Config struct {
	// Files lists Kea's lease files for IPv4 and IPv6, such as /var/lib/kea/kea-leases4.csv, or
	// those of ISC dhcpd, such as /var/lib/dhcp/dhcpd.leases. The files that the server's cleanup leaves
	// beside them are read too. Default: empty.
	Files []string `yaml:"files"`
	// Name chooses what names a subscriber: hw-address, remote-id, or circuit-id, which is the
	// Interface-Id in DHCPv6. The relay's two ids need `store-extended-info` in Kea. Choose one only if
	// it differs for every line of the network: many switches send their own address as remote-id,
	// and only a port number as circuit-id. Default: hw-address.
	Name string `yaml:"name"`
}

// DefaultConfig returns the defaults that Config documents.
func DefaultConfig() Config { return Config{Name: HWAddress} }

// Validate returns the first setting that cannot work, its key first. An empty name is the default.
func (c Config) Validate() error {
	for i, path := range c.Files {
		if path == "" {
			return errors.New("files: an empty path, want a lease file")
		}
		if slices.Contains(c.Files[:i], path) {
			return fmt.Errorf("files: %q is given twice", path)
		}
	}
	switch c.Name {
	case "", HWAddress, RemoteID, CircuitID:
		return nil
	}
	return fmt.Errorf("name: %q, want %s, %s or %s", c.Name, HWAddress, RemoteID, CircuitID)
}
