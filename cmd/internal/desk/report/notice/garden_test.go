package notice

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

const slice = 5 * time.Minute

// home is the subscriber a, whose state is stepped once a slice. Its garden warns for an hour.
type home struct {
	*State
	t     *testing.T
	view  View
	rules Rules

	does      []string // the kinds of its bot's traffic
	blocked   []string // those that the garden hides
	server    string   // of the kind c2
	address   string
	proof     flow.Proof // of the flows after proven
	proven    time.Time
	next      string // the customer who has sent these flows, if it is not a
	isAddress bool   // and no subscriber
}

func (h *home) IsSubscriber(string) bool     { return !h.isAddress }
func (*home) IsOnline(string) finding.Answer { return finding.AnswerYes }
func (*home) Seal(_, _ *Event) Sealed        { return Sealed{} }

func (h *home) Of(cl *Claim, customer string) Holder {
	if cl.flowTime().After(h.proven) {
		return Holder{Customer: cmp.Or(h.next, customer), Proof: h.proof, Tenure: "session"}
	}
	return Holder{Customer: customer, Proof: flow.Proven}
}

func newHome(t *testing.T, does ...string) *home {
	h := &home{State: new(State), t: t, does: does, server: "s", address: "x", proof: flow.Proven}
	h.view = View{
		Now: begin, Slice: slice, Watched: slice, Window: time.Hour, Holders: h, MayWall: true,
		Hosts: map[string]Host{}, Ended: map[Subject]Ending{}, Cleanups: map[string]time.Time{},
		Traffic: map[Subject]time.Time{}, Issues: map[string][]time.Time{"cert": nil},
	}
	kinds := []string{"scan", "c2", "listed"}
	h.rules = Rules{RemindAfter: 500 * time.Hour, QuietAfter: 6 * time.Hour, ForgetAfter: 500 * time.Hour, MaxPerHour: 1, Selected: kinds}
	h.rules.Garden = &GardenRules{Kinds: kinds, Warning: time.Hour, Probation: time.Hour}
	return h
}

// walledHome returns a home at 2:00 that was walled for a scan, which the garden may hide.
func walledHome(t *testing.T, blocked ...string) *home {
	t.Helper()
	h := newHome(t, "scan")
	h.blocked = blocked
	h.wait("2h", "0:05 infected, 1:15 walled")
	return h
}

func (h *home) unlist(kind string) {
	isOfKind := func(p score.Part) bool { return p.Kind == kind }
	h.view.Hosts["a"] = Host{Findings: slices.DeleteFunc(h.view.Hosts["a"].Findings, isOfKind)}
}

// show lists a finding with a flow of some age.
func (h *home) show(kind string, age time.Duration) {
	seen := h.view.Now.Add(-age)
	p := score.Part{Kind: kind, Count: 8048, Weight: 85, Case: 1, Time: seen, Flow: &flow.Evidence{Time: seen, Public: h.address}}
	switch kind {
	case "c2":
		p.Server = h.server
		p.Case = uint32(h.server[0])
	case "listed":
		p.Report = &score.Report{Feed: "cert"}
	}
	h.unlist(kind)
	h.view.Hosts["a"] = Host{Findings: append(h.view.Hosts["a"].Findings, p)}
}

func (h *home) claim() {
	h.view.Cleanups["a"] = h.view.Now
	clear(h.view.Hosts)
}

func (h *home) undo() {
	h.view.Undone = map[string][]time.Time{"a": {h.view.Cleanups["a"]}}
	clear(h.view.Cleanups)
}

func (h *home) incident() *Incident { return h.Customers["a"].Current() }

// wait wants the events of some time, each with the time since the beginning.
func (h *home) wait(duration, want string) {
	h.t.Helper()
	d, err := time.ParseDuration(duration)
	if err != nil {
		h.t.Fatal(err)
	}
	got := h.poll(0)
	for range d / slice {
		h.view.Now = h.view.Now.Add(slice)
		for _, kind := range h.does {
			if len(h.Walled()) == 0 || !slices.Contains(h.blocked, kind) {
				h.show(kind, time.Minute)
			}
		}
		got = append(got, h.poll(slice)...)
	}
	if got := strings.Join(got, ", "); got != want {
		h.t.Errorf("got %q, want %q", got, want)
	}
	text, err := json.Marshal(h.State)
	if h.State = new(State); err != nil || json.Unmarshal(text, h.State) != nil {
		h.t.Fatalf("state %s: %v", text, err)
	}
}

func (h *home) poll(watched time.Duration) (events []string) {
	h.view.Watched = watched
	minutes := int(h.view.Now.Sub(begin).Minutes())
	for _, e := range h.Step(h.view, h.rules).Events {
		if !e.IsPartial() {
			events = append(events, strings.TrimSpace(fmt.Sprintf("%d:%02d %s %s", minutes/60, minutes%60, e.Type, e.Reason)))
		}
	}
	return events
}

func TestWarningCountsFromDelivery(t *testing.T) {
	h := newHome(t, "scan")
	h.view.AwaitsNotice = map[string]bool{"a": true}
	h.wait("3h", "0:05 infected")
	h.view.AwaitsNotice = nil
	h.wait("2h", "4:05 walled")
}

func TestEachKindHasItsWarning(t *testing.T) {
	h := newHome(t, "scan")
	h.wait("30m", "0:05 infected")
	h.does = nil
	h.wait("90m", "")
	h.does = []string{"c2"}
	h.wait("2h", "2:05 still_infected new_kind, 3:25 walled")
}

func TestWhatWallsNobody(t *testing.T) {
	f := func(name, kind string, change func(*home)) {
		t.Run(name, func(t *testing.T) {
			h := newHome(t, kind)
			h.wait("1h", "0:05 infected")
			h.does = nil
			h.wait("1h", "")
			change(h)
			h.wait("2h", "")
		})
	}
	f("one connection", "c2", func(h *home) { h.show("c2", 0) })
	f("two connections far apart", "c2", func(h *home) {
		h.rules.QuietAfter = 2 * time.Hour
		h.show("c2", 0)
		h.view.Outage = h.view.Now // which keeps the ticket open
		h.wait("5h", "")
		h.show("c2", 0)
	})
	f("failed connections after a scan", "scan", func(h *home) { h.view.Traffic[Subject{"a", "scan"}] = h.view.Now })
	f("the next holder's scan", "scan", func(h *home) {
		h.proven = h.view.Now.Add(-slice)
		h.proof = flow.Awaited
		h.show("scan", 0)
		h.wait("5m", "")
		h.next = "b"
		h.proof = flow.Proven
	})
	f("an old proof beside new flows", "scan", func(h *home) {
		h.show("scan", 40*time.Minute)
		h.wait("3h", "")
		h.proven = h.view.Now
		h.proof = flow.Awaited
		h.does = []string{"scan"}
	})
	f("an address", "scan", func(h *home) {
		h.does = []string{"scan"}
		h.isAddress = true
	})
	f("an unjudged case", "scan", func(h *home) { h.view.Traffic[Subject{"a", "c2"}] = h.view.Now })
	f("a scan that has ended", "scan", func(h *home) { h.show("scan", 40*time.Minute) })
	f("a report from the warning time", "listed", func(h *home) { h.show("listed", 55*time.Minute) })
	f("a server that no notice had", "c2", func(h *home) {
		h.does = []string{"c2"}
		h.server = "other"
	})
	f("a detector that cannot be told", "scan", func(h *home) {
		h.does = []string{"scan"}
		h.view.MayWall = false
	})
	for _, proof := range []flow.Proof{flow.Awaited, flow.Assumed} {
		f(fmt.Sprint("the proof ", proof), "scan", func(h *home) {
			h.does = []string{"scan"}
			h.proven = h.view.Now
			h.proof = proof
		})
	}
}

func TestUnconfirmedNoticeIsNoWarning(t *testing.T) {
	h := newHome(t, "scan")
	h.proof = flow.Assumed
	h.wait("3h", "0:05 infected")
	h.proof = flow.Proven
	h.wait("2h", "3:00 still_infected named, 4:10 walled")
}

func TestNewReportWalls(t *testing.T) {
	h := newHome(t)
	h.show("c2", 0)
	h.wait("30h", "0:00 infected")
	h.show("c2", 0)
	h.wait("30h", "")
	h.show("listed", 50*time.Hour)
	h.wait("1h", "60:00 still_infected new_kind")
	h.show("listed", 20*time.Hour)
	h.wait("1h", "61:00 walled")

	h.view.Issues["cert"] = []time.Time{at(62)} // the sinkhole cannot see a walled bot
	h.wait("6h", "67:00 released check")
	if got := h.incident().Wait.Reports; got != reportsToQuiet {
		t.Errorf("got %d reports to wait for, want all", got)
	}
}

func TestStopFreesTheLineBeforeItsTicket(t *testing.T) {
	h := walledHome(t)
	h.does = nil
	h.wait("8h", "3:00 released stopped, 9:00 quiet")
	h.does = []string{"scan"}
	h.wait("2h", "10:05 returned, 11:15 walled")
}

func TestSilenceInTheGardenIsNoStop(t *testing.T) {
	h := walledHome(t, "scan")
	h.wait("6h", "7:15 released check, 7:20 walled")
	if p := h.incident().Paces[0]; p.Silence > 0 {
		t.Errorf("got %+v, want no silence", p)
	}
	h.does = nil
	h.wait("12h", "13:20 released check, 19:20 quiet")
}

// The bot scans for a while without its C2 server.
func TestBotThatRestsInTheGarden(t *testing.T) {
	h := walledHome(t)
	h.blocked = []string{"scan"}
	h.wait("8h", "3:00 released stopped, 3:05 walled, 9:05 released check, 9:10 walled")
}

func TestOutageFreesNobody(t *testing.T) {
	h := walledHome(t)
	h.does = nil
	h.view.Outage = h.view.Now
	h.wait("13h", "")
}

func TestFalseClaimsStopWorking(t *testing.T) {
	h := walledHome(t)
	for hour := 2; hour < 2+2*MaxProbations; hour += 2 {
		h.claim()
		h.wait("30m", fmt.Sprintf("%d:00 quiet cleaned, %[1]d:00 released cleaned, %[1]d:05 returned", hour))
		h.claim()
		h.wait("90m", fmt.Sprintf("%d:30 quiet cleaned, %[1]d:35 returned, %d:05 walled", hour, hour+1))
	}
	h.claim()
	h.wait("1h", "8:00 quiet cleaned, 8:05 returned")

	h.undo() // which gives a probation back
	h.claim()
	h.does = nil
	h.wait("2h", "9:00 quiet cleaned, 9:00 released cleaned")
	h.does = []string{"scan"} // a new infection has a new warning
	h.wait("2h", "11:05 returned, 12:15 walled")
}

// Each Interim-Update comes just after a claim, when the ticket has no flow.
func TestClaimsDoNotOutrunAccounting(t *testing.T) {
	f := func(does []string, want string) {
		t.Helper()
		h := walledHome(t)
		h.Customers["a"].Garden.Probations = MaxProbations - 1
		h.proof = flow.Awaited
		h.proven = h.view.Now
		h.claim()
		h.wait("90m", "2:00 quiet cleaned, 2:00 released cleaned")
		h.claim()
		h.proven = h.view.Now
		h.does = does
		h.wait("30m", want)
	}
	f([]string{"scan"}, "3:35 walled")
	f(nil, "")
}

func TestFalseClaimEarnsNoSecondWarning(t *testing.T) {
	h := newHome(t, "scan")
	h.rules.Garden.Warning = 4 * time.Hour
	h.wait("2h", "0:05 infected")
	h.claim()
	h.wait("3h", "2:00 quiet cleaned, 2:05 returned, 4:15 walled")
	if got := h.Customers["a"].Garden.Probations; got != 0 {
		t.Errorf("got %d probations, want none: the line was free", got)
	}
}

func TestProbationCountsFromDelivery(t *testing.T) {
	h := walledHome(t)
	h.claim()
	h.view.AwaitsGarden = map[string]bool{"a": true}
	h.wait("2h", "2:00 quiet cleaned, 2:00 released cleaned, 2:05 returned")
	h.view.AwaitsGarden = nil
	h.wait("2h", "5:05 walled")
}

func TestUndoneCleanupEndsTheProbation(t *testing.T) {
	h := walledHome(t)
	h.claim()
	h.wait("0s", "2:00 quiet cleaned, 2:00 released cleaned")
	h.undo()
	h.wait("1h", "2:00 returned undone, 2:05 walled")
}

func TestWithdrawalFrees(t *testing.T) {
	h := newHome(t, "scan", "c2")
	h.wait("1h", "0:05 infected")
	h.does = []string{"c2"}
	h.wait("1h", "1:25 walled")
	h.does = nil
	h.unlist("c2")
	h.view.Ended[Subject{"a", "c2"}] = Ending{By: ByFeed}
	h.wait("1h", "2:00 released retracted") // the old scan keeps only the ticket
}

// The finding stays, with an old connection to another server.
func TestWithdrawnServerFrees(t *testing.T) {
	h := newHome(t, "c2")
	h.wait("2h", "0:05 infected, 1:25 walled")
	h.does = nil
	h.server = "other"
	h.show("c2", 90*time.Minute)
	h.wait("1h", "2:00 released retracted")
}

// The garden has shown the traffic to the withdrawn server, and blocks the other one.
func TestWithdrawnServerShowsNoStop(t *testing.T) {
	h := newHome(t, "c2")
	h.wait("2h", "0:05 infected, 1:25 walled")
	h.does = nil
	h.show("c2", 35*time.Minute)
	h.wait("3h", "")
}

func TestNoLineStaysBeyondTheWindow(t *testing.T) {
	h := walledHome(t, "scan")
	h.view.WindowStart = h.view.Now
	h.wait("1h", "2:00 released check, 2:05 walled")
}

func TestFailedConnectionsKeepNobodyWalled(t *testing.T) {
	h := walledHome(t)
	h.does = nil
	for range 6 {
		h.view.Traffic[Subject{"a", "scan"}] = h.view.Now
		h.wait("30m", "")
	}
	h.view.Traffic[Subject{"a", "scan"}] = h.view.Now
	h.wait("30m", "5:00 released check")
}

func TestLongPauseKeepsNobodyWalled(t *testing.T) {
	h := walledHome(t)
	h.incident().Paces[0].LongestPause = 16 * time.Hour
	h.does = nil
	h.wait("2h", "3:00 released check")
}

func TestAnothersCleanupEndsTheProbation(t *testing.T) {
	h := walledHome(t)
	presumed := map[string]time.Time{"a": h.view.Now}
	h.view.PresumedCleanups = presumed
	h.wait("10m", "2:00 released cleaned")
	h.view.PresumedCleanups = nil
	h.wait("0s", "")
	h.view.PresumedCleanups = presumed
	h.wait("10m", "")
	h.view.PresumedCleanups = nil
	h.wait("10m", "2:25 walled")
}

func TestReinfectionQuotesNoCleanedFinding(t *testing.T) {
	h := newHome(t, "scan", "c2")
	h.rules.Garden = nil
	h.wait("3h", "0:05 infected")
	h.claim()
	h.wait("20m", "3:00 quiet cleaned, 3:05 returned")
	h.does = nil
	h.wait("2h", "4:20 quiet cleaned")
	h.does = []string{"scan"}
	h.wait("1h", "5:25 returned")
}

func TestLongSilenceEarnsANewWarning(t *testing.T) {
	h := newHome(t)
	h.rules.RemindAfter = 24 * time.Hour
	h.show("c2", 0)
	h.wait("50h", "0:00 infected")
	h.does = []string{"c2"}
	h.proven = h.view.Now
	h.proof = flow.Awaited
	h.wait("1h", "")
	h.proof = flow.Proven
	h.wait("2h", "51:00 still_infected, 52:20 walled")
}

// The scan was seen to stop. Flows could not tell about the rare C2 traffic.
func TestReinfectionEarnsNewWarnings(t *testing.T) {
	h := newHome(t, "scan")
	h.show("c2", 0)
	h.wait("30m", "0:00 infected, 0:05 still_infected new_kind")
	h.claim()
	h.does = nil
	h.wait("150m", "0:30 quiet cleaned")
	h.show("scan", 0)
	h.does = []string{"c2"}
	h.wait("2h", "3:00 returned, 3:05 still_infected new_kind, 4:25 walled")
}

func TestLateEvidenceOfABriefScan(t *testing.T) {
	h := walledHome(t)
	h.claim()
	h.does = nil
	h.wait("20m", "2:00 quiet cleaned, 2:00 released cleaned")
	h.view.Traffic[Subject{"a", "scan"}] = h.view.Now
	h.wait("5h", "")
	h.show("scan", 5*time.Hour)
	h.wait("1h", "")
}

func TestClaimsEarnEverRarerChecks(t *testing.T) {
	h := walledHome(t, "scan")
	h.Customers["a"].Garden.Probations = MaxProbations - 1
	h.claim()
	h.wait("3h", "2:00 quiet cleaned, 2:00 released cleaned, 2:05 returned, 3:05 walled, 4:00 released check, 4:05 walled")
	h.claim()
	h.wait("2h", "5:00 quiet cleaned, 6:00 released check, 6:05 returned, 6:05 walled")
	h.claim()
	h.does = nil
	h.wait("6h", "7:00 quiet cleaned, 9:00 released check")
}

func TestOtherLinesTellWhatTheGardenShows(t *testing.T) {
	h := walledHome(t, "scan")
	h.Customers["b"] = walledHome(t).Customers["a"]
	h.wait("30m", "2:15 released check")
}

func TestNoCheckThatTellsNothing(t *testing.T) {
	f := func(want string, returns func(*home)) {
		t.Helper()
		h := newHome(t, "scan")
		h.wait("75m", "0:05 infected, 1:15 walled")
		h.incident().Paces[0].LongestPause = 3 * time.Hour
		h.claim()
		h.does = nil
		h.wait("110m", "1:15 quiet cleaned, 1:15 released cleaned")
		returns(h)
		h.wait("2h", want)
	}
	f("3:10 returned, 3:10 walled", func(h *home) { h.does = []string{"scan"} })
	f("3:05 returned, 3:10 walled", func(h *home) { h.show("listed", 0) })
}

func TestLongerWarningFrees(t *testing.T) {
	h := walledHome(t)
	h.rules.Garden.Warning = 1000 * time.Hour
	h.wait("1h", "2:00 released retracted")
}

func TestSecondLineOfALogin(t *testing.T) {
	h := walledHome(t)
	h.address = "y"
	h.wait("20m", "2:05 walled")
	h.address = "x"
	h.wait("20m", "")
	h.wait("4h", "3:05 released check, 3:10 walled")
	if got := h.Customers["a"].Garden.Addresses; !slices.Equal(got, []string{"x"}) {
		t.Errorf("got %q walled, want only the line that goes on", got)
	}
}

func TestCleanupTakesAWhile(t *testing.T) {
	f := func(name, cleaning, want string, change func(*home)) {
		t.Run(name, func(t *testing.T) {
			h := newHome(t, "scan")
			h.rules.Garden = nil
			h.rules.Selected = nil
			h.wait("2h", "0:05 infected")
			h.claim()
			h.wait(cleaning, "2:00 quiet cleaned, 2:05 returned")
			h.does = nil
			h.wait("30m", "")
			change(h)
			h.wait("6h", want)
		})
	}
	f("soon", "30m", "3:30 quiet cleaned", func(*home) {})
	f("late", "3h", "11:00 quiet", func(*home) {})
	f("a report of a later time", "30m", "", func(h *home) { h.show("listed", 0) })
	f("another bot", "30m", "9:45 quiet", func(h *home) {
		h.does = []string{"c2"}
		h.wait("45m", "")
		h.does = nil
	})
	f("a flow that awaits its proof", "30m", "9:00 quiet", func(h *home) {
		h.proven = h.view.Now.Add(-slice)
		h.proof = flow.Awaited
		h.show("scan", 0)
	})
	f("a late report of the bot's last minutes", "30m", "", func(h *home) {
		h.wait("30m", "3:30 quiet cleaned")
		h.show("listed", 55*time.Minute)
	})
}

func TestRareTrafficEndsWithTheScan(t *testing.T) {
	h := newHome(t, "scan")
	h.rules.Garden = nil
	h.rules.Selected = nil
	h.show("c2", 0)
	h.wait("2h", "0:00 infected")
	h.claim()
	h.wait("30m", "2:00 quiet cleaned, 2:05 returned")
	h.does = nil
	h.show("c2", 10*time.Minute)
	h.wait("2h", "3:30 quiet cleaned")
}

func TestDeviceThatWasOffIsNotCured(t *testing.T) {
	h := newHome(t, "scan")
	h.wait("1h", "0:05 infected")
	h.does = nil
	h.wait("4h", "")
	h.claim()
	h.wait("7h", "5:00 quiet cleaned")
	if p := h.incident().Paces[0]; p.hasStopped() {
		t.Errorf("got %+v, want no stop before twice the pause", p)
	}
}

func TestOnlyANewFindingCountsAgainstTheLimit(t *testing.T) {
	h := newHome(t, "c2")
	h.wait("10m", "0:05 infected")
	h.claim()
	h.wait("10m", "0:10 quiet cleaned, 0:15 returned")
	h.claim()
	h.server = "other"
	h.wait("10m", "0:20 quiet cleaned")
	if len(h.Held()) != 1 {
		t.Errorf("got %v, want the notice about the other server held", h.Held())
	}
	other := h.view.Hosts["a"].Findings
	clear(h.view.Hosts)
	h.server = "s"
	h.show("c2", 0)
	h.view.Hosts["a"] = Host{Findings: append(other, h.view.Hosts["a"].Findings...)}
	h.wait("0s", "0:30 returned")
	if got := h.incident().Last.Findings; len(got) != 1 {
		t.Errorf("got %+v, want the return without the held finding", got)
	}
}

func TestOneBurstHasNoRate(t *testing.T) {
	h := newHome(t, "scan")
	h.wait("5m", "0:05 infected")
	if got := h.incident().Paces[0].PerDay(); got != 0 {
		t.Errorf("got %v probes a day, want no rate", got)
	}
}
