package abuse

import (
	"fmt"
	"testing"
)

func TestCSVOfN6(t *testing.T) {
	f := func(category, name, details, want string) {
		t.Helper()
		const text = "time,id,source,category,name,md5,ip,url,fqdn,asn,cc,details\n2026-09-30T10:00:00Z,1f,a.b,%s,%s,,192.0.2.10,,,64496,ZZ,%s\n"
		wantRows(t, fmt.Sprintf(text, category, name, details), want)
	}
	f("scanning", "", "udp from port 53 to x.x.113.1:4000", "scanning 192.0.2.10:53>4000/17 10:00:00")
	f("scanning", "", "icmp to 203.0.113.1", "scanning 192.0.2.10/1 10:00:00")
	f("scanning", "scan of ssh", "tcp to port 22", "!scanning 192.0.2.10>22/6 10:00:00")
	f("bots", "tinba", "tcp from port 4379 to 203.0.113.1:80", "!bots 192.0.2.10:4379>80/6 10:00:00=tinba")
	f("bots", "", "from port 4379", "!bots 192.0.2.10:4379 10:00:00")
	f("bots", "", "target udp from port 1", "!bots 192.0.2.10 10:00:00")
	f("server-exploit", "", "tcp", "!exploit 192.0.2.10/6 10:00:00")
	f("webinject", "", "", "webinject 192.0.2.10 10:00:00")
	wantRows(t, "ip,category,name,details\n192.0.2.10,bots,Alice,\n", "!bots 192.0.2.10")
}

func TestJSONOfN6(t *testing.T) {
	const event = `{"category": "bots", "time": "2026-09-30T10:00:00Z", "sport": 4379, "address": [{"ip": "192.0.2.10"}]}`
	with := func(more string) string { return changed(event, `"sport"`, more+`, "sport"`) }
	const row = " 192.0.2.10:4379 10:00:00"
	wantRows(t, with(`"type": "event", "origin": "sinkhole"`), "!bots"+row)
	wantRows(t, with(`"type": "bl-delist"`), "blacklist"+row)
	wantRows(t, with(`"origin": "sandbox"`), "bots"+row)
	wantRows(t, with(`"status": "replaced"`), "bots"+row)
	wantRows(t, with(`"confidence": "low"`), "bots"+row)
	wantRows(t, changed(event, "}]", `}, {"ip": "192.0.2.11"}]`), "!bots 192.0.2.10 10:00:00, !bots 192.0.2.11 10:00:00")
	wantUnread(t, changed(event, "bots", "implants"), errUnknownType)
}
