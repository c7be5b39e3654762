package testbench

import (
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/campaigns"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// unlistedServer is the C2 server of the demonstration that no feed lists.
var unlistedServer = netip.MustParseAddrPort("203.0.113.66:5976")

// Of the customers that use it, campaignScanners also scan.
const campaignBots, campaignScanners = 30, 8

// quietBot is the label of the others.
const quietBot = "quiet"

// playCampaign infects the subscribers before the single bots with a botnet that has one C2 server. It returns
// the records that they send, and adds them to the bots. A network that has few subscribers, or knows none
// as its customers, gets no such botnet.
func playCampaign(c DemoConfig, n *traffic.Network, bots map[netip.Addr]string) (records []flow.Record) {
	const subscribersPerBot = 10
	if c.NoPrefixes || !n.Subscriber(subscribersPerBot*campaignBots) {
		return nil
	}
	var infected []netip.Addr
	for _, h := range (traffic.Edge{Scanning: len(bots) + campaignBots}).ScanningCustomers(n) {
		if _, isSingle := bots[n.Addr(h)]; !isSingle {
			infected = append(infected, n.Addr(h))
		}
	}
	for i, a := range infected {
		bots[a] = quietBot
		if i < campaignScanners {
			bots[a] = "scan"
		}
	}
	campaigns.Plant(infected, campaignScanners, unlistedServer, func(r *flow.Record) { records = append(records, *r) })
	return records
}

// UnlistedServer is what became of the C2 server that no feed lists.
type UnlistedServer struct {
	Server netip.AddrPort `json:"server"`
	// Case is the number of its case, 0 if it was not found. Says is that case's sentence.
	Case uint32 `json:"case"`
	Says string `json:"says"`
	// Move is nil unless the caller has added that of [RunMove].
	Move *Move `json:"move,omitempty"`
}

// judgeCampaign looks for the case of the unlisted server.
func judgeCampaign(a *Appliance) *UnlistedServer {
	u := &UnlistedServer{Server: unlistedServer}
	name := a.pseudonym(unlistedServer.Addr())
	isServer := func(m cases.Member) bool { return m.Host.Pseudonym.Text(m.Generation) == name }
	for _, x := range a.Found() {
		if x.Kind == shared.Servers && slices.ContainsFunc(x.Members, isServer) {
			u.Case = x.Number
			u.Says = x.Summary.Says
		}
	}
	return u
}
