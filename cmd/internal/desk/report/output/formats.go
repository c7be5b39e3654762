package output

import (
	"fmt"
	"net/netip"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// nativeEvent is the format flowhound.
type nativeEvent struct {
	ID         string        `json:"id"`
	Incident   string        `json:"incident"`
	Type       notice.Type   `json:"type"`
	IsTest     bool          `json:"test,omitempty"`
	Reason     notice.Reason `json:"reason,omitempty"`
	MergedInto string        `json:"merged_into,omitempty"`
	Created    time.Time     `json:"created"`
	Address    string        `json:"address"` // a prefix for IPv6
	flow.Evidence
	Subscriber  string             `json:"subscriber,omitempty"`
	Session     string             `json:"session,omitempty"`
	Attribution string             `json:"attribution,omitempty"`
	Family      string             `json:"family,omitempty"`
	Server      string             `json:"server,omitempty"` // the C2 server; a prefix for IPv6
	ServerPort  uint16             `json:"server_port,omitempty"`
	Reported    reportfile.Details `json:"reported,omitzero"`
	Message     string             `json:"message"`
	Pseudonym   string             `json:"pseudonym"`
	Score       int                `json:"score"`
	Findings    []score.Part       `json:"findings"`

	SubscriberText string `json:"subscriber_text,omitempty"`
}

func native(e *Event, _ xarf.Contact) any {
	n := nativeEvent{
		ID: e.ID, Incident: e.Incident, Type: e.Type, Reason: e.Reason, Created: e.Created, Address: xarf.Name(e.Host),
		Message: e.message(), Pseudonym: e.Pseudonym, Score: e.Score, Subscriber: e.Subscriber, Session: e.Session,
		Attribution: e.Attribution, MergedInto: e.MergedInto, Reported: e.Reported, SubscriberText: e.SubscriberText,
	}
	n.IsTest = e.IsTest
	m := e.malware()
	n.Family = m.family
	n.Server = nameOf(m.server)
	n.ServerPort = m.port
	for _, p := range e.Findings {
		p.Family = p.Malware()
		p.Earlier = nil // unlike its flow, these rows may be from before a cleanup
		p.Server = nameOf(e.Servers[p.Server])
		revealed := *p.Flow
		if revealed.Public != "" {
			revealed.Public = e.source(revealed.Public)
		}
		p.Flow = &revealed
		n.Findings = append(n.Findings, p)
	}
	n.Evidence = *n.Findings[0].Flow
	if !e.public().IsValid() { // a subscriber's own address is in Address
		n.Public = ""
	}
	return n
}

// testMark begins each text of an example, and testTag marks it in the formats that have tags.
const (
	testMark = "TEST: "
	testTag  = "flowhound:test"
)

// mark returns a text for people, with [testMark] if the event is an example.
func (e *Event) mark(text string) string {
	if e.IsTest {
		return testMark + text
	}
	return text
}

// tags returns those of the event in ECS and XARF.
func (e *Event) tags() []string {
	if e.IsTest {
		return []string{testTag}
	}
	return nil
}

// message tells the event in words.
func (e *Event) message() string { return e.mark(e.summary()) }

// summary says what happened. It has only the finding of the evidence flow: at the time of
// another one the address may have been somebody else's.
func (e *Event) summary() string {
	switch text := e.text(); {
	case e.Type == notice.Walled:
		return "This line belongs in the walled garden: its host " + text
	case e.Type == notice.Freed:
		return "This line leaves the walled garden: " + releases[e.Reason]
	case e.Reason == notice.Undone:
		return "The recorded cleanup was taken back. This host " + text
	case e.Reason == notice.Merged:
		return "The notice that this host " + text + " is part of incident " + e.MergedInto + ", which stays open"
	case e.Reason == notice.Named:
		return "The subscriber of this incident is now known. This host " + text
	case e.Reason == notice.Cleaned:
		return "The customer has cleaned this host. The last finding was that it " + text
	case e.Type == notice.Returned:
		return e.relapse() + " This host " + text
	case e.Type == notice.Quiet:
		return "This host is quiet again. The last finding was that it " + text
	case e.Type == notice.Retracted:
		return "The notice that this host " + text + " is retracted: " + retractions[e.Reason]
	default:
		return "This host " + text
	}
}

// relapse says what a return means for the cleanup before it.
func (e *Event) relapse() string {
	cleanup := "cleanup of " + e.Cleanup.Time.UTC().Format(time.DateTime) + " UTC"
	switch {
	case e.Cleanup.HasFailed:
		return "The " + cleanup + " did not work."
	case e.Cleanup.Time.IsZero():
		return "The problem is back."
	case attack.Of(e.Findings[0].Text) != attack.None:
		return "Either the " + cleanup + " did not work, or the attack has a new cause."
	default:
		return "Either the " + cleanup + " did not work, or there is a new infection."
	}
}

// retractions say why a notice is retracted. An event that release 0.4.0 queued has no reason.
var retractions = map[notice.Reason]string{
	"":                   "its case is harmless",
	notice.ByVerdict:     "a review of its case did not confirm it",
	notice.ByDismissal:   "the finding was reviewed and dismissed",
	notice.ByExemption:   "the host is exempt from this finding",
	notice.ByFeed:        "the threat feed's entry no longer supports it",
	notice.ByEvidence:    "the evidence is no longer strong enough",
	notice.ByAttribution: "later accounting shows that the flow was not this subscriber's",
}

// text returns that of the finding of the evidence flow, with the address of its server.
func (e *Event) text() string {
	if server := nameOf(e.destination()); server != "" {
		return strings.Replace(e.Findings[0].Text, "a C2 server", "the C2 server "+server, 1)
	}
	return e.Findings[0].Text
}

// xarfReport has reports of abuse only: XARF cannot say that one has ended. A report may go to a third
// party, so it names neither subscriber nor session.
func xarfReport(e *Event, reporter xarf.Contact) any {
	if !e.Type.Accuses() || e.Reason == notice.Named {
		return nil
	}
	p, m := e.Findings[0], e.malwareOfFlow()
	r, err := xarf.New(xarf.Incident{ID: e.ID, Reporter: reporter, Host: e.Host, Server: m.server, ServerPort: m.port,
		Findings: []xarf.Finding{{Kind: p.Kind, Text: e.mark(e.text()), Family: m.family, Flow: p.Flow, Public: e.public()}}})
	if err != nil {
		panic(fmt.Sprintf("BUG: event %s: %v", e.ID, err))
	}
	r.Tags = e.tags()
	return r
}

// transports are IANA's keywords in lower case, as ECS and IntelMQ want them.
var transports = map[uint8]string{
	finding.ICMP: "icmp", finding.TCP: "tcp", finding.UDP: "udp", 47: "gre", 50: "esp", finding.ICMP6: "ipv6-icmp", 132: "sctp",
}

// network returns the prefix of an IPv6 host, and the zero Prefix for a single address.
func (e *Event) network() netip.Prefix {
	if e.Host.IsSingleIP() {
		return netip.Prefix{}
	}
	return e.Host
}
