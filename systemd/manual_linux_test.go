package systemd

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// operator types the manual's commands on a machine, as they are printed.
type operator struct {
	*machine
	manual string
}

// manual returns all pages of the manual.
func manual(t *testing.T) string {
	t.Helper()
	pages, err := filepath.Glob("../docs/manual/*.md")
	if err != nil || len(pages) == 0 {
		t.Fatalf("no manual: %v", err)
	}
	var all strings.Builder
	for _, page := range pages {
		text, err := os.ReadFile(page)
		if err != nil {
			t.Fatal(err)
		}
		all.Write(text)
	}
	return all.String()
}

// printed returns command, which the manual must hold word by word.
func (o operator) printed(command string) string {
	o.t.Helper()
	if !strings.Contains(o.manual, command) {
		o.t.Errorf("the manual does not say %q", command)
	}
	return command
}

// block returns the shell commands of the manual's box that holds text.
func (o operator) block(text string) string {
	o.t.Helper()
	for _, part := range strings.Split(o.manual, "```sh\n")[1:] {
		if box, _, _ := strings.Cut(part, "```"); strings.Contains(box, text) {
			return box
		}
	}
	o.t.Fatalf("no box of the manual holds %q", text)
	return ""
}

// Whoever installs FlowHound as the manual says, on a machine where nfcapd has
// NetFlow's port, is told so; the manual's commands for the key holder, for a
// reload and for a stop do what it says.
func TestManual(t *testing.T) {
	peer.Need(t, "nfcapd")
	peer.Need(t, "softflowd")
	peer.Need(t, "curl")
	source := t.TempDir()
	if err := os.CopyFS(filepath.Join(source, "systemd"), os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	buildProgram(t, filepath.Join(source, "bin"))
	o := operator{boot(t, source), manual(t)}
	t.Cleanup(func() {
		if t.Failed() {
			out, _ := o.try("journalctl --no-pager -o cat -u 'flowhound*'")
			t.Logf("log of the units:\n%s", out)
		}
	})
	o.install()
	o.hear()
	o.keepKeys()
	o.reload()
	o.repeat()
	o.learnSubscribers()
	o.restoreSetup()
	o.alone()
	o.stop()
}

// install is the manual's installation while nfcapd has port 2055, and then the
// remedy.
func (o operator) install() {
	o.t.Helper()
	o.run("nfcapd -D -P /run/nfcapd.pid -w /tmp -p 2055")
	o.run(o.block("systemctl enable --now flowhound\n"))
	const inUse = "[::]:2055: address already in use"
	o.await("curl -s 127.0.0.1:8470/readyz", inUse)
	o.await("flowhound exporters", inUse)
	o.await("journalctl --no-pager -u flowhound", inUse)
	o.run("kill $(cat /run/nfcapd.pid) && while pidof nfcapd; do sleep 0.1; done")
	o.run(o.printed("systemctl restart flowhound"))
	o.await("curl -s 127.0.0.1:8470/readyz", "ready\n")
	if out := o.run("flowhound exporters"); strings.Contains(out, "not ready") {
		o.t.Errorf("with port 2055 free: got\n%s", out)
	}
}

// hear lets a router export what it sees of some traffic.
func (o operator) hear() {
	o.t.Helper()
	o.run("ip address add 192.0.2.10/32 dev lo && softflowd -i lo -n 192.0.2.10:2055 -v 9")
	// libpcap hands packets over by the block: it takes many to fill one.
	o.await(`text=$(printf %01400d 0); for port in $(seq 9000 9999); do echo $text >/dev/udp/192.0.2.10/$port; done 2>/dev/null
		softflowctl expire-all; curl -s 127.0.0.1:8470/api/v1/status`, `"exporters":1,`)
	o.run("softflowctl shutdown")
}

// keepKeys reveals a host and rotates the keys as root, who is not the user that
// the service runs as.
func (o operator) keepKeys() {
	o.t.Helper()
	host := netip.MustParseAddr("198.51.100.7")
	keys, err := pseudonym.ReadKeyFile(o.path("/var/lib/flowhound/keys"))
	if err != nil {
		o.t.Fatal(err)
	}
	permuter, err := keys.Permuter(keys.Newest())
	if err != nil {
		o.t.Fatal(err)
	}
	name := permuter.Host(flow.AddrFrom(host)).Pseudonym.Text(keys.Newest())
	reveal := strings.NewReplacer("PSEUDONYM", name, "case N", "case 7", "TEXT", "test").
		Replace(o.printed("flowhound reveal PSEUDONYM --case N --reason TEXT"))
	if got := o.run(reveal + " 2>/dev/null"); got != host.String()+"\n" { // case 7 is a ticket here, which a warning says
		o.t.Errorf("%s: got %q, want %s", reveal, got, host)
	}
	o.run(o.printed("flowhound reveal --verify"))
	o.run(o.printed("flowhound keys rotate"))
	o.run("systemctl restart flowhound")
	o.await("curl -s 127.0.0.1:8470/api/v1/status", `"generation":2`)
}

// reload takes a changed configuration over, and refuses a broken one.
func (o operator) reload() {
	o.t.Helper()
	reload := o.printed("systemctl reload flowhound")
	o.run(reload)
	o.run("cp /etc/flowhound/flowhound.yaml /tmp && echo 'exporters: [' >>/etc/flowhound/flowhound.yaml")
	if out, err := o.try(reload); err == nil {
		o.t.Errorf("%s: got success with a broken configuration\n%s", reload, out)
	}
	o.await("journalctl --no-pager -u flowhound", "flowhound: /etc/flowhound/flowhound.yaml:")
	o.run("cp /tmp/flowhound.yaml /etc/flowhound/ && " + reload)
}

// repeat gives the service the right to send copies under their exporters' addresses.
func (o operator) repeat() {
	o.t.Helper()
	const started = "journalctl --no-pager _SYSTEMD_INVOCATION_ID=$(systemctl show -P InvocationID flowhound)"
	o.run(`cp /etc/flowhound/flowhound.yaml /tmp && sed -i 's/^collector:/&\n  repeat: ["127.0.0.1:9995"]/' /etc/flowhound/flowhound.yaml && systemctl restart flowhound`)
	if out := o.await(started, "collector started"); !strings.Contains(out, "CAP_NET_RAW") {
		o.t.Errorf("copies without the capability: the log does not say so\n%s", out)
	}
	o.run(o.block("repeat.conf"))
	if out := o.await(started, "collector started"); strings.Contains(out, "CAP_NET_RAW") {
		o.t.Errorf("copies with the manual's drop-in: got\n%s", out)
	}
	o.run("rm -r /etc/systemd/system/flowhound.service.d && cp /tmp/flowhound.yaml /etc/flowhound/")
}

// alone makes the machine a detector only, and an appliance again.
func (o operator) alone() {
	o.t.Helper()
	o.run(o.block("role.conf"))
	o.await("curl -s 127.0.0.1:8470/api/v1/status", `"roles":{"detector"`)
	o.run("rm -r /etc/systemd/system/flowhound.service.d && systemctl daemon-reload && systemctl restart flowhound")
}

// stop stops the appliance for good: a packet does not start it again.
func (o operator) stop() {
	o.t.Helper()
	o.run(o.printed("systemctl stop 'flowhound*'"))
	o.run("echo x >/dev/udp/127.0.0.1/2055; sleep 0.5")
	if out, err := o.try("systemctl is-active 'flowhound*'"); err == nil {
		o.t.Errorf("after the stop and a packet: got\n%s", out)
	}
	o.run("systemctl start flowhound && curl -sf 127.0.0.1:8470/healthz")
}
