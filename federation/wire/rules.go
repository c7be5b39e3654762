package wire

import (
	"fmt"
	"strconv"
	"strings"
)

// Rules replaces what one collector's configuration says of groups: which are
// harmless before anybody looks.
type Rules struct {
	Collector string `json:"-"` // in the key
	// Infrastructure has the network's own hosts: routers, name and time servers.
	Infrastructure []Host `json:"infrastructure,omitempty"`
	// Ports are those of services whose users are no botnet.
	Ports []Port `json:"ports,omitempty"`
	// FileSharing says that what looks like file sharing is harmless.
	FileSharing bool `json:"file_sharing,omitempty"`
	// Exempt has, by the name of a finding such as "spam", the hosts that it never accuses.
	Exempt map[string][]Host `json:"exempt,omitempty"`
	// Shared are those of [Close.Confirmed] that no feed could list without a doubt, such as the addresses of a CDN.
	Shared []Host `json:"shared,omitempty"`
}

// Message implements Control.
func (r Rules) Message() Message { return encode(RulesKey(r.Collector), r) }

// valid reports whether r is within its bounds. A later release may exempt from other findings.
func (r Rules) valid() bool {
	exempt := 0
	for kind, hosts := range r.Exempt {
		if exempt += len(hosts); CheckName(kind) != nil {
			return false
		}
	}
	return len(r.Infrastructure) <= MaxSeeds && len(r.Ports) <= MaxPorts && CheckName(r.Collector) == nil &&
		len(r.Exempt) <= maxKinds && exempt <= MaxSeeds && len(r.Shared) <= MaxShared
}

// maxKinds bounds the findings in Rules.Exempt.
const maxKinds = 64

// Empty reports whether there is no rule.
func (r Rules) Empty() bool {
	return len(r.Infrastructure)+len(r.Ports)+len(r.Exempt)+len(r.Shared) == 0 && !r.FileSharing
}

// Port is the port of a service, written as 179/tcp.
type Port struct {
	Number uint16
	Proto  uint8 // IP protocol number: 6 is TCP, 17 UDP
}

var protocols = map[string]uint8{"tcp": 6, "udp": 17}

// MarshalText implements [encoding.TextMarshaler].
func (p Port) MarshalText() ([]byte, error) {
	for name, proto := range protocols {
		if proto == p.Proto {
			return fmt.Appendf(nil, "%d/%s", p.Number, name), nil
		}
	}
	return nil, fmt.Errorf("port %d of IP protocol %d: want TCP or UDP", p.Number, p.Proto)
}

// UnmarshalText reads what MarshalText writes.
func (p *Port) UnmarshalText(text []byte) error {
	number, name, _ := strings.Cut(string(text), "/")
	n, err := strconv.ParseUint(number, 10, 16)
	proto, ok := protocols[name]
	if err != nil || n == 0 || !ok {
		return fmt.Errorf("want a port such as 179/tcp or 123/udp, got %q", text)
	}
	*p = Port{uint16(n), proto}
	return nil
}
