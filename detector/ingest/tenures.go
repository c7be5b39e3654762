package ingest

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Answers are the newest tenures that a collector has told, and the slice in which it did.
type Answers struct {
	Held  []wire.Tenure
	Since flow.Slice
}

func (t *Told) hearTenures(c wire.Tenures, open flow.Slice) {
	if len(c.Held) == 0 {
		delete(t.Answers, c.Collector)
		return
	}
	if t.Answers == nil {
		t.Answers = map[string]Answers{}
	}
	t.Answers[c.Collector] = Answers{c.Held, open}
}

// Tenures returns the tenures of all collectors in a new slice. With several collectors it leaves out those
// of private addresses: the graph does not say through whose routers a flow came.
func (m *Machine) Tenures() (tenures []wire.Tenure) {
	collectors := 0
	for _, src := range m.Collectors {
		if !m.Gone(src) {
			collectors++
		}
	}
	for _, name := range slices.Sorted(maps.Keys(m.Answers)) {
		for _, t := range m.Answers[name].Held {
			if !t.Private || collectors == 1 {
				tenures = append(tenures, t)
			}
		}
	}
	return tenures
}
