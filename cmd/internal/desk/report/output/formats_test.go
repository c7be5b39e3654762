package output

import (
	"strings"
	"testing"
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
