package grafana_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// What comes in a day from an appliance, by a Prometheus with our rules and an Alertmanager
// with the manual's configuration: one mail for each case, in a sentence and with a link, until
// somebody judged it. The day takes a minute.
func TestMails(t *testing.T) {
	if testing.Short() {
		t.Skip("runs an appliance, Prometheus and Alertmanager, about two minutes")
	}
	peer.Need(t, "prometheus")
	peer.Need(t, "prometheus-alertmanager")
	d := &day{scrapes: newScrapes(t, nil)}
	d.live()
	// Prometheus and Alertmanager go by the machine's clock: if it stalls for a second, they
	// miss most of an hour. Then the same day is played again, slower. Wrong metrics, rules or
	// routes fail at every pace.
	var err error
	for _, minute := range []time.Duration{25 * time.Millisecond, 50 * time.Millisecond, 75 * time.Millisecond} {
		t.Run(minute.String()+" a minute", func(t *testing.T) { // its programs end with it
			d.t = t
			if err = d.checkMails(d.replay(minute)); err != nil {
				t.Log(err)
			}
		})
		if err == nil {
			return
		}
	}
	t.Errorf("wrong at every pace, at the slowest: %v", err)
}

// checkMails says how what came in the day differs from what should.
func (d *day) checkMails(post *post) error {
	strange := "Case " + d.strange + ": 100 hosts exchange little data on TCP 6881 with many partners each: this may be the control traffic of a botnet"
	wanted := []string{
		strange,
		"Case " + d.botnet + ": 300 hosts exchange little data on TCP 7999 with many partners each: this looks like the control traffic of a botnet",
		"FlowHound at " + d.address + " does not answer.",
		"Exporter edge has sent nothing to " + d.address + " for a quarter of an hour.",
		"Case " + d.botnet + ", a confirmed botnet: 13 more hosts since yesterday", // FlowHoundBotnetGrows
		strange, // nobody judged it for a day
	}
	for deadline := time.Now().Add(20 * time.Second); len(post.received().mails) < len(wanted) && time.Now().Before(deadline); {
		time.Sleep(post.minute)
	}
	got := post.received()
	var subjects []string
	for _, m := range got.mails {
		d.t.Log(m.at, m.subject)
		subjects = append(subjects, m.subject)
	}
	if !slices.Equal(subjects, wanted) {
		return fmt.Errorf("got mails %q, want %q", subjects, wanted)
	}
	const sign = "For a botnet: its hosts exchange little data.\n"
	if begin := fmt.Sprintf("%s\nhttp://%s/case?number=%s\n\n%s", wanted[1], d.address, d.botnet, sign); !strings.HasPrefix(got.mails[1].text, begin) {
		return fmt.Errorf("got mail\n%s\nwant it to begin with\n%s", got.mails[1].text, begin)
	}
	// Who is told of an end hears of none but by a verdict.
	ended := []string{"resolved FlowHoundDown", "resolved FlowHoundNewBotnet " + d.botnet}
	if !slices.Equal(got.ended, ended) {
		return fmt.Errorf("ended: got %q, want %q", got.ended, ended)
	}
	return nil
}

// day is what a Prometheus sees of an appliance in a day.
type day struct {
	*scrapes
	a               *appliance
	lab, edge       *router
	strange, botnet string // numbers of cases
	address         string // of the appliance as Prometheus sees it
}

// live lets the day happen.
func (d *day) live() {
	d.a = startAppliance(d.t, "run", `
slice: 1s
window: 10m
collector: {listen: [LISTEN], flush: 200ms, grace: 0s, exporters: [{name: lab, from: [127.0.0.1]}, {name: edge, from: [127.0.0.2]}]}
`)
	d.targets = map[string]*appliance{"appliance": d.a}
	d.lab, d.edge = newRouter(d.t, "127.0.0.1", d.a), newRouter(d.t, "127.0.0.2", d.a)
	use, sharing, strange := clients(5000), peers(1, 150, 51413, 1_500_000), peers(2, 100, 6881, 700)
	bots := func(n int) []flow.Record { return peers(3, n, 7999, 700) }

	d.lab.export(use)
	use = use[:200]
	d.edge.export(use)
	d.lab.appear(sharing, 150)
	d.strange = d.lab.appear(strange, 100)
	d.pass(2, use, sharing, strange)
	d.botnet = d.lab.appear(bots(300), 300)
	d.pass(4, use, sharing, strange, bots(300)) // 0:20
	d.pass(2, use, sharing, strange, bots(320)) // 1:00
	d.goOn(3 * 60)
	d.pass(6, use, sharing, strange) // 4:20, the botnet is quiet for an hour
	d.pass(1, use, sharing, strange, bots(320))
	d.a.stop()
	d.take(30)
	d.a.restart(d.t)
	d.pass(3, use, sharing, strange, bots(320)) // 6:00, and edge is silent
	d.goOn(3*60 + 30)
	d.a.judge(d.t, d.botnet, "botnet") // 10:00
	d.a.restart(d.t)
	d.pass(3, use, sharing, strange, bots(320))
	d.pass(3, use, sharing, strange, bots(333)) // 10:30
	d.goOn(15 * 60)
}

// pass lets ten minutes pass some times, in each of which the appliance ranks.
func (d *day) pass(times int, traffic ...[]flow.Record) {
	d.t.Helper()
	for range times {
		for _, records := range traffic {
			d.lab.export(records)
		}
		d.a.await(d.t, "flowhound_detector_epochs_total", d.a.metrics()["flowhound_detector_epochs_total"])
		d.take(10)
	}
}

// replay plays the day to a Prometheus, and returns what its Alertmanager sends. A minute of
// the day takes as long as is given.
func (d *day) replay(minute time.Duration) *post {
	post := startPost(d.t, minute)
	config := d.configure(post)
	am := peer.FreeTCP(d.t)
	start(d.t, "alertmanager", exec.Command(peer.Need(d.t, "prometheus-alertmanager"), "--config.file="+config, "--storage.path="+d.t.TempDir(),
		"--web.listen-address="+am, "--cluster.listen-address="), "http://"+am+"/-/ready")
	rules := filepath.Join(d.t.TempDir(), "alerts.yml")
	if err := os.WriteFile(rules, []byte(faster(d.rules, minute)), 0o600); err != nil {
		d.t.Fatal(err)
	}
	d.address = d.serve(post)
	runPrometheus(d.t, map[string]string{"15s": (5 * minute).String(), "alerts.yml": rules, "# alerting:": "alerting:", "127.0.0.1:9093": am,
		"127.0.0.1:8470": d.address}, "--rules.alert.resend-delay=2s")
	time.Sleep(time.Duration(d.minute-firstMinute) * minute)
	return post
}

// configure returns the manual's configuration of Alertmanager, with our mail server and a
// day that passes faster.
func (d *day) configure(post *post) (file string) {
	manual, err := os.ReadFile("../docs/manual/alerts.md")
	if err != nil {
		d.t.Fatal(err)
	}
	_, text, _ := strings.Cut(string(manual), "```yaml\n# alertmanager.yml\n")
	text, _, _ = strings.Cut(text, "```")
	for old, now := range map[string]string{
		"mail.isp.example:25": post.smtp + "\n        require_tls: false",
		"repeat_interval:":    "group_wait: 30s\n  group_interval: 5m\n  repeat_interval:", // as by default
		"    email_configs:":  fmt.Sprintf("    webhook_configs: [{url: %q}]\n    email_configs:", post.http),
	} {
		if !strings.Contains(text, old) {
			d.t.Fatalf("the manual's configuration of Alertmanager has no %s", old)
		}
		text = strings.Replace(text, old, now, 1)
	}
	file = filepath.Join(d.t.TempDir(), "alertmanager.yml")
	if err := os.WriteFile(file, []byte(faster(text, post.minute)), 0o600); err != nil {
		d.t.Fatal(err)
	}
	return file
}

var duration = regexp.MustCompile(`(\[|for: |_wait: |_interval: )(\d+)([smhd])\b`)

// faster makes the durations in a configuration as much shorter as the day is.
func faster(text string, minute time.Duration) string {
	return duration.ReplaceAllStringFunc(text, func(found string) string {
		parts := duration.FindStringSubmatch(found)
		n, _ := strconv.Atoi(parts[2])
		unit := map[string]time.Duration{"s": minute / 60, "m": minute, "h": 60 * minute, "d": 24 * 60 * minute}[parts[3]]
		return fmt.Sprintf("%s%dms", parts[1], max(1, (time.Duration(n)*unit).Milliseconds()))
	})
}
