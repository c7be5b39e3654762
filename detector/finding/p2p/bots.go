package p2p

import "github.com/flowhound/flowhound/detector/finding"

// severalBots is the least number of known bots that convict the other hosts of their group. Feeds
// list households, so one or two turn up among the users of any program.
const severalBots = 3

// convicts implements [finding.Kind.Convicts]. The clients of the same game servers, and the targets of the
// same scanners, are no P2P network. A service that carries large transfers is there for them, as that of
// a blockchain is. Scans and spam are findings of their own. A few samples do not prove little data.
func convicts(k *finding.Kind, f finding.Facts) bool {
	// The control traffic of a mesh VPN or a DHT behaves like a botnet's. Only its port tells.
	isKnownProgram := f.Most(f.Main) && f.Service.Swarm()
	if f.Most(f.Ordinary) || f.ClientServer || IsPool(&f) || isLocalDiscovery(&f) || mayMoveData(&f) || isKnownProgram {
		return false
	}
	f.Scanners, f.Mailers = 0, 0
	if f.FlowVolume().AtMost(oneBreath) == finding.AnswerNo {
		f.Flow = 0
	}
	if j := k.Judge(f); f.Accusing() >= severalBots && finding.Infected(f.Seeds, f.Hosts) && j.SharesFiles != "yes" && !f.Most(f.Sharing) {
		return j.Level == finding.Likely
	}
	// Sampling hides the links that would show a full mesh or service discovery.
	mayBeLAN := isLocal(&f) && f.Rate > 0
	f.Seeds = 0
	return !mayBeLAN && k.Judge(f).Level == finding.Likely
}

// mayMoveData reports whether a group's service carries large transfers, or its flows cannot rule that out
// because they have no counters. An edge list has no flows, and is judged by its structure alone.
func mayMoveData(f *finding.Facts) bool {
	isEdgeList := f.Pairs == 0
	return f.HasTransfers() != finding.AnswerNo && !isEdgeList
}

func botDoes(f *finding.Facts) string {
	if sameServers(f) {
		return finding.English.Sprintf("is one of %d hosts that connect to nearly the same %d servers", f.Clients, f.Servers)
	}
	return finding.English.Sprintf("is in a peer-to-peer group of %d hosts%s", f.Hosts, f.On())
}
