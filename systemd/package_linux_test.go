package systemd

import (
	"encoding/json"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

// Whoever installs the package as the manual says hears a router after
// two commands. An upgrade keeps what was there, a removal too, a purge nothing.
// .ci/packages makes the folder with two versions of the packages.
func TestPackage(t *testing.T) {
	dir := os.Getenv("FLOWHOUND_PACKAGES")
	if dir == "" {
		t.Skip("make check-packages builds the packages and runs this")
	}
	o := bootWithPackages(t, dir)

	begun := time.Now()
	install := o.printed("apt install ./flowhound_*.deb")
	o.run("cd before && " + install)
	o.run("dpkg-query -W -f '${Depends}' flowhound | grep ca-certificates")
	o.hear()
	o.run(o.printed("flowhound exporters"))
	t.Logf("from the package to the first router heard: %.1f s", time.Since(begun).Seconds())
	o.findBotnet()
	o.joinLeague()
	o.upgrade("cd after && " + install)
	o.remove()
	o.rpm()
}

// bootWithPackages boots a machine on which the packages in a folder can be installed.
func bootWithPackages(t *testing.T, dir string) operator {
	t.Helper()
	o := operator{boot(t, dir), manual(t)}
	t.Cleanup(func() {
		if t.Failed() {
			out, _ := o.try("journalctl --no-pager -o cat -u 'flowhound*'")
			t.Logf("log of the units:\n%s", out)
		}
	})
	// Images for containers forbid packages to start anything.
	o.run("rm -f /usr/sbin/policy-rc.d")
	return o
}

// findBotnet lets the appliance find a botnet soon, and decides on it.
func (o operator) findBotnet() {
	o.t.Helper()
	// A state directory keeps the length of its slices: the short ones need a new one.
	o.run(`systemctl stop 'flowhound*' && rm -rf /var/lib/flowhound/* &&
		printf 'slice: 2s\nwindow: 4h\ncollector: {flush: 500ms, grace: 500ms}\n' >/etc/flowhound/flowhound.yaml &&
		systemctl start flowhound`)
	o.run("./testbench traffic --hosts 5000 --botnet kademlia --bots 0.05")
	o.await("flowhound cases", "likely a botnet")
	o.run("flowhound judge 1 harmless --reason file-sharing")
}

// facts is what an upgrade must not change.
type facts struct {
	scores  string // of all hosts, with all their digits: a function of the graph
	cases   []listedCase
	members string // the addresses of case 1, which takes the same keys
}

type listedCase struct {
	Number uint32 `json:"number"`
	Hosts  int    `json:"hosts"`
	State  string `json:"state"`
}

func (o operator) facts() facts {
	o.t.Helper()
	var answer struct {
		Cases []listedCase `json:"cases"`
	}
	if err := json.Unmarshal([]byte(o.run("curl -sf 127.0.0.1:8470/api/v1/cases")), &answer); err != nil {
		o.t.Fatal(err)
	}
	return facts{
		scores:  o.run("curl -sf 127.0.0.1:8470/api/v1/scores"),
		cases:   answer.Cases,
		members: o.run("flowhound reveal --case 1 --reason test --output csv"),
	}
}

func (f facts) equal(g facts) bool {
	return f.scores == g.scores && f.members == g.members && slices.Equal(f.cases, g.cases)
}

// settled returns the facts once two epochs in a row agree: all that was sent is
// in the graph.
func (o operator) settled() facts {
	o.t.Helper()
	const slice = "curl -sf -o /dev/null -D - 127.0.0.1:8470/api/v1/scores | grep -i flowhound-slice"
	for end := time.Now().Add(time.Minute); ; {
		before, at := o.facts(), o.run(slice)
		for o.run(slice) == at {
			time.Sleep(100 * time.Millisecond)
		}
		if after := o.facts(); after.equal(before) {
			return after
		}
		if time.Now().After(end) {
			o.t.Fatal("the scores still change a minute after the last packet")
		}
	}
}

// upgrade installs the newer version over the one that runs.
func (o operator) upgrade(install string) {
	o.t.Helper()
	const sockets = "systemctl show -p ActiveEnterTimestampMonotonic flowhound-netflow.socket flowhound-ipfix.socket flowhound-sflow.socket"
	before, opened := o.settled(), o.run(sockets)
	if !slices.ContainsFunc(before.cases, func(c listedCase) bool { return c.State == "harmless" }) || strings.Count(before.scores, "\n") < 4000 || strings.Count(before.members, "\n") < 100 {
		o.t.Fatalf("before the upgrade: got cases %v, %d bytes of scores, members\n%s", before.cases, len(before.scores), before.members)
	}
	o.run(install)
	o.await("curl -s 127.0.0.1:8470/api/v1/status", `"version":"0.0.2"`)
	o.await("curl -s 127.0.0.1:8470/readyz", "ready\n")
	o.await("/proc/$(systemctl show --value -p MainPID flowhound-league)/exe --version", "0.0.2")
	if after := o.settled(); !after.equal(before) {
		o.t.Errorf("the upgrade changed something: cases %v, then %v; scores the same: %v; members the same: %v",
			before.cases, after.cases, before.scores == after.scores, before.members == after.members)
	}
	if got := o.run(sockets); got != opened {
		o.t.Errorf("the upgrade closed sockets, and what waited in them was lost: opened at\n%s, then\n%s", opened, got)
	}
}

// remove removes the package and then what it kept.
func (o operator) remove() {
	o.t.Helper()
	o.run("apt remove -y flowhound")
	o.run("echo x >/dev/udp/127.0.0.1/2055; sleep 0.5")
	if out, err := o.try("systemctl is-active 'flowhound*'"); err == nil {
		o.t.Errorf("after the removal and a packet: got\n%s", out)
	}
	o.run("ls /etc/flowhound/flowhound.yaml /var/lib/flowhound/keys /var/lib/flowhound/audit.jsonl")
	o.run(o.printed("apt purge flowhound") + " -y")
	if out := o.run("find /etc /var/lib -name '*flowhound*'"); out != "" {
		o.t.Errorf("a purge leaves\n%s", out)
	}
}

// rpm runs the scriptlets of the rpm on the same machine, of which rpm thinks
// that nothing else is installed.
func (o operator) rpm() {
	o.t.Helper()
	rpm := "rpm --nodeps --dbpath /var/tmp/rpm "
	if _, err := o.try("rpm --force-debian --version"); err == nil { // Debian 12's installs nothing without it
		rpm += "--force-debian "
	}
	o.run("rpm -qp --requires before/*.rpm | grep -x ca-certificates")
	o.run(rpm + "-i before/*.rpm")
	o.run("systemctl is-enabled flowhound.service flowhound-netflow.socket")
	o.run("systemctl start flowhound")
	o.run(rpm + "-U after/*.rpm")
	o.await("curl -s 127.0.0.1:8470/api/v1/status", `"version":"0.0.2"`)
	o.run(rpm + "-e flowhound")
	if out, err := o.try("systemctl is-active 'flowhound*'"); err == nil {
		o.t.Errorf("after the removal: got\n%s", out)
	}
	if _, err := os.Stat(filepath.Join(o.path("/var/lib/flowhound"), "keys")); err != nil {
		o.t.Errorf("the removal took the keys: %v", err)
	}
}
