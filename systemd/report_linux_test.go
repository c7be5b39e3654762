package systemd

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

const reportConfig = `collector: {customers: [198.51.100.0/24]}
report:
  outputs:
    siem: {format: ecs, file: /var/log/flowhound/customers.jsonl}
    intelmq: {format: intelmq, directory: /var/spool/flowhound}
    late: {format: intelmq, directory: /var/spool/flowhound/late}
    tickets: {format: flowhound, url: "http://127.0.0.1:8480/", secret_file: /run/credentials/flowhound-report.service/webhook}
`

// queuedEvent is a state with an event that waits for delivery, and with further notices stopped.
const queuedEvent = `{"version":1,"seq":1,"stopped":"2026-12-17T10:05:00Z","queue":[{"seq":1,"id":"1","type":"infected","pseudonym":%q,
"findings":[{"kind":"scan","flow":{"time":"2026-12-17T10:03:21Z","proto":6}}]}]}`

// The unit is off until it is enabled. In its sandbox, with the manual's drop-ins, it reads the
// appliance's key and its secret, and writes files that their readers can read. So does the
// appliance, once it has taken over.
func TestReportUnit(t *testing.T) {
	source := t.TempDir()
	o := operator{boot(t, source), manual(t)}
	if err := os.CopyFS(filepath.Join(source, "systemd"), os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	buildProgram(t, filepath.Join(source, "bin"))
	t.Cleanup(func() {
		if t.Failed() {
			out, _ := o.try("journalctl --no-pager -o cat -u 'flowhound*'")
			t.Logf("log of the units:\n%s", out)
		}
	})
	o.run(o.block("systemctl enable --now flowhound\n"))
	o.run("! systemctl is-enabled flowhound-report")
	keys, err := pseudonym.ReadKeyFile(o.path("/var/lib/private/flowhound/keys"))
	if err != nil {
		t.Fatal(err)
	}
	permuter, err := keys.Permuter(1)
	if err != nil {
		t.Fatal(err)
	}
	name := permuter.Host(flow.AddrFrom(netip.MustParseAddr("198.51.100.7"))).Pseudonym.Text(1)
	o.run(fmt.Sprintf(`echo '%s' >/etc/flowhound/flowhound.yaml && cd /var/lib/flowhound && mkdir report &&
		echo '%s' >report/state.json && chown -R --reference keys report`, reportConfig, fmt.Sprintf(queuedEvent, name)))
	o.run("mount --make-shared /run && groupadd --system intelmq") // the first as on a real machine
	dropIns := o.block("SupplementaryGroups=intelmq") + o.block("LoadCredential=webhook")
	o.run(strings.ReplaceAll(dropIns, "flowhound.service", "flowhound-report.service"))
	o.run("echo topsecret | flowhound login add anna")
	o.run(o.printed("systemctl enable --now flowhound-report"))

	o.await("cat /var/log/flowhound/customers.jsonl", "198.51.100.7")
	o.await("setpriv --reuid nobody --regid intelmq --clear-groups cat /var/spool/flowhound/*.jsonl", "198.51.100.7")
	o.await(o.printed("flowhound report status -c /etc/flowhound/flowhound.yaml"), "tickets: 1 event pending")
	o.await("curl -s -u anna:topsecret 127.0.0.1:8470/api/v1/tickets", `"name":"tickets","pending":1`) // the appliance's sandbox has the store
	if log := o.run("journalctl --no-pager -o cat -u flowhound-report"); strings.Contains(log, "password") {
		t.Errorf("the service needs no login, but got\n%s", log)
	}
	o.run("systemctl reload flowhound")
	o.await("journalctl --no-pager -o cat -u flowhound-report", "reloaded")

	// The service starts from the state and the audit file that root's command wrote.
	o.run("flowhound report resume --max 0 -c /etc/flowhound/flowhound.yaml")
	o.run("systemctl restart flowhound-report")
	if owners := o.run("find /var/lib/flowhound/ -printf '%U\\n' | sort -u"); strings.Count(owners, "\n") != 1 {
		t.Errorf("the files of the state directory have the owners\n%s", owners)
	}
	o.switchToOneProcess(dropIns)
}

// switchToOneProcess begins with an event that the output "late" lacks, and "siem" has.
func (o operator) switchToOneProcess(dropIns string) {
	o.t.Helper()
	const status = "flowhound report status -c /etc/flowhound/flowhound.yaml"
	o.run("echo 'services: [report, feeds]' >>/etc/flowhound/flowhound.yaml && systemctl reload flowhound")
	o.await(status, "output tickets: secret_file") // that of the other unit
	o.wantSeparateUnitsSkipped()

	o.run(dropIns)
	o.run("sed -i s/flowhound-report.service/flowhound.service/ /etc/flowhound/flowhound.yaml")
	o.run("install -d -m 2770 -g intelmq /var/spool/flowhound/late")
	o.run(o.block("systemctl disable --now flowhound-report && "))
	o.await(status, "late: 0 events pending")
	late := o.run("setpriv --reuid nobody --regid intelmq --clear-groups cat /var/spool/flowhound/late/*.jsonl")
	siem := o.run("cat /var/log/flowhound/customers.jsonl")
	if strings.Count(late, "\n") != 1 || strings.Count(siem, "\n") != 1 {
		o.t.Errorf("got\n%sand\n%swant one event each", late, siem)
	}
	o.run("grep ' /var/log/private/flowhound rw' /proc/$(systemctl show --value -p MainPID flowhound)/mountinfo")
}

// wantSeparateUnitsSkipped checks that they neither run, fail, restart nor reload the appliance.
func (o operator) wantSeparateUnitsSkipped() {
	o.t.Helper()
	const lastReload = "systemctl show -p ExecReload flowhound"
	before := o.run(lastReload)
	for _, unit := range []string{"flowhound-report", "flowhound-feeds"} {
		state := "systemctl show --value -p SubState " + unit
		o.await(state, "dead")
		o.run("systemctl start " + unit)
		if got := o.run(state); got != "dead\n" {
			o.t.Errorf("%s: got the state %s", unit, got)
		}
	}
	if o.run(lastReload) != before {
		o.t.Error("a skipped unit has reloaded the appliance")
	}
}
