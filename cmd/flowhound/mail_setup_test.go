package main

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const mailSettings = `  customers: [%s]
  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}
report:
  interval: 100ms
  remind_after: 1s
  max_per_hour: 1000
  listen: %q
  outputs:
    copy: {format: flowhound, file: %q}
    desk:
      mail: abuse@isp.example
      from: flowhound@isp.example
      smtp: %q
      user: flowhound
      password_file: %q
      ca_file: %q
`

// mailISP has named subscribers. It mails their events through a Postfix, and also writes them to a file.
type mailISP struct {
	*appliance
	service      *appliance
	config, file string
	accounting   exporter.Accounting
	lines        []table.Update
	rng          *rand.Rand
}

func startMailISP(t *testing.T, server *postfix) *mailISP {
	dir := t.TempDir()
	x := &mailISP{file: filepath.Join(dir, "events"), rng: rand.New(rand.NewPCG(peer.Seed(t), 0))}
	x.service = &appliance{t: t, http: peer.FreeTCP(t)}
	x.accounting = exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: radiusSecret}
	secret := filepath.Join(dir, "secret")
	writeText(t, secret, radiusSecret+"\n")
	x.appliance = startConfigured(t, t.TempDir(), func(config string) string {
		return config + fmt.Sprintf(mailSettings, subscriber.Network, x.accounting.Server, secret, x.service.http, x.file,
			server.address, server.path("password"), server.path("ca.pem"))
	})
	x.config = x.cmd.Args[len(x.cmd.Args)-1]
	x.startService()
	return x
}

func (x *mailISP) startService() {
	x.service.start(exec.Command("flowhound", "report", "--config", x.config))
	x.service.awaitLog("process ready")
}

// infect adds subscribers that have scanned.
func (x *mailISP) infect(n int) {
	for range n {
		line := dialIn(len(x.lines), time.Now().Add(-10*time.Minute))
		x.account(line)
		x.lines = append(x.lines, line)
	}
	x.scan(x.lines[len(x.lines)-n:], 1500, time.Now().Add(-3*time.Minute))
}

// scanAgain gives new evidence. It waits for the next second, because cleanups and evidence are ordered by seconds.
func (x *mailISP) scanAgain(lines []table.Update) {
	x.awaitNextSecond()
	x.scan(lines, 20, time.Now())
}

// scan lets each line probe some addresses at one time. The BNG then confirms who had the line.
func (x *mailISP) scan(lines []table.Update, targets int, at time.Time) {
	s := &situations{rng: x.rng, begin: at}
	for _, line := range lines {
		for range targets {
			s.flow(line.Prefixes[0].Addr(), outsider(60, s.rng.IntN(1<<24)), s.ephemeral(), 23, 0, unanswered)
		}
	}
	x.awaitNextSecond()
	for _, line := range lines {
		line.Kind = table.Interim
		line.Elapsed = time.Since(line.Time)
		line.Time = line.Time.Add(line.Elapsed)
		x.account(line)
	}
	x.hand(s.records)
}

// awaitNextSecond waits until the clock has left the second in which a probe of this moment ends.
func (x *mailISP) awaitNextSecond() {
	last := time.Now().Add(unanswered.took)
	x.await("next second", hangTimeout, func() bool { return time.Now().Unix() > last.Unix() })
}

func (x *mailISP) account(u table.Update) {
	if err := x.accounting.Send(x.t.Context(), u); err != nil {
		x.t.Fatal(err)
	}
}

// filedEvent is an event of the file output.
type filedEvent struct{ ID, Type, Subscriber, Pseudonym string }

// events returns those of the file in order, without the duplicates and partial lines that a kill leaves.
func (x *mailISP) events() (events []filedEvent) {
	seen := map[string]bool{}
	for line := range strings.Lines(textOf(x.file)) {
		var e filedEvent
		if json.Unmarshal([]byte(line), &e) != nil || seen[e.ID] {
			continue
		}
		seen[e.ID] = true
		events = append(events, e)
	}
	return events
}

// eventOfMail returns the ID of the event that a Message-ID begins with.
func eventOfMail(messageID string) string {
	id, _, _ := strings.Cut(strings.TrimPrefix(messageID, "<"), ".")
	return id
}
