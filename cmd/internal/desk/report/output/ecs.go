package output

import (
	"net/netip"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/attack"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// ecsRecord has fields of the Elastic Common Schema, and under flowhound what that lacks.
type ecsRecord struct {
	Time    time.Time `json:"@timestamp"`
	Message string    `json:"message"`
	Tags    []string  `json:"tags,omitempty"`
	ECS     struct {
		Version string `json:"version"`
	} `json:"ecs"`
	Event       ecsEvent    `json:"event"`
	Source      ecsEndpoint `json:"source"`
	Destination ecsEndpoint `json:"destination,omitzero"`
	Network     struct {
		Number    string `json:"iana_number"`
		Transport string `json:"transport,omitempty"`
	} `json:"network"`
	User struct {
		Name string `json:"name"`
	} `json:"user,omitzero"`
	Rule struct {
		Name string `json:"name"`
	} `json:"rule"`
	Threat    ecsThreat `json:"threat,omitzero"`
	FlowHound ecsOwn    `json:"flowhound"`
}

type ecsThreat struct {
	Software struct {
		Name string `json:"name"`
	} `json:"software,omitzero"`
	Indicator struct {
		IP   netip.Addr `json:"ip,omitzero"`
		Name string     `json:"name"`
		Port uint16     `json:"port,omitempty"`
	} `json:"indicator,omitzero"`
}

type ecsEvent struct {
	ID       string        `json:"id"`
	Kind     string        `json:"kind"`
	Category []string      `json:"category"`
	Type     []string      `json:"type"`
	Module   string        `json:"module"`
	Dataset  string        `json:"dataset"`
	Action   notice.Type   `json:"action"`
	Reason   notice.Reason `json:"reason,omitempty"`
	Created  time.Time     `json:"created"`
	Score    int           `json:"risk_score"`
}

type ecsEndpoint struct {
	Address string       `json:"address,omitempty"`
	IP      netip.Addr   `json:"ip,omitzero"`
	Port    uint16       `json:"port,omitempty"`
	NAT     *ecsEndpoint `json:"nat,omitempty"`
}

// ecsOwn shares an index with the detector's events, in which flowhound.case is an object.
type ecsOwn struct {
	Incident    string             `json:"incident"`
	MergedInto  string             `json:"merged_into,omitempty"`
	Pseudonym   string             `json:"pseudonym"`
	Family      string             `json:"family,omitempty"`
	Attack      attack.Type        `json:"reported_attack,omitempty"`
	Session     string             `json:"session,omitempty"`
	Attribution string             `json:"attribution,omitempty"`
	Reported    reportfile.Details `json:"reported,omitzero"`
	Case        struct {
		Number uint32 `json:"number"`
	} `json:"case,omitzero"`
	SubscriberText string `json:"subscriber_text,omitempty"`
}

func ecs(e *Event, _ xarf.Contact) any {
	p, f := e.Findings[0], e.Flow()
	m := e.malware()
	r := ecsRecord{
		Time: f.Time, Message: e.message(), Tags: e.tags(),
		Event: ecsEvent{ID: e.ID, Kind: "event", Category: []string{"intrusion_detection"}, Type: []string{"info"},
			Module: "flowhound", Dataset: "flowhound.customers", Action: e.Type, Reason: e.Reason, Created: e.Created, Score: e.Score},
		Source:      ecsEndpoint{Address: xarf.Name(e.Host), IP: e.Host.Addr(), Port: f.SrcPort},
		Destination: ecsEndpoint{Address: nameOf(e.destination()), IP: addressOf(e.destination()), Port: f.DstPort},
		FlowHound:   ecsOwn{Incident: e.Incident, MergedInto: e.MergedInto, Pseudonym: e.Pseudonym, Family: m.family, Session: e.Session, Attribution: e.Attribution},
	}
	r.ECS.Version, r.Rule.Name, r.FlowHound.Case.Number = "8.11.0", p.Kind, p.Case
	r.Network.Number, r.Network.Transport = strconv.Itoa(int(f.Proto)), transports[f.Proto]
	r.User.Name = e.Subscriber
	r.FlowHound.Attack = attack.Of(p.Text)
	r.FlowHound.Reported = e.Reported
	r.FlowHound.SubscriberText = e.SubscriberText
	r.Threat.Software.Name = m.family
	r.Threat.Indicator.IP = addressOf(m.server)
	r.Threat.Indicator.Name = nameOf(m.server)
	r.Threat.Indicator.Port = m.port
	if e.Type.Accuses() && !e.IsTest {
		r.Event.Kind = "alert"
	}
	if public := e.public(); public.IsValid() {
		r.Source.NAT, r.Source.Port = &ecsEndpoint{IP: public, Port: f.SrcPort}, 0
	}
	return r
}
