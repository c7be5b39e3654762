package systemd

import "os"

// joinLeague joins a league as its page says, and lets the unit take part in a round. Partner and
// searcher run on the same machine.
func (o operator) joinLeague() {
	o.t.Helper()
	page, err := os.ReadFile("../docs/league.md")
	if err != nil {
		o.t.Fatal(err)
	}
	o.manual = string(page)
	o.run(`mkdir /tmp/league && cd /tmp/league && echo 0.0.0.0/2 >a.txt && echo 64.0.0.0/2 >b.txt &&
		flowhound league card --name isp-a --address 127.0.0.1:8475 --networks a.txt >isp-a.card &&
		flowhound league card --dir b --name isp-b --address 127.0.0.1:8476 --networks b.txt >isp-b.card &&
		flowhound league card --dir c --name cert --address 127.0.0.1:8477 --searcher >cert.card &&
		flowhound league add --compared isp-b.card cert.card &&
		flowhound league add --compared --dir b isp-a.card cert.card &&
		flowhound league add --compared --dir c isp-a.card isp-b.card`)
	o.run(o.printed("systemctl enable --now flowhound-league"))
	o.run("systemctl stop flowhound-league")

	// The same unit, with a round now instead of at night.
	const override = "/run/systemd/system/flowhound-league.service.d"
	o.run(`mkdir ` + override + ` &&
		printf '[Service]\nType=oneshot\nRestart=no\nExecStart=\nExecStart=/usr/bin/flowhound league run --now\n' >` + override + `/now.conf &&
		systemctl daemon-reload &&
		systemd-run --unit flowhound-cert flowhound league run --now --dir /tmp/league/c &&
		systemd-run --unit flowhound-isp-b flowhound league run --now --dir /tmp/league/b --audit /tmp/league/audit.jsonl &&
		timeout 2m systemctl start flowhound-league`)
	o.t.Log(o.await("cat /var/lib/flowhound/audit.jsonl", "isp-b"))
	o.t.Log(o.run("flowhound league"))
	o.run("rm -r " + override + " && systemctl daemon-reload && systemctl start flowhound-league")
}
