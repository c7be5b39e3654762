package main

import (
	"fmt"
	"math/rand/v2"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const walledSettings = `  customers: [%[1]s]
  subscribers: {radius: {listen: %[2]q, from: [127.0.0.1], secret_file: "%[3]s/secret"}}
report:
  interval: 100ms
  listen: ""
  texts: "%[3]s/texts.yaml"
  outputs:
    tickets: {format: flowhound, file: "%[3]s/tickets"}
    garden: {format: flowhound, file: "%[3]s/garden", garden: {warning: 1s, probation: 45m}}
`

const markup = "<img/src=x/onerror=alert(1)>"

// startWalledCaller returns an ISP whose only subscriber is walled. Its name and its device have markup.
func startWalledCaller(t *testing.T, stateDir string) *gardenISP {
	dir := t.TempDir()
	x := &gardenISP{service: &appliance{t: t}, rng: rand.New(rand.NewPCG(1, 2))}
	x.accounting = exporter.Accounting{Server: peer.FreeUDP(t).String(), Secret: radiusSecret}
	english := textOf("../internal/desk/report/advice/texts.yaml")
	writeText(t, filepath.Join(dir, "texts.yaml"), strings.ReplaceAll(english, "security camera", "camera "+markup))
	writeText(t, filepath.Join(dir, "secret"), radiusSecret)
	writeText(t, filepath.Join(dir, "web.yml"), strings.Replace(callLogins, "service:", "sam:", 1))

	config, address, udp := writeConfig(t, stateDir)
	roles := fmt.Sprintf("http: {web_config: %q, roles: {support: [sam]}, ", filepath.Join(dir, "web.yml"))
	text := strings.Replace(textOf(config), "http: {", roles, 1)
	writeText(t, config, text+fmt.Sprintf(walledSettings, subscriber.Network, x.accounting.Server, dir))
	x.config = config
	x.address = address
	x.appliance = &appliance{t: t, http: "desk:hound@" + address, udp: udp}
	x.start(exec.Command("flowhound", "run", "--config", config))
	x.await("readiness", hangTimeout, x.ready)
	x.startService()

	x.line = dialIn(0, time.Now().Add(-10*time.Minute))
	x.line.Name = "line-4711" + markup
	x.account(x.line)
	x.deliver(x.probes(3000, time.Now().Add(-3*time.Minute)))
	x.isScanning = true
	x.awaitGarden(api.GardenWalled)
	x.stopScanning()
	return x
}

// A support agent finds a walled caller, reads the steps that were sent, and records the cleanup. The sender is
// down just then, and the page promises nothing until it is back.
func TestSupportTakesCall(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	stateDir := t.TempDir()
	x := startWalledCaller(t, stateDir)
	v := reviewer{peer.Browse(t), t, "http://" + x.address + "/"}
	v.logIn("sam")
	v.Screen(1280, 1000, "light")
	v.findCaller(x.line.Name)
	v.reads(x.line.Name, subscriber.Address(0).String()+" · online since", "Yes, walled", "From the notice written", "Probably a camera "+markup,
		"Pull out the device's power plug", "on probation for 45 min", "First notice")
	v.check("walled")

	x.service.stop()
	v.recordCleanup(time.Time{}, markup)
	v.reads("Recorded by sam", "“"+markup+"”", "Yes, still walled", "Promise no time")

	writeText(t, x.config, strings.Replace(textOf(x.config), "  texts:", "  # texts:", 1))
	x.startService()
	x.awaitGarden(api.GardenProbation)
	v.refresh()
	v.press("#whole-text summary")
	v.press("#evidence summary")
	v.reads("No, on probation", "Do not say that the line is clean", "it is probably a camera "+markup, "before the cleanup")
	v.Screen(390, 2200, "dark")
	v.check("probation")
	if found := v.Eval("document.querySelector('main :is(img, [id^=dismiss-], .timeline, a)')?.outerHTML"); found != nil {
		t.Errorf("got %v, want no markup from outside, and nothing of a specialist", found)
	}

	v.press("#undo-cleanup")
	v.reads("later undone by sam", "Has the caller cleaned up?")
	audit := textOf(filepath.Join(stateDir, "audit.jsonl"))
	if !strings.Contains(audit, "showed the text of the notice") || strings.Contains(audit+x.log.String(), "line-4711") {
		t.Errorf("want the reading of the text in the audit file, and the name neither there nor in the log:\n%s", audit)
	}
	if len(v.Faults) > 0 {
		t.Errorf("the pages have faults: %q", v.Faults)
	}
}

// findCaller searches from the first page, and accepts the reason that is offered.
func (v reviewer) findCaller(text string) {
	v.t.Helper()
	v.open("")
	v.Eval("import('./console/frame.js').then(() => true)")
	v.Eval(fmt.Sprintf("document.querySelector('#find').value = %q", text))
	v.Eval("document.querySelector('#find').form.requestSubmit()")
	v.Await("document.querySelector('#lookup').open")
	v.press("#lookup .main")
}

// refresh saves the wait for the page's next request.
func (v reviewer) refresh() {
	v.t.Helper()
	v.Eval("import('./console/server.js').then((server) => server.refresh())")
}

// recordCleanup fills in the form of a customer's page. at is zero for now, and else in the browser's zone.
func (v reviewer) recordCleanup(at time.Time, note string) {
	v.t.Helper()
	const form = "document.querySelector('#record-cleanup')"
	const isReady = "!" + form + ".querySelector('.main').disabled"
	v.Await(form + ".checkVisibility() && " + isReady)
	if !at.IsZero() {
		v.Eval(form + ".elements.when.value = 'earlier'")
		v.Eval(fmt.Sprintf("%s.elements.time.value = %q", form, at.Format("2006-01-02T15:04")))
		v.Eval(form + ".dispatchEvent(new Event('input'))")
	}
	v.Eval(fmt.Sprintf("%s.elements.note.value = %q", form, note))
	v.press("#record-cleanup .main")
	v.Await(isReady)
}
