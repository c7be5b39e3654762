package output

import (
	"encoding/json"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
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

// Take returns an event as the output gets it. ok is false if it gets none.
func (c Config) Take(e notice.Event) (_ notice.Event, ok bool) {
	isGarden := c.Garden != nil
	if isGarden || e.Type.IsForGarden() {
		return e, isGarden && e.Type.IsForGarden()
	}
	return e.For(c.Kinds)
}

// format returns that of a valid output, without the events that it does not take.
func (c Config) format() format {
	return func(e *Event, reporter xarf.Contact) any {
		own := *e
		var isTaken bool
		if own.Event, isTaken = c.Take(e.Event); !isTaken {
			return nil
		}
		if c.Mail != "" { // for a preview
			return map[string]string{"subject": own.subject(), "body": own.letter()}
		}
		return formats[c.Format](&own, reporter)
	}
}
