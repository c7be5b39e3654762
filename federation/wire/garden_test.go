package wire

import (
	"slices"
	"testing"
)

func TestLargestGarden(t *testing.T) {
	most := slices.Repeat([]Name{{Generation: 255}}, MaxWalled)
	m := Garden{Walled: most, Released: most}.Message()
	if err := Check(m); err != nil || len(m.Payload) > maxSeedsPayload {
		t.Errorf("got %d bytes, %v; want a message that the log takes", len(m.Payload), err)
	}
	if Check(Garden{Walled: append(most, Name{})}.Message()) == nil {
		t.Error("got no error for one more host")
	}
}
