package reveal

import "testing"

// The victim of a caller's bot may be another customer.
func TestSupportSeesNoVictim(t *testing.T) {
	host := Host{Subscriber: "natalie", Flows: []Flow{{Subscriber: "natalie", Victim: "ottoline"}}}
	host.hideOthers()
	if got, want := host.Flows[0], (Flow{Subscriber: "natalie"}); got != want {
		t.Errorf("got %+v, want %+v", got, want)
	}
}
