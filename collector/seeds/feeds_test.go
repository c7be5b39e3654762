package seeds

import (
	"errors"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

func TestFeedNames(t *testing.T) {
	good := Feeds{"feodo": {Path: "x", Role: wire.C2, URL: "https://feeds.example/{key}/c2.csv", KeyFile: "key"}, "drones": {Path: "y", Role: wire.Infected, Timezone: "+02:00"}}
	for _, bad := range []Paths{{"Feodo tracker": "x"}, {"": "x"}, {"own": ""}, {"feodo": "x"}} {
		if bad.Validate(good) == nil {
			t.Errorf("%q: no error", bad)
		}
	}
	for _, bad := range []Feeds{
		{"Feodo": {Path: "x", Role: wire.C2}}, {"a": {Role: wire.C2}}, {"a": {Path: "x"}}, {"a": {Path: "x", Role: "C2"}},
		{"a": {Path: "x", Role: wire.C2, Timezone: "UTC"}}, {"a": {Path: "x", Role: wire.Infected, Timezone: "Dutch"}},
		{"a": {Path: "x", Role: wire.C2, URL: "feeds.example/c2", KeyFile: ""}}, {"a": {Path: "x", Role: wire.C2, URL: "ftp://feeds.example/c2", KeyFile: ""}},
		{"a": {Path: "x", Role: wire.C2, URL: "https://feeds.example/{key}", KeyFile: ""}}, {"a": {Path: "x", Role: wire.C2, URL: "https://feeds.example/", KeyFile: "key"}},
	} {
		if bad.Validate() == nil {
			t.Errorf("%q: no error", bad)
		}
	}
	if err := errors.Join(good.Validate(), Paths{"feed-1": "x"}.Validate(good)); err != nil {
		t.Error(err)
	}
}
