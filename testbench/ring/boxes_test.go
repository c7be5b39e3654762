package ring

import (
	"testing"
	"time"
)

// Three boxes have the log and the graph together. Whichever of them is killed, the first
// one too, the others go on, and it comes back. In the end all have the answers of a
// detector that had no such trouble.
func TestBoxes(t *testing.T) {
	if testing.Short() {
		t.Skip("starts many processes")
	}
	t.Parallel() // it mostly waits
	c, _ := measured(t)
	c.Hosts = 2_000
	n, err := c.draw()
	if err != nil {
		t.Fatal(err)
	}
	alone, err := start(t.Context(), c, t.TempDir(), 1, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer alone.stop()
	c.Boxes = true
	boxes, err := start(t.Context(), c, t.TempDir(), 3, nil)
	if err != nil {
		t.Fatal(err)
	}
	defer boxes.stop()
	both := trial{Config: c, traffic: n, ring: boxes, alone: alone, slice: fedSlice}
	for _, m := range boxes.members {
		begun := time.Now()
		m.Kill()
		if err := boxes.rank(t.Context(), n, both.slice); err != nil {
			t.Fatalf("%s killed: %v", m.name, err)
		}
		t.Logf("%s killed: the others have a result after %v", m.name, time.Since(begun).Round(time.Millisecond))
		begun = time.Now()
		if err := m.start(); err != nil {
			t.Fatal(err)
		}
		if err := alone.rank(t.Context(), n, both.slice); err != nil {
			t.Fatal(err)
		}
		both.slice++
		if err := boxes.meet(t.Context()); err != nil {
			t.Fatalf("%s started anew: %v", m.name, err)
		}
		t.Logf("%s started anew: all reach each other after %v", m.name, time.Since(begun).Round(time.Millisecond))
	}
	if err := both.compare(t.Context()); err != nil {
		t.Error(err)
	}
}
