package flow

// AmplifierName returns the name of a UDP service that is abused for reflection attacks, and "" for any
// other port.
func AmplifierName(port uint16) string {
	switch port {
	case 53:
		return "DNS"
	case 123:
		return "NTP"
	case 389:
		return "CLDAP"
	case 1900:
		return "SSDP"
	case 11211:
		return "memcached"
	}
	return ""
}

// highestService is above the ports of nearly all services that are abused for reflection.
const highestService = 12_000

// IsReflectorPort reports whether UDP from a port may be the replies of an open service to forged requests.
func IsReflectorPort(port uint16) bool {
	switch port {
	case 17185, 20800, 27015, 30120, 30718, 32414, 33848, 37810: // VxWorks, three games, Lantronix, Plex, Jenkins, Dahua
		return true
	}
	return port < highestService
}
