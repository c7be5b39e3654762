package truth

import "net/netip"

// Capture is the flow file of a real network.
type Capture struct {
	Name      string
	File      string // below the folder of real traffic
	Customers []netip.Prefix
	Bots      []netip.Addr
}

// The real networks. The ISP and the LAN are model-labelled, and the campus has the labels of CTU-13.
var (
	ISP = Capture{
		Name:      "ISP",
		File:      "networks/ugr16-isp-open.csv.xz",
		Customers: []netip.Prefix{netip.MustParsePrefix("42.219.144.0/20")},
		Bots:      []netip.Addr{netip.MustParseAddr("42.219.159.95")}, // a worm on TCP 445
	}
	LAN = Capture{
		Name:      "LAN",
		File:      "networks/residence-lan-2009-12-11.csv.xz",
		Customers: []netip.Prefix{netip.MustParsePrefix("10.0.0.0/8"), netip.MustParsePrefix("192.168.0.0/16")},
	}
	Campus = Capture{
		Name:      "campus",
		File:      "real/ctu13-11.binetflow.gz",
		Customers: []netip.Prefix{netip.MustParsePrefix("147.32.0.0/16")},
		Bots: []netip.Addr{ // Rbot
			netip.MustParseAddr("147.32.84.165"), netip.MustParseAddr("147.32.84.191"), netip.MustParseAddr("147.32.84.192"),
		},
	}
)
