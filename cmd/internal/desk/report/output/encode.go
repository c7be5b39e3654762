package output

import (
	"encoding/json"

	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
)

// Native is an output of the format flowhound without a receiver.
var Native = Config{Format: "flowhound"}

// Encode returns an event as a valid output would get it, nil if its format cannot express the event.
func (c Config) Encode(e *Event) (json.RawMessage, error) {
	reporter, _ := xarf.ParseContact(c.Reporter) // valid where the format uses it
	value := formats[c.Format](e, reporter)
	if value == nil {
		return nil, nil
	}
	return json.Marshal(value)
}
