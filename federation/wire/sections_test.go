package wire

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// addMarks gives contacts rates, and opens most of them.
func addMarks(rng *rand.Rand, cs []flow.Contact, yes bool) {
	for i := 0; yes && i < len(cs); i++ {
		cs[i].Rate, cs[i].Opened = flow.Rate(rng.IntN(2)*rng.IntN(int(flow.MaxRate)+1)), rng.IntN(4) > 0
	}
}

// addCounts gives one contact in four a burst or skipped targets.
func addCounts(rng *rand.Rand, cs []flow.Contact, yes bool) {
	for i := 0; yes && i < len(cs); i++ {
		c := &cs[i]
		for _, n := range []*uint32{&c.Burst.Syns, &c.Burst.Sockets, &c.Skipped.Silent, &c.Skipped.Answered, &c.Skipped.Retried} {
			if rng.IntN(16) == 0 {
				*n = rng.Uint32()
			}
		}
	}
}

// sectioned returns contacts of shard 7 that need marks and counts.
func sectioned() []flow.Contact {
	cs := contacts(rand.New(rand.NewPCG(6, 6)), 4, 7, 1)
	cs[0].Opened = true
	cs[1].Rate, cs[1].Opened, cs[1].Burst = flow.RateOf(1000), true, flow.Burst{Syns: 0x0102, Sockets: 0xf0f0f0f0}
	cs[3].Rate, cs[3].Skipped = flow.MaxRate, flow.Skipped{Silent: 8048, Answered: 3, Retried: 2}
	return cs
}

// stripped returns contacts with what so many sections tell of them.
func stripped(cs []flow.Contact, sections int) []flow.Contact {
	cs = slices.Clone(cs)
	for i := range cs {
		cs[i].OutFlow, cs[i].InFlow, cs[i].Public, cs[i].Listed = flow.LastFlow{}, flow.LastFlow{}, flow.Pseudonym{}, false
		if cs[i].Burst, cs[i].Skipped = (flow.Burst{}), (flow.Skipped{}); sections == 0 {
			cs[i].Rate, cs[i].Opened = 0, false
		}
	}
	return cs
}

// sectionStarts returns where the two sections of a batch begin.
func sectionStarts(cs []flow.Contact) (starts []int) {
	for sections := range 2 {
		if starts = append(starts, batchFixed); len(cs) > 0 {
			starts[sections] = len(AppendBatch(nil, cs[0].Local.Shard, stripped(cs, sections)))
		}
	}
	return starts
}

// A batch begins with the one that an earlier release writes. That is read into memory in which other
// contacts were, and keeps nothing of them.
func TestSectionsCut(t *testing.T) {
	cs := sectioned()
	b := AppendBatch(nil, 7, cs)
	for sections, n := range sectionStarts(cs) {
		want := stripped(cs, sections)
		if n == len(b) || !bytes.Equal(b[:n], AppendBatch(nil, 7, want)) {
			t.Errorf("the first %d of %d bytes are no batch with %d sections", n, len(b), sections)
		}
		if got, err := ReadBatch(b[:n], 7, slices.Clone(cs)[:0]); err != nil || !slices.Equal(got, want) {
			t.Errorf("%d sections: got %+v, %v; want %+v", sections, got, err, want)
		}
	}
}

// An encoder keeps nothing of the batch before, and leaves it as it is.
func TestEncoderAgain(t *testing.T) {
	var e Encoder
	var got, want []byte
	for _, cs := range [][]flow.Contact{withFlows(), sectioned(), stripped(sectioned(), 0), sectioned()[2:], nil, stripped(sectioned(), 1)} {
		e.Begin(got, 7, len(cs), OriginOf(cs))
		for i := range cs {
			e.Add(&cs[i], 0)
		}
		got, want = e.End(), append(want, AppendBatch(nil, 7, cs)...)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("got %x, want %x", got, want)
	}
}

func TestOtherSections(t *testing.T) {
	cs := sectioned()
	b, starts := AppendBatch(nil, 7, cs), sectionStarts(cs)
	rows, marks, counts := b[:starts[0]], b[starts[0]:starts[1]], b[starts[1]:]
	// f reads rows with sections; want is nil for an error.
	f := func(what string, want []flow.Contact, sections ...[]byte) {
		t.Helper()
		got, err := ReadBatch(slices.Concat(rows, slices.Concat(sections...)), 7, nil)
		if (err != nil) != (want == nil) || !slices.Equal(got, want) {
			t.Errorf("%s: got %+v, %v; want %+v", what, got, err, want)
		}
	}
	section := func(kind byte, payload ...byte) []byte { return appendSection(nil, kind, payload) }
	later := section(foldedSection+1, 1, 2, 3)
	f("a later section", cs, marks, counts, later)
	f("in place of the counts", stripped(cs, 1), marks, later)
	f("alone", stripped(cs, 0), later)
	f("traits that are cut", nil, marks, counts, section(traitsSection, 0, 0, 53, 0))
	f("traits of no contact", nil, marks, counts, section(traitsSection, 4, 0, 53, 0, 0))
	unknown := stripped(cs, 1)
	unknown[len(unknown)-1].Rate = flow.UnknownRate
	f("an unknown rate", unknown, marks[:len(marks)-1], []byte{127})
	f("a mark too few", nil, section(marksSection, 1, 1, 1))
	f("a mark too many", nil, section(marksSection, 1, 1, 1, 1, 1))
	f("a length of 4 GB", nil, []byte{marksSection, 255, 255, 255, 255, 1, 1, 1, 1})
	f("counts that are cut", nil, marks, section(countsSection, counts[sectionHead:len(counts)-1]...))
	f("counts of no contact", nil, marks, section(countsSection, appendCounts(nil, len(cs), &cs[1])...))
}

// Traits come last, so that a reader without them gets all the rest.
func TestTraits(t *testing.T) {
	without, cs := withFlows(), withFlows()
	cs[0].Traits = flow.Traits{Private: true}
	cs[1].Traits = flow.Traits{LoggedIn: true, Sprayed: 256}
	cs[2].Traits = flow.Traits{Amplifier: 11211}
	b, former := AppendBatch(nil, 7, cs), AppendBatch(nil, 7, without)
	if !bytes.HasPrefix(b, former) {
		t.Errorf("got %x, want it to begin with %x", b, former)
	}
	got, err := ReadBatch(b, 7, nil)
	if err != nil || !slices.Equal(got, cs) {
		t.Errorf("got %+v, %v; want %+v", got, err, cs)
	}
	if got, err = ReadBatch(former, 7, got[:0]); err != nil || !slices.Equal(got, without) {
		t.Errorf("in used memory: got %+v, %v; want %+v", got, err, without)
	}
}
