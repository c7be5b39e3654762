package wire

import (
	"encoding/json"
	"errors"
	"fmt"

	"github.com/flowhound/flowhound/internal/flow"
)

// MaxWeight is the largest weight of a detector: 256 TiB.
const MaxWeight = 1 << 48

// Greeting is what a detector tells the others each second. It goes past the
// log: nobody needs to know it later.
type Greeting struct {
	Member
	// Weight says how much of the graph the detector can take, compared with
	// the others: its memory in bytes, 1 to MaxWeight.
	Weight uint64 `json:"weight"`
	// Reaches names the detectors that answer it.
	Reaches []string `json:"reaches,omitempty"`
	Release uint16   `json:"release"` // of what detectors say to each other
	Shards  uint16   `json:"shards"`  // of the host graph
	// Ranked is the newest slice with a result, 0 before the first.
	Ranked flow.Slice `json:"ranked"`
	// Oldest is the oldest slice for which the detector has room at the next Close, 0 if the whole
	// window fits.
	Oldest flow.Slice `json:"oldest,omitempty"`
	// Leaves asks the others to take all shards over: the detector is to be stopped.
	Leaves bool  `json:"leaves,omitempty"`
	AtMS   int64 `json:"at_ms"` // the detector's clock, Unix milliseconds
}

// Encode returns the greeting as it is sent.
func (g Greeting) Encode() []byte { return encode("", g).Payload }

// ReadGreeting decodes a greeting. It passes over what a later release adds.
func ReadGreeting(b []byte) (g Greeting, err error) {
	if err = json.Unmarshal(b, &g); err == nil && (!g.valid() || g.Weight < 1 || g.Weight > MaxWeight) {
		err = errors.New("a name, an address or the weight is out of bounds")
	}
	if err != nil {
		return Greeting{}, fmt.Errorf("heartbeat of %.40q: %w", g.Name, err)
	}
	return g, nil
}
