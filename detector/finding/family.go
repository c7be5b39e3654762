package finding

import "github.com/flowhound/flowhound/internal/flow"

// Family is the hosts of the cases that an operator confirmed as one family of malware.
type Family struct {
	Name string
	// Bots has an entry for each name that a bot may have in the window, and may repeat one.
	Bots []KnownBot
	// Servers are the C2 servers of these cases, under each of their names.
	Servers []flow.Host
}

// KnownBot is a confirmed bot. For a day after a key rotation the window has it under two names.
type KnownBot struct {
	flow.Host
	Newest flow.Pseudonym // the same for all names of one bot
}

// Verdicts are what people said of cases, by host. A host has an entry for each of its names.
type Verdicts struct {
	Bots []flow.Host // of confirmed cases
	// Confirmed has the hosts of the confirmed cases, ordered by name. Cases with the same family are one
	// entry with its name, "mirai". A case without a family is an entry of its own, "case 12".
	Confirmed []Family
	// Cleared has the kinds of a host's findings whose cases are harmless.
	Cleared map[flow.Pseudonym][]string
	// Targets has, by kind, the servers or victims of the cases of rules that are still found, and not confirmed.
	Targets map[string][]flow.Pseudonym
	// Convictions has the members of the cases that rest on feed entries, each with its evidence flow.
	Convictions map[Conviction]flow.OwnFlow
}

// Conviction is a host that the entries of a listed host have convicted: of its server, or of itself.
// Listed is zero in the case that several servers share.
type Conviction struct{ Host, Listed flow.Pseudonym }

// Conviction returns the evidence flow with which a listed host convicted a host in the last epoch, and whether it did.
func (v *Verdicts) Conviction(host, listed flow.Pseudonym) (flow.OwnFlow, bool) {
	f, found := v.Convictions[Conviction{host, listed}]
	if !found && host != listed {
		f, found = v.Convictions[Conviction{Host: host}]
	}
	return f, found
}
