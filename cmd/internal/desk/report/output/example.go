package output

import (
	"context"
	"crypto/rand"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/advice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Example is a made-up incident that tests an output. It is marked as a test, and has a
// documentation address and no subscriber.
type Example struct {
	Customers []netip.Prefix // its address avoids them
	Texts     *advice.Texts  // nil for no subscriber's text
	Console   string         // the console's base URL, or ""
}

// Receipt is what became of an [Example].
type Receipt struct {
	Accepted []Event
	// Expect tells the operator what to look for at the receiver. It is "" after a failure.
	Expect string
}

// Send delivers a new example to an output, and stops at the first event that fails. The error is
// for a terminal: it says what to check, and has the words of an SMTP server.
func (x Example) Send(ctx context.Context, c Config) (Receipt, error) {
	if err := c.Validate(); err != nil {
		return Receipt{}, err
	}
	target, err := c.forExample()
	if err != nil {
		return Receipt{}, c.diagnose(err)
	}
	out, err := New(target)
	if err != nil {
		return Receipt{}, err
	}
	defer out.Close()

	var r Receipt
	for _, e := range x.events(c, time.Now()) {
		if _, err := out.Send(ctx, []Event{e}); err != nil {
			return r, c.diagnose(err)
		}
		r.Accepted = append(r.Accepted, e)
	}
	r.Expect = target.expectation(len(r.Accepted))
	if target.File != c.File {
		r.Expect += fmt.Sprintf("\n%s was not created, since the service could not append to a file of root.", c.File)
	}
	return r, nil
}

// forExample returns the output that gets an example in place of c. See [prepareFile].
func (c Config) forExample() (_ Config, err error) {
	if c.File != "" {
		c.File, err = prepareFile(c.File)
	}
	return c, err
}

// events returns a whole incident. Its IDs are new, or a receiver would drop a second test as a duplicate.
func (x Example) events(c Config, now time.Time) []Event {
	now = now.UTC().Truncate(time.Second)
	part := exampleFinding(c.Kinds, now)
	kinds := []string{part.Kind}

	e := Event{Host: exampleHost(x.Customers), IsTest: true}
	e.Incident = xarf.ID(random128())
	e.Created = now
	e.Pseudonym = flow.Pseudonym(random128()).Text(1)
	e.Score = part.Weight
	e.Findings = []score.Part{part}
	e.FirstMail = e.Incident
	e.Link = x.Console

	var events []Event
	for i, t := range c.exampleTypes() {
		e.Type = t
		e.ID = xarf.ID(random128())
		e.Kinds = notice.Kinds{Before: kinds, After: kinds}
		switch {
		case i == 0:
			e.ID = e.Incident
			e.Kinds.Before = nil
		case !t.Accuses():
			e.Reason = notice.Cleaned
			e.Kinds.After = nil
		}
		events = append(events, e)
	}
	Advise(events, x.Texts)
	return events
}

func (c Config) exampleTypes() []notice.Type {
	switch {
	case c.Garden != nil:
		return []notice.Type{notice.Walled, notice.Freed}
	case c.Format == "xarf": // it cannot say that an incident has ended
		return []notice.Type{notice.Infected, notice.StillInfected}
	}
	return []notice.Type{notice.Infected, notice.StillInfected, notice.Quiet}
}

// exampleActivities are what the host of an example does, by kind.
var exampleActivities = map[string]struct {
	text string
	port uint16
}{
	"scan":        {"tried 8,048 addresses on TCP 23 that did not answer", 23},
	"spam":        {"sent mail to 1,500 servers", 25},
	"brute-force": {"guessed passwords at 120 servers on TCP 22", 22},
	"flood":       {"flooded one address on TCP 80", 80},
	"c2":          {"connected to a C2 server on TCP 443", 443},
}

// exampleFinding returns one of the first of an output's kinds, or a port scan if it takes all.
func exampleFinding(kinds []string, at time.Time) score.Part {
	kind := "scan"
	if len(kinds) > 0 {
		kind = kinds[0]
	}
	activity, ok := exampleActivities[kind]
	if !ok {
		activity.text = fmt.Sprintf("has a finding of the kind %q", kind)
		activity.port = 443
	}
	evidence := &flow.Evidence{Time: at, Proto: finding.TCP, SrcPort: 51234, DstPort: activity.port}
	return score.Part{Kind: kind, Text: activity.text, Weight: 85, Time: at, Flow: evidence}
}

// exampleHosts has a host of each range for documentation (RFC 5737, RFC 3849, RFC 9637).
var exampleHosts = []netip.Prefix{
	netip.MustParsePrefix("192.0.2.123/32"),
	netip.MustParsePrefix("198.51.100.123/32"),
	netip.MustParsePrefix("203.0.113.123/32"),
	netip.MustParsePrefix("2001:db8:7e57::/64"),
	netip.MustParsePrefix("3fff:0:7e57::/64"),
}

// exampleHost avoids the customers if it can: a lab may use these ranges.
func exampleHost(customers []netip.Prefix) netip.Prefix {
	for _, host := range exampleHosts {
		if !slices.ContainsFunc(customers, host.Overlaps) {
			return host
		}
	}
	return exampleHosts[0]
}

func random128() (b [16]byte) {
	rand.Read(b[:])
	return b
}
