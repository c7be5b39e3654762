package radius

import (
	"net/netip"

	"layeh.com/radius"
)

// maxRouters bounds the NAS-Identifiers that are remembered.
const maxRouters = 1 << 14

// routers says which NAS a request is about. A NAS may name itself by address, by identifier or by
// both, and not the same way in Accounting-On as in its sessions. The zero value is ready for use.
type routers struct {
	byIdentifier map[string]string // the NAS of the sessions with an identifier; "" if several share it
}

// ofSession returns the NAS of a session's record.
func (r *routers) ofSession(attributes radius.Attributes, source netip.Addr) string {
	addresses := nasAddresses(attributes)
	identifier := text(attributes.Get(typeNASIdentifier))
	switch {
	case len(addresses) > 0:
		r.remember(identifier, addresses[0])
		return addresses[0]
	case identifier != "":
		return identifier
	}
	return lastResort(source)
}

// ofRestart returns each NAS that the sessions of a restarted router may have.
func (r *routers) ofRestart(attributes radius.Attributes, source netip.Addr) []string {
	addresses := nasAddresses(attributes)
	identifier := text(attributes.Get(typeNASIdentifier))
	if identifier == "" && len(addresses) == 0 {
		return []string{lastResort(source)}
	}
	if known := r.byIdentifier[identifier]; known != "" && len(addresses) == 0 {
		addresses = []string{known}
	}
	if identifier == "" || len(addresses) > 0 && addresses[0] == identifier {
		return addresses
	}
	return append(addresses, identifier)
}

func (r *routers) remember(identifier, nas string) {
	if r.byIdentifier == nil {
		r.byIdentifier = map[string]string{}
	}
	known, seen := r.byIdentifier[identifier]
	switch {
	case seen && known != nas:
		r.byIdentifier[identifier] = ""
	case !seen && len(r.byIdentifier) < maxRouters:
		r.byIdentifier[identifier] = nas
	}
}

// nasAddresses returns NAS-IP-Address and NAS-IPv6-Address, unless they are such as 0.0.0.0 or
// 127.0.0.1, which many routers may have.
func nasAddresses(attributes radius.Attributes) []string {
	var addresses []string
	if a := address(attributes.Get(typeNASIPAddress), 4); isAssigned(a) {
		addresses = append(addresses, a.String())
	}
	if a := address(attributes.Get(typeNASIPv6Address), 16); isAssigned(a) {
		addresses = append(addresses, a.String())
	}
	return addresses
}

// lastResort names a NAS by the source of its packet, which may be a proxy for many.
func lastResort(source netip.Addr) string {
	if !source.IsValid() {
		return ""
	}
	return source.String()
}
