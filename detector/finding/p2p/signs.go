package p2p

import (
	"github.com/flowhound/flowhound/detector/finding"
)

// SameServers is the ID of the sign of a group that has servers of ordinary services among its hosts.
const SameServers = "same-servers"

// Indicators that groups by shared peers have too.
var (
	LittleData = finding.Indicator{
		ID: "little-data", Topic: finding.AboutContent, Points: 1, Looks: finding.Control, Always: "the hosts exchange little data",
		Holds: control, Text: sayLittle,
	}
	// CommonUse is for the clients of pools of servers on high ports. Chance knows these pools only by
	// [graph.LayerOf], and takes the clients of others for a group. Its contacts are then with each
	// other because it is the network.
	CommonUse = finding.Indicator{
		ID: "common-use", Topic: finding.AboutCompany, Points: -1, Looks: finding.Ordinary, Always: "the group includes a large share of all customers",
		Holds: common,
		Text: func(f *finding.Facts) string {
			return finding.Part(*f.Customers, f.AllCustomers) + " of all customers are in the group, which suggests a popular service"
		},
	}
	UnusualPort = finding.Indicator{
		ID: "unusual-port", Topic: finding.AboutService, Points: 1, Always: "most links use one unusual port",
		Holds: func(f *finding.Facts) bool {
			return f.Most(f.Main) && f.Service.Unusual() && !f.Service.Swarm() && f.HasTransfers() != finding.AnswerYes && !common(f)
		},
		Text: func(f *finding.Facts) string {
			return finding.Part(f.Main, f.Pairs) + " of the links use one unusual port, " + f.Service.String()
		},
	}
)

// sharedList is also the sign by which readers of a case tell its servers from its clients.
var sharedList = finding.Indicator{
	ID: SameServers, Topic: finding.AboutCompany, Points: 1, Always: "the hosts connect to nearly the same servers",
	Hint: true, Holds: sameServers, Text: sayServers,
}

var indicators = []finding.Indicator{
	knownBots(), unlessPool(finding.ClientsScan), unlessPool(finding.ClientsSpam),
	ifOverlay(LittleData), ifOverlay(UnusualPort),
	{
		ID: "closed-group", Topic: finding.AboutCompany, Points: 1, Always: "the hosts talk mostly to each other",
		Holds: func(f *finding.Facts) bool { return isOverlay(f) && closed(f) },
		Text: func(f *finding.Facts) string {
			return "the hosts talk mostly to each other: " + finding.Part(f.Inside, f.Talks) + " of their contacts, excluding common services such as web and mail"
		},
	},
	unlessPool(sharedList), inPool(sharedList),
	unlessUploadPool(finding.MostShareFiles), unlessUploadPool(finding.SomeShareFiles),
	finding.SharingPorts, finding.Chance, CommonUse,
	localDiscovery, ServerPool, fullMesh,
	{
		ID: "ordinary-use", Topic: finding.AboutService, Points: -1, Always: "most links use common services",
		Holds: func(f *finding.Facts) bool { return f.Most(f.Ordinary) && !sameServers(f) },
		Text: func(f *finding.Facts) string {
			return finding.Part(f.Ordinary, f.Pairs) + " of the links use common services such as DNS, NTP, web and mail"
		},
	},
}

// knownBots is [finding.KnownBots], but not for the clients of a pool, or for one or two other clients or hosts
// of a LAN: an infected household has smart plugs and printers like any other. Nor for less than a tenth of a
// swarm: feeds list file sharers and nodes of the DHT.
func knownBots() finding.Indicator {
	const swarmOneIn = 10
	i := finding.KnownBots
	i.Holds = func(f *finding.Facts) bool {
		if f.Accusing() == 0 || (f.Shares() || common(f)) && swarmOneIn*f.Seeds < f.Hosts {
			return false
		}
		if IsPool(f) {
			return HasListedServer(f)
		}
		if f.Seeds >= severalBots {
			return true
		}
		if f.ClientServer {
			return HasListedServer(f)
		}
		return !isLocalDiscovery(f)
	}
	return i
}

// oneBreath is what a host may send before it hears an answer, TCP's initial window (RFC
// 6928 §2). Commands and lists of peers fit into it, content does not.
const oneBreath = finding.SmallFlow

// peers reports whether the hosts talk with each other on services that not everybody
// uses.
func peers(f *finding.Facts) bool {
	return f.Pairs > 0 && !f.Most(f.Ordinary) && !common(f) && (f.Service.Port != 0 || !f.Most(f.Main)) // 0: nobody told the ports
}

// common reports whether a group has a fifth of all customers, and these are many.
func common(f *finding.Facts) bool {
	const crowd, crowdOneIn = 1000, 5
	return f.Customers != nil && f.AllCustomers > 0 && *f.Customers >= max(crowd, f.AllCustomers/crowdOneIn)
}

// control reports whether that looks like control traffic.
func control(f *finding.Facts) bool {
	return peers(f) && little(f) && !f.Shares()
}

// little reports whether the flows of most pairs are small. A sampled pair is seen only by a packet that
// counts many times, so one small packet is allowed for. Its flows are cut short, so all of them
// together must be small too.
func little(f *finding.Facts) bool {
	const megabyte = 1e6
	if f.Rate == 0 {
		return f.FlowVolume().AtMost(oneBreath) == finding.AnswerYes
	}
	sample := finding.SmallPacket * f.Rate.N()
	hasSmallFlows := f.FlowVolume().AtMost(oneBreath+sample) == finding.AnswerYes
	return hasSmallFlows && f.PairVolume().AtMost(megabyte+sample) != finding.AnswerNo
}

// closed reports whether the hosts talk on such services mainly with each other. Who
// shares files, or takes part in a public network, knows many strangers.
func closed(f *finding.Facts) bool { return peers(f) && f.Talks > 0 && 2*f.Inside >= f.Talks }

// sameServers reports whether hosts call nearly the same servers of ordinary services, as
// one program on all of them does. People share only some popular ones.
func sameServers(f *finding.Facts) bool {
	return f.Most(f.Ordinary) && f.Clients > 0
}
