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
