package accuracy

import (
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/traffic"
)

var (
	chord      = []botnet.Family{botnet.Chord}
	kademlia   = []botnet.Family{botnet.Kademlia}
	kademlia20 = []botnet.Family{botnet.Kademlia20}
	koordeLogN = []botnet.Family{botnet.KoordeLogN}
	koorde     = []botnet.Family{botnet.Koorde}
	deBruijn   = []botnet.Family{botnet.DeBruijn}

	both = []botnet.Family{botnet.Chord, botnet.Kademlia}

	isp   = []string{"isp"}
	flat  = []string{"flat"}
	heavy = []string{"p2pheavy"}
)

// Published are the rows that `testbench accuracy` measures without flags.
var Published = []Row{
	{Overlays: chord, Backgrounds: traffic.Names, Target: alone, Plot: true},
	{Overlays: kademlia, Backgrounds: traffic.Names, Target: alone, Plot: true},
	{Overlays: kademlia20, Backgrounds: traffic.Names, Target: alone},
	{Overlays: koordeLogN, Backgrounds: traffic.Names, Target: alone},
	{Overlays: koorde, Backgrounds: []string{"isp", "nop2p", "uni"}, Plot: true},
	{Overlays: koorde, Backgrounds: heavy, Target: Target{"≥ 85 %, in the first 10", func(s Summary) bool {
		return s.Bots.Found >= .85 && s.Bots.Place <= 10
	}}},
	{Overlays: koorde, Backgrounds: flat},
	{Overlays: deBruijn, Backgrounds: []string{"isp", "nop2p", "uni", "p2pheavy"}},
	{Overlays: deBruijn, Backgrounds: flat},

	// Some bots are known.
	{Cell: Cell{Seeds: 20}, Overlays: chord, Backgrounds: isp, Plot: true},
	{Cell: Cell{Seeds: 20}, Overlays: kademlia, Backgrounds: isp, Plot: true},
	{Cell: Cell{Seeds: 20}, Overlays: koorde, Backgrounds: []string{"isp", "uni", "p2pheavy"}, Target: found("≥ 89 %", .89), Plot: true},
	{Cell: Cell{Seeds: 20}, Overlays: koorde, Backgrounds: flat},

	// What an ISP's edge sees.
	{Cell: Cell{POPs: 1}, Overlays: kademlia, Backgrounds: []string{"isp", "flat"}, Target: found("≥ 99 %", .99)},
	{Cell: Cell{POPs: 1}, Overlays: chord, Backgrounds: isp, Target: Target{"median ≥ 70 %", func(s Summary) bool { return s.Median >= .7 }}},
	{Cell: Cell{POPs: 1}, Overlays: koorde, Backgrounds: isp},
	{Cell: Cell{POPs: 4}, Overlays: kademlia, Backgrounds: isp},
	{Cell: Cell{POPs: 4}, Overlays: kademlia, Backgrounds: flat},
	{Cell: Cell{POPs: 16}, Overlays: kademlia, Backgrounds: isp},
	{Cell: Cell{POPs: 16}, Overlays: kademlia, Backgrounds: flat},

	// Sampling.
	{Cell: Cell{Sampling: 5}, Overlays: chord, Backgrounds: isp},
	{Cell: Cell{Sampling: 20}, Overlays: chord, Backgrounds: isp},
	{Cell: Cell{Sampling: 5}, Overlays: kademlia, Backgrounds: isp},
	{Cell: Cell{Sampling: 20}, Overlays: kademlia, Backgrounds: isp},

	// Small networks, few bots, bots that hide, and who is near them.
	{Cell: Cell{Hosts: 5000}, Overlays: both, Backgrounds: isp},
	{Cell: Cell{Hosts: 30_000}, Overlays: both, Backgrounds: isp},
	{Cell: Cell{Bots: 32}, Overlays: both, Backgrounds: isp},
	{Cell: Cell{Calls: 20}, Overlays: both, Backgrounds: isp, Target: alone},
	{Cell: Cell{Bots: 40, Victims: 100}, Overlays: both, Backgrounds: isp, Target: Target{"≤ 3 victims in groups", func(s Summary) bool { return s.Victims <= 3 }}},
	{Cell: Cell{Swarm: .01}, Overlays: both, Backgrounds: isp},
	{Cell: Cell{Hosts: 100_000, Bots: 50, Swarm: 200}, Overlays: kademlia, Backgrounds: isp, Target: Target{"a group each", func(s Summary) bool {
		return min(s.Bots.Found, s.Bots.Pure, s.Swarm.Found, s.Swarm.Pure) >= .9
	}}},

	// Nobody is a bot.
	{Backgrounds: []string{"isp"}},
	{Backgrounds: []string{"nop2p"}},
	{Backgrounds: []string{"uni"}},
	{Backgrounds: heavy},
	{Backgrounds: flat},
	{Cell: Cell{Random: true}, Backgrounds: traffic.Names, Draws: 4, Target: Target{"0 groups", func(s Summary) bool { return s.OtherGroups == 0 }}},
}

// alone wants the botnet to be a group of its own, before all others.
var alone = Target{"≥ 98 %, ≥ 95 % pure, first", func(s Summary) bool {
	return s.Bots.Found >= .98 && s.Bots.Pure >= .95 && s.Bots.Place == 1
}}

func found(text string, share float64) Target {
	return Target{text, func(s Summary) bool { return s.Bots.Found >= share }}
}
