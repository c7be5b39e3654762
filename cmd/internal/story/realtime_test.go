package story

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

func TestOldRecordsAreNotSentAfterAPause(t *testing.T) {
	for pause, want := range map[time.Duration]int{time.Minute: 1, 10 * time.Minute: 0} {
		s := Stage{world: newWorld(t.Context(), t.TempDir(), Config{}), end: thisMinute()}
		r := &router{unsent: []flow.Record{{EndMS: s.end.UnixMilli()}}}
		s.world.traffic.routers = []*router{r}
		if err := s.simulateUntil(s.end.Add(pause)); err != nil {
			t.Fatal(err)
		}
		if len(r.unsent) != want {
			t.Errorf("after %v: got %d records to send, want %d", pause, len(r.unsent), want)
		}
	}
}
