package seeds

import (
	"context"
	"fmt"
	"net/netip"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
)

// Harmless says which groups of hosts are harmless before anybody looks. A group
// with a known bot in it is never one of them.
type Harmless struct {
	// Infrastructure lists the addresses and prefixes of your own routers, DNS servers, NTP servers
	// and similar hosts, at most 65536 hosts. A group is benign if its members are related only
	// through their traffic with these hosts. Default: empty.
	Infrastructure []config.Prefix `yaml:"infrastructure"`
	// Ports lists permitted services, such as 179/tcp or 123/udp. A group is benign if more than
	// half of its links use these ports. Default: empty.
	Ports []wire.Port `yaml:"ports"`
	// FileSharing treats groups that look like file sharing as benign. This also hides a botnet
	// whose bots share files. Default: false.
	FileSharing bool `yaml:"file_sharing"`
	// Exempt lists addresses, prefixes and subscribers that are never flagged for a given kind of
	// finding, such as scan, spam or c2. For example, {spam: [192.0.2.25]} prevents a false positive
	// for a mail relay. A prefix can have any size. A subscriber is written as
	// `subscriber:alice@example.net`. Default: empty.
	Exempt Exempt `yaml:"exempt"`
}

// Validate reports a field out of its range. Hosts are told apart by so many bits
// of an IPv6 address.
func (h Harmless) Validate(ipv6Prefix int) error {
	hosts := 0
	for _, p := range h.Infrastructure {
		if hosts += 1 << min(hostBits(p.Prefix, ipv6Prefix), 30); hosts > wire.MaxSeeds {
			return fmt.Errorf("infrastructure: more than %d hosts after adding %v", wire.MaxSeeds, p.Prefix)
		}
	}
	if len(h.Ports) > wire.MaxPorts {
		return fmt.Errorf("ports: %d, want at most %d", len(h.Ports), wire.MaxPorts)
	}
	return h.Exempt.checkNames()
}

// Publish makes h the rules of a collector, named by p, unless they are already. Exempt hosts
// are named by the permuter of the former generation too, if there is one. Subscribers need
// [Known.UseRules].
func (h Harmless) Publish(ctx context.Context, log publish.Log, collector string, p *pseudonym.Permuter, former ...*pseudonym.Permuter) error {
	return h.publish(ctx, log, collector, nil, p, former)
}

// publish is Publish with [wire.Rules.Shared].
func (h Harmless) publish(ctx context.Context, log publish.Log, collector string, shared []wire.Host, p *pseudonym.Permuter, former []*pseudonym.Permuter) error {
	m := wire.Rules{
		Collector: collector, Infrastructure: hostsOf(h.Infrastructure, p), Ports: h.Ports, FileSharing: h.FileSharing,
		Exempt: h.Exempt.hosts(append([]*pseudonym.Permuter{p}, former...)), Shared: shared,
	}.Message()
	if err := wire.Check(m); err != nil {
		return err
	}
	return tell(ctx, log, m)
}

// hostBits returns how many bits tell the hosts of a prefix apart.
func hostBits(p netip.Prefix, ipv6Prefix int) int {
	if p.Addr().Is4() {
		return 32 - p.Bits()
	}
	return max(0, ipv6Prefix-p.Bits())
}

// appendHosts appends an address of each host in a prefix.
func appendHosts(addrs []netip.Addr, p netip.Prefix, ipv6Prefix int) []netip.Addr {
	beyond := 0 // bits behind those that tell hosts apart
	if !p.Addr().Is4() {
		beyond = 128 - max(ipv6Prefix, p.Bits())
	}
	for i := range 1 << hostBits(p, ipv6Prefix) {
		a := p.Addr().As16()
		for at, bits := 15-beyond/8, i<<(beyond%8); bits > 0; at, bits = at-1, bits>>8 {
			a[at] |= byte(bits)
		}
		addrs = append(addrs, netip.AddrFrom16(a).Unmap())
	}
	return addrs
}
