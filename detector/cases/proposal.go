package cases

import (
	"cmp"
	"errors"
	"fmt"
	"slices"

	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Proposal is what a case says of one of its endpoints to the person who decides.
type Proposal struct {
	Endpoint
	// Found is what the search has found of it, zero if it is not in the newest group.
	Found hostgroup.Server
	// Use is that of Found, or else of the server's track.
	Use hostgroup.Use
	// IsProposed says that a verdict lists it, unless the person chooses otherwise. Else LeftOut says why not. It is ""
	// for an endpoint that is only there because it is listed.
	IsProposed bool
	LeftOut    string
	// Warning says why a listing would not convict all its clients, "" if it would.
	Warning string
}

// These are to be read after "because".
var (
	byStanding = map[succession.Standing]string{
		succession.Pending:           "it is new, and the flows do not tell yet whether it takes over from another server",
		succession.UnsureWithOthers:  "the bots have left for it, but it has clients of its own",
		succession.UnsureAfterNotice: "the bots have left for it, but an update or a walled garden may have led them there",
		succession.UnsureOfUse:       "the bots have left for it, but nothing shows that it controls them or that they work for it",
		succession.AfterNotice:       "its bots came to it with their cleanup, or in the walled garden",
		succession.Declined:          "the verdict left it out",
		succession.UsedBefore:        "the bots used it before the verdict, and other customers use it too",
		succession.OwnClients:        "most of its clients are other customers",
		succession.Heir:              "it has taken over from a server that is left out",
	}
	byClass = map[hostgroup.Class]string{
		hostgroup.BotsOnly:     "nearly all its clients are known bots, or they use it once, as with a victim or a loader",
		hostgroup.SharedServer: "other customers use it too",
	}
	byUse = map[hostgroup.Use]string{
		hostgroup.UseUnknown:   "the flows do not show that its clients stay connected, keep returning or upload",
		hostgroup.UseOnce:      "its clients use it once, as with a victim or a loader",
		hostgroup.UseDownloads: "its clients download from it, as from a site that proxies scrape",
	}
)

const (
	noPort        = "the flows do not show its port, and an entry without one would match all ports"
	sharedAddress = "it is the address of a CDN or of another shared service"
)

// Proposals returns one for each endpoint.
func (x *Case) Proposals() []Proposal {
	if !x.isCampaign() {
		return nil
	}
	hasEvidence := map[flow.Host]bool{}
	hasUnshared := x.ListsServers()
	for _, s := range x.Campaign.Proposed() {
		hasEvidence[s.Host] = true
		hasUnshared = hasUnshared || !x.Track(s.Host).IsShared
	}
	proposals := make([]Proposal, len(x.Endpoints))
	for i, e := range x.Endpoints {
		t := x.Track(e.Host)
		found, isFound := x.Found(e)
		p := Proposal{Endpoint: e, Found: found, Use: cmp.Or(found.Use, t.Use), Warning: t.warning()}
		switch {
		case e.IsListed():
			p.IsProposed = isFound
		case e.Expired > 0 && x.hasLapsed(t):
			p.IsProposed = true
		case e.Port == 0:
			p.LeftOut = noPort
		case t.IsShared && hasUnshared:
			p.LeftOut = sharedAddress
		case t.Standing == succession.Declined && byUse[p.Use] != "": // the person may want to tick it later
			p.LeftOut = byUse[p.Use]
		case byStanding[t.Standing] != "":
			p.LeftOut = byStanding[t.Standing]
		case isFound && hasEvidence[e.Host], t.Standing == succession.Unsure && t.Clients > 0:
			p.IsProposed = true
		case isFound:
			p.LeftOut = cmp.Or(byUse[found.Use], byClass[found.Class])
		}
		proposals[i] = p
	}
	return proposals
}

// FirstProposals returns what a new case of a campaign would say of each of its servers.
func FirstProposals(c *hostgroup.Campaign) []Proposal {
	var x Case
	x.Campaign = c
	x.followEndpoints(0)
	return x.Proposals()
}

func (t *Track) warning() string {
	switch {
	case t.IsShared:
		return sharedAddress + ", so confirming it convicts nobody"
	case t.IsPopular:
		return "customers use it like a legitimate server, so confirming it convicts at most those that beacon"
	}
	return ""
}

// Proposed returns the endpoints that a verdict would list, unless the person chooses others.
func (x *Case) Proposed() (proposed []Endpoint) {
	for _, p := range x.Proposals() {
		if p.IsProposed {
			proposed = append(proposed, p.Endpoint)
		}
	}
	return proposed
}

// Choice returns the servers that a verdict lists if the person changes nothing: the proposed and the listed ones.
func (x *Case) Choice() wire.Choice {
	choice := wire.Choice{} // in the log, nil would stand for a later proposal
	for _, p := range x.Proposals() {
		if p.IsProposed || p.IsListed() {
			choice = append(choice, wire.Name{Pseudonym: p.Host.Pseudonym, Generation: p.Generation})
		}
	}
	return slices.Compact(choice)
}

// CheckChoice reports a server that the verdict on a case cannot list. [Cases.Judge] skips such a server, since it may
// have left the case after the person saw it.
func (c *Cases) CheckChoice(x *Case, choice wire.Choice) error {
	if len(choice) == 0 {
		return errors.New("servers: the verdict botnet confirms at least one; if none is a C2 server, the case is harmless")
	}
	if len(choice) > wire.MaxServers {
		return fmt.Errorf("servers: got %d, want at most %d", len(choice), wire.MaxServers)
	}
	withPort := map[flow.Pseudonym]bool{}
	for _, e := range x.Endpoints {
		withPort[e.Host.Pseudonym] = withPort[e.Host.Pseudonym] || e.Port != 0
	}
	for _, name := range choice {
		hasPort, isServer := withPort[c.names.newest(name).Pseudonym]
		text := name.Pseudonym.Text(name.Generation)
		if !isServer {
			return fmt.Errorf("servers: %s is no server of case %d", text, x.Number)
		}
		if !hasPort {
			return fmt.Errorf("servers: %s cannot be confirmed: %s", text, noPort)
		}
	}
	return nil
}

// StillIn returns those of some servers that a case has.
func (c *Cases) StillIn(x *Case, choice wire.Choice) wire.Choice {
	isServer := map[flow.Pseudonym]bool{}
	for _, e := range x.Endpoints {
		isServer[e.Host.Pseudonym] = true
	}
	return slices.DeleteFunc(slices.Clone(choice), func(name wire.Name) bool { return !isServer[c.names.newest(name).Pseudonym] })
}

// chosen returns the servers of a verdict by their newest names.
func (c *Cases) chosen(x *Case, v wire.Verdict) map[flow.Pseudonym]bool {
	choice := x.Choice()
	if v.Servers != nil {
		choice = *v.Servers
	}
	isChosen := map[flow.Pseudonym]bool{}
	for _, name := range choice {
		isChosen[c.names.newest(name).Pseudonym] = true
	}
	return isChosen
}
