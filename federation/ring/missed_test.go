package ring

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

// Each detector tells whom the ring misses, since when and why, for as long as that
// lasts, and nobody who was to be stopped.
func TestMissed(t *testing.T) {
	h := newHall(t, "abcd")
	begin := h.now
	want := func(what string, of int, want ...string) {
		t.Helper()
		var got []string
		for _, x := range h.machines[of].Missed() {
			why, _, _ := strings.Cut(x.Why, ":")
			got = append(got, fmt.Sprintf("%s %v %s", x.Name, x.Since.Sub(begin).Round(10*time.Second), why))
		}
		if strings.Join(got, "; ") != strings.Join(want, "; ") {
			t.Errorf("%s: %s misses %q, want %q", what, h.machines[of].self.Name, got, want)
		}
	}
	want("all are there", 0)
	h.leave(3)
	h.wait(1)
	want("one greeting is late", 0)
	h.wait(1)
	want("d died", 0, "d 0s no heartbeat")
	h.wait(10)
	h.close(2)
	h.wait(108)
	want("d is out of the ring", 1, "d 0s no heartbeat")

	h.deaf["a c"], h.deaf["b c"] = true, true
	cut := h.now.Sub(begin)
	h.wait(10)
	h.close(3)
	h.wait(100)
	for i := range h.machines {
		want("c is cut off from the others", i, fmt.Sprintf("c %v no connection with a, b", cut), "d 0s no heartbeat")
	}
	clear(h.deaf)
	h.enter("d", "d:2")
	h.wait(2)
	want("all are back", 0)

	h.greetings[3].Leaves = true
	h.wait(2)
	h.leave(3)
	h.wait(10)
	want("d was to be stopped", 0)

	died := h.now.Sub(begin).Round(10 * time.Second)
	h.leave(2)
	h.wait(100)
	cut = h.now.Sub(begin).Round(10 * time.Second)
	h.greetings = h.greetings[:1] // a hears itself only
	h.wait(100)
	want("a is cut off from the log", 0, fmt.Sprintf("a %v no heartbeat from any other node", cut), fmt.Sprintf("b %v no heartbeat", cut), fmt.Sprintf("c %v no heartbeat", died))
	h.wait(int(remember / time.Second))
	want("a day later", 0)
}

// A detector that is upgraded before the others names their release as the reason why it is left out.
func TestUpgradedFirst(t *testing.T) {
	h := newHall(t, "abc")
	h.greetings[0].Release -= 2
	h.greetings[1].Release -= 2
	h.wait(5)
	missed := h.machines[2].Missed()
	if len(missed) != 1 || missed[0].Name != "c" || !strings.Contains(missed[0].Why, "uses protocol version") {
		t.Errorf("got %+v, want c to be left out for its release", missed)
	}
}
