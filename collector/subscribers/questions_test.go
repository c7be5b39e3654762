package subscribers

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

var proofNames = map[flow.Proof]string{
	flow.Disputed: "disputed", flow.Overdue: "overdue", flow.Awaited: "awaited", flow.Unnamed: "unnamed", flow.Assumed: "assumed", flow.Proven: "proven",
}

// asked is a flow from a port of an address that was logged under a host: an address or a name.
type asked struct {
	host, source string
	port         uint16
	when, now    string
}

// wantAnswer checks the answer about a flow: "anna proven until 2h0m0s", or "" for none.
func wantAnswer(t *testing.T, table *Table, a asked, want string) (answer wire.Tenure) {
	t.Helper()
	_, p := newKeys(t)
	nameOf := func(host string) wire.Name {
		of := table.Subscriber(host)
		if ip, err := netip.ParseAddr(host); err == nil {
			of = flow.AddrFrom(ip)
		}
		return wire.Name{Pseudonym: p.Host(of).Pseudonym, Generation: 1}
	}
	q := wire.Question{Host: nameOf(a.host), At: uint32(at(a.when).Unix()), Proto: tcp, Port: a.port}
	if a.source != "" {
		q.Source = nameOf(a.source)
	}
	got := ""
	for _, answer = range table.Answer(wire.Questions{q}, at(a.now), p) {
		customer, _ := p.Reveal(answer.Subscriber.Host.Pseudonym)
		got = table.Name(flow.AddrFrom(customer))
		if got == "" {
			got = customer.String()
		}
		got += fmt.Sprint(" ", proofNames[answer.Proof], " until ", time.Unix(int64(answer.Until), 0).Sub(at("0s")))
		if err := wire.Check(wire.Tenures{Collector: "pop", Held: []wire.Tenure{answer}}.Message()); err != nil {
			t.Error(err)
		}
	}
	if got != want {
		t.Errorf("%+v: got %q, want %q", a, got, want)
	}
	return answer
}

func TestAnswers(t *testing.T) {
	const line = "198.51.100.7"
	f := func(what, host, when, now, want string, updates ...Update) {
		t.Run(what, func(t *testing.T) {
			table := newTable(t)
			table.Apply(updates...)
			wantAnswer(t, table, asked{host, line, 4711, when, now}, want)
			if isAnswered := strings.HasPrefix(want, "anna") || strings.HasPrefix(want, "ben"); !isAnswered || host != line {
				want = ""
			}
			wantAnswer(t, table, asked{host, "", 4711, when, now}, want) // as release 0.6.0 asks
		})
	}
	lostStart := accounting(Interim, "anna", "a", "3h", line).lasting(2 * time.Hour)
	f("a lost Start", line, "90m", "3h", "anna awaited until 2h30m0s", lostStart)
	f("a lost Start, and no proof", line, "90m", "6h", line+" overdue until 2h30m0s", lostStart)
	f("before the session", line, "50m", "3h", "", lostStart)

	start, update := accounting(Start, "anna", "a", "1h", line), accounting(Interim, "anna", "a", "80m", line)
	stop := accounting(Stop, "anna", "a", "2h", line)
	next, nextUpdate := accounting(Start, "ben", "b", "2h", line), accounting(Interim, "ben", "b", "140m", line)
	f("a late Start", line, "61m", "80m", "anna proven until 2h1m0s", start, update)
	f("at a handover", line, "2h", "3h", line+" disputed until 2h0m0s", start, stop, next)
	f("her own", "anna", "70m", "3h", "", start, update)
	f("not proven yet", "anna", "85m", "90m", "anna awaited until 2h25m0s", start, update)
	f("after a lost Stop", "anna", "90m", "6h", line+" overdue until 1h30m0s", start, update, next)
	f("the next holder's", "anna", "130m", "140m", "ben proven until 3h10m0s", start, next, nextUpdate)
	f("after a late Stop", "anna", "130m", "140m", line+" disputed until 2h10m0s", start, stop)
	f("and no next holder", "anna", "130m", "4h", line+" unnamed until 2h10m0s", start, stop)
	f("another collector has her session", "anna", "130m", "4h", "", accounting(Start, "anna", "a", "1h", "198.51.100.8"))
}

// A proven flow gets no answer, so the answer about an earlier flow must end before it.
func TestAnswerEndsBeforeAProvenFlow(t *testing.T) {
	const line = "198.51.100.7"
	table := newTable(t)
	_, p := newKeys(t)
	table.Apply(accounting(Interim, "anna", "a", "0m", line), accounting(Interim, "anna", "a", "10m", line))
	table.Apply(accounting(Start, "anna", "b", "30m", line), accounting(Stop, "anna", "b", "40m", line))
	overdue := wantAnswer(t, table, asked{"anna", line, 0, "15m", "3h"}, line+" overdue until 1h10m0s").Question
	proven := overdue
	proven.At = uint32(at("35m").Unix())
	if got := table.Answer(wire.Questions{overdue, proven}, at("3h"), p); len(got) != 1 || got[0].Answers(proven) {
		t.Errorf("got %+v, want one answer that ends before %d", got, proven.At)
	}
}

// The routers of another collector may give out the same private address.
func TestAnswersAboutPrivateAddresses(t *testing.T) {
	const private = "100.64.0.7"
	table := newTable(t)
	table.Apply(accounting(Start, "ben", "b", "0m", private), accounting(Stop, "ben", "b", "30m", private))
	table.Apply(accounting(Start, "anna", "a", "0m", "100.64.0.8"))
	wantAnswer(t, table, asked{"anna", private, 0, "10m", "30m"}, "")
	if got := wantAnswer(t, table, asked{private, private, 0, "10m", "30m"}, "ben proven until 30m0s"); !got.Private {
		t.Errorf("got %+v, want a private address", got)
	}
}

func TestAnswersAboutASharedLogin(t *testing.T) {
	table := newTable(t)
	for _, when := range []string{"0m", "10m", "20m"} {
		for n := range 20 {
			table.Apply(accounting(Interim, "default", fmt.Sprint(n), when, fmt.Sprint("198.51.100.", n)))
		}
	}
	wantAnswer(t, table, asked{"default", "198.51.100.1", 0, "5m", "20m"}, "198.51.100.1 disputed until 5m0s")
	wantAnswer(t, table, asked{"default", "198.51.100.1", 0, "5m", "3h"}, "198.51.100.1 disputed until 5m0s")
	wantAnswer(t, table, asked{"198.51.100.7", "198.51.100.7", 0, "15m", "20m"}, "")
}

func TestAnswersAboutPorts(t *testing.T) {
	const inside, public = "100.64.0.7", "203.0.113.1"
	table := newTable(t)
	table.Apply(accounting(Start, "anna", "a", "0m", inside), accounting(Interim, "anna", "a", "30m", inside))
	block := flow.PortBlock{Inside: addr(inside), Outside: addr(public), First: 2000, Last: 2999, Step: 1, AtMS: at("5m").UnixMilli()}
	table.Tell(block, block.AtMS)
	wantAnswer(t, table, asked{public, public, 3000, "10m", "30m"}, "")
	if got := wantAnswer(t, table, asked{inside, public, 2500, "10m", "30m"}, "anna awaited until 1h10m0s"); got.Shared {
		t.Errorf("got %+v, want an answer for all ports of the inside address", got)
	}
	if got := wantAnswer(t, table, asked{public, public, 2500, "10m", "30m"}, "anna awaited until 1h10m0s"); !got.Shared || got.Private {
		t.Errorf("got %+v, want a shared public address", got)
	}

	// The release of the block is lost.
	block.Inside, block.AtMS = addr("100.64.0.8"), at("20m").UnixMilli()
	table.Tell(block, block.AtMS)
	wantAnswer(t, table, asked{inside, public, 2500, "10m", "3h"}, inside+" overdue until 10m0s")
}
