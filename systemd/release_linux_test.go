package systemd

import (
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
