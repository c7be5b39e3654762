package systemd

import (
	"encoding/json"
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"
)

// The deb upgrades a running earlier release. It keeps the graph, the cases, the verdicts and the keys,
// and finds a botnet in the flows that arrive afterwards. A newer release may change scores and add cases.
// docs/compatibility.md says how to make the folder.
func TestUpgradeFromRelease(t *testing.T) {
	dir := os.Getenv("FLOWHOUND_UPGRADE")
	if dir == "" {
		t.Skip("FLOWHOUND_UPGRADE names no folder with the packages of two releases")
	}
	o := bootWithPackages(t, dir)
	install := o.printed("apt install ./flowhound_*.deb")
	o.run("cd before && " + install)
	o.findBotnet()
	before := o.settled()
	t.Logf("before: %s%s", o.run("flowhound --version"), o.run("flowhound cases"))

	// findBotnet changed the configuration, so dpkg would ask whether to keep it.
	o.run("cd after && " + install + " -o Dpkg::Options::=--force-confold")
	o.await("/proc/$(systemctl show --value -p MainPID flowhound)/exe --version", o.run("flowhound --version"))
	o.await("curl -s 127.0.0.1:8470/readyz", "ready\n")
	after := o.settled()
	t.Logf("after: %s%s", o.run("flowhound --version"), o.run("flowhound cases"))
	for _, c := range before.cases {
		if !slices.Contains(after.cases, c) {
			t.Errorf("got cases %v, want %v among them", after.cases, c)
		}
	}
	if got, want := firstColumn(after.scores), firstColumn(before.scores); !slices.Equal(got, want) {
		t.Errorf("got %d hosts in the graph, want the same %d", len(got), len(want))
	}
	if got, want := firstColumn(after.members), firstColumn(before.members); !slices.Equal(got, want) {
		t.Errorf("got the addresses %v in case 1, want %v", got, want)
	}

	o.run("./testbench traffic --hosts 5000 --botnet kademlia --bots 0.05 --seed 2")
	// The first botnet has a verdict, so an open case is the second.
	found := o.await("flowhound cases | grep 'likely a botnet *open'", "hosts exchange little data")
	t.Logf("with new flows:\n%s", found)
}

const threeServices = `slice: 2s
window: 4h
collector:
  flush: 500ms
  grace: 500ms
  customers: [198.51.100.0/24]
  feeds: {own: {path: /var/cache/flowhound/own, role: c2, url: "http://127.0.0.1:8480/c2"}}
report:
  interval: 200ms
  outputs:
    prompt: {format: flowhound, file: /var/log/flowhound/prompt}
    late: {format: flowhound, file: /var/log/flowhound/missing/late}
`

// An earlier release with all three services is upgraded, and later switched to one process. A customer
// begins to scan in each of these phases. One output works all the time, and the other only at the end.
func TestUpgradeFromReleaseSendsOnce(t *testing.T) {
	dir := os.Getenv("FLOWHOUND_UPGRADE")
	if dir == "" {
		t.Skip("FLOWHOUND_UPGRADE names no folder with the packages of two releases")
	}
	o := bootWithPackages(t, dir)
	install := o.printed("apt install ./flowhound_*.deb")
	o.run("cd before && " + install)
	o.run("mkdir /run/www && echo 203.0.113.5:443 >/run/www/c2 && systemd-run python3 -m http.server -b 127.0.0.1 -d /run/www 8480")
	o.await("curl -s 127.0.0.1:8480/c2", "203.0.113.5")
	o.run(fmt.Sprintf("systemctl stop 'flowhound*' && rm -rf /var/lib/flowhound/* && echo '%s' >/etc/flowhound/flowhound.yaml", threeServices))
	o.run("systemctl start flowhound-feeds && systemctl enable --now flowhound flowhound-report flowhound-feeds.timer")
	var want []string
	infect := func(address string) {
		t.Helper()
		o.scanFrom(address)
		o.await("cat /var/log/flowhound/prompt", address)
		want = append(want, "infected "+address)
	}
	infect("198.51.100.1")

	o.run("cd after && " + install + " -o Dpkg::Options::=--force-confold")
	o.run("cmp /proc/$(systemctl show --value -p MainPID flowhound-report)/exe /usr/bin/flowhound")
	o.run("echo 203.0.113.6:443 >>/run/www/c2 && systemctl start flowhound-feeds && grep 203.0.113.6 /var/cache/flowhound/own")
	infect("198.51.100.2")

	// After a restart, the separate service stays in charge. A reload ends it.
	o.run("echo 'services: [report, feeds]' >>/etc/flowhound/flowhound.yaml && systemctl restart flowhound")
	infect("198.51.100.3")
	o.run("systemctl reload flowhound")
	o.wantSeparateUnitsSkipped()
	infect("198.51.100.4")

	o.run("cd /var/log/flowhound && mkdir missing && chown --reference prompt missing")
	o.await("cat /var/log/flowhound/missing/late", "198.51.100.4")
	for _, file := range []string{"prompt", "missing/late"} {
		var got []string
		for line := range strings.Lines(o.run("cat /var/log/flowhound/" + file)) {
			var e struct{ Type, Address string }
			if err := json.Unmarshal([]byte(line), &e); err != nil {
				t.Fatal(err)
			}
			got = append(got, e.Type+" "+e.Address)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", file, got, want)
		}
	}
}

// scanFrom exports the flow records of a customer's port scan.
func (o operator) scanFrom(address string) {
	o.t.Helper()
	script, err := os.ReadFile("testdata/scan.py")
	if err != nil {
		o.t.Fatal(err)
	}
	o.run(fmt.Sprintf("python3 - %s <<'END'\n%sEND", address, script))
}

// firstColumn returns what precedes the first comma of each line, sorted. In CSV and in JSON Lines, that names the host.
func firstColumn(text string) []string {
	var fields []string
	for line := range strings.Lines(text) {
		field, _, _ := strings.Cut(line, ",")
		fields = append(fields, field)
	}
	slices.Sort(fields)
	return fields
}
