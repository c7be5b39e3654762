package output

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/federation/wire"
)

// wantFields checks that a format has some pieces of JSON for an event.
func wantFields(t *testing.T, format string, e Event, wanted ...string) {
	t.Helper()
	got := lineOf(t, format, e)
	for _, want := range wanted {
		if !strings.Contains(got, want) {
			t.Errorf("%s: want %s in\n%s", format, want, got)
		}
	}
}

func TestEachFormatMarksAnExample(t *testing.T) {
	e := samples()[0]
	e.IsTest = true
	e = advise(t, e)[0]
	wantFields(t, "flowhound", e, `"test":true`, `"message":"TEST`, `"subscriber_text":"TEST`)
	wantFields(t, "intelmq", e, `"classification.taxonomy":"test"`, `"classification.type":"test"`, `"event_description.text":"TEST`)
	wantFields(t, "ecs", e, `"kind":"event"`, `"tags":["flowhound:test"]`, `"message":"TEST`)
	wantFields(t, "xarf", e, `"tags":["flowhound:test"]`, `"description":"TEST`)
}

// reported returns the notice that an abuse report causes.
func reported(t *testing.T, label wire.Label, srcPort uint16) Event {
	t.Helper()
	found := c2.Reported(wire.Report{Label: label})
	e := samples()[0]
	p := &e.Findings[0]
	p.Kind = found.Kind
	p.Text = found.Text
	p.Family = ""
	p.Flow.SrcPort = srcPort
	return advise(t, e)[0]
}

func TestReportedAttackIsNoInfection(t *testing.T) {
	f := func(reportType string, srcPort uint16, text, inECS, inIntelMQ, inXARF string) {
		t.Helper()
		e := reported(t, wire.Label{Type: reportType, IsAttack: true}, srcPort)
		if got := e.SubscriberText; !strings.Contains(got, text) || strings.Contains(got, "infect") {
			t.Errorf("%s: want %q and no infection in\n%s", reportType, text, got)
		}
		wantFields(t, "ecs", e, `"reported_attack":"`+inECS+`"`)
		wantFields(t, "intelmq", e, `"classification.type":"`+inIntelMQ+`"`)
		wantFields(t, "xarf", e, inXARF)
	}
	f("spam", 0, "junk email", "spam", "spam", `"type":"spam"`)
	f("scanner", 40000, "probed", "scan", "scanner", `"type":"port_scan"`)
	f("login-attack", 40000, "guess the password", "brute-force", "brute-force", `"type":"login_attack"`)
	f("login-attack", 0, "guess the password", "brute-force", "brute-force", `"type":"threat_intelligence","threat_type":"brute-force"`)
	f("ddos-participant", 40000, "overload", "flood", "ddos", `"type":"ddos"`)
	f("exploit", 40000, "break into", "exploit", "exploit", `"threat_type":"exploit"`)
	f("honeypot", 40000, "attacked", "other", "undetermined", `"threat_type":"other"`)
}

func TestReportedBotIsAnInfection(t *testing.T) {
	e := reported(t, wire.Label{Type: "sinkhole"}, 40000)
	wantFields(t, "intelmq", e, `"classification.type":"infected-system"`, "saw an infected device")
	wantFields(t, "xarf", e, `"type":"botnet"`)
}
