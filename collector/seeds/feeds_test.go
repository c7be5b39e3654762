package seeds

import (
	"errors"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

func TestFeedNames(t *testing.T) {
	good := Feeds{"feodo": {"x", wire.C2, "https://feeds.example/{key}/c2.csv", "key"}, "drones": {Path: "y", Role: wire.Infected}}
	for _, bad := range []Paths{{"Feodo tracker": "x"}, {"": "x"}, {"own": ""}, {"feodo": "x"}} {
		if bad.Validate(good) == nil {
			t.Errorf("%q: no error", bad)
		}
	}
	for _, bad := range []Feeds{
		{"Feodo": {Path: "x", Role: wire.C2}}, {"a": {Role: wire.C2}}, {"a": {Path: "x"}}, {"a": {Path: "x", Role: "C2"}},
		{"a": {"x", wire.C2, "feeds.example/c2", ""}}, {"a": {"x", wire.C2, "ftp://feeds.example/c2", ""}},
		{"a": {"x", wire.C2, "https://feeds.example/{key}", ""}}, {"a": {"x", wire.C2, "https://feeds.example/", "key"}},
	} {
		if bad.Validate() == nil {
			t.Errorf("%q: no error", bad)
		}
	}
	if err := errors.Join(good.Validate(), Paths{"feed-1": "x"}.Validate(good)); err != nil {
		t.Error(err)
	}
}
