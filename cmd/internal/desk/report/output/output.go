// Package output writes events in the formats of abuse desks' tools, to files, webhooks and mail. Its
// errors never have a subscriber's address or name.
package output

import (
	"context"
	"encoding/json"
	"fmt"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// Event is an event with its addresses.
type Event struct {
	notice.Event
	Host netip.Prefix // an IPv4 address as a /32, or the prefix that is one IPv6 host
	// Public has the addresses that a NAT gave the findings' flows, by pseudonym.
	Public map[string]netip.Addr
	// Servers has the findings' C2 servers, by pseudonym, in the form of Host.
	Servers map[string]netip.Prefix

	// Subscriber is the name of the line and Session the id of its accounting session, "" if not known.
	Subscriber, Session string
	// Attribution is "confirmed" if records prove Subscriber, "unconfirmed" if it is assumed, and "" without one.
	Attribution string
	// Sources is nil unless the customer is a subscriber. Then it has the addresses of the findings' flows,
	// by pseudonym, in the form of Host. Public has only that of the evidence flow, if that is shared.
	Sources map[string]netip.Prefix
	// Reported is what an abuse report among the findings says of the device.
	Reported reportfile.Details
	// SubscriberText is "" until [Advise] sets it.
	SubscriberText string
	// IsObsolete says that the event is to be skipped.
	IsObsolete bool
	// IsTest marks an example, which is about no customer.
	IsTest bool
	// FirstMail is the ID of the event whose mail began the thread, "" if none has. Link is the URL of the
	// customer's page in the console. Only a mail has them.
	FirstMail, Link string
	// Warning is that of a garden which walls for these findings, 0 for none. Only a mail has it.
	Warning time.Duration
}

// source returns the address that a finding's flow names by a pseudonym.
func (e *Event) source(name string) string {
	if own, ok := e.Sources[name]; ok {
		return xarf.Name(own)
	}
	return e.Public[name].String()
}

// public returns the address that a NAT gave the evidence flow, the zero Addr if none did.
func (e *Event) public() netip.Addr { return e.Public[e.Flow().Public] }

// A format returns the JSON value of an event, or nil if it cannot express the event's type.
type format func(*Event, xarf.Contact) any

var formats = map[string]format{"flowhound": native, "intelmq": intelMQ, "ecs": ecs, "xarf": xarfReport}

// message is an encoded event.
type message struct {
	id   string
	body []byte // one line of JSON, without the newline
}

// A sink stores messages durably, in order, and returns how many it has stored: all, unless it fails.
type sink interface {
	store(context.Context, []message) (int, error)
	probe(context.Context) error // see [Output.Probe]
}

// Output is one receiver of events. It is not safe for concurrent use.
type Output struct {
	format   format
	reporter xarf.Contact
	sink     sink
	mailer   *mailer // in place of the others
}

// New returns an output. It reads its secrets, and contacts nobody.
func New(c Config) (_ *Output, err error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	o := &Output{format: c.format()}
	o.reporter, _ = xarf.ParseContact(c.Reporter) // valid where the format uses it
	switch {
	case c.Mail != "":
		o.mailer, err = newMailer(c)
	case c.File != "":
		o.sink = file(c.File)
	case c.Directory != "":
		o.sink = directory(c.Directory)
	default:
		o.sink, err = newWebhook(c)
	}
	return o, err
}

// Send delivers events in their order, and returns how many of them need not be sent again.
func (o *Output) Send(ctx context.Context, events []Event) (int, error) {
	if o.mailer != nil {
		return o.mailer.send(ctx, events)
	}
	var messages []message
	var places []int // of each message's event
	for i := range events {
		value := o.format(&events[i], o.reporter)
		if value == nil || events[i].IsObsolete {
			continue
		}
		body, err := json.Marshal(value)
		if err != nil {
			return 0, fmt.Errorf("encode event %s: %w", events[i].ID, err)
		}
		messages, places = append(messages, message{events[i].ID, escape.JSON(body)}), append(places, i)
	}
	if len(messages) > 0 {
		if stored, err := o.sink.store(ctx, messages); err != nil {
			return places[stored], err
		}
	}
	return len(events), nil
}

// Close ends the connection that [Output.Send] keeps to an SMTP server. The output stays usable.
func (o *Output) Close() {
	if o.mailer != nil {
		o.mailer.client.Close()
	}
}
