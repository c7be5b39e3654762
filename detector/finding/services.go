package finding

import (
	"cmp"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Service is what a pair of hosts uses: an IP protocol, and the port of the called one.
type Service struct {
	Proto uint8 // 6 is TCP, 17 UDP
	Port  uint16
}

// IANA's protocol numbers.
const (
	ICMP  = 1
	TCP   = 6
	UDP   = 17
	ICMP6 = 58
)

const userPort = 1024 // the first that anybody may listen on (RFC 6335 §6)

var (
	// shares are the ports that programs for file sharing listen on unless they are told
	// otherwise: Direct Connect, FastTrack, eDonkey, Gnutella, BitTorrent, Transmission.
	shares = []uint16{411, 412, 1214, 4662, 4672, 6346, 6347, 6881, 6882, 6883, 6884, 6885, 6886, 6887, 6888, 6889, 51413}
	// programs are other ports from 1024 on that much used programs have in IANA's
	// register: OpenVPN, SQL Server, L2TP, PPTP, SSDP, MySQL, remote desktops, STUN, IPsec
	// through NAT, VXLAN, SIP, iperf, XMPP, push messages, mDNS, LLMNR, VNC, MQTT, HTTPS, WireGuard.
	programs = []uint16{1194, 1433, 1701, 1723, 1883, 1900, 3306, 3389, 3478, 4500, 4789, 5060, 5061, 5201, 5222, 5223, 5228, 5353, 5355, 5900, 8443, 8883, 51820}
	// swarmPorts are those of BitTorrent's trackers, Xbox Live, IPFS, Windows' Delivery Optimization, Bitcoin,
	// Tor, Litecoin, ZeroTier, Monero, Syncthing and its relays, Steam, Ethereum and Tailscale.
	swarmPorts = []uint16{2710, 3074, 4001, 6969, 7680, 8333, 9001, 9333, 9993, 18080, 22000, 22067, 27015, 30303, 41641}
	// common are the system ports that customers connect to across the Internet. Telnet is not among
	// them: Mirai's C2 has its port.
	common = []uint16{20, 21, 22, 25, 37, 43, 53, 80, 110, 113, 119, 143, 179, 389, 443, 445, 465, 554, 563, 587, 636, 853, 873, 990, 993, 995}
	// apps keep a connection open: Battle.net, Spotify, AIM, XMPP servers, TURN, TeamViewer, IRC over
	// TLS, Minecraft and Plex.
	apps = []uint16{1119, 3724, 4070, 5190, 5269, 5349, 5938, 6697, 25565, 32400}
)

// Ordinary reports whether everybody uses the service: names, time, web, mail, and what
// else has a port of the system's; or whether it has no ports, as tunnels and what routers
// tell each other.
func (s Service) Ordinary() bool {
	if s.Proto != TCP && s.Proto != UDP && (s.Proto != 0 || s.Port == 0) { // 0 with a port: nobody told the protocol
		return true
	}
	return s.Port != 0 && s.Port < userPort && !s.sharing() || flow.IsWebPort(s.Port)
}

// Unusual reports whether no widely used program has the port.
func (s Service) Unusual() bool {
	traceroute := s.Proto == UDP && s.Port >= 33434 && s.Port <= 33534
	return s.Port >= userPort && !traceroute && !s.Ordinary() && !s.sharing() && !slices.Contains(programs, s.Port)
}

// Uncommon reports whether customers rarely connect to a TCP port across the Internet. Unlike
// [Service.Unusual], it also holds for most system ports.
func (s Service) Uncommon() bool {
	if s.Port < userPort {
		return !slices.Contains(common, s.Port)
	}
	return s.Unusual() && !slices.Contains(apps, s.Port)
}

// Swarm reports whether the port is the default of a program that connects to many strangers, of whom
// many are gone: file sharing, and the programs of swarmPorts.
func (s Service) Swarm() bool { return s.sharing() || slices.Contains(swarmPorts, s.Port) }

// IsProgram reports whether the port is that of a widely used program, but not of a service that everybody uses.
func (s Service) IsProgram() bool { return !s.Ordinary() && s.Port != 0 && (!s.Unusual() || s.Swarm()) }

// IsRelayed reports whether servers of the service are clients of each other, as those of mail, DNS and NTP are.
func (s Service) IsRelayed() bool {
	return graph.IsSMTP(s.Port) || s.Layer() == graph.Names || s.Layer() == graph.Time
}

// Layer returns what the service is for.
func (s Service) Layer() graph.Layer { return graph.LayerOf(s.Proto, s.Port) }

// Compare orders services by port, then by protocol.
func (s Service) Compare(t Service) int {
	return cmp.Or(cmp.Compare(s.Port, t.Port), cmp.Compare(s.Proto, t.Proto))
}

// Login reports whether the service lets in whoever knows a password.
func (s Service) Login() bool { return s.Proto == TCP && flow.IsLoginPort(s.Port) }

func (s Service) sharing() bool { return slices.Contains(shares, s.Port) }

// String returns the service as people write it: TCP 443.
func (s Service) String() string {
	name, ok := map[uint8]string{ICMP: "ICMP", TCP: "TCP", UDP: "UDP", ICMP6: "ICMPv6"}[s.Proto]
	if !ok {
		name = "IP protocol " + strconv.Itoa(int(s.Proto))
	}
	switch {
	case s.Port == 0:
		return name
	case s.Proto == 0:
		name = "port"
	}
	return name + " " + strconv.Itoa(int(s.Port))
}
