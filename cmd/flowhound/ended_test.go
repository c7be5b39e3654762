package main

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// downloaded makes the feed a publisher's. Only flowhound feeds update would read the URL.
const downloaded = `, url: "https://feed.example/"}`

// playNow delivers traffic that begins a moment ago.
func (x *notifyingISP) playNow(traffic func(*situations)) {
	s := &situations{rng: x.rng, begin: time.Now().Add(-400 * time.Millisecond)}
	traffic(s)
	x.deliver(s.records)
}

// A feed marks one server as offline, drops another, and loses its confidence in a third. Only the third was wrong.
func TestEndedEntryRetractsNothing(t *testing.T) {
	offline, dropped, wrong, live := outsider(45, 1), outsider(45, 2), outsider(45, 3), outsider(45, 4)
	line := func(server netip.Addr, status string, confidence int) string {
		return fmt.Sprintf("%s,447,%s,%d\n", server, status, confidence)
	}
	feed := feedFile(t)
	first := line(offline, "online", 100) + line(dropped, "online", 100) + line(wrong, "online", 100)
	if err := os.WriteFile(feed, []byte("ip,port,status,confidence\n"+first+line(live, "online", 100)), 0o600); err != nil {
		t.Fatal(err)
	}
	x := startISPWith(t, feed, "role: c2}", "role: c2"+downloaded, "[scan, c2]", "[scan]")
	bot, waiting, visitor := subscriber.Address(0), subscriber.Address(1), subscriber.Address(2)
	latecomer, twoServers := subscriber.Address(3), subscriber.Address(4)
	call := func(s *situations) {
		for client, server := range map[netip.Addr]netip.Addr{bot: offline, waiting: dropped, visitor: wrong, twoServers: offline} {
			s.flow(client, server, s.ephemeral(), 447, 0, request)
		}
	}
	x.playNow(call)
	x.awaitTickets(api.TicketReview, 4)
	before := x.desk(x.stateDir).infected
	for _, host := range []netip.Addr{bot, visitor} {
		x.judge(before[host].Findings[0].Case, "botnet", "botnet")
		x.want(host, "infected")
	}

	x.reloadWith(feed, first, line(offline, "offline", 100)+line(wrong, "online", 10))
	x.want(visitor, "infected", "retracted feed")
	goOn := func() {
		t.Helper()
		x.awaitEpochs(2)
		x.playNow(func(s *situations) {
			call(s)
			s.flow(latecomer, offline, s.ephemeral(), 447, 0, request)
			s.flow(twoServers, live, s.ephemeral(), 447, 0, unanswered)
		})
		x.awaitEpochs(1)
		d := x.desk(x.stateDir)
		for _, host := range []netip.Addr{bot, waiting} {
			if got, want := d.infected[host].Findings, before[host].Findings[0].Flow; len(got) == 0 || !got[0].HasFlow() || *got[0].Flow != *want {
				t.Fatalf("%s: got %+v, want it convicted by the flow %+v", host, got, want)
			}
		}
		if _, isWatched := d.watch[latecomer]; !isWatched {
			t.Errorf("a later client has %+v, want only a hint", d.infected[latecomer])
		}
		if got := d.infected[twoServers].Findings[0]; !strings.HasPrefix(got.Text, "tried to connect") {
			t.Errorf("got %+v, want the connection to the server that is still listed", got)
		}
	}
	goOn()
	x.service.stop()
	x.stop()
	x.start(exec.Command("flowhound", "run", "--config", x.config))
	x.await("readiness", hangTimeout, x.ready)
	x.startService()
	goOn()

	x.judge(before[waiting].Findings[0].Case, "botnet", "botnet")
	if got, want := x.want(waiting, "infected")[0].Evidence, *before[waiting].Findings[0].Flow; got != want {
		t.Errorf("the notice that waited has the flow %+v, want %+v", got, want)
	}
	x.want(bot, "infected")

	x.reloadWith(x.config, "tracker:", "other:") // the feed is removed, and one without a past is added
	x.want(bot, "infected", "retracted feed")
	x.want(waiting, "infected", "retracted feed")
}

// The traffic goes on for longer than the window and quiet_after. If its entries have ended, the incident ends as
// any other. If the operator has removed them, it is retracted.
func TestIncidentAfterItsEntries(t *testing.T) {
	peers := subscribers(0, 20)
	kinds := []struct {
		name, role string
		listed     []netip.Addr
		traffic    func(*situations)
	}{
		{"c2", "c2", []netip.Addr{outsider(45, 1)}, func(s *situations) { s.flow(peers[0], outsider(45, 1), s.ephemeral(), 447, 0, request) }},
		{"p2p", "infected", peers[15:], func(s *situations) { // without the listed hosts, it is a hint
			message := exchange{17, [2]uint8{}, [2]uint64{3, 3}, [2]uint64{200, 200}, 300 * time.Millisecond}
			for i, host := range peers {
				for k := range 12 {
					s.flow(host, outsider(47, (7*i*i+3*i+k*(2*i+17))%199), s.ephemeral(), peerPort, 0, message)
				}
			}
			for i, host := range subscribers(100, 300) {
				s.flow(host, outsider(23, i), s.ephemeral(), uint16(10_000+i), 0, request)
			}
		}},
	}
	for _, kind := range kinds {
		for end, want := range map[string]string{downloaded: "quiet", "}": "retracted feed"} {
			t.Run(kind.name+"/"+want, func(t *testing.T) {
				t.Parallel()
				x := startISPWith(t, feedFile(t, kind.listed...), "role: c2}", "role: "+kind.role+end, "[scan, c2]", "[all]\n  quiet_after: 10s", "window: 1h", "window: 6s")
				goOnUntil := func(types ...string) (events []sentEvent) {
					x.await(fmt.Sprint("event ", types), hangTimeout, func() bool {
						x.playNow(kind.traffic)
						events = x.eventsOf(peers[0])
						return len(events) > 0 && slices.Contains(types, events[len(events)-1].Type)
					})
					return events
				}
				goOnUntil("infected")
				x.reloadWith(x.feed, textOf(x.feed), outsider(45, 2).String()+"\n")
				events := goOnUntil("quiet", "retracted")
				if last := events[len(events)-1]; strings.TrimSpace(last.Type+" "+last.Reason) != want {
					t.Errorf("got %+v, want %s", events, want)
				}
			})
		}
	}
}
