package main

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// campaign is a botnet whose C2 server no feed lists. Its first bots scan Telnet, and the others are quiet.
type campaign struct {
	server netip.Addr
	port   uint16
	bots   []netip.Addr
	// latecomer is infected after the verdict.
	latecomer netip.Addr
}

const campaignScanners = 12

func (c campaign) quiet() []netip.Addr { return c.bots[campaignScanners:] }

var campaigns = []campaign{
	{outsider(46, 10), 48101, subscribers(0, 30), subscriber.Address(700)},
	{outsider(46, 11), 443, subscribers(100, 30), subscriber.Address(701)},
}

// browse writes the web visits of 600 households.
func browse(s *situations) {
	for _, h := range subscribers(0, 600) {
		for range 5 {
			s.sometime(h, outsider(23, s.rng.IntN(1+s.rng.IntN(400))), 443, request)
		}
	}
}

// playCampaigns writes the traffic of the households, of which 60 have a bot. The bots have connected
// 40 minutes ago, so the collector can tell their web server from a site that is visited once.
func playCampaigns(s *situations) {
	browse(s)
	for _, c := range campaigns {
		for _, h := range c.bots[:campaignScanners] {
			s.scan(h, 200)
		}
	}
	s.begin = s.begin.Add(-40 * time.Minute)
	for _, c := range campaigns {
		s.hold(c.bots, c.server, c.port)
	}
}

// keepAlive writes a later record of the connections that the bots hold.
func keepAlive(s *situations) {
	s.round = 1
	for _, c := range campaigns {
		s.hold(c.bots, c.server, c.port)
	}
}

// connectLatecomers writes the first connections of the latecomers, while the other bots keep theirs. Their hosts browse too.
func connectLatecomers(s *situations) {
	keepAlive(s)
	for _, c := range campaigns {
		s.sometime(c.latecomer, outsider(23, 0), 443, request)
		s.sometime(c.latecomer, c.server, c.port, delivery)
	}
}

// No kind is sent without a review, so only the verdict can release a notice.
const campaignSettings = `  customers: [%s]
report:
  interval: 100ms
  listen: ""
  automatic: []
  max_per_hour: 1000
  outputs:
    tickets: {format: flowhound, file: %q}
`

// startCampaignISP starts an appliance with some more settings, and the report service beside it.
func startCampaignISP(t *testing.T, more string) *notifyingISP {
	x := &notifyingISP{stateDir: t.TempDir(), tickets: filepath.Join(t.TempDir(), "tickets.jsonl"), rng: rand.New(rand.NewPCG(58, 0))}
	x.appliance = startConfigured(t, x.stateDir, func(config string) string {
		return config + fmt.Sprintf(campaignSettings, subscriber.Network, x.tickets) + more
	})
	x.config = x.cmd.Args[len(x.cmd.Args)-1]
	service := &appliance{t: t}
	service.start(exec.Command("flowhound", "report", "--config", x.config))
	return x
}

// findCampaigns plays the traffic of the campaigns, and returns the numbers of their cases.
func (x *notifyingISP) findCampaigns() []string {
	x.t.Helper()
	x.play(playCampaigns)
	return x.awaitCampaigns(x.stateDir, func() { x.play(keepAlive) })
}

// awaitCampaigns calls goOn until each campaign has a case that proposes its server, and returns their numbers.
// All quiet bots must be on the watch list by then. keyDir is a state directory with the key.
func (a *appliance) awaitCampaigns(keyDir string, goOn func()) (numbers []string) {
	a.t.Helper()
	d := new(desk)
	defer func() { // a failure shows what was found instead
		for number, c := range d.cases {
			a.t.Logf("case %d, %d hosts: %s", number, c.Hosts, c.Says)
		}
	}()
	a.await("case of each campaign", hangTimeout, func() bool {
		goOn()
		d = a.desk(keyDir)
		numbers = nil
		for _, c := range campaigns {
			for number, members := range d.members {
				if proposesServer(d.cases[number]) && members[c.server].ActsAs == finding.Server && len(members) == 1+len(c.bots) {
					numbers = append(numbers, fmt.Sprint(number))
				}
			}
		}
		return len(numbers) == len(campaigns)
	})
	d = a.desk(keyDir) // the lists may have been read an epoch before the cases
	for _, c := range campaigns {
		for _, h := range c.quiet() {
			if _, isWatched := d.watch[h]; !isWatched {
				a.t.Fatalf("%s is not on the watch list before the verdict: %+v", h, d.infected[h])
			}
		}
	}
	return numbers
}

// proposesServer reports whether a case is a campaign with a proposed server. The evidence for that takes two slices.
func proposesServer(d api.CaseDetails) bool {
	return d.IsCampaign() && len(d.Servers) > 0 && d.Servers[0].Proposed
}

// wantNotices plays some traffic until a host of each campaign has a notice that names its server.
func (x *notifyingISP) wantNotices(traffic func(*situations), host func(campaign) netip.Addr) {
	x.t.Helper()
	for _, c := range campaigns {
		x.await("notice for "+host(c).String(), hangTimeout, func() bool {
			x.play(traffic)
			return len(x.eventsOf(host(c))) > 0
		})
		want := fmt.Sprintf(`"family":"mirai","server":"%s","server_port":%d`, c.server, c.port)
		isIt := func(line string) bool {
			return strings.Contains(line, `"address":"`+host(c).String()+`"`) && strings.Contains(line, want)
		}
		if e := x.want(host(c), "infected")[0]; e.DstPort != c.port || !slices.ContainsFunc(strings.Split(textOf(x.tickets), "\n"), isIt) {
			x.t.Errorf("%s: got %+v, want a flow to port %d and %s", host(c), e, c.port, want)
		}
	}
}

// awaitMove lets the bots of a campaign use a new server, until it convicts the last of them.
func (x *notifyingISP) awaitMove(c campaign, next netip.Addr) {
	x.t.Helper()
	before := x.desk(x.stateDir).infected[lastBot(c)].Findings[0].Server
	x.await("conviction at the next server", hangTimeout, func() bool {
		x.play(func(s *situations) {
			s.round = 1
			s.hold(c.bots, next, c.port)
		})
		isAtNext := func(p score.Part) bool { return p.Kind == "c2" && p.Server != before }
		return slices.ContainsFunc(x.desk(x.stateDir).infected[lastBot(c)].Findings, isAtNext)
	})
}

func lastBot(c campaign) netip.Addr   { return c.bots[len(c.bots)-1] }
func latecomer(c campaign) netip.Addr { return c.latecomer }

// wantOnlyBots checks that nobody else is infected, and that the verdicts have opened no case.
func (x *notifyingISP) wantOnlyBots() {
	x.t.Helper()
	d := x.desk(x.stateDir)
	for h := range d.infected {
		isBot := func(c campaign) bool { return h == c.latecomer || slices.Contains(c.bots, h) }
		if !slices.ContainsFunc(campaigns, isBot) {
			x.t.Errorf("%s is infected: %+v", h, d.infected[h])
		}
	}
	for number, c := range d.cases {
		if c.State == cases.Open && c.Kind != "scan" {
			x.t.Errorf("case %d is open: %s", number, c.Says)
		}
	}
}

// The verdict is set on a node that has neither the key nor a collector, and all nodes follow a move.
func TestCampaignInRing(t *testing.T) {
	t.Parallel()
	log := peer.FreeTCP(t)
	x := startCampaignISP(t, fmt.Sprintf("detector: {name: box1, listen: %q}\nlog: {listen: %q}\n", peer.FreeTCP(t), log))
	x.play(browse) // joinRing waits until the nodes exchange ranks
	ring := joinRing(t, x.appliance, log)
	numbers := x.findCampaigns()
	ring[2].await("cases on the third node", hangTimeout, func() bool {
		status, _ := invoke(t, "case", numbers[0], "--server", ring[2].http)
		other, _ := invoke(t, "case", numbers[1], "--server", ring[2].http)
		return status == 0 && other == 0
	})
	if status, said := invoke(t, "judge", numbers[0], numbers[1], "botnet", "--family", "mirai", "--future-members", "--server", ring[2].http); status != 0 {
		t.Fatal(said)
	}
	x.wantNotices(keepAlive, lastBot)
	x.wantNotices(connectLatecomers, latecomer)
	x.awaitMove(campaigns[0], outsider(46, 20))
	x.wantOnlyBots()
	for _, member := range ring {
		member.await("the successor", hangTimeout, func() bool {
			var details api.CaseDetails
			member.getJSON("/api/v1/cases/"+numbers[0], &details)
			return slices.ContainsFunc(details.Servers, func(s api.CaseServer) bool { return s.Successor })
		})
		member.await("all bots on the list", hangTimeout, func() bool {
			var list api.Infected
			member.getJSON("/api/v1/infected?top=0", &list)
			return list.Infected == 2*len(campaigns[0].bots)+2
		})
	}
}

// A collector on another node learns of a confirmed web server, also one that starts after the verdict.
func TestCampaignAtRemoteCollector(t *testing.T) {
	t.Parallel()
	p := newPair(t)
	config := strings.Replace(textOf(p.collector), "collector:\n", fmt.Sprintf("collector:\n  customers: [%s]\n", subscriber.Network), 1)
	if err := os.WriteFile(p.collector, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	detector := p.startDetector()
	detector.await("readiness of the detector", hangTimeout, detector.ready)
	p.admit(p.popDir)
	pop := p.startCollector()
	rng := rand.New(rand.NewPCG(58, 0))
	play := func(traffic func(*situations)) {
		s := &situations{rng: rng, begin: time.Now().Add(-2 * time.Minute)}
		traffic(s)
		pop.hand(s.records)
	}
	awaitEpoch := func() {
		now := time.Now()
		detector.await("next epoch", hangTimeout, func() bool {
			var s struct{ Roles struct{ Detector api.Status } }
			detector.getJSON("/api/v1/status", &s)
			return s.Roles.Detector.Epoch != nil && s.Roles.Detector.Epoch.End.After(now)
		})
	}
	play(playCampaigns)
	awaitEpoch()
	web := campaigns[1]
	numbers := detector.awaitCampaigns(p.popDir, func() { play(keepAlive) })
	if status, said := invoke(t, "judge", numbers[1], "botnet", "--server", detector.http); status != 0 {
		t.Fatal(said)
	}
	awaitEpoch()
	pop.stop()
	pop = p.startCollector()
	detector.await("evidence flow of the latecomer", hangTimeout, func() bool {
		play(connectLatecomers)
		isEvidence := func(p score.Part) bool { return p.Kind == "c2" && p.Flow != nil && p.Flow.DstPort == web.port }
		return slices.ContainsFunc(detector.desk(p.popDir).infected[web.latecomer].Findings, isEvidence)
	})
}

// A desk decides a case with a C2 server and a pool in the browser, is told of a server that joins later, and sees a move.
func TestCampaignInConsole(t *testing.T) {
	t.Parallel()
	x := startCampaignISP(t, "")
	c, miners := campaigns[0], subscribers(300, 8)
	number := x.findCampaigns()[0]
	mine := func(s *situations) {
		keepAlive(s)
		s.hold(slices.Concat(c.bots, miners), outsider(48, 1), 3333)
	}
	awaitCase := func(what string, traffic func(*situations), holds func(api.CaseDetails) bool) {
		x.await(what, hangTimeout, func() bool {
			x.play(traffic)
			var details api.CaseDetails
			x.getJSON("/api/v1/cases/"+number, &details)
			return holds(details)
		})
	}
	awaitCase("pool", mine, func(d api.CaseDetails) bool {
		return len(d.Servers) == 2 && d.Servers[0].Use == "stays" && d.Servers[1].Use == "stays"
	})
	v := reviewer{peer.Browse(t), t, "http://" + x.http + "/"}
	var overview api.Overview
	x.getJSON("/api/v1/overview", &overview)
	countsThePool := func(b api.Botnet) bool {
		return b.Servers != 1 || b.Infected != campaignScanners || b.Hidden != len(c.quiet())
	}
	if len(overview.Botnets) != len(campaigns) || overview.WithoutBotnet != 0 || slices.ContainsFunc(overview.Botnets, countsThePool) {
		t.Errorf("got %+v, want each campaign with its C2 server and its bots", overview)
	}
	page := "case?number=" + number
	v.look(page, "12 of the 30 customers", "vendor's cloud", "30 customers, 2 servers", "TCP 48101", "C2 candidate", "proposed", "left out",
		"Other customers use it too", "12 known bots", "18 others", "waits for a verdict")
	v.run([]string{"case", number, "--top", "50", "--server", x.http}, "TCP 48101  30       12", "is left out, because", "other client")
	confirm := func(ticked string) {
		v.press("#judge-" + number)
		v.Eval("form = document.querySelector('#judge form'); form.verdict.value = 'botnet malware'; form.verdict.dispatchEvent(new Event('change'))")
		v.Await("document.getElementById('judge-effect').innerText.includes('confirmed as C2 servers')")
		v.Await(fmt.Sprintf("[...form.server ?? []].map((box) => box.checked).join() === %q", ticked))
		v.check("verdict")
		v.Eval("form.by.value = 'anna'; form.requestSubmit()")
		v.Await("!document.getElementById('judge').open")
	}
	confirm("true,false")
	v.reads("confirmed botnet", "expires in 30 days")

	second := func(s *situations) {
		mine(s)
		s.hold(slices.Concat(c.bots, []netip.Addr{c.latecomer}), outsider(46, 12), 5555)
	}
	awaitCase("second server", second, func(d api.CaseDetails) bool { return d.UnreviewedServers == 1 })
	v.look(page, "1 server joined after the verdict", "no, joined later", "no, left out")
	v.run([]string{"cases", "--server", x.http}, "1 server joined after the verdict")
	if _, isWatched := x.desk(x.stateDir).watch[c.latecomer]; !isWatched {
		t.Error("the client of the second server is not on the watch list")
	}
	confirm("true,true,false")
	x.await("conviction at the second server", hangTimeout, func() bool {
		x.play(second)
		_, isInfected := x.desk(x.stateDir).infected[c.latecomer]
		return isInfected
	})

	x.awaitMove(c, outsider(46, 20))
	v.open("", "confirmed", "moved ", "and 1 more server")
	v.look(page, "The botnet moved to a new server", "Took over the bots of p1.", "A new server has taken over 30 bots", "30 moved", "New C2 server", "Old C2 server")
	v.Await("document.querySelectorAll('#servers .lane').length === 4")
	v.Await("['live', 'past', 'spared'].every((kind) => document.querySelector('.links .' + kind))")
	v.press("#judge-" + number)
	v.Eval("form = document.querySelector('#judge form'); form.verdict.value = 'later waiting'; form.verdict.dispatchEvent(new Event('change'))")
	v.Await("document.getElementById('judge-effect').innerText.includes('notices are retracted')")
	if infected := x.desk(x.stateDir).infected; slices.ContainsFunc(miners, func(h netip.Addr) bool { return infected[h].Score > 0 }) {
		t.Error("a clean miner is infected")
	}
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}
}
