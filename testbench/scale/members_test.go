package scale

import (
	"io"
	"testing"
)

// Members do each superstep together, and tell each other fewer sums than they need of each
// other's hosts: all clients of a server that have no other link share one.
func TestMembers(t *testing.T) {
	c := MembersConfig{Links: []int{200_000}, Members: []int{1, 3}, Traffic: "isp", Seed: 1, Repetitions: 3, Progress: io.Discard}
	results, err := Members(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	one, three := results[0], results[1]
	if one.Bytes != 0 || one.CPUSeconds == 0 || one.modelled(gigabit) != one.SlowestSeconds || one.ModelledSeconds != one.SlowestSeconds {
		t.Errorf("one member: got %+v", one)
	}
	if three.Values < 20_000 || float64(three.Bytes) > .75*4*float64(three.Values) || three.SlowestSeconds > three.CPUSeconds {
		t.Errorf("three members: got %+v", three)
	}
}
