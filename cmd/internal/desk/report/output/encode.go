package output

import (
	"encoding/json"

	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
)

// Native is an output of the format flowhound without a receiver.
var Native = Config{Format: "flowhound"}

// Encode returns an event as a valid output would get it, nil if it gets none.
func (c Config) Encode(e *Event) (json.RawMessage, error) {
	reporter, _ := xarf.ParseContact(c.Reporter) // valid where the format uses it
	value := c.format()(e, reporter)
	if value == nil {
		return nil, nil
	}
	return json.Marshal(value)
}

// format returns that of a valid output, without the events that are not of its kinds.
func (c Config) format() format {
	return func(e *Event, reporter xarf.Contact) any {
		own := *e
		var isTaken bool
		if own.Event, isTaken = e.For(c.Kinds); !isTaken {
			return nil
		}
		return formats[c.Format](&own, reporter)
	}
}
