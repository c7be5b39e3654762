package detector

import (
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// record is an event as a line of the events file: in fields of the Elastic Common
// Schema (elastic.co/docs/reference/ecs), which security monitoring reads, and under
// flowhound what that schema does not have.
type record struct {
	Time      time.Time `json:"@timestamp"`
	Message   string    `json:"message"`
	ECS       ecs       `json:"ecs"`
	Event     ecsEvent  `json:"event"`
	Threat    ecsThreat `json:"threat,omitzero"`
	FlowHound struct {
		Case  api.Case `json:"case"`
		Other uint32   `json:"other_case,omitempty"` // where two are concerned
	} `json:"flowhound"`
}

type ecs struct {
	Version string `json:"version"`
}

type ecsEvent struct {
	Kind     string   `json:"kind"` // alert, if there is a case to look at; else event
	Category []string `json:"category"`
	Type     []string `json:"type"`
	Module   string   `json:"module"`
	Dataset  string   `json:"dataset"`
	Action   string   `json:"action"`
	Reason   string   `json:"reason,omitempty"`
}

// ecsThreat names the lists that have known bots of the case.
type ecsThreat struct {
	Enrichments []enrichment `json:"enrichments"`
}

type enrichment struct {
	Indicator struct {
		Provider string `json:"provider"`
	} `json:"indicator"`
}

// What happens to a case and is not in its history.
const (
	suspected = "more suspect" // its level is surer than ever before
	joined    = "new hosts"    // of a botnet that a person confirmed
)

// alerts are what brings an open case before a person, unless it is probably harmless or only
// a hint, and has no alarm.
var alerts = []string{cases.Appeared, cases.SplitFrom, cases.CameBack, cases.Reopened, suspected}

func newRecord(e event) record {
	why := ""
	if e.Reason != "" {
		why = " (" + e.Reason + ")"
	}
	r := record{
		Time: e.Time, ECS: ecs{"8.11.0"},
		Message: fmt.Sprintf("case %d: %s%s, %s; %s: %s", e.Number, e.What, why, e.Size(), e.LevelText(), e.Says),
		Event: ecsEvent{Kind: "event", Category: []string{"intrusion_detection"}, Type: []string{"info"},
			Module: "flowhound", Dataset: "flowhound.cases", Action: e.What, Reason: e.Reason},
	}
	if e.State == cases.Open && (e.Summary.Alarm() != finding.Harmless || e.alarmed) && slices.Contains(alerts, e.What) {
		r.Event.Kind = "alert"
	}
	for _, feed := range e.Feeds {
		var x enrichment
		x.Indicator.Provider = feed
		r.Threat.Enrichments = append(r.Threat.Enrichments, x)
	}
	r.FlowHound.Case, r.FlowHound.Other = e.Case, e.CaseEvent.Case
	return r
}
