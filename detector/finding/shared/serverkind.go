package shared

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/group"
)

// serversKind has no Convicts: the cloud of an infected device's vendor has known bots among its clients too.
var serversKind = finding.Kind{
	Name:   Servers,
	Is:     "outside servers whose clients include more known bots than expected by chance",
	More:   "They may be C2 servers or proxy gateways that are in no feed. The other clients of a proposed server are on the watch list until a verdict.",
	Title:  "C2 servers, by known bots",
	Advice: "Look up the owners of the servers. Rule out the cloud of the infected devices' vendor.",
	Clears: "The case clears after an hour in which chance explains the known bots among the servers' clients, and no confirmed server convicts anybody. " +
		"An alert lasts while the members use the proposed servers.",
	Others: finding.Bot,
	Report: finding.BotnetReport(finding.Transport, "client of a server that known bots use"),

	Says:     sayServers,
	Signs:    serverSigns,
	Evidence: serverEvidence,
	BotDoes:  serverClientDoes,
	Watches:  isProven,
}

// campaignOf returns what is known of a group's servers. A case that another kind left has nothing.
func campaignOf(f *finding.Facts) *group.Campaign {
	if f.Campaign == nil {
		return new(group.Campaign)
	}
	return f.Campaign
}

// isProven reports whether chance does not explain the known bots of a case. Else it is a lead.
func isProven(f *finding.Facts) bool { return !campaignOf(f).IsLead && !isFollowed(f) }

func isFollowed(f *finding.Facts) bool { return campaignOf(f).IsFollowed }

// hasCandidate reports whether a case that is no lead has a server that may be a C2 server. A sinkhole or a victim
// has mostly known bots by its nature.
func hasCandidate(f *finding.Facts) bool { return isProven(f) && campaignOf(f).Has(group.Candidate) }

// The first indicator makes a case alert, and each of the next four makes it likely a botnet. The others
// have no points: they are figures for the person who decides.
var serverSigns = []finding.Indicator{
	{
		ID: "known-bots", Topic: finding.AboutKnown, Points: 1, Always: finding.KnownBots.Always,
		Holds: isProven, Text: sayKnownBots,
	},
	{
		ID: "most-clients-known", Topic: finding.AboutCompany, Points: 1, Always: "most clients of the servers are known bots",
		Holds: func(f *finding.Facts) bool {
			c := campaignOf(f)
			return hasCandidate(f) && !c.Has(group.Sinkhole) && 2*c.Bots > c.Clients
		},
		Text: func(f *finding.Facts) string {
			c := campaignOf(f)
			return finding.Part(c.Bots, c.Clients) + " of the clients are known bots, while malware seldom infects most devices of a vendor"
		},
	},
	{
		ID: "used-since-attack", Topic: finding.AboutPace, Points: 1, Always: "the known bots began to use the servers when they began to attack",
		Holds: func(f *finding.Facts) bool {
			c := campaignOf(f)
			return hasCandidate(f) && 2*c.Along > c.Bots
		},
		Text: func(f *finding.Facts) string {
			c := campaignOf(f)
			return finding.English.Sprintf("%d of the %d known bots began to use %s within an hour of their first attack", c.Along, c.Bots, theseServers(c))
		},
	},
	{
		ID: "flood-together", Topic: finding.AboutAbuse, Points: 1, Always: "clients of the servers flood one victim at the same time",
		Holds: func(f *finding.Facts) bool { return hasCandidate(f) && campaignOf(f).Flooding >= campaign.LeastBots },
		Text: func(f *finding.Facts) string {
			return finding.English.Sprintf("%d of the clients flooded one victim at the same time, as bots do on a command", campaignOf(f).Flooding)
		},
	},
	{
		ID: "confirmed-servers", Topic: finding.AboutKnown, Points: 2, Always: "a verdict has confirmed the servers, or those that they took over from",
		Holds: isFollowed,
	},
	{
		ID: "lead", Topic: finding.AboutKnown, Hint: true, Always: "a lead: too few known bots use the servers to rule out chance",
		Holds: func(f *finding.Facts) bool { return campaignOf(f).IsLead },
		Text:  func(f *finding.Facts) string { return "a lead, which chance may explain: " + sayKnownBots(f) },
	},
	{
		ID: "sinkhole", Topic: finding.AboutService, Always: "a server is a reporter's sinkhole, and no C2 server",
		Holds: func(f *finding.Facts) bool { return campaignOf(f).Has(group.Sinkhole) },
	},
	{
		ID: "bots-only", Topic: finding.AboutCompany, Always: "the servers may be victims, loaders, sinkholes, or sites that proxies scrape",
		Holds: func(f *finding.Facts) bool { return f.Campaign != nil && f.Campaign.IsMain(group.BotsOnly) },
		Text:  sayBotsOnly,
	},
	{
		ID: "vendor-cloud", Topic: finding.AboutCompany, Always: "a vendor's cloud looks the same if malware infects the vendor's devices",
		Holds: func(f *finding.Facts) bool { return campaignOf(f).Has(group.Candidate) && !isFollowed(f) },
		Text:  sayCloud,
	},
}

func sayKnownBots(f *finding.Facts) string {
	c := campaignOf(f)
	return finding.English.Sprintf("%d of all %d customers that are %s use %s", c.Bots, c.AllBots, finding.SayKey(c.Source), theseServers(c))
}

// sayBotsOnly says why a case has no candidate.
func sayBotsOnly(f *finding.Facts) string {
	if len(campaignOf(f).Proposed()) == 0 {
		return "nothing shows that the servers control the clients: they may be victims, loaders, or sites that proxies scrape"
	}
	return "hardly any other customer uses the servers, as with a victim, a loader or a sinkhole"
}

// sayCloud names the rival explanation, with the figures that bear on it.
func sayCloud(f *finding.Facts) string {
	c := campaignOf(f)
	quiet := c.Clients - c.Bots
	text := finding.English.Sprintf("a vendor's cloud looks the same if malware infects the vendor's devices: %d of the %d clients (%s) are not known bots",
		quiet, c.Clients, finding.Part(quiet, c.Clients))
	var rival group.Server
	for _, s := range c.Servers {
		mayBeCloud := s.Class == group.SharedServer && s.HasEvidence()
		if mayBeCloud && s.Clients > c.Clients && s.Bots > rival.Bots {
			rival = s
		}
	}
	if rival.Bots < campaign.LeastBots {
		return text + ", and the known bots share no larger server that could be that cloud"
	}
	return text + finding.English.Sprintf(", but %d of the known bots use a shared server with %d clients, which is more likely that cloud",
		rival.Bots, rival.Clients)
}

// countHosts returns the number of different hosts among some servers in canonical order.
func countHosts(servers []group.Server) (n int) {
	for i, s := range servers {
		if i == 0 || s.Host != servers[i-1].Host {
			n++
		}
	}
	return n
}

// serverNoun returns what the main servers are called.
func serverNoun(c *group.Campaign) string {
	if c.Has(group.Sinkhole) && !c.Has(group.Candidate) {
		return "sinkhole"
	}
	return "server"
}

func theseServers(c *group.Campaign) string {
	if n := countHosts(c.Main()); n != 1 {
		return "these " + finding.Plural(n, serverNoun(c))
	}
	return "this " + serverNoun(c)
}

// onPort names the port of the main servers, if the flows show only one.
func onPort(c *group.Campaign) string {
	var ports []finding.Service
	for _, s := range c.Main() {
		if s.Port != 0 {
			ports = append(ports, finding.Service{Proto: s.Proto, Port: s.Port})
		}
	}
	if ports = slices.Compact(ports); len(ports) != 1 {
		return ""
	}
	return " on " + ports[0].String()
}

// byChance prints the number of known bots that chance gives.
func byChance(expected float64) string {
	if expected < 0.5 {
		return "none"
	}
	return finding.English.Sprintf("%.0f", math.Round(expected))
}

func sayServers(f *finding.Facts) (does, always string) {
	c := campaignOf(f)
	if c.IsFollowed {
		servers := finding.Plural(countHosts(c.Servers), "confirmed C2 server") + onPort(c)
		return finding.Plural(c.Clients, "client") + " of " + servers, "hosts: confirmed C2 servers" + onPort(c) + ", and their clients"
	}
	does = finding.English.Sprintf("%d of the %d customers that use %s%s are %s; by chance, %s would be",
		c.Bots, c.Clients, theseServers(c), onPort(c), finding.SayKey(c.Source), byChance(c.Expected))
	return does, "hosts: servers that known bots share" + onPort(c) + ", and their clients"
}

func serverClientDoes(f *finding.Facts) string {
	c := campaignOf(f)
	what := "a " + serverNoun(c)
	if n := countHosts(c.Main()); n > 1 {
		what = "one of " + finding.Plural(n, serverNoun(c))
	}
	return finding.English.Sprintf("uses %s%s, of whose %d clients %d are %s", what, onPort(c), c.Clients, c.Bots, finding.SayKey(c.Source))
}

func serverEvidence(g *group.Group) []string {
	c := g.Campaign
	clients := finding.English.Sprintf("the clients of %s are %s and %s, against %s known bots expected by chance",
		theseServers(c), finding.Plural(c.Bots, "known bot"), finding.Plural(c.Clients-c.Bots, "other customer"), finding.Short(c.Expected))
	return []string{clients, finding.Odds(g.Gain)}
}
