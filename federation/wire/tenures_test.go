package wire

import (
	"math"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

func TestBoundsOfTenures(t *testing.T) {
	if testing.Short() {
		t.Skip("encodes the largest messages")
	}
	const most = math.MaxUint32
	widest := Tenure{
		Question:   Question{Host: Name{flow.Pseudonym{1}, 255}, At: most, Proto: 255, Port: 65535},
		Subscriber: Host{flow.Host{Pseudonym: flow.Pseudonym{2}, Shard: 255}, 255},
		From:       most, Until: most, Shared: true, Private: true,
	}
	widest.Source, widest.Presumed, widest.Proof, widest.OfSubscriber = widest.Host, widest.Subscriber, flow.Overdue, true
	f := func(what string, c Control, isValid bool) {
		t.Helper()
		m := c.Message()
		if err := Check(m); (err == nil) != isValid || isValid && len(m.Payload) > maxSeedsPayload {
			t.Errorf("%s: got %v for %d bytes, want valid: %t", what, err, len(m.Payload), isValid)
		}
	}
	repeated := func(x Tenure, n int) Tenures { return Tenures{"pop-1", slices.Repeat([]Tenure{x}, n)} }
	f("the most tenures", repeated(widest, MaxTenures), true)
	f("one more", repeated(widest, MaxQuestions+1), false)
	f("the most questions", Close{Questions: slices.Repeat(Questions{widest.Question}, MaxQuestions)}, true)
	f("one more", Close{Questions: make(Questions, MaxQuestions+1)}, false)
	f("no collector", Tenures{}, false)
	early := widest
	early.At--
	f("a time outside the tenure", repeated(early, 1), false)
	if Check(Message{CloseKey, []byte(`{"slice":1,"questions":"AAAA"}`)}) == nil {
		t.Error("a part of a question was read")
	}
}
