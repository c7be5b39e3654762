package console

import (
	"encoding/json"
	"flag"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"regexp"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/peer"
)

var callShots = flag.String("call-shots", "", "write screenshots of a customer's page into this `directory`")

// caller is what the API says of a customer.
type caller struct {
	now     time.Time
	host    *api.Host // nil if the detector does not know it
	ticket  api.Ticket
	status  string
	service api.ReportService
	sent    *api.Advice
	name    string
	note    string // of its cleanup
}

func (c *caller) ago(minutes time.Duration) time.Time { return c.now.Add(-minutes * time.Minute) }

func (c *caller) step(minutes time.Duration, typ, reason string, undelivered ...string) {
	c.ticket.History = append(c.ticket.History, api.TicketEvent{Time: c.ago(minutes), Type: typ, Reason: reason, Undelivered: undelivered})
}

func cameraAdvice() *api.Advice {
	return &api.Advice{Text: "Dear customer", Devices: []api.DeviceAdvice{{
		Kinds: []string{"scan"}, Activity: "A device was searching the internet.", Steps: []string{"Reset it.", "Choose Update in its app."},
		Guess: "We cannot be sure, but it is probably a security camera. If you have none, it is probably your router.",
	}}}
}

// warnedCaller has a camera that scans. The functions below it take the story on.
func warnedCaller() *caller {
	c := &caller{now: time.Now().UTC().Truncate(time.Second), status: api.OwnTicket, name: "line-4711", sent: cameraAdvice()}
	c.sent.Time = c.ago(600)
	scan := []score.Part{{Kind: "scan", Text: "tried 891 addresses on TCP 23", Weight: 85, Time: c.ago(2)}}
	c.host = &api.Host{Pseudonym: "h", Customer: true, List: score.Infected, Findings: scan, Convicting: 1, Out: 9, Beats: []api.HostBeat{}, Peers: []api.Peer{}}
	c.service = api.ReportService{State: api.ReportRunning, Garden: "garden", IntervalSeconds: 300, ProbationSeconds: 7200, Outputs: []api.ReportOutput{{Name: "garden"}}}
	c.ticket = api.Ticket{
		Pseudonym: "h", State: api.TicketNotified, Incident: "first", Wait: &api.Wait{Seconds: 3600}, Findings: scan,
		Activities: []api.Activity{{Kind: "scan", Last: c.ago(2), State: api.ActivityGoesOn, Needed: 3600}},
		Garden:     &api.TicketGarden{State: api.GardenWarned, Until: c.ago(-180), ClaimsLeft: 3},
	}
	c.step(600, "infected", "")
	return c
}

func walled(c *caller) {
	c.ticket.Garden = &api.TicketGarden{State: api.GardenWalled, Since: c.ago(180), ClaimsLeft: 3}
	c.step(180, "walled", "")
}

func noClaims(c *caller) { c.ticket.Garden.ClaimsLeft = 0 }

func noName(c *caller) { c.name = "" }

func noGarden(c *caller) {
	c.service.Garden = ""
	c.ticket.Garden = nil
}

func noTicket(c *caller) {
	c.status = api.NoTicketDue
	c.sent = nil
}

func unlisted(c *caller) {
	c.host.List = ""
	c.host.Findings = []score.Part{}
	c.host.Convicting = 0
}

// claimed is a cleanup that only the detector knows.
func claimed(c *caller) {
	unlisted(c)
	c.host.Cleanup = &api.Cleanup{Pseudonym: "h", Time: c.ago(1), By: "sam"}
}

func ended(c *caller) {
	c.ticket.State = api.TicketQuiet
	c.ticket.Quiet = c.ago(1)
	c.ticket.Wait = nil
	c.ticket.Garden = nil
	c.ticket.Activities[0].State = api.ActivityUnknown
}

func onProbation(c *caller) {
	walled(c)
	claimed(c)
	ended(c)
	c.ticket.Reason = api.Cleaned
	c.ticket.Cleaned = c.ago(1)
	c.ticket.Garden = &api.TicketGarden{State: api.GardenProbation, Since: c.ago(1), Claimed: c.ago(1), Until: c.ago(-120), ClaimsLeft: 2}
	c.step(1, "released", api.Cleaned)
}

func stopped(c *caller) {
	c.ticket.Activities[0].State = api.ActivityStopped
	c.ticket.Garden = nil
}

// seenAgain and undone are also known only to the detector.
func seenAgain(c *caller) {
	c.host.List = score.Infected
	c.host.Findings = []score.Part{{Kind: "scan", Time: c.now}}
	c.host.Convicting = 1
	c.note = "only unplugged"
}

func undone(c *caller) {
	c.host = warnedCaller().host
	c.host.PastCleanups = []api.Cleanup{{Time: c.ago(1), Undone: true, UndoneBy: "sam"}}
}

func reported(c *caller) {
	c.host.Findings[0].Kind = "listed"
	c.sent.Devices[0].Kinds[0] = "listed"
	c.ticket.Activities[0] = api.Activity{Kind: "listed", Last: c.ago(2), State: api.ActivityUnknown}
}

func withComputer(c *caller) {
	computer := api.DeviceAdvice{Kinds: []string{"listed"}, Guess: "We cannot be sure, but it is probably a Windows computer.", Steps: []string{"Scan it."}}
	c.sent.Devices = append(c.sent.Devices, computer)
}

func dismissed(c *caller) {
	unlisted(c)
	c.host.Dismissals = []api.Dismissal{{Kind: "scan", Since: c.now}}
}

func waitsFor(state string) func(*caller) {
	return func(c *caller) {
		c.ticket = api.Ticket{Pseudonym: "h", State: state, Findings: c.ticket.Findings}
		c.sent = nil
	}
}

// phone shows callers to a support login.
type phone struct {
	*peer.Browser
	caller  atomic.Pointer[caller]
	reveals atomic.Int64
	cleanup atomic.Pointer[api.CleanupRequest]
}

func (p *phone) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	c := p.caller.Load()
	var answer any = struct{}{}
	switch route := strings.TrimPrefix(r.URL.Path, "/api/v1/"); {
	case route == "hosts/h" && c.host != nil:
		answer = c.host
	case route == "tickets":
		page := pageOf(c.ticket)
		page.Service = c.service
		page.Advice = cameraAdvice()
		page.Host.Status = c.status
		if c.status != api.OwnTicket {
			page.Host.Ticket = nil
		}
		answer = page
	case route == "reveal":
		p.reveals.Add(1)
		notes := []any{map[string]any{"time": c.ago(1), "text": c.note}}
		host := map[string]any{"pseudonym": "h", "address": "198.51.100.23", "advice": c.sent, "cleanup_notes": notes}
		if c.name != "" {
			host["subscriber"] = c.name
		}
		answer = map[string][]any{"hosts": {host}}
	case route == "cleanups":
		var asked api.CleanupRequest
		_ = json.NewDecoder(r.Body).Decode(&asked)
		p.cleanup.Store(&asked)
	case route != "login":
		w.WriteHeader(http.StatusNotFound)
	}
	_ = json.NewEncoder(w).Encode(answer)
}

func pickUp(t *testing.T) *phone {
	p := &phone{Browser: peer.Browse(t)}
	p.caller.Store(warnedCaller())
	mux := http.NewServeMux()
	mux.Handle("/", Handler(mux))
	mux.Handle("/api/v1/", p)
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		mux.ServeHTTP(w, api.WithLogin(r, api.Login{Name: "sam", Role: api.Read, Support: true, Reveal: true, Reason: "a call"}))
	}))
	t.Cleanup(server.Close)
	p.Screen(1280, 900, "light")
	p.Open(server.URL + "/host?pseudonym=h")
	p.Await("document.querySelector('#state')")
	return p
}

// show returns the text of the page after a story.
func (p *phone) show(story ...func(*caller)) string {
	c := warnedCaller()
	for _, change := range story {
		change(c)
	}
	p.caller.Store(c)
	p.Eval("import('./console/server.js').then((server) => server.redraw())")
	return p.Eval("document.querySelector('main').innerText").(string)
}

// forget lets the page reveal the next caller.
func (p *phone) forget() { p.Eval("dispatchEvent(new Event('reason'))") }

func TestCallInEveryState(t *testing.T) {
	p := pickUp(t)
	jargon := regexp.MustCompile(`C2|TCP|[Ff]lows|weight|poll|accounting|report\.\w|undefined|NaN|null`)
	// The texts of want are in the order of the page. never is a pattern.
	f := func(name, want, never string, story ...func(*caller)) {
		t.Helper()
		p.forget()
		text := p.show(story...)
		t.Run(name, func(t *testing.T) {
			inOrder(t, text, strings.Split(want, "|")...)
			if wrong := regexp.MustCompile(never).FindString(text) + jargon.FindString(text); wrong != "" {
				t.Errorf("got %q in\n%s", wrong, text)
			}
		})
		if *callShots != "" {
			p.Shoot(filepath.Join(*callShots, name+".png"))
		}
	}
	const accusation = "appears to be infected|Reset it|Record cleanup"
	const promise = "works again|work again|line works"

	f("warned", "still active|No, only warned|Probably a security camera|Reset it|Also say|in 3 h|For you|record nothing|If it is the router|Record cleanup|First notice", "Undo the|Delivered|notice sent")
	f("walled", "The line is walled, because|Yes, walled since|day, |we restrict|No, last seen|written 10 h ago|within 5 min, on probation for 2 h", "Undo the", walled)
	f("no claims", "no longer frees|ask the abuse team|does not free the line", promise, walled, noClaims)
	f("no claims, claimed", "Yes, walled|no longer frees|Cleanup recorded", promise, walled, noClaims, claimed)
	f("claimed", "about to be freed|still walled|Too early to tell|Undo the cleanup|a new notice goes out|Recorded by sam", "Record cleanup|line works", walled, claimed)
	f("probation", "No, on probation|Too early to tell|another 60 min|switched on|being checked|Undo the cleanup", "verified", onProbation)
	f("garden down", "still walled by a fault|Promise no time|Not confirmed", promise, onProbation, func(c *caller) {
		c.ticket.History[2].Undelivered = []string{"garden"}
		c.service.Outputs[0].Error = "refused"
	})
	f("undone", "appears to be infected|walled again at the bot's next activity|Record cleanup|undone by sam", "No, released|No, on probation|Undo the", onProbation, undone)
	f("verified", "cleanup is verified|nothing more to do|History|Cleanup verified", accusation, onProbation, stopped)
	f("verified on probation", "cleanup is verified", "must be finished", onProbation, func(c *caller) { c.ticket.Activities[0].State = api.ActivityStopped })
	f("paused", "Not known, last seen 5 h ago|steps are still needed", "and is still active", unlisted, func(c *caller) { c.ticket.Activities[0].Last = c.ago(300) })
	f("returned", "shown again|Note by sam: “only unplugged”|Reset it|does not extend", "Too early", onProbation, seenAgain)
	f("returned after verified", "shown again|Record cleanup", "verified", onProbation, stopped, seenAgain)
	f("outlasted briefly", "cleanup is verified", accusation, onProbation, stopped, seenAgain, func(c *caller) { c.ticket.Activities[0].Last = c.now })
	f("reported", "has reported|Cannot tell|cannot verify|Record cleanup", "is still active\\.", reported)
	f("reported, cleaned", "cannot verify it|We cannot confirm", "[Tt]oo early", reported, onProbation)
	f("review", "no notice about it was sent|A specialist|Do not tell the caller", accusation+"|Send notice", waitsFor(api.TicketReview))
	f("not polled", "Only a suspicion|Do not tell the caller", accusation+"|bot score", noTicket, func(c *caller) {
		c.status = api.NotPolled
		c.host.BotScore = 85
	})
	f("two devices", "The camera is still active. For the Windows computer, FlowHound cannot tell|Tick each", "Not ticked", withComputer)
	f("accounting", "not certain yet|Do not tell the caller", accusation, waitsFor(api.TicketAccounting))
	f("undelivered", "may not have seen it|Not delivered yet to: desk", "notice sent|Delivered", func(c *caller) {
		c.ticket.History[0].Undelivered = []string{"desk"}
	})
	f("not kept", "was not kept|Reset it", "From the notice|was sent|Whole text", func(c *caller) { c.sent = nil })
	f("dismissed", "about to be freed|was a mistake|We are sorry|false alarm", accusation, walled, dismissed)
	f("retracted", "was a mistake|We are sorry", accusation, ended, func(c *caller) { c.ticket.Retracted = c.now })
	f("quiet", "matter is closed|Probably|can come back|Reset it", "verified|Record cleanup", ended)
	f("watched", "does not count as infected", accusation, noTicket, unlisted, func(c *caller) { c.host.List = score.Watch })
	f("clean", "no sign of an infection|ordinary fault", accusation, noTicket, unlisted)
	f("exempt", "no sign of an infection", "false alarm", noTicket, unlisted, func(c *caller) {
		c.host.Withdrawn = []api.WithdrawnFinding{{By: "exemption"}}
	})
	f("no traffic", "line-4711|no recent traffic|cannot confirm", accusation, noTicket, func(c *caller) { c.host = nil })
	f("walled without traffic", "Yes, walled|Record cleanup", "Nothing", walled, func(c *caller) { c.host = nil })
	f("flows missing", "missing traffic data|cannot confirm", "no sign of", noTicket, unlisted, func(c *caller) { c.service.Blind = "no flows" })
	f("sender stopped", "may be out of date|Promise no time", promise, walled, func(c *caller) { c.service.State = api.ReportNotRunning })
	f("no sender", "no notice|Not known here|Do not tell the caller|usual steps|Record cleanup", "From the notice|no earlier infection", noTicket, func(c *caller) { c.service.State = api.ReportNotSetUp })
	f("holder", "may not be the caller|Ask for the name", accusation+"|walled", walled, func(c *caller) { c.status = api.HoldersTicket })
	f("no garden", "Not by FlowHound|Record cleanup", "walled|probation", noGarden)
	f("garden removed", "Not known|no release is on record", promise+"|Not by FlowHound", walled, noGarden)
	f("sender never ran here", "restricted?|Not known", "Not by FlowHound", noTicket, func(c *caller) {
		c.service = api.ReportService{State: api.ReportNotRunning, Outputs: []api.ReportOutput{}}
	})
	f("probation not known", "on probation, so", "Undo the", walled, func(c *caller) { c.service.ProbationSeconds = 0 })
	f("address", "restricted?|Not known|search for that", "not the cause", noTicket, unlisted, noName)
	f("address with a past", "may have had this address", "Too early", onProbation, seenAgain, noGarden, noName)
	f("holder's note", "may not be the caller", "my camera|by sam", noTicket, claimed, func(c *caller) {
		c.host.ListedAs = "other"
		c.note = "my camera"
	})
	f("open, of an earlier release", "appears to be infected", "no sign of", unlisted, func(c *caller) {
		c.ticket.Wait = nil
		c.ticket.Activities = nil
	})
	f("cleaned again", "Too early to tell|being checked", "verified", onProbation, stopped, func(c *caller) { c.host.Cleanup.Time = c.now })
	f("stopped, undelivered", "Probably", "verified", onProbation, stopped, func(c *caller) { c.ticket.State = api.TicketUndelivered })
	f("another kind dismissed", "The line is walled, because", "mistake:|We are sorry", walled, dismissed, func(c *caller) {
		c.ticket.State = api.TicketReview
		c.ticket.Findings = []score.Part{{Kind: "spam"}}
		c.host.Dismissals[0].Kind = "spam"
	})
	f("new after a retraction", "new suspicion|Do not tell the caller", "From the notice|neighbour", ended, seenAgain, func(c *caller) {
		c.ticket.Quiet = time.Time{}
		c.ticket.Retracted = c.ago(1)
		c.sent.Devices[0].Reported = "the neighbour's camera"
	})
	f("outside", "outside your network|named by feodo|7 clients on", "caller", noTicket, unlisted, func(c *caller) {
		c.name = ""
		c.host = &api.Host{Pseudonym: "h", Outside: true, Seed: true, Feeds: []string{"feodo"}, Findings: []score.Part{}}
		c.host.Services = []api.HostService{{Inbound: true, Proto: 17, Port: 5976, Peers: 7, Flows: 1}}
	})
}

func TestCallersTextStaysText(t *testing.T) {
	p := pickUp(t)
	hostile := "<img src=x onerror=alert(1)>" + strings.Repeat("long", 40)
	p.Screen(390, 900, "dark")
	p.forget()
	text := p.show(onProbation, seenAgain, func(c *caller) {
		c.name = "name" + hostile
		c.note = "note" + hostile
		c.sent.Devices[0].Reported = "device" + hostile
	})
	inOrder(t, text, "name"+hostile, "note"+hostile, "device"+hostile, "note"+hostile)
	if p.Eval("!document.querySelector('main img') && document.documentElement.scrollWidth <= 390") != true {
		t.Error("the page has the markup, or is wider than the screen")
	}
}

func TestTicksGoIntoNote(t *testing.T) {
	p := pickUp(t)
	p.forget()
	p.show(withComputer)
	const record = "document.querySelector('#record-cleanup .main').click()"
	p.Eval("document.querySelector('#record-cleanup .tick').click()")
	p.Eval(record)
	inOrder(t, p.show(withComputer, walled), "Not ticked: the Windows computer", "Record cleanup anyway")
	if p.cleanup.Load() != nil {
		t.Fatal("the cleanup was recorded before the warning")
	}
	p.Eval(record)
	p.Await("document.activeElement.matches('#cleanup h2')")
	inOrder(t, p.cleanup.Load().Note, "Cleaned: the camera. Not ticked: the Windows computer.")
}

// The sender learns of a dismissal only at its next poll.
func TestDismissedNoticeIsNotOffered(t *testing.T) {
	b := peer.Browse(t)
	status := map[string]any{"ready": true, "notices": []string{}, "roles": map[string]any{"detector": api.Status{Epoch: new(someCases(0).Epoch)}}}
	c := warnedCaller()
	f := func(change func(*caller), want bool) {
		t.Helper()
		change(c)
		b.Open(serve(t, map[string]any{"status": status, "hosts/h": *c.host, "tickets": pageOf(c.ticket)}) + "/host?pseudonym=h")
		b.Await("document.querySelector('#state')")
		if got := b.Eval("document.querySelector('#review').checkVisibility()"); got != want {
			t.Errorf("the notice is offered: got %v, want %t", got, want)
		}
	}
	f(waitsFor(api.TicketReview), true)
	f(dismissed, false)
}

func TestRefreshDoesNotDisturbCall(t *testing.T) {
	p := pickUp(t)
	p.Eval("document.querySelector('#whole-text').open = true")
	p.Eval("document.querySelector('#record-cleanup textarea').focus()")
	p.Call("Input.insertText", map[string]any{"text": "camera reset"}, nil)
	inOrder(t, p.show(walled), "Yes, walled", "Dear customer")
	if typed := p.Eval("document.activeElement.value"); typed != "camera reset" || p.reveals.Load() != 1 {
		t.Errorf("got the focus on %v after %d reveals, want it on the note after one", typed, p.reveals.Load())
	}
}
