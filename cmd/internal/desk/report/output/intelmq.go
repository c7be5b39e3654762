package output

import (
	"cmp"
	"net/netip"
	"regexp"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// intelMQEvent has the flat keys of IntelMQ's data format, as its harmonization.conf defines them.
type intelMQEvent struct {
	Feed        string             `json:"feed.name"`
	Time        string             `json:"time.source"`
	Observed    string             `json:"time.observation"`
	Taxonomy    string             `json:"classification.taxonomy"`
	Type        string             `json:"classification.type"`
	Identifier  string             `json:"classification.identifier"`
	Status      string             `json:"status"`
	IP          netip.Addr         `json:"source.ip"`
	Network     netip.Prefix       `json:"source.network,omitzero"`
	LocalIP     netip.Addr         `json:"source.local_ip,omitzero"`
	SrcPort     uint16             `json:"source.port,omitempty"`
	Account     string             `json:"source.account,omitempty"`
	DstIP       netip.Addr         `json:"destination.ip,omitzero"`
	DstNetwork  netip.Prefix       `json:"destination.network,omitzero"`
	DstPort     uint16             `json:"destination.port,omitempty"`
	Transport   string             `json:"protocol.transport,omitempty"`
	Malware     string             `json:"malware.name,omitempty"`
	Text        string             `json:"event_description.text"`
	ID          string             `json:"extra.event_id"`
	Incident    string             `json:"extra.incident_id"`
	MergedInto  string             `json:"extra.merged_into,omitempty"`
	Event       notice.Type        `json:"extra.event_type"`
	Reason      notice.Reason      `json:"extra.reason,omitempty"`
	Score       int                `json:"extra.bot_score"`
	Case        uint32             `json:"extra.case,omitempty"`
	Server      string             `json:"extra.c2_server,omitempty"`
	ServerPort  uint16             `json:"extra.c2_port,omitempty"`
	Pseudonym   string             `json:"extra.pseudonym"`
	Session     string             `json:"extra.session_id,omitempty"`
	Attribution string             `json:"extra.attribution,omitempty"`
	Reported    reportfile.Details `json:"extra.reported,omitzero"`

	SubscriberText string `json:"extra.subscriber_text,omitempty"`
}

// infectedSystem is the class of the kinds that name no other.
var infectedSystem = finding.Class{Taxonomy: "malicious-code", Type: "infected-system"}

// malwareName is what IntelMQ accepts as one: it refuses the whole event otherwise.
var malwareName = regexp.MustCompile(`^[ -~]+$`)

func intelMQ(e *Event, _ xarf.Contact) any {
	const layout = "2006-01-02T15:04:05-07:00" // IntelMQ writes UTC as +00:00
	utc := func(t time.Time) string { return t.UTC().Format(layout) }
	p, f := e.Findings[0], e.Flow()
	class := cmp.Or(attack.ReportOf(p.Kind, p.Text).Class, infectedSystem)
	status := "online"
	if !e.Type.Accuses() { // a pipeline that goes by the type must not notify the customer again
		class = finding.Class{Taxonomy: "other", Type: "other"}
		status = "offline"
	}
	if e.IsTest {
		class = finding.Class{Taxonomy: "test", Type: "test"}
	}
	m := intelMQEvent{
		Feed: "FlowHound", Time: utc(f.Time), Observed: utc(e.Created), Taxonomy: class.Taxonomy, Type: class.Type, Identifier: p.Kind, Status: status,
		IP: e.Host.Addr(), Network: e.network(), SrcPort: f.SrcPort, DstPort: f.DstPort, Transport: transports[f.Proto], Text: e.message(),
		ID: e.ID, Incident: e.Incident, MergedInto: e.MergedInto, Event: e.Type, Reason: e.Reason, Score: e.Score, Case: p.Case, Pseudonym: e.Pseudonym,
		Account: e.Subscriber, Session: e.Session, Attribution: e.Attribution, Reported: e.Reported, SubscriberText: e.SubscriberText,
	}
	if public := e.public(); public.IsValid() {
		m.IP, m.LocalIP, m.Network = public, m.IP, netip.Prefix{}
	}
	if server := e.destination(); server.IsSingleIP() {
		m.DstIP = server.Addr()
	} else {
		m.DstNetwork = server
	}
	infection := e.malwareOfFlow()
	m.Server = nameOf(infection.server)
	m.ServerPort = infection.port
	if name := strings.ToLower(strings.TrimSpace(infection.family)); malwareName.MatchString(name) {
		m.Malware = name
	}
	return m
}
