package report

import (
	"bytes"
	"io/fs"
	"maps"
	"slices"
)

// expect indexes a state that this process is about to put in place as file, with the content text.
// Otherwise the next request would decode the whole file, which takes seconds in an outbreak.
func (d *Desk) expect(st *state, text []byte, file fs.FileInfo) {
	x := indexOfState(st)
	x.file = file
	if !x.locate(text) {
		return
	}
	x.order()
	d.mu.Lock()
	defer d.mu.Unlock()
	d.remember(x)
}

// indexOfState returns an index whose entries are ordered by name, and have no offsets yet.
func indexOfState(st *state) *index {
	x := newIndex()
	x.keys = st.Keys
	x.stopped = st.Stopped
	x.clock = st.Clock
	x.seq = st.Seq
	x.garden = st.Garden
	x.wordings = st.Wordings
	for _, name := range slices.Sorted(maps.Keys(st.Customers)) {
		x.addCustomer(name, st.Customers[name], 0)
	}
	newest := map[string]uint64{}
	for _, q := range st.Queue {
		x.queue = append(x.queue, q.Seq)
		newest[q.Pseudonym] = q.Seq
		x.addUnsent(unsentOf(&q))
	}
	x.setQueued(newest)
	for i := range st.SetAside {
		x.addRefused(&st.SetAside[i])
	}
	return x
}

// locate sets the offsets of entries that are ordered by name, as encoding/json writes them. Only a
// customer is an object whose key is a pseudonym. It reports whether it has found all.
func (x *index) locate(text []byte) bool {
	offset := 0
	for i := range x.entries {
		key := `"` + x.entries[i].name + `"`
		distance := bytes.Index(text[offset:], []byte(key+":{"))
		if distance < 0 {
			return false
		}
		offset += distance + len(key)
		x.entries[i].from = int64(offset)
	}
	return true
}
