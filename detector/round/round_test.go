package round

import (
	"errors"
	"fmt"
	"runtime"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// walk lets n members of a ring run f.
func walk(n int, f func(*Ring) error) error {
	var members []*Steps
	for self := range n {
		members = append(members, NewSteps(Ring{Self: self, Members: n}, f))
	}
	return Walk(members)
}

// Each member hears from each what it said in the same round, itself included.
func TestMembersHearEachOther(t *testing.T) {
	for n := 1; n < 5; n++ {
		heard := 0
		err := walk(n, func(r *Ring) error {
			for round := range 3 {
				all, err := Gather(r, [2]int{r.Self, round})
				if err != nil {
					return err
				}
				told := make([]string, n)
				for to := range told {
					told[to] = fmt.Sprint(r.Self, " to ", to)
				}
				each, err := Tell(r, told)
				for from := range n {
					if want := fmt.Sprint(from, " to ", r.Self); err != nil || all[from] != [2]int{from, round} || each[from] != want {
						t.Errorf("member %d of %d, round %d: heard %v and %q (%v) of %d", r.Self, n, round, all[from], each[from], err, from)
					}
					heard++
				}
			}
			if (r.Sent > 0) != (n > 1) {
				t.Errorf("member %d of %d sent %d bytes", r.Self, n, r.Sent)
			}
			return nil
		})
		if err != nil || heard != 3*n*n {
			t.Errorf("%d members heard %d times: %v", n, heard, err)
		}
	}
}

// The zero value is a member alone, which needs nobody to carry messages.
func TestAlone(t *testing.T) {
	all, err := Gather(new(Ring), "x")
	each, err2 := Tell(new(Ring), []string{"y"})
	if !slices.Equal(all, []string{"x"}) || !slices.Equal(each, []string{"y"}) || err != nil || err2 != nil {
		t.Errorf("got %q, %v and %q, %v", all, err, each, err2)
	}
}

// Members that do not fit together end with a reason.
func TestBadRings(t *testing.T) {
	f := func(want string, g func(*Ring) error) {
		t.Helper()
		if err := walk(2, g); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	f("member 0: gob", func(r *Ring) error {
		if r.Self == 0 {
			_, err := r.SendAll([]byte{1, 2, 3})
			return err
		}
		_, err := Gather(r, "x")
		return err
	})
	f("1 of 2 members are done", func(r *Ring) error {
		if r.Self == 0 {
			return nil
		}
		_, err := r.SendAll(nil)
		return err
	})
	f("member 0: no", func(*Ring) error { return errors.New("no") })
	owns := func(flow.Shard) bool { return true }
	for _, r := range []Ring{{Self: 1, Members: 2}, {Owner: [flow.Shards]int{7: 1}, Members: 2}, {Self: 3, Owner: [flow.Shards]int{3}}} {
		if r.Check(owns) == nil {
			t.Errorf("%d of %d: got no error", r.Self, r.Members)
		}
	}
	if err := new(Ring).Check(owns); err != nil {
		t.Error(err)
	}
}

// Messages come in any order, and again. What no member of the ring can have sent is
// refused.
func TestHear(t *testing.T) {
	s := NewSteps(Ring{Members: 3}, func(r *Ring) error {
		for round := range 2 {
			in, err := r.SendAll([]byte{0})
			if err != nil || in[1][0] != byte(10+round) || in[2][0] != byte(20+round) {
				t.Errorf("round %d: heard %v, %v", round, in, err)
			}
		}
		return nil
	})
	f := func(from, round int, message byte, wantErr bool) {
		t.Helper()
		if err := s.Hear(from, round, []byte{message}); (err != nil) != wantErr {
			t.Errorf("round %d from member %d: got error %v", round, from, err)
		}
	}
	_, _, _, _ = s.Next()
	f(0, 0, 9, true)
	f(3, 0, 9, true)
	f(1, 2, 9, true)
	f(2, 1, 21, false)
	f(1, 0, 10, false)
	f(1, 0, 99, false)
	if s.Ready() {
		t.Error("ready without all messages")
	}
	f(2, 0, 20, false)
	if n, _, done, err := s.Next(); n != 1 || done || err != nil {
		t.Errorf("got round %d, %v, %v", n, done, err)
	}
	f(1, 0, 99, false)
	f(1, 1, 11, false)
	if !s.Ready() {
		t.Error("not ready with all messages")
	}
	if _, _, done, err := s.Next(); !done || err != nil {
		t.Errorf("got %v, %v at the end", done, err)
	}
}

// A function whose steps nobody has any more ends.
func TestLeft(t *testing.T) {
	ended := make(chan error, 1)
	func() {
		s := NewSteps(Ring{Members: 2}, func(r *Ring) error {
			_, err := r.SendAll(nil)
			ended <- err
			return err
		})
		_, _, _, _ = s.Next()
	}()
	for range 6000 {
		runtime.GC()
		select {
		case err := <-ended:
			if !errors.Is(err, errLeft) {
				t.Errorf("got %v", err)
			}
			return
		case <-time.After(10 * time.Millisecond):
		}
	}
	t.Error("the function still waits")
}

// A message without a byte is one, too.
func TestEmptyMessage(t *testing.T) {
	s := NewSteps(Ring{Members: 2}, func(r *Ring) error { _, err := r.SendAll(nil); return err })
	_, _, _, _ = s.Next()
	if err := s.Hear(1, 0, nil); err != nil || !s.Ready() {
		t.Errorf("got %v, ready: %v", err, s.Ready())
	}
}

// A member that speaks of another number of things is refused, so that nobody reads beyond its list.
func TestGatherEach(t *testing.T) {
	for told, ok := range map[int]bool{1: false, 2: true, 3: false} {
		r := Ring{Members: 2, Exchange: func([][]byte) ([][]byte, error) { return [][]byte{nil, encode(make([]int, told))}, nil }}
		if _, err := GatherEach(&r, []int{1, 2}); (err == nil) != ok {
			t.Errorf("%d things for 2: got %v", told, err)
		}
	}
}
