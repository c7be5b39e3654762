package replay

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// flushes are the contacts of some flushes of one slice, on their way to the graph. They stand for the contact log.
type flushes struct {
	contacts  []flow.Contact
	ends      []int // of each flush in contacts
	slice     flow.Slice
	endsSlice bool
}

// moveInto applies the flushes to a graph one by one, and empties the list.
func (f *flushes) moveInto(g *graph.Graph) {
	for i := range f.contacts {
		c := &f.contacts[i]
		c.Slice = f.slice
		if c.Remote.Less(&c.Local) { // the log has the lesser host first
			*c = c.Flip()
		}
	}
	begin := 0
	for _, end := range f.ends {
		g.Apply(0, f.contacts[begin:end])
		begin = end
	}
	if f.endsSlice {
		g.EndSlice()
	}
	*f = flushes{contacts: f.contacts[:0], ends: f.ends[:0]}
}
