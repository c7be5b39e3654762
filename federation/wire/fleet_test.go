package wire

import (
	"encoding/json"
	"reflect"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

func TestFleetFitsIntoTheLog(t *testing.T) {
	closed, choice := Close{Slice: 9}, Choice{}
	for n := range 10_000 {
		h := flow.Host{Pseudonym: flow.Pseudonym{1, byte(n >> 8), byte(n)}, Shard: 3}
		closed.Confirmed = append(closed.Confirmed, Seed{Host: h, Generation: 1, Port: uint16(n)})
		choice = append(choice, Name{Pseudonym: h.Pseudonym, Generation: 1})
	}
	for _, sent := range []Control{closed, Verdict{Case: 1, Is: "botnet", Servers: &choice}} {
		if got, err := ReadControl(sent.Message()); err != nil || !reflect.DeepEqual(got, sent) {
			t.Errorf("%T: got another message, or the error %v", sent, err)
		}
	}
	var released Close
	if err := json.Unmarshal(closed.Message().Payload, &released); err != nil || len(released.Confirmed) != MaxConfirmed {
		t.Errorf("release 0.7.0 reads %d servers, with the error %v, want %d", len(released.Confirmed), err, MaxConfirmed)
	}
}
