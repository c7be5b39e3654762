package report

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/smtp/smtptest"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
)

// mailTo replaces the output "late" by the output "desk", which sends mail.
func (b *bench) mailTo() *smtptest.Server {
	s := smtptest.Start(b.t, smtptest.Options{})
	delete(b.cfg.Outputs, "late")
	b.cfg.Outputs["desk"] = output.Config{
		Mail: "abuse@isp.example", From: "flowhound@isp.example", SMTP: s.Address, User: s.User, PasswordFile: s.PasswordFile, CAFile: s.CAFile,
	}
	b.deps.Console = "https://flowhound.isp.example"
	return s
}

// wantTickets joins mails as the strictest ticket system does, and compares each ticket's types of events.
func (b *bench) wantTickets(s *smtptest.Server, want ...string) {
	b.t.Helper()
	var got []string
	tickets := map[string]int{} // by the subject and the Message-ID of the first mail
	ids := map[string]bool{}
	for _, m := range s.Mails() {
		id, subject, event := m.Header.Get("Message-ID"), m.Header.Get("Subject"), m.Header.Get("X-FlowHound-Event")
		references := m.Header.Get("References")
		switch i, isKnown := tickets[subject+references]; {
		case ids[id] || m.To != "abuse@isp.example" || references != "" && !isKnown:
			b.t.Fatalf("got a duplicate, a stray mail or an answer to none:\n%s", m.Raw)
		case isKnown:
			got[i] += " " + event
		default:
			tickets[subject+id] = len(got)
			got = append(got, event)
		}
		ids[id] = true
	}
	if slices.Sort(got); !slices.Equal(got, want) {
		b.t.Fatalf("got the tickets %q, want %q", got, want)
	}
}

// refuse makes a server refuse the mails with a text, and quote them.
func refuse(s *smtptest.Server, text string) {
	s.SetAnswer(func(m smtptest.Mail) error {
		if strings.Contains(m.Body, text) {
			return smtptest.Reply(554, "5.7.1 spam about 198.51.100.1")
		}
		return nil
	})
}

func (b *bench) wantRefused(want ...notice.Type) {
	b.t.Helper()
	status, err := b.deps.Store.Status(b.cfg)
	b.must(err)
	var got []notice.Type
	for _, m := range status.Refused {
		got = append(got, m.Type)
	}
	if !slices.Equal(got, want) || status.Pending["desk"] > 0 {
		b.t.Fatalf("got the refused mails %q and %d pending, want %q and none", got, status.Pending["desk"], want)
	}
}

// relapse lets a subscriber and a bare address clean up in vain. between runs while their tickets are closed.
func (n *isp) relapse(between func()) {
	const name = "alice@isp.example"
	n.online(name, 0, 100, "198.51.100.1/32")
	n.deps.Customers = append(n.deps.Customers, netip.MustParsePrefix("203.0.113.0/24"))
	for _, minute := range []int{58, 64} {
		n.finds(name, "198.51.100.1", 1, minute)
		n.finds("", "203.0.113.1", 1, minute)
		n.must(n.poll(1, 1))
		if minute == 58 {
			for _, h := range n.list.Hosts {
				n.list.Cleanups = append(n.list.Cleanups, api.Cleanup{Pseudonym: h.Pseudonym, Time: n.at(60)})
			}
			n.settle()
			between()
		}
	}
}

func TestOnlyANamedReturnJoinsItsTicket(t *testing.T) {
	n := newISP(t)
	desk := n.mailTo()
	n.relapse(func() {})
	n.harmless = []uint32{1}
	n.settle()
	n.wantTickets(desk, "infected quiet", "infected quiet returned retracted", "returned retracted")
	if body := desk.Mails()[0].Body; !strings.Contains(body, "https://flowhound.isp.example/host?pseudonym=p1.") {
		t.Errorf("got no link in\n%s", body)
	}
}

func TestReturnOpensTheTicketOfANewDesk(t *testing.T) {
	n := newISP(t)
	delete(n.cfg.Outputs, "late")
	var desk *smtptest.Server
	n.relapse(func() { desk = n.mailTo() })
	n.harmless = []uint32{1}
	n.settle()
	n.wantTickets(desk, "returned retracted", "returned retracted")
}

func TestMailIsRetriedUnchanged(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	password := b.cfg.Outputs["desk"].PasswordFile
	b.must(os.WriteFile(password, []byte("wrong"), 0o600))
	b.settle()
	b.must(os.WriteFile(password, []byte(smtptest.Password), 0o600))
	deferred := make(chan string, 1)
	desk.SetAnswer(func(m smtptest.Mail) error {
		deferred <- m.Raw
		return smtptest.Reply(451, "4.3.0 later")
	})
	b.must(b.poll(0, 0))
	desk.SetAnswer(nil)
	b.clean("198.51.100.1")
	b.settle()
	b.wantTickets(desk, "infected", "infected quiet")
	if got, want := desk.Mails()[0].Raw, <-deferred; got != want {
		t.Errorf("got\n%s\nwant\n%s", got, want)
	}
}

func TestRefusedMailBlocksNoRetraction(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	refuse(desk, "Send the subscriber")
	b.settle()
	b.wantRefused(notice.Infected, notice.Infected)
	files, _ := filepath.Glob(b.deps.Store.path("*"))
	for _, f := range files {
		if text, _ := os.ReadFile(f); strings.Contains(string(text), "198.51.100.") {
			t.Errorf("%s has an address", f)
		}
	}
	b.harmless = []uint32{1}
	b.settle()
	desk.SetAnswer(nil) // the notices must not follow their retractions
	b.settle()
	b.wantTickets(desk, "retracted", "retracted")
	b.wantRefused("", "")
}

func TestRefusedMailsArriveLater(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	refuse(desk, "198.51.100.1")
	b.settle()
	b.clean("198.51.100.1")
	b.settle()
	b.wantTickets(desk, "infected")
	b.wantRefused(notice.Infected, notice.Quiet)
	b.ticket(b.desk(), b.name("198.51.100.1"), api.TicketUndelivered)
	_, err := b.keys.Rotate()
	b.must(err)
	b.settle()
	b.must(b.keys.Erase(1))
	desk.SetAnswer(nil)
	b.settle()
	b.wantTickets(desk, "infected", "infected quiet")
	b.wantRefused()
}

func TestRefusedNoticeWarnsNobody(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	b.makeGarden("garden")
	refuse(desk, "198.51.100.1")
	awaitsNotice := func() bool {
		b.settle()
		keys, err := openKeyring(b.deps.KeyFile)
		b.must(err)
		st, err := b.deps.Store.loadFor(keys)
		b.must(err)
		table, err := subscribers.NewReader("").Read(keys.Keys)
		b.must(err)
		var v notice.View
		b.must(b.deps.Store.addToView(&v, st, b.cfg, holders{keys, table, time.Now()}))
		return v.AwaitsNotice[b.name("198.51.100.1")]
	}
	if !awaitsNotice() {
		t.Error("the warning time runs")
	}
	if n, err := DiscardRefused(b.cfg, b.deps); n != 1 || err != nil {
		t.Fatalf("discard: got %d, %v, want 1", n, err)
	}
	desk.SetAnswer(nil)
	if awaitsNotice() {
		t.Error("the warning time waits for a discarded mail")
	}
	b.wantRefused()
	b.wantTickets(desk, "infected")
}

func TestRefusedMailIsRetriedHourly(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	refuse(desk, "198.51.100.1")
	s := b.restored()
	c := s.couriers[0]
	for i, want := range []float64{1, 1, 0} {
		b.must(s.poll(t.Context()))
		b.drain(c)
		if got := testutil.ToFloat64(s.metrics.refused.WithLabelValues("desk")); got != want {
			t.Errorf("after %d minutes: got %v refused mails, want %v", 30*i, got, want)
		}
		desk.SetAnswer(nil)
		c.retried = c.retried.Add(-30 * time.Minute)
	}
	b.wantTickets(desk, "infected", "infected")
}

func TestNoticeOfAnotherKindSupersedesNone(t *testing.T) {
	b := newTrial(t)
	b.cfg.RemindAfter = 1
	desk := b.mailTo()
	refuse(desk, "shows signs")
	b.settle()
	b.addFlood()
	b.settle()
	b.wantTickets(desk, "still_infected")
	b.wantRefused(notice.Infected, notice.Infected)
}

func TestDeferredRetryBlocksNoRetraction(t *testing.T) {
	b := newTrial(t)
	desk := b.mailTo()
	refuse(desk, "198.51.100.1")
	b.settle()
	desk.SetAnswer(func(m smtptest.Mail) error {
		if m.Header.Get("X-FlowHound-Event") == "infected" {
			return smtptest.Reply(451, "4.7.1 later")
		}
		return nil
	})
	b.harmless = []uint32{1}
	b.serve()
	b.awaitStatus(func(s *Status) bool { return s.Infected == 0 && s.Pending["desk"] == 0 })
	b.wantTickets(desk, "infected retracted", "retracted")
}

func TestRefusedEndOfAFormerDeskIsLogged(t *testing.T) {
	b := newTrial(t)
	refuse(b.mailTo(), "retracted")
	b.settle()
	b.harmless = []uint32{1}
	b.settle()
	b.redirect("desk")
	said := b.listenToLog()
	b.settle()
	if got := strings.Count(said.String(), "close it there"); got != 2 {
		t.Errorf("got the log %q, want two incidents", said)
	}
}

// Progress resets the pause between attempts, and a wrong password could then lock the account.
func TestSkippedEventIsNoProgress(t *testing.T) {
	b := newTrial(t)
	b.redirect("added") // its recaps precede the desk's
	b.mailTo().SetAnswer(func(smtptest.Mail) error { return smtptest.Reply(451, "4.3.0 later") })
	s := b.restored()
	b.must(s.poll(t.Context()))
	if done, err := s.couriers[1].deliver(t.Context()); done != 0 || err == nil {
		t.Errorf("got %d, %v, want 0 and an error", done, err)
	}
}

func TestStalledServerDelaysNoOtherOutput(t *testing.T) {
	b := newBench(t)
	b.mailTo().SetAnswer(func(smtptest.Mail) error {
		<-t.Context().Done()
		return nil
	})
	b.infect("198.51.100.1", "198.51.100.2")
	stop := b.serve()
	b.awaitStatus(func(s *Status) bool { return s.Pending["desk"] == 2 && s.Pending["prompt"] == 0 })
	stop()
	b.want("prompt", "infected 198.51.100.1", "infected 198.51.100.2")
}

// BenchmarkBacklog mails the events that have waited for a server. The time includes that of the server.
func BenchmarkBacklog(t *testing.B) {
	for _, n := range []int{1000, 10_000} {
		t.Run(fmt.Sprint(n), func(t *testing.B) {
			for t.Loop() {
				t.StopTimer()
				b := newBench(t)
				b.cfg.MaxPerHour = n
				b.serveOutbreak(n)
				desk := b.mailTo()
				s := b.restored()
				b.must(s.poll(t.Context()))
				t.StartTimer()
				b.drain(s.couriers[0])
				if got := len(desk.Mails()); got != n {
					t.Fatalf("got %d mails", got)
				}
			}
			t.ReportMetric(float64(n*t.N)/t.Elapsed().Seconds(), "mails/s")
		})
	}
}
