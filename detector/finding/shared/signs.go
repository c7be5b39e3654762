package shared

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/group"
)

// of returns what is known of a group's customers. A case that another kind left has nothing.
func of(f *finding.Facts) *group.Shared {
	if f.Shared == nil {
		return new(group.Shared)
	}
	return f.Shared
}

// Little data and an unusual port have one topic: any P2P program with a fixed port has both.
var indicators = []finding.Indicator{
	{
		ID: "known-bots", Topic: finding.AboutKnown, Always: finding.KnownBots.Always,
		Holds: func(f *finding.Facts) bool { return of(f).Seeds > 0 && !isExplained(f) },
		Weigh: func(f *finding.Facts) int {
			if of(f).Seeds < severalSeeds || f.Most(f.Ordinary) {
				return 1
			}
			return 2
		},
		Text: func(f *finding.Facts) string {
			return finding.English.Sprintf("more known bots than expected by chance: %d %s", of(f).Seeds, of(f).Known)
		},
	},
	{
		ID: p2p.UnusualPort.ID, Topic: finding.AboutService, Points: 1, Always: p2p.UnusualPort.Always, Text: p2p.UnusualPort.Text,
		Holds: func(f *finding.Facts) bool {
			return p2p.UnusualPort.Holds(f) && p2p.LittleData.Holds(f) && !benign(f)
		},
	},
	{
		ID: p2p.LittleData.ID, Topic: finding.AboutService, Points: 1, Hint: true, Looks: finding.Control, Always: p2p.LittleData.Always,
		Holds: func(f *finding.Facts) bool { return p2p.LittleData.Holds(f) && !benign(f) },
		Text: func(f *finding.Facts) string {
			return finding.English.Sprintf("the customers exchange little data, with %d peers each%s", of(f).Partners, finding.IfSampled(f.Rate))
		},
	},
	{
		ID: "bulk-transfers", Topic: finding.AboutContent, Points: -1, Looks: finding.Sharing, Always: "the customers transfer a lot of data",
		Holds: mayShareFiles,
		Text: func(f *finding.Facts) string {
			return finding.English.Sprintf("bulk transfers suggest file sharing, games or VoIP: of %d customers, %d exchange mostly bulk data with the group's peers, and %d make several bulk transfers a day",
				of(f).Customers, of(f).Bulk, of(f).Movers)
		},
	},
	{
		ID: "known-program", Topic: finding.AboutService, Points: -1, Always: "the links use the port of a known program",
		Holds: knownProgram,
		Text: func(f *finding.Facts) string {
			if f.Most(f.Main) {
				return finding.Part(f.Main, f.Pairs) + " of the links use " + f.Service.String() + ", the port of a known program"
			}
			return finding.Part(f.Sharing, f.Pairs) + " of the links use file-sharing ports"
		},
	},
	p2p.CommonUse,
	{
		ID: p2p.ServerPool.ID, Topic: p2p.ServerPool.Topic, Always: p2p.ServerPool.Always,
		Holds: func(f *finding.Facts) bool { return p2p.IsPool(f) && !mayShareFiles(f) },
	},
}

const (
	// severalSeeds is the least number of known bots that convict the other customers of their group.
	severalSeeds = 3
	// seedsOneIn is their least share of the customers: one in so many.
	seedsOneIn = 100
)

// isP2P reports whether customers may be more than the clients of a pool, before their facts are known.
func isP2P(s *group.Shared) bool { return !p2p.IsSmallPool(finding.SidesOf(s)) }

// movesData reports whether a group is there to move data: a third of its customers do so with its peers,
// or a third more than usual with anybody, as the users of a DHT do. Some owners of bots share files too.
func movesData(s *group.Shared) bool {
	const moversOneIn = 3
	all := float64(s.Customers)
	return s.Bulk > 0 && moversOneIn*s.Bulk >= s.Customers || s.Movers > 0 && float64(s.Movers) >= all*(s.UsualMovers+(1-s.UsualMovers)/moversOneIn)
}

// mayShareFiles reports whether a group moves data in another way than by uploads to a pool. Those may be a
// proxy's or a camera's, so they speak neither for the group nor against it.
func mayShareFiles(f *finding.Facts) bool { return movesData(of(f)) && !p2p.IsUploadPool(f) }

// knownProgram reports whether the ports tell the program. A quarter of BitTorrent's nodes keep a default port.
func knownProgram(f *finding.Facts) bool {
	return f.Most(f.Main) && f.Service.IsProgram() || f.Sharing > 0 && 8*f.Sharing >= f.Pairs
}

// benign reports whether something explains a group without a botnet. Known bots then mean nothing: an
// infected household plays and shares files like any other, and feeds list nodes of the DHT.
func benign(f *finding.Facts) bool { return isProgram(f) || p2p.IsPool(f) }

// isProgram reports whether the customers run a known, popular or data-heavy program.
func isProgram(f *finding.Facts) bool {
	return movesData(of(f)) || knownProgram(f) || p2p.CommonUse.Holds(f)
}

// isExplained is [benign], except that known bots do count in a pool with a listed server.
func isExplained(f *finding.Facts) bool {
	return isProgram(f) || p2p.IsPool(f) && !p2p.HasListedServer(f)
}

// convicts implements [finding.Kind.Convicts]. It takes several known bots, one for each 100 customers.
// Malware infects one model of device, whose owners also share its maker's servers. So web servers convict
// nobody, nor does anything that may be a pool. Without counters, a botnet looks like file sharing.
func convicts(_ *finding.Kind, f finding.Facts) bool {
	s := of(&f)
	servers := f.Most(f.Ordinary) || p2p.MayBePool(&f)
	isUncounted := f.Pairs > 0 && !f.FlowVolume().IsKnown()
	return s.Seeds >= severalSeeds && seedsOneIn*s.Seeds >= s.Customers && !benign(&f) && !servers && !isUncounted
}

func says(f *finding.Facts) (does, always string) {
	s := of(f)
	if s.OnePort {
		return finding.English.Sprintf("%d customers send to %d outside peers%s", s.Customers, s.Peers, f.On()), "hosts: customers and their outside peers" + f.On()
	}
	return finding.English.Sprintf("%d customers share %d outside peers%s", s.Customers, s.Peers, f.On()), "hosts: customers and the outside peers that they share" + f.On()
}

func botDoes(f *finding.Facts) string {
	return finding.English.Sprintf("is one of %d customers in a peer-to-peer network%s", of(f).Customers, f.On())
}

func evidence(g *group.Group) []string {
	s := g.Shared
	first := finding.English.Sprintf("%d customers have %d links to their shared peers, against %s expected by chance", s.Customers, g.Links, finding.Short(g.Expected))
	if s.OnePort {
		first = finding.English.Sprintf("%d customers use one unusual port, with %d peers each", s.Customers, s.Partners)
	}
	evidence := []string{first}
	if g.League != nil {
		evidence = append(evidence, g.League.Evidence...)
	}
	return append(evidence, finding.Odds(g.Gain))
}
