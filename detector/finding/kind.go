package finding

import (
	"github.com/flowhound/flowhound/detector/group"
)

// Kind is a way in which hosts belong together. It owns all that is said about its groups: the
// API, the console, alerts and reports ask it, and never test its name.
type Kind struct {
	Name string // in the API, in metrics and in lists
	Is   string // what such a group is, to be read after "star:"
	More string // sentences that explain it further
	// Title names the behaviour in a heading: "Port scan". Advice says what to check before the
	// customers of such a case are notified, or what to do beside that.
	Title, Advice string
	// Does says what a bot does, to be read before the key: "scanning". It is "" for a search.
	Does string
	// Clears says what ends a case of this kind, "" if too few links do.
	Clears string
	// LiveOnly says that only a running appliance finds it, and no file shows it.
	LiveOnly bool

	// Centre describes the host that all others are linked with; it is zero if there is none.
	// Others is the role of the other members.
	Centre Centre
	Others Role

	// Says returns what the hosts do, and the same without numbers that change, to be read after
	// the number of hosts.
	Says func(*Facts) (does, always string)
	// Signs are all that a group may have, those for a botnet first.
	Signs []Indicator
	// ByHints is the surest level of a group whose signs for a botnet are all hints, or that has
	// none. It is "" if that is no limit, and a group without any such sign still raises an alert.
	ByHints Level
	// Evidence returns the sentences that say why a group is one.
	Evidence func(*group.Group) []string
	Report   Report

	// BotDoes says what one bot of a search's group does, to be read after "This host".
	BotDoes func(*Facts) string
	// Watches reports whether being such a bot is a hint without a verdict. nil means always.
	Watches func(*Facts) bool
	// Convicts reports whether being a bot of a search's group justifies a notice without a verdict.
	// k is this kind. nil means never.
	Convicts func(k *Kind, f Facts) bool
}

// Role is the part that a member has if its case is a botnet. Only bots are reported.
type Role string

// The roles. A member whose role is not known has "".
const (
	Bot    Role = "bot"
	Server Role = "server" // bots connect to it: a C2 server, or any other
	Victim Role = "victim" // bots attack it
)

// Centre describes the host of a group that all others are linked with.
type Centre struct {
	Role Role
	Name string // in lists, and as "role" in the API
	Is   string // to be read after "This is"
}

// Report says how the bots of a kind are classified in abuse reports and notices.
type Report struct {
	// Category and Type are those of XARF.
	Category, Type string
	// Class is that of IntelMQ. The zero value stands for an infected system.
	Class Class
	// Protocol is the C2 protocol: [Transport], one of XARF's names, or "" if there is none.
	Protocol string
	// Says is what holds for each bot beside the signs, "" if nothing does.
	Says string
}

// Class is an entry of the Reference Security Incident Taxonomy, spelled as in IntelMQ's fields
// classification.taxonomy and classification.type. IntelMQ refuses an event of an unknown type.
type Class struct {
	Taxonomy, Type string
}

// Transport as a [Report]'s protocol stands for the IP protocol that the bot used.
const Transport = "transport"

// BotnetReport returns the report that says no more than that a host is a bot.
func BotnetReport(protocol, says string) Report {
	return Report{Category: "infrastructure", Type: "botnet", Protocol: protocol, Says: says}
}

// Odds says what a gain means: the last sentence of a search's evidence.
func Odds(gain float64) string {
	return "the probability that such a group forms by chance is at most e^-" + Short(gain)
}
