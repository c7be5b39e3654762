package ring

import (
	"context"
	"fmt"
	"os"
	"syscall"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// TestMain lets the test binary be a member, too.
func TestMain(m *testing.M) {
	if len(os.Args) > 2 && os.Args[1] == "member" {
		if err := Member(context.Background(), os.Args[2], len(os.Args) > 3, os.Stderr); err != nil {
			fmt.Fprintln(os.Stderr, err)
			os.Exit(1)
		}
		return
	}
	// With heaps as small as here, a detector's own setting spends most CPU time on garbage collection.
	_ = os.Setenv("GOGC", "400")
	os.Exit(m.Run())
}

// measured returns a small measurement and its network.
func measured(t *testing.T) (Config, *traffic.Network) {
	t.Helper()
	c := DefaultConfig()
	c.Hosts, c.Self, c.Patience = 20_000, []string{os.Args[0], "member"}, 6*time.Second // greetings may be late here
	n, err := c.draw()
	if err != nil {
		t.Fatal(err)
	}
	return c, n
}

// Three processes have the answers of one. When one of them is killed while they rank,
// or stopped for longer than the others' patience, the others have them soon; and so
// has one that is back, before or after it was missed.
func TestThreeProcesses(t *testing.T) {
	if testing.Short() {
		t.Skip("starts many processes")
	}
	c, n := measured(t)
	// answers returns what the members say of two slices.
	answers := func(what string, nodes int, disturb, mend func(*ring)) (lines [2]Line) {
		t.Helper()
		r, err := start(t.Context(), c, t.TempDir(), nodes, nil)
		if err != nil {
			t.Fatal(err)
		}
		defer r.stop()
		for i := range lines {
			slice := fedSlice + flow.Slice(i)
			if err := r.feed(t.Context(), n, slice); err != nil {
				t.Fatal(err)
			}
			begun := time.Now()
			if i == 0 {
				disturb(r)
			}
			if err := r.await(t.Context(), slice); err != nil {
				t.Fatalf("%s: %v", what, err)
			}
			t.Logf("%s: slice %d after %v", what, slice, time.Since(begun).Round(time.Millisecond))
			if err := r.answers(t.Context(), n, &lines[i]); err != nil {
				t.Fatalf("%s: %v", what, err)
			}
			lines[i].SuperstepBytes = 0
			if i == 0 {
				mend(r)
			}
		}
		return lines
	}
	nothing := func(*ring) {}
	one := answers("one", 1, nothing, nothing)
	if one[0].Found < 190 {
		t.Errorf("%d of 200 bots found", one[0].Found)
	}
	var stopped *member
	for what, f := range map[string][2]func(*ring){
		"three": {nothing, nothing},
		"one started anew": {
			func(r *ring) {
				r.members[2].Kill()
				if err := r.members[2].start(); err != nil {
					t.Fatal(err)
				}
			},
			nothing,
		},
		"one killed": {func(r *ring) { r.remove(2) }, nothing},
		"one stopped": {
			func(r *ring) {
				stopped = r.members[2]
				t.Cleanup(stopped.Kill)
				_ = stopped.Signal(syscall.SIGSTOP)
				r.members = r.members[:2]
			},
			func(r *ring) {
				_ = stopped.Signal(syscall.SIGCONT)
				r.members = append(r.members, stopped)
				if err := r.meet(t.Context()); err != nil {
					t.Fatal(err)
				}
			},
		},
	} {
		if got := answers(what, 3, f[0], f[1]); got != one {
			t.Errorf("%s: got %+v, want %+v", what, got, one)
		}
	}
}
