package abuse

import (
	"strings"
	"testing"
)

const xarfReport = `{"xarf_version": "4.2.0", "timestamp": "2026-09-30T12:00:00+02:00", "reporter": {"org": "Example CERT"},
 "source_identifier": "192.0.2.10", "source_port": 4379, "category": "infrastructure", "type": "botnet", "confidence": 1,
 "destination_ip": "203.0.113.1", "destination_port": 80, "protocol": "tcp", "first_seen": "2026-09-01T00:00:00Z",
 "malware_family": "Mirai", "c2_server": "203.0.113.2", "evidence": [{"payload": "203.0.113.3"}]}`

const xarf3Report = `{"Version": "3", "Report": {"ReportClass": "Content", "ReportType": "Botnet", "Date": "2026-09-30T10:00:00Z",
 "SourceIp": "192.0.2.10", "SourcePort": 4379, "DestinationIp": "203.0.113.1", "DestinationPort": [80, 81], "MalwareName": "Mirai"},
 "ReporterInfo": {"ReporterOrg": "Example CERT"}}`

func TestXARF(t *testing.T) {
	f := func(report, kind string, changes ...string) {
		t.Helper()
		protocol := "/6"
		if report == xarf3Report {
			protocol = ""
		}
		wantRows(t, strings.NewReplacer(changes...).Replace(report), kind+" 192.0.2.10:4379>80"+protocol+" 10:00:00=mirai by example-cert")
	}
	f(xarfReport, "!botnet")
	f(xarfReport, "!login-attack", "botnet", "login_attack")
	f(xarfReport, "open-service", "botnet", "open_service")
	f(xarfReport, "phishing", "botnet", "phishing")
	f(xarfReport, "ddos", "botnet", "ddos")
	f(xarfReport, "!ddos", `"botnet"`, `"ddos", "attack_vector": "http_flood"`)
	f(xarfReport, "infected-host", `"botnet"`, `"infected_host", "bot_type": "search_engine"`)
	f(xarfReport, "botnet", `"confidence": 1`, `"confidence": 0.2`)
	f(xarf3Report, "!botnet")
	f(xarf3Report, "!port-scan", "Botnet", "PortScan")
	f(xarf3Report, "copyright", "Botnet", "Copyright")
	f(xarf3Report, "copyright", "Botnet", "Copyright", `"ReportClass": "Content",`, "")
	f(xarf3Report, "malware", "Botnet", "Malware")
	f(xarf3Report, "!malware", "Botnet", "Malware", "Content", "Activity")
	wantRows(t, strings.Replace(xarfReport, "192.0.2.10", "2001:db8:3:4::/64", 1), "!botnet 2001:db8:3:4:::4379>80/6 10:00:00=mirai by example-cert")
	wantRows(t, strings.NewReplacer("192.0.2.10", "a.example", "botnet", "phishing").Replace(xarfReport), "phishing")
}

const (
	xarfTextReport = `---
Reported-From: abuse@hoster.example
Category: abuse
Report-Type: login-attack
Service: ssh
User-Agent: Fail2ban
Date: Wed, 30 Sep 2026 12:00:00 +0200
Source-Type: ip-address
Source: 192.0.2.10
Port: '22'
`
	xarfTextRow = "!login-attack 192.0.2.10>22/6 10:00:00 by hoster-example"
)

func TestXARFText(t *testing.T) {
	wantRows(t, xarfTextReport, xarfTextRow)
	wantRows(t, xarfTextReport+xarfTextReport, xarfTextRow+", "+xarfTextRow)
	wantRows(t, strings.Replace(xarfTextReport, "login-attack", "malware-attack", 1), "!malware-attack"+strings.TrimPrefix(xarfTextRow, "!login-attack"))
	wantRows(t, xarfTextReport+"Download-Link: http://a.example/x\n", xarfTextRow[1:])
	if r := read(t, "report.txt", xarfTextReport).Rows[0]; !r.IsAttack || r.Details != nil {
		t.Errorf("got %+v, want an attack without the reporter's user agent", r)
	}
}

func TestBotInfectionOfXARFText(t *testing.T) {
	report := changed(xarfTextReport, "login-attack", "bot-infection", "Service: ssh", "Bot-Name: Andromeda",
		"Port: '22'", "Source-Port: 4379\nDestination-Port: 80")
	const row = " 192.0.2.10:4379>80 10:00:00=andromeda by hoster-example"
	wantRows(t, report, "!bot-infection"+row)
	wantRows(t, changed(report, "Category: abuse", "Category: outdated"), "bot-infection"+row)
	wantRows(t, changed(report, "Category: abuse", "Category: fraud", "bot-infection", "infected"), "infected"+row)
	wantRows(t, report+"URI: http://a.example/\n", "bot-infection"+row)
}

func TestUnknownTypeOfXARF(t *testing.T) {
	wantUnread(t, changed(xarfTextReport, "login-attack", "iot-infection"), errUnknownType)
	wantUnread(t, changed(xarf3Report, "Botnet", "IotBot"), errUnknownType)
	wantUnread(t, changed(xarfReport, "botnet", "iot_bot"), errUnknownType)
	wantUnread(t, changed(xarfReport, `"botnet"`, `"infected_host", "bot_type": "archiver"`), errUnknownType)
}

func TestFieldsThatLimitXARF(t *testing.T) {
	f := func(accuses bool, report string, changes ...string) {
		t.Helper()
		if r := read(t, "report", changed(report, changes...)); len(r.Rows) != 1 || r.Rows[0].Accuses != accuses {
			t.Errorf("%q: got %s, %v, want accused: %t", changes, show(r), r.Problem, accuses)
		}
	}
	f(false, xarfReport, "botnet", "vulnerability_scan", `"tcp"`, `"mixed"`)
	f(false, xarfReport, `"botnet"`, `"ddos", "attack_vector": "http_reflection"`)
	f(false, xarfReport, `"botnet"`, `"ddos", "attack_vector": "http_flood", "amplification_factor": 40`)
	f(true, xarfReport, `"botnet"`, `"infected_host", "bot_type": "unknown"`)
	f(false, xarfReport, `"botnet"`, `"infected_host", "bot_type": "unknown", "verification_status": "verified"`)
	f(false, xarfReport, `"botnet"`, `"infected_host", "bot_type": "unknown", "behavior_pattern": "legitimate_crawling"`)
	f(true, xarfReport, `"botnet"`, `"infected_host", "bot_type": "malicious", "verification_status": "verified"`)
	f(true, xarf3Report, "Botnet", "Spam", "Content", "Activity")
	f(false, xarf3Report, "Botnet", "Spam")
	f(false, xarf3Report, `"Botnet"`, `"PortScan", "Protocol": "udp"`)
	f(false, xarf3Report, `"Botnet"`, `"Botnet", "SourceUrl": "http://192.0.2.10/gate"`)
}

func TestTimeOfXARFLiesWithinItsSightings(t *testing.T) {
	f := func(want, sightings string) {
		t.Helper()
		wantRows(t, changed(xarfReport, `"first_seen": "2026-09-01T00:00:00Z"`, sightings), "!botnet 192.0.2.10:4379>80/6 "+want+"=mirai by example-cert")
	}
	f("10:00:00", `"first_seen": "2026-09-30T07:00:00Z", "last_seen": "2026-09-30T11:00:00Z"`)
	f("08:00:00", `"first_seen": "2026-09-30T07:00:00Z", "last_seen": "2026-09-30T08:00:00Z"`)
	f("11:00:00", `"first_seen": "2026-09-30T11:00:00Z"`)
	f("10:00:00", `"last_seen": "2026-09-30"`)
}
