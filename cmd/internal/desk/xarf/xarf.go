// Package xarf makes abuse reports as specified in XARF 4.2.0 (xarf.org).
package xarf

import (
	"cmp"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/internal/flow"
)

const version = "4.2.0"

// Limits of the schemas, in characters.
const maxDescription, maxName = 1000, 200

// ErrNoFlow is returned for a host of which no finding has an evidence flow. Any other time may
// be that of the address's next subscriber.
var ErrNoFlow = errors.New("no evidence flow from this host is known")

// Incident is what one host did.
type Incident struct {
	ID       string // see [NewID]
	Reporter Contact
	// Host is an IPv4 address as a /32, or the prefix that is one IPv6 host.
	Host netip.Prefix
	// Findings have the heaviest first. The first one with a flow gives the report its type, time
	// and ports.
	Findings []Finding
	// Server is the host's C2 server in the form of Host, if one is known.
	Server     netip.Prefix
	ServerPort uint16
}

// Finding is one reason to report a host.
type Finding struct {
	Kind   string // see [attack.ReportOf]
	Text   string
	Family string         // of malware, "" if nobody named one
	Flow   *flow.Evidence // nil if none is known
	// Public is the address that a NAT gave the flow, if one did. The flow's source port belongs to it.
	Public netip.Addr
}

// Report is a report about one host, to be encoded as JSON. The schemas allow fields other than
// their own, so all types have the same ones.
type Report struct {
	Version         string    `json:"xarf_version"`
	ID              string    `json:"report_id"`
	Time            time.Time `json:"timestamp"`
	Reporter        Contact   `json:"reporter"`
	Sender          Contact   `json:"sender"`
	Source          string    `json:"source_identifier"`
	SourcePort      uint16    `json:"source_port,omitempty"`
	Category        string    `json:"category"`
	Type            string    `json:"type"`
	ThreatType      string    `json:"threat_type,omitempty"`
	Protocol        string    `json:"protocol,omitempty"`
	DestinationPort uint16    `json:"destination_port,omitempty"`
	Description     string    `json:"description"` // the beginning of Evidence
	EvidenceSource  string    `json:"evidence_source,omitempty"`
	Evidence        string    `json:"compromise_evidence"`
	Family          string    `json:"malware_family,omitempty"`
	Server          string    `json:"c2_server,omitempty"`
	ServerPort      uint16    `json:"c2_port,omitempty"`
	ServerProtocol  string    `json:"c2_protocol,omitempty"`
	Tags            []string  `json:"tags,omitempty"` // each is namespace:predicate
	// FirstSeen and LastSeen are Time: at no other is the host known to have had the address.
	FirstSeen time.Time `json:"first_seen"`
	LastSeen  time.Time `json:"last_seen"`
}

// New returns the report of an incident, or [ErrNoFlow].
func New(in Incident) (Report, error) {
	i := slices.IndexFunc(in.Findings, func(f Finding) bool { return f.Flow.IsUsable() })
	if i < 0 {
		return Report{}, ErrNoFlow
	}
	lead := in.Findings[i]
	sent := lead.Flow.Time.UTC().Truncate(time.Second)
	r := Report{
		Version: version, ID: in.ID, Reporter: in.Reporter, Sender: in.Reporter, Time: sent, FirstSeen: sent, LastSeen: sent,
		Source: Name(in.Host), SourcePort: lead.Flow.SrcPort, Protocol: protocols[lead.Flow.Proto], DestinationPort: lead.Flow.DstPort,
		EvidenceSource: "flow_analysis",
	}
	if lead.Kind == c2.Listed.Name { // a feed or an abuse report says so, not the flows
		r.EvidenceSource = "threat_intelligence"
	}
	if lead.Public.IsValid() {
		r.Source = lead.Public.String()
	}
	if in.Server.IsValid() {
		r.Server, r.ServerPort = Name(in.Server), in.ServerPort
	}
	r.describe(in.Findings)
	r.classify(attack.ReportOf(lead.Kind, lead.Text))
	if reported := attack.Of(lead.Text); reported != attack.None {
		r.relay(reported)
	}
	return r, nil
}

// Name returns a host as reports name it: a single address without a length, else the prefix.
func Name(host netip.Prefix) string {
	if host.IsSingleIP() {
		return host.Addr().String()
	}
	return host.String()
}

// protocols are those that the schemas of the category "connection" know.
var protocols = map[uint8]string{finding.ICMP: "icmp", finding.TCP: "tcp", finding.UDP: "udp", finding.ICMP6: "icmp", 132: "sctp"}

func (r *Report) describe(findings []Finding) {
	texts := make([]string, len(findings))
	for i, f := range findings {
		texts[i], r.Family = f.Text, cmp.Or(r.Family, cut(f.Family, maxName))
	}
	r.Evidence = strings.Join(texts, "; ")
	r.Description = cut(r.Evidence, maxDescription)
}

// classify gives the report the type of its finding, as far as the flow has what that type requires.
func (r *Report) classify(as finding.Report) {
	// A ping sweep or an ICMP flood has no source port, and a kind of a later release no type.
	if as.Category == "connection" && (r.SourcePort == 0 || r.Protocol == "") || as.Category == "" {
		as = finding.BotnetReport("", "")
	}
	r.Category, r.Type, r.ServerProtocol = as.Category, as.Type, as.Protocol
	if as.Protocol == finding.Transport {
		if r.ServerProtocol = "custom"; r.Protocol == "tcp" || r.Protocol == "udp" {
			r.ServerProtocol = r.Protocol
		}
	}
	if as.Category == "messaging" {
		// The protocol "smtp" requires the envelope sender, which no flow has.
		r.Protocol, r.EvidenceSource = "other", "automated_filter"
	}
}

// relay corrects a classified report for an attack that somebody else has seen.
func (r *Report) relay(reported attack.Type) {
	switch r.Type {
	case "botnet": // no type of attack fits what the reporter has stated, and nobody saw a bot
		r.Category = "reputation"
		r.Type = "threat_intelligence"
		r.ThreatType = string(reported)
	case "spam":
		r.EvidenceSource = "reputation_feed"
	case "ddos": // its schema allows only sensors, and the reporter's is not known
		r.EvidenceSource = ""
	}
}

// cut returns at most n characters of a text.
func cut(text string, n int) string {
	if runes := []rune(text); len(runes) > n {
		return string(runes[:n-1]) + "…"
	}
	return text
}
