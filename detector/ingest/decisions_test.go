package ingest

import (
	"reflect"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
)

func TestDecisionsInTheOrderOfTheLog(t *testing.T) {
	log := []wire.Control{wire.Garden{}, wire.Cleanup{Time: 1}, wire.CleanupUndo{Time: 1}, wire.Dismissal{}, wire.Cleanup{Time: 1}, wire.Verdict{}}
	var told Told
	for _, c := range log {
		told.hear(told.Said+1, c, 7)
	}
	f := func(from Told, place uint64, want []wire.Control) {
		t.Helper()
		var got []wire.Control
		for _, d := range from.DecisionsAfter(place) {
			got = append(got, d.What)
		}
		if !reflect.DeepEqual(got, want) {
			t.Errorf("after %d: got %#v, want %#v", place, got, want)
		}
	}
	f(told, 2, log[2:])
	reader := told
	told.ForgetDecisionsAfter(2)
	f(told, 0, log[:2])
	f(reader, 0, log)
}

func TestManyGardens(t *testing.T) {
	f := func(hosts, want int) {
		t.Helper()
		var told Told
		for range want + 1 {
			told.hear(told.Said+1, wire.Garden{Walled: make([]wire.Name, hosts)}, 1)
		}
		if got := told.Gardens; len(got) != want || got[0].At != 2 {
			t.Errorf("changes of %d hosts: got %d from place %d on, want %d from 2 on", hosts, len(got), got[0].At, want)
		}
	}
	f(1, maxGardens)
	f(wire.MaxWalled, 2)
}
