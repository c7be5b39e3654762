package systemd

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"regexp"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/internal/peer/shadowserver"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const (
	reportedBot = "198.51.100.21" // alice, of whom Shadowserver knows
	quietBot    = "198.51.100.22" // bob, who calls the C2 server
	feedServer  = "45.9.148.77"
	console     = "curl -sS --fail-with-body -u anna:annas-password --cacert /var/lib/flowhound/secrets/web.crt https://fh.isp.example:8470"
)

// newcomer has the package, a router, a BNG, a mail relay, and the keys of two feeds.
type newcomer struct {
	operator
	relay  string
	mails  <-chan peer.Mail
	online time.Time // when the subscribers dialled in
}

func bootNewcomer(t *testing.T) newcomer {
	t.Helper()
	dir := os.Getenv("FLOWHOUND_PACKAGES")
	if dir == "" {
		t.Skip("make check-packages builds the packages and runs this")
	}
	peer.Need(t, "softflowd")
	peer.Need(t, "radclient")
	n := newcomer{operator: bootWithPackages(t, dir), online: time.Now().Add(-20 * time.Minute)}
	n.inNetwork(func() { n.relay, n.mails = peer.Mailbox(t) })

	reports := shadowserver.New("api-key", "api-secret")
	seen := n.online.Add(10 * time.Minute) // accounting proves no holder of an earlier day
	reports.Publish(seen, "event4_sinkhole", shadowserver.Sinkhole(seen, reportedBot))
	internet := http.NewServeMux()
	internet.Handle("/", reports)
	internet.Handle("threatfox-api.abuse.ch/v2/files/exports/fox-key/", shadowserver.Answer(http.StatusOK, feedServer+":7443\n"))
	n.serveAs(internet, shadowserver.APIHost, shadowserver.DownloadHost, "threatfox-api.abuse.ch", "fh.isp.example")
	return n
}

// The README's five steps lead to reviewed, named tickets. A release runs them with the default
// intervals, and so without any key typed by hand.
func TestPackageInFiveSteps(t *testing.T) {
	n := bootNewcomer(t)
	begun := time.Now()
	if said := n.run("apt install ./after/flowhound_*.deb"); !strings.Contains(said, "flowhound setup") {
		t.Errorf("the installation does not name the next step:\n%s", said)
	}
	if !peer.IsRelease() {
		n.run(`systemctl stop 'flowhound*' && rm -rf /var/lib/flowhound/* &&
			sed -i '1i slice: 2s\nwindow: 4h
				/^collector:/a \  flush: 500ms\n  grace: 500ms
				/^report:/a \  interval: 1s' /etc/flowhound/flowhound.yaml && systemctl start flowhound`)
	}
	screen := n.answerFirstRun()
	n.wantMails("TEST", "TEST", "TEST")

	n.dialIn()
	n.exportUntil("flowhound customers", "198.51.100.0/24")

	p := n.converse("flowhound setup")
	p.Answer("your router?", "y")
	p.Await("198.51.100.0/24")
	p.Answer("right and complete?", "y")
	p.Answer("Make these changes?", "")
	p.Await("exit 0")

	status := n.exportUntil("flowhound status", "2 notices")
	if len(n.mails) > 0 {
		t.Fatalf("got a mail before the review: %v", <-n.mails)
	}
	n.sendReviewed()
	n.wantMails("alice", "bob")
	t.Logf("from the package to the tickets: %.0f s\n%s%s%s", time.Since(begun).Seconds(), screen, &p.Screen, status)

	n.wantOneService()
	n.wantNoSecret(screen + status + n.run("flowhound status && journalctl --no-pager && cat /etc/flowhound/*"))
}

// converse starts a command on a terminal, which shows its exit status in the end.
func (n newcomer) converse(command string) *peer.Typist {
	p := peer.NewTypist(n.t)
	cmd := exec.CommandContext(n.t.Context(), "nsenter", n.enter(command+"; echo exit $?")...)
	cmd.Stdin, cmd.Stdout, cmd.Stderr = p.Terminal, p.Terminal, p.Terminal
	if err := cmd.Start(); err != nil {
		n.t.Fatal(err)
	}
	n.t.Cleanup(func() { _ = cmd.Wait() })
	return p
}

func (n newcomer) answerFirstRun() (screen string) {
	p := n.converse("flowhound setup")
	p.Answer("User name", "anna")
	p.Answer("Password:", "annas-password")
	p.Answer("Repeat it", "annas-password")
	p.Answer("Host name", "fh.isp.example")
	p.Answer("Addresses of your BNGs", "127.0.0.1")
	p.Answer("Shared secret", "")
	p.Answer("Its mail address", "abuse@isp.example")
	p.Answer("Sender", "")
	p.Answer("SMTP server", n.relay)
	p.Answer("SMTP user", "")
	p.Answer("Feed to add", "threatfox")
	p.Answer("Your key", "fox-key")
	p.Answer("API key (", "api-key")
	p.Answer("API secret", "a-wrong-one")
	p.Answer("Correct your answers?", "")
	p.Answer("API key (", "api-key")
	p.Answer("API secret", "api-secret")
	p.Answer("Make these changes?", "")
	p.Await("exit 0")
	return p.Screen.String()
}

// dialIn sends an interim update of both sessions.
func (n newcomer) dialIn() {
	const update = "Acct-Status-Type = Interim-Update, Acct-Session-Id = %[1]s, User-Name = %[1]s, Framed-IP-Address = %s, Acct-Session-Time = %d, Event-Timestamp = %d"
	for name, address := range map[string]string{"alice": reportedBot, "bob": quietBot} {
		now := time.Now().Unix()
		n.run("echo " + fmt.Sprintf(update, name, address, now-n.online.Unix(), now) + " | radclient -t 30 -S /var/lib/flowhound/secrets/radius 127.0.0.1:1813 acct")
	}
}

// exportUntil lets softflowd meter the customers' traffic, again and again, until a command prints want.
func (n newcomer) exportUntil(command, want string) string {
	n.t.Helper()
	patience := 2 * time.Minute
	if peer.IsRelease() {
		patience = 12 * time.Minute
	}
	for end := time.Now().Add(patience); ; time.Sleep(2 * time.Second) {
		if _, err := exporter.WriteTraffic(n.path("/tmp/edge.pcap"), edgeTraffic(time.Now()), 8); err != nil {
			n.t.Fatal(err)
		}
		n.run("cd /tmp && softflowd -d -r edge.pcap -n 127.0.0.1:2055 -v 10 -A milli -c none -p edge.pid")
		n.dialIn()
		out, _ := n.try(command)
		if strings.Contains(out, want) {
			return out
		}
		if time.Now().After(end) {
			n.t.Fatalf("%s: want %q, got\n%s", command, want, out)
		}
	}
}

// edgeTraffic returns both directions of the customers' visits to web servers, and of bob's to the C2 server.
func edgeTraffic(now time.Time) (records []flow.Record) {
	connect := func(client, server netip.Addr, port uint16) {
		out := flow.Record{
			Src: flow.AddrFrom(client), SrcPort: uint16(32768 + now.Unix()%20000), Dst: flow.AddrFrom(server), DstPort: port,
			Proto: 6, TCPFlags: 0x1b, Packets: 8, Bytes: 4000, StartMS: now.UnixMilli(), EndMS: now.UnixMilli(), Sampling: 1,
		}
		in := out
		in.Src, in.SrcPort, in.Dst, in.DstPort = out.Dst, out.DstPort, out.Src, out.SrcPort
		records = append(records, out, in)
	}
	for i := range 100 {
		connect(netip.AddrFrom4([4]byte{198, 51, 100, byte(21 + i%2)}), netip.AddrFrom4([4]byte{byte(20 + i%71), byte(i), byte(now.Unix()), 1}), 443)
	}
	connect(netip.MustParseAddr(quietBot), netip.MustParseAddr(feedServer), 7443)
	return records
}

// sendReviewed does what the console's button does.
func (n newcomer) sendReviewed() {
	var waiting api.Tickets
	if err := json.Unmarshal([]byte(n.run(console+"/api/v1/tickets")), &waiting); err != nil {
		n.t.Fatal(err)
	}
	for _, ticket := range waiting.Tickets {
		n.run(fmt.Sprintf(`%s/api/v1/tickets/%s/send --json '{"kinds": [%q]}'`, console, ticket.Pseudonym, ticket.Findings[0].Kind))
	}
}

// wantMails waits for one mail for each of some words.
func (n newcomer) wantMails(words ...string) {
	n.t.Helper()
	var texts string
	for range words {
		select {
		case m := <-n.mails:
			texts += m.Subject + "\n" + m.Text
		case <-time.After(2 * time.Minute):
			n.t.Fatalf("want mails about %q, got only\n%s", words, texts)
		}
	}
	for _, word := range words {
		if !strings.Contains(texts, word) {
			n.t.Errorf("want a mail about %s, got\n%s", word, texts)
		}
	}
}

func (n newcomer) wantOneService() {
	n.t.Helper()
	got := n.run(`systemctl list-units --plain --no-legend --type service,timer 'flowhound*' | cut -d' ' -f1
		find /etc/systemd/system -path '*flowhound*.d/*'`)
	if got != "flowhound.service\n" {
		n.t.Errorf("want one service and no drop-in, got\n%s", got)
	}
}

func (n newcomer) wantNoSecret(text string) {
	n.t.Helper()
	radius := strings.TrimSpace(n.run("cat /var/lib/flowhound/secrets/radius"))
	for _, secret := range []string{radius, "annas-password", "fox-key", "api-key", "api-secret"} {
		if strings.Contains(text, secret) {
			n.t.Errorf("the secret %s is in\n%s", secret, text)
		}
	}
	if open := n.run("find /var/lib/flowhound/secrets -perm /077"); open != "" {
		n.t.Errorf("others may read\n%s", open)
	}
}

// The package's setup finds a user's trial, and the commands that it prints bring that along.
func TestPackageTakesOverTrial(t *testing.T) {
	n := bootNewcomer(t)
	const trialDir = "/srv/trier/.local/state/flowhound"
	const trial = "runuser -u trier -- env HOME=/srv/trier /opt/trial/usr/bin/flowhound "
	n.run("useradd -m -d /srv/trier trier && dpkg -x after/flowhound_*.deb /opt/trial && echo annas-password >/opt/trial/password")
	n.run(trial + "setup --login anna --password-file /opt/trial/password --console fh.isp.example --accounting-from 127.0.0.1 " +
		"--customers 198.51.100.0/24 --desk abuse@isp.example --smtp " + n.relay)
	n.run("systemd-run --unit trial --uid trier /opt/trial/usr/bin/flowhound run")
	n.await("journalctl --no-pager -u trial", "process ready")
	n.run("systemctl stop trial && apt install ./after/flowhound_*.deb")

	p := n.converse("SUDO_USER=trier flowhound setup")
	p.Answer("Set up without it instead?", "")
	p.Await("exit 1")
	for _, step := range regexp.MustCompile(`(?m)^  ([a-z].*)\r$`).FindAllStringSubmatch(p.Screen.String(), -1) {
		n.printed(strings.ReplaceAll(step[1], trialDir, "TRIAL"))
		n.run(step[1])
	}

	n.run("cmp /var/lib/flowhound/keys " + trialDir + "/keys")
	n.dialIn()
	n.run(console + "/api/v1/status")
	n.wantOneService()
	n.converse("SUDO_USER=trier flowhound setup").Await("Nothing to change")
}

// An installation with the separate services keeps them, and its automatic notices.
func TestPackageSetupLeavesSeparateServices(t *testing.T) {
	n := bootNewcomer(t)
	n.run(`apt install ./after/flowhound_*.deb && systemctl enable flowhound-report flowhound-feeds.timer &&
		echo 'report: {outputs: {siem: {format: ecs, file: /var/log/flowhound/siem.jsonl}}}' >/etc/flowhound/flowhound.yaml`)
	n.run("flowhound setup --customers 198.51.100.0/24")
	if got := n.run("cat /etc/flowhound/flowhound.yaml"); !strings.Contains(got, "services: []") || strings.Contains(got, "automatic") {
		t.Errorf("want no services and no review, got\n%s", got)
	}
	n.await("flowhound setup --feed maltrail", "systemctl disable --now flowhound-feeds.timer")
	n.await("runuser -u nobody -- flowhound setup --feed maltrail", "sudo flowhound setup")
}
