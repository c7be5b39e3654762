package finding

import (
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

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
	// Cleaned has when customers have cleaned up.
	Cleaned map[flow.Pseudonym]time.Time
	// Treated has when a cleanup or the walled garden may have led customers to new servers.
	Treated map[flow.Pseudonym]graph.Period
	// Walled has when customers were in the walled garden.
	Walled map[flow.Pseudonym]graph.Period
	// Targets has, by kind, the servers or victims of the cases of rules that are still found, and not confirmed.
	Targets map[string][]flow.Pseudonym
	// Convictions has the members of the cases that rest on feed entries, each with its evidence flow.
	Convictions map[Conviction]flow.OwnFlow
	// C2Clients are those of them that had the finding c2 in the last epoch, and not just a hint.
	C2Clients map[Conviction]bool

	// Botnets has the clients of the servers that verdicts list, by the number of the case.
	Botnets map[uint32][]flow.Host
	// Admissions say whom these servers may convict. One that has none may convict all its clients.
	Admissions map[ListedServer]Admission
	// Proposed are the servers that a verdict may list next.
	Proposed []Socket
	// Suspected are the possible C2 servers of the cases that alert and wait for a verdict. They are also Watched.
	Suspected []Socket
	// Watched are the servers to which no link is a visit: the proposed ones, and others that the botnets use.
	Watched []flow.Host
}

// Socket is one port of a server.
type Socket struct {
	Host flow.Host
	Port uint16
}

// ListedServer is a server that the verdict on a case lists.
type ListedServer struct {
	Case   uint32
	Server flow.Pseudonym
}

// Admission says which clients a listed server may convict. Once its bots have left, the address may have a new tenant.
// The zero value admits nobody.
type Admission struct {
	// LastBegin is the last slice in which the link of a newcomer may have begun.
	LastBegin flow.Slice
	// Bots has the last slice in which each of its bots used it.
	Bots map[flow.Pseudonym]flow.Slice
	// Listed is the slice of its listing. Vouched are the clients that it had then, and those that came from another
	// listed server.
	Listed  flow.Slice
	Vouched map[flow.Pseudonym]bool
}

// Vouches reports whether the verdict is about a client whose link began in a slice.
func (a Admission) Vouches(client flow.Pseudonym, began flow.Slice) bool {
	return began <= a.Listed || a.Vouched[client]
}

// Admits reports whether a client may be convicted whose link began in a slice.
func (a Admission) Admits(client flow.Pseudonym, began flow.Slice) bool {
	return began <= max(a.LastBegin, a.Bots[client])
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
