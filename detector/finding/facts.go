package finding

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Group describes a group of hosts. An epoch fills it in once: a case keeps it as it is, and the
// API, tables and pages show it.
type Group struct {
	Kind string `json:"kind"` // the name of a [Kind]
	// Key is what the hosts of a [Rule]'s group have in common, such as "TCP 23"; "" for the groups of
	// a search. Such a group has no gain.
	Key      string  `json:"key,omitempty"`
	Hosts    int     `json:"hosts"`
	Seeds    int     `json:"seeds"`    // known bots among them
	Links    int     `json:"links"`    // pairs of its hosts that are linked
	Expected float64 `json:"expected"` // such pairs by chance
	// Gain says how unlikely it is: the probability that chance alone makes one is at most e^-gain.
	Gain     float64  `json:"gain"`
	Evidence []string `json:"evidence"` // sentences that say why it is a group
	// Partners of a host within the group and Bytes of a linked pair are the middle of all, 0
	// if nobody knows them.
	Partners int    `json:"partners"`
	Bytes    uint64 `json:"pair_bytes"`
	// Jitter is that of the clock of a star or fan: the standard deviation of the pauses, as a
	// share of their mean.
	Jitter float64 `json:"jitter,omitempty"`
	// Customers and OutsideHosts sum to Hosts. Both are nil if no customer prefixes are known.
	// Copies of a group share them: change them only with [Group.SetCustomers].
	Customers    *int `json:"customers,omitempty"`
	OutsideHosts *int `json:"outside_hosts,omitempty"`
	// Entry is set for the group of a rule that rests on threat feeds. It does not change.
	Entry *Entry `json:"entry,omitempty"`
}

// IsRule reports whether a rule made the group, and not a search.
func (g *Group) IsRule() bool { return g.Key != "" }

// SetCustomers records that n of the Hosts are customers, and the rest outside hosts.
func (g *Group) SetCustomers(n int) {
	outside := g.Hosts - n
	g.Customers, g.OutsideHosts = &n, &outside
}

// Breakdown returns "62 customers, 511 outside hosts", or "" if customers were not counted.
func (g Group) Breakdown() string {
	if g.Customers == nil || g.OutsideHosts == nil {
		return ""
	}
	return Plural(*g.Customers, "customer") + ", " + Plural(*g.OutsideHosts, "outside host")
}

// Facts are what is known of a group. They need no more than a few numbers, so that all
// who show a case say the same of it.
type Facts struct {
	Group
	// Pairs is how many linked pairs are known by more than that they are linked, of the
	// first ones of a large group. It is 0 for an edge list: then the numbers of pairs
	// below mean nothing.
	Pairs int    `json:"KnownPairs"`
	Flow  uint64 // bytes of one flow of a pair, the middle of all: see [Facts.FlowVolume]
	Dead  int    // pairs in which the called host is known not to have answered
	// Rate is the sampling of a pair, the middle of all.
	Rate flow.Rate `json:",omitzero"`
	// Pairs by the service that they use, and those that use the most frequent one.
	Ordinary, Sharing, Logins, Main int
	Service                         Service
	// Clients are hosts that call nearly the same Servers: 0 if there are none who have
	// half of all pairs.
	Clients, Servers int
	// Callers are the hosts that call others. Some also scan or send spam (see [Abuse]),
	// or moved 1 MB or more on a high port.
	Callers, Scanners, Mailers, Movers int
	// ClientServer says that hardly any host both calls and is called, as with a game's server browser.
	ClientServer bool `json:",omitzero"`
	// Sides are set if it is so, if that holds for the outside hosts and the customers are linked only with these,
	// or if hardly any link is between two peers.
	Sides Sides `json:",omitzero"`
	// FixedPorts says that most pairs use one of a few services. The peers of many overlays each have their own.
	FixedPorts bool `json:",omitzero"`
	// PortRanges says that the ports are not fixed, but lie in a few narrow ranges, as those of a vendor's relays do.
	PortRanges bool `json:",omitzero"`
	// LiveServers says that the clients are not known to have more dead peers than a vendor has relays down.
	// It means something only for a P2P group.
	LiveServers bool `json:",omitzero"`
	// Discovery says that the links look like those of hosts that find each other by broadcast or multicast.
	// It means something only if the hosts are in one network.
	Discovery bool `json:",omitzero"`
	// Transfers says that [Facts.HasTransfers] is yes.
	Transfers bool `json:",omitzero"`
	// Uploads says that the group is one of clients and servers, and that its bulk links are uploads to its Service.
	Uploads bool `json:",omitzero"`
	// KnownServers are the known bots among the hosts that are called, and call nobody.
	KnownServers int `json:",omitzero"`
	// Talks are contacts of some hosts that are on no ordinary service, with
	// whomever. Inside are those with other hosts of the group.
	Talks, Inside int
	// Bulk is the share of its hosts that moved 1 MB or more on a high port, Others that of
	// all other hosts. If they differ much, the group looks like FileSharing.
	Bulk, Others float64
	FileSharing  bool
	Period       float64 `json:",omitzero"` // of a star or fan: seconds from call to call
	// Strangers are the peers of a star's server that do not call it on the clock.
	Strangers int
	// LoneSeeds are those of the Seeds that accuse only themselves: chance explains them, or their part in a star or fan.
	LoneSeeds int `json:",omitzero"`
	// List is what the client of a fan walks.
	List group.List `json:",omitzero"`
	// Operators see the group together if they are more than 0: Everywhere hosts, Yours of which are this
	// operator's customers.
	Operators, Everywhere, Yours int `json:",omitzero"`
	// AllCustomers are those of the whole window, 0 if no customer prefixes are known.
	AllCustomers int `json:",omitzero"`
	// Shared is set for customers who are a group by their outside peers alone. It does not change.
	Shared *group.Shared `json:",omitzero"`
	// Campaign is set for servers that known bots lead to, with their clients. It does not change.
	Campaign *group.Campaign `json:",omitzero"`
	// CentreName is what a title calls the group's centre, "" if it is to stay unnamed. Only a case sets it.
	CentreName string `json:"-"`
}

// NameCentre returns a noun with the name of the group's centre, "server p1.1.abcdef", or else "one server".
func (f *Facts) NameCentre(noun string) string {
	if f.CentreName == "" {
		return "one " + noun
	}
	return noun + " " + f.CentreName
}

// Sizes in bytes up to which traffic may carry commands, and not content.
const (
	SmallPacket = 700    // of a sampled packet
	SmallFlow   = 14_600 // of a flow: TCP's initial window (RFC 6928 §2)
)

// Pair is what is known of two hosts that are linked. [Window.Pair] makes it. Detections ask [Pair.Reply]
// and [Pair.Volume], and do not read the fields behind these.
type Pair struct {
	Caller, Called uint32 // places of the hosts
	Service        Service
	Answered       bool // or nobody can tell
	Unproven       bool // nobody can tell
	Rate           flow.Rate
	Bytes          uint64        // of both directions
	Flows          uint32        // 0 if only the link is known
	Balance        graph.Balance // as the caller sees it
}

// Host is what is known of one host.
type Host struct {
	Partners            int // others of the group that it is linked with
	DeadPeers           int // in the group or not, see [Window.DeadPeers]
	Scans, Mails, Moves bool
	Seed, Customer      bool
	Talks, Inside       int // see [Facts]
}

// Add takes in what is known of a group's hosts, by their places, and of its pairs.
func (f *Facts) Add(hosts map[uint32]Host, pairs []Pair) {
	calls, services := map[uint32][]uint32{}, map[Service]int{}
	var bytes, flows, rates []uint64
	for _, p := range pairs {
		if p.Flows == 0 {
			continue
		}
		f.Pairs++
		rates = append(rates, uint64(p.Rate))
		if v := p.Volume(); v.IsKnown() {
			bytes = append(bytes, v.bytes)
			flows = append(flows, v.Per(uint64(p.Flows)).bytes)
		}
		if p.Reply() == AnswerNo {
			f.Dead++
		}
		services[p.Service]++
		f.count(p.Service)
		if p.Service.Port > 0 { // an ICMP message often answers somebody else's call
			calls[p.Caller] = append(calls[p.Caller], p.Called)
		}
	}
	if f.Most(len(bytes)) {
		f.Bytes, f.Flow = middle(bytes), middle(flows)
	}
	f.Rate = flow.Rate(middle(rates))
	for s, n := range services {
		if n > f.Main || n == f.Main && s.Compare(f.Service) < 0 {
			f.Service, f.Main = s, n
		}
	}
	f.Clients, f.Servers = clients(calls, f.Pairs)
	directed := withoutReplies(pairs, services)
	f.FixedPorts = len(directed) > 0 && 2*onFixedPorts(services) >= len(directed)
	settled := settledCalls(directed)
	f.ClientServer = clientServer(settled)
	f.LiveServers = f.ClientServer && !haveStaleLists(hosts, settled)
	f.addSides(hosts, settled, directed)
	known := slices.DeleteFunc(slices.Clone(pairs), func(p Pair) bool { return p.Flows == 0 })
	f.PortRanges = !f.FixedPorts && usePortRanges(hosts, known)
	f.Discovery = isDiscovery(known, f.Links)
	f.Transfers = f.Most(f.Main) && f.Most(pairsOfMovers(known, f.Service))
	isBeacon := f.Period > 0 // uploads on a timer are a backup's
	f.Uploads = f.ClientServer && !isBeacon && uploadToOneService(known, f.Service)
	f.addHosts(hosts, calls)
}

func (f *Facts) addHosts(hosts map[uint32]Host, calls map[uint32][]uint32) {
	var partners []uint64
	called := calledHosts(calls)
	for place, h := range hosts {
		partners = append(partners, uint64(h.Partners))
		f.Talks, f.Inside = f.Talks+h.Talks, f.Inside+h.Inside
		if len(calls[place]) == 0 {
			if h.Seed && called[place] {
				f.KnownServers++
			}
			continue
		}
		f.Callers++
		if h.Scans {
			f.Scanners++
		}
		if h.Mails {
			f.Mailers++
		}
		if h.Moves {
			f.Movers++
		}
	}
	f.Partners = int(middle(partners))
}

// isTransfer reports whether a pair with flows made a large transfer. Many small flows add up to none, nor
// do small packets that count many times.
func (p *Pair) isTransfer() bool {
	return p.bulk() == AnswerYes && p.HasSmallFlows() == AnswerNo
}

// HasSmallFlows returns whether the mean flow of a pair is small. It allows for one small packet that
// counts many times.
func (p *Pair) HasSmallFlows() Answer {
	return p.Volume().Per(uint64(p.Flows)).AtMost(SmallFlow + SmallPacket*p.Rate.N())
}

// pairsOfMovers counts the pairs of which either host has made a large transfer on a service, with any
// host of the group.
func pairsOfMovers(pairs []Pair, s Service) int {
	movers := map[uint32]bool{}
	for _, p := range pairs {
		if p.Service.Port == s.Port && p.isTransfer() {
			movers[p.Caller] = true
			movers[p.Called] = true
		}
	}
	n := 0
	for _, p := range pairs {
		if movers[p.Caller] || movers[p.Called] {
			n++
		}
	}
	return n
}

// count counts a pair by what its service is for.
func (f *Facts) count(s Service) {
	switch {
	case s.sharing():
		f.Sharing++
	case s.Ordinary():
		f.Ordinary++
	}
	if s.Login() {
		f.Logins++
	}
}

// middle returns the median, the greater one of two.
func middle(all []uint64) uint64 {
	if len(all) == 0 {
		return 0
	}
	slices.Sort(all)
	return all[len(all)/2]
}

// Most reports whether at least half of the pairs are such.
func (f *Facts) Most(pairs int) bool { return f.Pairs > 0 && 2*pairs >= f.Pairs }

// On names the service that most pairs use, if there is one.
func (f *Facts) On() string {
	if f.Most(f.Main) {
		return " on " + f.Service.String()
	}
	return ""
}
