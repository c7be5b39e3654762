package report

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
)

// unsent is what an index has of an event that some output may lack. It decodes from a [queued].
type unsent struct {
	Seq       uint64      `json:"seq"`
	For       string      `json:"for"`
	Pseudonym string      `json:"pseudonym"`
	Type      notice.Type `json:"type"`
	Created   time.Time   `json:"created"`
	isRefused bool
}

func unsentOf(q *queued) unsent {
	return unsent{Seq: q.Seq, For: q.For, Pseudonym: q.Pseudonym, Type: q.Type, Created: q.Created}
}

func (x *index) addUnsent(u unsent) { x.unsent[u.Pseudonym] = append(x.unsent[u.Pseudonym], u) }

// lackedBy returns the outputs that still need the event.
func (u unsent) lackedBy(service api.ReportService, cursors map[string]uint64) (outputs []string) {
	for _, o := range service.Outputs {
		isGarden := o.Name == service.Garden
		takesType := isGarden == u.Type.IsForGarden()
		isAddressed := u.For == "" || u.For == o.Name
		isMissing := u.isRefused || u.Seq > cursors[o.Name]
		if takesType && isAddressed && isMissing {
			outputs = append(outputs, o.Name)
		}
	}
	return outputs
}

// markUndelivered tells each step of a ticket's history which outputs lack it.
func (x *index) markUndelivered(t *api.Ticket, service api.ReportService, cursors map[string]uint64) {
	for i := range t.History {
		step := &t.History[i]
		for _, u := range x.unsent[t.Pseudonym] {
			if string(u.Type) == step.Type && u.Created.Equal(step.Time) {
				step.Undelivered = append(step.Undelivered, u.lackedBy(service, cursors)...)
			}
		}
		slices.Sort(step.Undelivered)
		step.Undelivered = slices.Compact(step.Undelivered)
	}
}
