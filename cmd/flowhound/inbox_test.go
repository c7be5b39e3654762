package main

import (
	"fmt"
	"math/rand/v2"
	"net/http/httptest"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	table "github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const inboxSettings = `  customers: [%s]
  subscribers: {radius: {listen: %q, from: [127.0.0.1], secret_file: %q}}
  feeds: {shadowserver: {role: infected, path: %q}}
report:
  interval: 100ms
  quiet_after: 2s
  listen: ""
  automatic: [listed]
  outputs:
    hook: {format: flowhound, url: %q}
    tickets: {format: flowhound, file: %q}
`

// reportedISP has accounting, an inbox and a ticket system.
type reportedISP struct {
	*notifyingISP
	bng  exporter.Accounting
	hook *ticketSystem
}

func startReportedISP(t *testing.T) *reportedISP {
	x := &reportedISP{bng: exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: "the secret of the BNG"}, hook: &ticketSystem{open: true}}
	x.notifyingISP = &notifyingISP{stateDir: t.TempDir(), feed: t.TempDir(), tickets: filepath.Join(t.TempDir(), "tickets.jsonl"), rng: rand.New(rand.NewPCG(62, 0))}
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte(x.bng.Secret), 0o600); err != nil {
		t.Fatal(err)
	}
	hook := httptest.NewServer(x.hook)
	t.Cleanup(hook.Close)
	x.appliance = startConfigured(t, x.stateDir, func(config string) string {
		return config + fmt.Sprintf(inboxSettings, subscriber.Network, x.bng.Server, secret, x.feed, hook.URL, x.tickets)
	})
	x.config = x.cmd.Args[len(x.cmd.Args)-1]
	x.startService()
	return x
}

// session sends the Start and the last record of a session. Its times are hours ago, and it goes on if it ended 0 hours ago.
func (x *reportedISP) session(name string, address netip.Addr, began, ended time.Duration, ports ...table.Ports) {
	x.t.Helper()
	start := table.Update{Name: name + lineRealm, Session: sessionPrefix + name + address.String(), NAS: "bng", Ports: ports}
	start.Prefixes = []netip.Prefix{netip.PrefixFrom(address, 32)}
	start.Time = time.Now().Add(-began * time.Hour)
	last := start
	last.Kind, last.Time, last.Elapsed = table.Interim, time.Now().Add(-ended*time.Hour), (began-ended)*time.Hour
	if ended > 0 {
		last.Kind = table.Stop
	}
	for _, u := range []table.Update{start, last} {
		if err := x.bng.Send(x.t.Context(), u); err != nil {
			x.t.Fatal(err)
		}
	}
}

// sinkholed returns a row of some hours ago.
func sinkholed(address netip.Addr, port int, ago time.Duration) string {
	at := time.Now().Add(-ago * time.Hour).UTC().Format(time.DateTime)
	return fmt.Sprintf("%s,tcp,%s,%d,64496,ZZ,,192.0.2.80,80,,andromeda,andromeda,andromeda\n", at, address, port)
}

// drop puts a report into the inbox.
func (x *reportedISP) drop(day string, rows ...string) {
	x.t.Helper()
	const header = "timestamp,protocol,src_ip,src_port,src_asn,src_geo,src_naics,dst_ip,dst_port,public_source,infection,family,tag\n"
	if err := os.WriteFile(filepath.Join(x.feed, day+"-event4_sinkhole.csv"), []byte(header+strings.Join(rows, "")), 0o600); err != nil {
		x.t.Fatal(err)
	}
}

func (x *reportedISP) wantScoreboard(reportedOnly, foundOnly, both int) {
	x.t.Helper()
	x.await(fmt.Sprint("scoreboard ", reportedOnly, foundOnly, both), hangTimeout, func() bool {
		var board api.Scoreboard
		x.getJSON("/api/v1/scoreboard", &board)
		all := board.Rows[0]
		return all.ReportedOnly == reportedOnly && all.FoundOnly == foundOnly && all.Both == both
	})
}

// The inputs have their right values beside them. Those about NATs need no inbox.
func TestSharedAbuseReports(t *testing.T) {
	t.Parallel()
	script := peer.Data(t, "inputs", "abuse-reports", "check.py")
	binary, err := exec.LookPath("flowhound")
	if err != nil {
		t.Fatal(err)
	}
	kinds := []string{"mail", "not-a-bot", "single-file", "nested", "zone", "unread-time", "attacked-port", "skipped-bot"}
	check := exec.Command(peer.Need(t, "python3"), append([]string{script}, kinds...)...)
	check.Env = append(os.Environ(), "FH="+binary, "WORK="+t.TempDir())
	if said, err := check.CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, said)
	}
}

// The reported bots do nothing but hold a connection. They lead to their C2 server, and that to the other bots.
func TestReportedBotsLeadToTheirServer(t *testing.T) {
	t.Parallel()
	x := startReportedISP(t)
	c := campaigns[0]
	var rows []string
	for i, bot := range c.bots {
		x.session(fmt.Sprint("line", i), bot, 20, 0)
		if i < campaignScanners {
			rows = append(rows, sinkholed(bot, 40000, 10))
		}
	}
	x.drop("today", rows...)
	if err := os.WriteFile(filepath.Join(x.feed, "complaint.eml"), []byte("From: desk@example.org\n\nip,port\n192.0.2.1,22\n"), 0o600); err != nil {
		t.Fatal(err)
	}
	x.hook.await(x.appliance, "notices", &x.hook.accepted, campaignScanners)
	x.play(func(s *situations) {
		browse(s)
		s.scan(c.bots[0], 200)
		s.begin = s.begin.Add(-40 * time.Minute)
		s.hold(c.bots, c.server, c.port)
	})
	hold := func(s *situations) {
		s.round = 1
		s.hold(c.bots, c.server, c.port)
	}
	var number uint32
	x.await("case of the C2 server", hangTimeout, func() bool {
		x.play(hold)
		d := x.desk(x.stateDir)
		for n, members := range d.members {
			details := d.cases[n]
			if _, has := members[c.server]; has && proposesServer(details) {
				number = n
			}
		}
		return number != 0
	})
	x.wantScoreboard(campaignScanners-1, 0, 1)
	x.run("judge", fmt.Sprint(number), "botnet")
	x.await("finding of a quiet bot", hangTimeout, func() bool {
		x.play(hold)
		return len(x.desk(x.stateDir).infected) == len(c.bots)
	})
	x.wantScoreboard(campaignScanners-1, len(c.quiet()), 1)

	v := reviewer{peer.Browse(t), t, "http://" + x.http + "/"}
	v.look("feeds", "12 rows in 1 file: 12 named", "complaint.eml", "no row says", "Scoreboard", "All families", "andromeda")
}
