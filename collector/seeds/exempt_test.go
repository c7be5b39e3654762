package seeds

import (
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// harmless reads the section of a configuration.
func harmless(t *testing.T, text string) (h Harmless) {
	t.Helper()
	if err := config.Parse("harmless.yaml", []byte(text), &h); err != nil {
		t.Fatal(err)
	}
	return h
}

func TestExemptionsNameSubscribers(t *testing.T) {
	h := harmless(t, `
exempt:
  spam: [192.0.2.25, subscriber:alice@example.net, 2001:db8::/48, "subscriber:olt 7, port 3", subscriber:02:00:5e:00:53:01]
  scan:
    - subscriber:192.0.2.7
  c2: []
`)
	var namer pseudonym.Namer
	want := []flow.Addr{namer.Subscriber("alice@example.net"), namer.Subscriber("olt 7, port 3"), namer.Subscriber("02:00:5e:00:53:01")}
	if got := h.Exempt.Subscribers("spam", namer); !slices.Equal(got, want) {
		t.Errorf("got the subscribers of %+v, want three", h.Exempt["spam"])
	}
	if got := h.Exempt.Prefixes("spam"); !slices.Equal(got, prefixes(t, "192.0.2.25", "2001:db8::/48")) {
		t.Errorf("got the prefixes %v, want two", got)
	}
	if got := h.Exempt.Prefixes("scan"); len(got) > 0 {
		t.Errorf("a name that looks like an address: got the prefixes %v, want none", got)
	}
	if _, kept := h.Exempt["c2"]; !kept {
		t.Error("a kind without hosts is lost, so a mistyped one would pass")
	}

	var dump strings.Builder
	if err := config.Dump(&dump, h, nil); err != nil {
		t.Fatal(err)
	}
	if again := harmless(t, dump.String()); !reflect.DeepEqual(again.Exempt, h.Exempt) {
		t.Errorf("got %+v from the dump\n%s", again.Exempt, dump.String())
	}
}

func TestBadExemptions(t *testing.T) {
	for text, want := range map[string]string{
		"exempt: {spam: [192.0.2.1, 192.0.2.256]}":                      "exempt.spam[1]: want an address",
		"exempt: {spam: [192.0.2.1/24]}":                                "without host bits",
		"exempt: {spam: [alice@example.net]}":                           "subscriber:NAME",
		`exempt: {spam: ["subscriber:"]}`:                               "want a name",
		"exempt: {spam: [subscriber:" + strings.Repeat("a", 254) + "]}": "at most 253",
		"exempt: {spam: [[192.0.2.1]]}":                                 "got a list",
		"exempt: {spam: 192.0.2.1}":                                     "want a list",
		"infrastructure: [subscriber:alice]":                            "want an address",
	} {
		err := config.Parse("harmless.yaml", []byte(text), new(Harmless))
		if err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", text, err, want)
		}
	}
}
