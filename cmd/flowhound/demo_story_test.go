package main

import (
	"errors"
	"flag"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
)

var pictures = flag.String("pictures", "", "write the manual's pictures of the demo into this `directory`")

// The demo tells the whole job on one screen. Its console then has a morning's work, answers a visitor, and
// asks for a login once there is one. Ctrl-C leaves nothing behind.
func TestDemoStory(t *testing.T) {
	t.Parallel()
	if testing.Short() { // with the race detector, the days take six minutes
		t.Skip("plays three days; make test-all runs this")
	}
	d := keepDemo(t)
	d.checkScreen()
	d.checkCallers()
	t.Run("pages", d.lookAtPages)
	d.visit()
	d.addSupportLogin()
	if err := d.interrupt(); err != nil {
		t.Errorf("after SIGINT: %v", err)
	}
	if _, err := os.Stat(filepath.Dir(d.stateDir)); err == nil {
		t.Errorf("the folder of %s is left behind", d.stateDir)
	}
}

// keptDemo is flowhound demo --keep.
type keptDemo struct {
	*appliance
	client    *query.Client
	stateDir  string
	interrupt func() error
}

func keepDemo(t *testing.T) keptDemo {
	d := keptDemo{appliance: &appliance{t: t, cmd: exec.Command("flowhound", "demo", "--keep"), log: new(peer.Said)}}
	// The settings of the user's own appliance must not reach the demo.
	d.cmd.Env = append(os.Environ(), "TMPDIR=", "FLOWHOUND_STATE_DIR="+t.TempDir(), "FLOWHOUND_HTTP_LISTEN=nonsense")
	d.cmd.Stdout, d.cmd.Stderr = d.log, d.log
	if err := d.cmd.Start(); err != nil {
		t.Fatal(err)
	}
	d.interrupt = sync.OnceValue(func() error { return errors.Join(d.cmd.Process.Signal(syscall.SIGINT), d.cmd.Wait()) })
	t.Cleanup(func() { _ = d.interrupt() })
	end := regexp.MustCompile(`--role support\n|flowhound: |panic: `)
	d.await("end of the story", 5*hangTimeout, func() bool { return end.MatchString(d.log.String()) })
	found := regexp.MustCompile(`LISTEN=(127\.0\.0\.1:\d+)\n.*STATE_DIR=(.*)`).FindStringSubmatch(d.log.String())
	if found == nil {
		t.Fatalf("no console:\n%s", d.log)
	}
	d.http, d.stateDir = found[1], found[2]
	d.client = query.NewClient(d.http, "")
	return d
}

func (d keptDemo) checkScreen() {
	screen := d.log.String()
	story := regexp.MustCompile(`(?s) reports .* scan .* server +203.0.113.47 \(Example Hosting, AS64500\).* verdict .* tickets .*` +
		` garden .* claim .* return .* cleanup .* move .*203.0.113.201.*Example Colo.*` +
		`104 of 121 infected lines were notified.*479 innocent lines, 0 were notified and 0 walled`)
	if !story.MatchString(screen) {
		d.t.Errorf("want %v in\n%s", story, screen)
	}
	lines := strings.Split(screen, "\n")
	if len(lines) > 24 || slices.ContainsFunc(lines, func(line string) bool { return len(line) > 80 }) {
		d.t.Errorf("want 24 lines of 80 characters at most:\n%s", screen)
	}
}

func (d keptDemo) submit(path string, body, answer any) {
	d.t.Helper()
	if err := d.client.Post(d.t.Context(), "/api/v1/"+path, body, answer); err != nil {
		d.t.Fatalf("%s: %v", path, err)
	}
}

// find returns the pseudonym of a subscriber or an address.
func (d keptDemo) find(name string) string {
	var found reveal.Lookup
	d.submit("lookup", reveal.LookupRequest{Search: name, Reason: "demo"}, &found)
	if len(found.Hosts) == 0 {
		d.t.Fatalf("%s: %s", name, found.Says)
	}
	return found.Hosts[0].Pseudonym
}

// standing returns the state of a line's ticket, such as "notified, walled".
func (d keptDemo) standing(pseudonym string) string {
	var page api.Tickets
	d.getJSON("/api/v1/tickets?host="+pseudonym, &page)
	switch t := page.Host.Ticket; {
	case t == nil:
		return "no ticket"
	case t.Verified:
		return "verified"
	case t.Garden != nil:
		return t.State + ", " + t.Garden.State
	default:
		return t.State
	}
}

// demoCallers are those of docs/manual/console.md.
var demoCallers = map[string]string{
	"line-4711": "notified, walled",
	"line-4831": "notified, warned",
	"line-4708": "quiet, probation",
	"line-4705": "verified",
	"line-4661": "notified",
	"line-4723": "review",
	"line-4691": "retracted",
	"line-4690": "quiet",
	"line-4790": "no ticket",
}

func (d keptDemo) checkCallers() {
	for name, want := range demoCallers {
		pseudonym := d.find(name)
		d.await(name+" that is "+want, hangTimeout, func() bool { return d.standing(pseudonym) == want })
	}
	problems := d.get("/api/v1/problems")
	if regexp.MustCompile(`"level":"(fault|setup)"`).Match(problems) {
		d.t.Errorf("want only decisions in %s", problems)
	}
	audit, err := os.ReadFile(filepath.Join(d.stateDir, "audit.jsonl"))
	if err != nil || !strings.Contains(string(audit), `"visitor"`) {
		d.t.Errorf("the visitor's searches are not audited: %v", err)
	}
}

// caseOf returns the number of a family's case, or for "" that of the C2 server without a verdict.
func (d keptDemo) caseOf(family string) uint32 {
	var list api.Cases
	d.getJSON("/api/v1/cases?top=100", &list)
	for _, c := range list.Cases {
		if c.Family == family && (family != "" || c.IsCampaign()) {
			return c.Number
		}
	}
	d.t.Fatalf("no case of the family %q in %+v", family, list.Cases)
	return 0
}

func (d keptDemo) lookAtPages(t *testing.T) {
	d.appliance = &appliance{t: t, http: d.http}
	v := reviewer{Browser: peer.Browse(t), t: t, base: "http://" + d.http + "/"}
	casePage := func(family string) string { return fmt.Sprint("case?number=", d.caseOf(family)) }
	for _, page := range []struct{ name, path, text string }{
		{"customers", "customers", "line-4711"},
		{"cases", "cases", "203.0.113.14"},
		{"tickets", "tickets", "line-4723"},
		{"routers", "routers", "transit"},
		{"feeds", "feeds", "c2-tracker"},
		{"health", "health", "FlowHound is processing new data"},
		{"dismissals", "dismissals", "line-4691"},
		{"lookup", "lookup", "search"},
		{"open-case", casePage(""), "Example Colo"},
		{"p2p-case", casePage("mozi") + "&offset=0", "line-4801"},
		{"case", casePage("mirai"), "Example Camera Cloud"},
		{"customer", "host?pseudonym=" + d.find("line-4711"), "Camera unplugged for a minute"},
		{"overview", "", "Example VPS"},
	} {
		v.open(page.path, page.text)
		for _, scheme := range []string{"dark", "light"} {
			for _, width := range []int{390, 1280} {
				v.Screen(width, 900, scheme)
				v.check(fmt.Sprintf("%s-%d-%s", page.name, width, scheme))
			}
		}
		isInManual := slices.Contains([]string{"overview", "case", "customer"}, page.name)
		if isInManual && *pictures != "" {
			v.Screen(1280, int(v.Eval("document.documentElement.scrollHeight").(float64)), "light")
			v.Shoot(filepath.Join(*pictures, "console-"+page.name+".png"))
		}
	}
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}
}

// visit gives a verdict, sends a notice, and records and undoes a cleanup.
func (d keptDemo) visit() {
	await := func(pseudonym, want string) {
		d.t.Helper()
		d.await("line that is "+want, hangTimeout, func() bool { return strings.Contains(d.standing(pseudonym), want) })
	}
	open := d.caseOf("")
	d.submit(fmt.Sprintf("cases/%d/verdict", open), map[string]string{"is": "botnet", "family": "gafgyt"}, new(any))
	if got := d.caseOf("gafgyt"); got != open {
		d.t.Errorf("case %d has the verdict, want %d", got, open)
	}
	var overview api.Overview
	d.getJSON("/api/v1/overview", &overview)
	hasAllBots := func(b api.Botnet) bool { return b.Number == open && b.Infected >= 8 && b.Infected+b.Hidden == 20 }
	if !slices.ContainsFunc(overview.Botnets, hasAllBots) {
		d.t.Errorf("case %d has lost bots by its verdict: %+v", open, overview.Botnets)
	}

	waiting := d.find("line-4723")
	d.submit("tickets/"+waiting+"/send", api.SendRequest{Kinds: []string{"c2"}}, new(any))
	await(waiting, "notified")

	caller := d.find("line-4711")
	d.submit("cleanups", api.CleanupRequest{Pseudonym: caller}, new(any))
	await(caller, "probation")
	if err := d.client.Delete(d.t.Context(), "/api/v1/cleanups/"+caller, new(any)); err != nil {
		d.t.Fatal(err)
	}
	await(caller, "notified")
}

// addSupportLogin types what the demo has printed.
func (d keptDemo) addSupportLogin() {
	const password = "a password for the demo"
	_, commands, _ := strings.Cut(d.log.String(), "another terminal:\n")
	add := exec.Command("sh", "-ec", commands)
	add.Stdin = strings.NewReader(password + "\n")
	if said, err := add.CombinedOutput(); err != nil {
		d.t.Fatalf("%s: %v\n%s", commands, err, said)
	}
	f := func(login *url.Userinfo, path string, want int) {
		d.t.Helper()
		address := url.URL{Scheme: "http", User: login, Host: d.http, Path: path}
		answer, err := http.Get(address.String())
		if err != nil {
			d.t.Fatal(err)
		}
		defer answer.Body.Close()
		if answer.StatusCode != want {
			d.t.Errorf("%s as %q: got status %d, want %d", path, login.Username(), answer.StatusCode, want)
		}
	}
	agent := url.UserPassword("support-2", password)
	f(nil, "/", http.StatusUnauthorized)
	f(agent, "/", http.StatusOK)
	f(agent, "/api/v1/cases", http.StatusForbidden)
}
