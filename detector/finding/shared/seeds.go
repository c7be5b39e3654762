package shared

import (
	"cmp"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A source says why a host is a known bot. Each is weighed alone, so that thousands of scanners do not
// hide five hosts from a honeypot.
type source uint8

const (
	listed    source = iota // in a feed
	confirmed               // in a case that a person judged a botnet
	convicted               // by a rule, from its own traffic
	sources
)

// sourceSet has a bit for each source.
type sourceSet uint8

func (s sourceSet) has(x source) bool { return s>>x&1 != 0 }

// origin says exactly why a customer is a known bot. The bots of one origin start one search for C2 servers.
type origin struct {
	// Text is to be read after "are": "scanning TCP 23".
	Text string
	// Target is their listed C2 server, if no feed names its family.
	Target flow.Pseudonym
	// ByServer says that they may be known only as the clients of a known C2 server.
	ByServer bool
	IsList   bool // a feed or a report names them
}

func (o origin) compare(p origin) int {
	return cmp.Or(cmp.Compare(o.Text, p.Text), slices.Compare(o.Target[:], p.Target[:]), compareBools(o.ByServer, p.ByServer))
}

// compareBools puts false first.
func compareBools(a, b bool) int {
	switch {
	case a == b:
		return 0
	case a:
		return 1
	}
	return -1
}

// knownBot is what is known of a customer from which the searches start, as from a host in BotCloud's honeypot.
type knownBot struct {
	sources sourceSet
	origins []origin
	// via is the server or the victim of its finding, if only one convicts it.
	via flow.Pseudonym
	// attacks are its findings that convict it by its own traffic. Their targets are no C2 servers.
	attacks []finding.Finding
}

// knownBots are those that one node owns.
type knownBots map[graph.Vertex]*knownBot

// newKnownBots returns the customers that a feed lists, a verdict confirms or a rule convicts.
func newKnownBots(w *finding.Window, subjects []finding.Subject) knownBots {
	bots := knownBots{}
	for _, x := range w.Seeds {
		if w.Owns(x) && judged(w, x) {
			bots.addListed(w, x)
		}
	}
	for _, botnet := range w.Verdicts.Confirmed {
		for _, bot := range botnet.Bots {
			if x, ok := ownCustomer(w, bot.Host); ok {
				bots.of(x).add(confirmed, confirmedOrigin(botnet.Name))
			}
		}
	}
	for _, subject := range subjects {
		if x, ok := ownCustomer(w, subject.Host); ok {
			bots.addConvicted(x, subject.Findings, w.Verdicts.Cleared[subject.Pseudonym])
		}
	}
	return bots
}

// countOnce removes the bots whose subscriber is one too, on any node. A group would have that one twice.
func (bots knownBots) countOnce(w *finding.Window, subjects []finding.Subject) {
	isBot := map[flow.Host]bool{}
	for _, subject := range subjects {
		isBot[subject.Host] = slices.ContainsFunc(subject.Findings, func(f finding.Finding) bool { return f.Weight >= finding.Convicts })
	}
	maps.DeleteFunc(bots, func(x graph.Vertex, _ *knownBot) bool {
		holder, hasHolder := w.Holders[w.View.Host(x).Pseudonym]
		return hasHolder && isBot[holder]
	})
}

func ownCustomer(w *finding.Window, h flow.Host) (graph.Vertex, bool) {
	x, ok := w.View.Find(h)
	return x, ok && w.Owns(x) && judged(w, x)
}

func (bots knownBots) of(x graph.Vertex) *knownBot {
	if bots[x] == nil {
		bots[x] = new(knownBot)
	}
	return bots[x]
}

func (bot *knownBot) add(from source, o origin) {
	bot.sources |= 1 << from
	if !slices.Contains(bot.origins, o) {
		bot.origins = append(bot.origins, o)
	}
}

// scans reports whether a customer scans a service or guesses its passwords. The bot may be nil.
func (bot *knownBot) scans(s finding.Service) bool {
	isScan := func(f finding.Finding) bool { return f.Target == flow.Pseudonym{} && f.Key == s.String() }
	return bot != nil && slices.ContainsFunc(bot.attacks, isScan)
}

// addListed gives a listed customer an origin for each feed and family, unless the listing is dismissed.
func (bots knownBots) addListed(w *finding.Window, x graph.Vertex) {
	h := w.View.Host(x)
	if slices.Contains(w.Verdicts.Cleared[h.Pseudonym], c2.Listed.Name) {
		return
	}
	entries := w.Listed(h)
	if len(entries) == 0 { // as in an edge list
		bots.of(x).add(listed, origin{Text: "listed", IsList: true})
	}
	for _, e := range entries {
		if e.Doubt == "" {
			source := finding.Entry{Feeds: []string{e.Feed}, Family: e.Family}
			bots.of(x).add(listed, origin{Text: "listed by " + source.Source(), IsList: true})
		}
	}
}

func confirmedOrigin(botnet string) origin {
	if wire.CaseOfFeed(botnet) != 0 {
		return origin{Text: "confirmed in " + botnet, ByServer: true}
	}
	return origin{Text: "confirmed as " + botnet, ByServer: true}
}

// addConvicted gives a customer an origin for each finding that convicts it, but for the kinds that are cleared.
func (bots knownBots) addConvicted(x graph.Vertex, findings []finding.Finding, cleared []string) {
	var targets []flow.Pseudonym
	for _, f := range findings {
		isHearsay := f.Slice == 0 // only a feed says so
		if f.Weight < finding.Convicts || isHearsay {
			continue
		}
		bot := bots.of(x)
		o := origin{Text: f.Does, ByServer: f.Listing != nil}
		switch {
		case !o.ByServer:
			bot.attacks = append(bot.attacks, f)
		case f.Listing.Family != "": // all servers of a family lead to one botnet
			o.Text += " of " + f.Listing.Family
		default:
			o.Target = f.Target
		}
		if !slices.Contains(cleared, f.Kind) {
			bot.add(convicted, o)
			targets = append(targets, f.Target)
		}
	}
	if len(targets) == 1 {
		bots.of(x).via = targets[0]
	}
}

// judged reports whether a host that this node owns is a customer that sends, or may be one.
func judged(w *finding.Window, x graph.Vertex) bool {
	return w.Customers() == 0 || w.View.Has(x, graph.Customer) && w.Sends(x)
}

// leastSeeds is the least number of known bots that say something of a group: one may run a benign
// program, too.
const leastSeeds = 2
