package abuse

import (
	"strings"
	"testing"
)

const n6Events = `[
 {"category": "bots", "time": "2026-09-30T10:00:00Z", "name": "tinba", "sport": 4379, "proto": "tcp",
  "address": [{"ip": "192.0.2.10", "asn": 64496}, {"ip": "203.0.113.1", "dir": "dst"}]},
 {"category": "dos-victim", "time": "2026-09-30T10:00:00Z", "address": [{"ip": "192.0.2.11"}]}
]`

const ideaEvent = `{"Format": "IDEA0", "DetectTime": "2026-09-30T10:00:00Z", "Category": ["Attempt.Login"],
 "Source": [{"IP4": ["192.0.2.10"], "Port": [4379], "Proto": ["tcp", "ssh"]}], "Target": [{"IP4": ["203.0.113.1"], "Port": [22]}]}`

func TestObjectKeepsWhatStandsAroundIt(t *testing.T) {
	wantRows(t, n6Events, "!bots 192.0.2.10:4379/6 10:00:00=tinba, bots 203.0.113.1:4379/6 10:00:00=tinba, dos-victim 192.0.2.11 10:00:00")
	const bot = `{"ip": "192.0.2.10", "malware": "zeus"}`
	wantRows(t, `{"data": {"events": [`+bot+`]}, "timestamp": "2026-09-30 23:00:00"}`, "!list 192.0.2.10=zeus")
	wantRows(t, `{"hosts": [`+bot+`], "type": "c2"}`, "c2 192.0.2.10=zeus")
	wantRows(t, `{"ip": "192.0.2.10", "type": "bot", "peers": ["203.0.113.1"], "c2": {"ip": "203.0.113.2"}}`, "!bot 192.0.2.10")
	wantRows(t, `{"targets": [`+bot+`], "victims": [`+bot+`]}`, "targets 192.0.2.10=zeus, victims 192.0.2.10=zeus")
	wantUnread(t, `{"sinkhole": {"ip": "203.0.113.1"}}`, errUnknownType)
	wantRows(t, "[]", "")
	wantRows(t, "```json\n["+bot+"]\n```\n", "!list 192.0.2.10=zeus")
	wantRows(t, "// bots\n"+strings.ReplaceAll(bot+" "+bot, ",", ",\n")+"\n// end\n", "!list 192.0.2.10=zeus, !list 192.0.2.10=zeus")
}

func TestIDEA(t *testing.T) {
	f := func(want string, changes ...string) {
		t.Helper()
		wantRows(t, strings.NewReplacer(changes...).Replace(ideaEvent), want+" 192.0.2.10:4379/6 10:00:00")
	}
	f("!attempt-login")
	f("attempt-login", `"Attempt.Login"`, `"Attempt.Login", "Test"`)
	f("attempt-login", `"Port": [4379]`, `"Port": [4379], "Spoofed": true`)
	f("availability-ddos", "Attempt.Login", "Availability.DDoS")
	f("intrusion-botnet", "Attempt.Login", "Intrusion.Botnet")
	f("intrusion-botnet", "Attempt.Login", "Intrusion.Botnet", `"Port": [4379]`, `"Port": [4379], "Type": ["Botnet", "CC"]`)
	f("!intrusion-botnet", "Attempt.Login", "Intrusion.Botnet", `"Port": [4379]`, `"Port": [4379], "Type": ["Botnet"]`)
}

func TestCrowdSec(t *testing.T) {
	const ban = `{"scope": "Ip", "value": "192.0.2.10", "type": "ban", "scenario": "crowdsecurity/ssh-bf", "duration": "3h"}`
	wantRows(t, `{"new": [`+ban+`]}`, "!attacker 192.0.2.10 by crowdsec")
	wantRows(t, `{"deleted": [`+ban+`]}`, "attacker 192.0.2.10 by crowdsec")
	wantRows(t, strings.Replace(ban, "3h", "-3h", 1), "attacker 192.0.2.10 by crowdsec")

	const csv = "id,source,ip,reason,action,country,as,events_count,expiration,simulated,alert_id\n" +
		"1,crowdsec,Ip:192.0.2.10,crowdsecurity/ssh-bf,ban,,,6,3h,false,7\n"
	wantRows(t, csv, "!attacker 192.0.2.10 by crowdsec")
	wantRows(t, strings.Replace(csv, "3h", "-3h", 1), "attacker 192.0.2.10 by crowdsec")
	wantRows(t, strings.Replace(csv, "false", "true", 1), "attacker 192.0.2.10 by crowdsec")
}

func TestBadLineCostsOnlyItself(t *testing.T) {
	const event = `{"source.ip": "192.0.2.10", "classification.type": "scanner"}` + "\n"
	for _, row := range []string{`{"source.ip": "192.0.2.1`, `{"source.ip":`, `{"source.ip": "192.0.2.1",`, "garbage"} {
		wantRows(t, event+row+"\n"+event, "!scanner 192.0.2.10, !scanner 192.0.2.10, 1 bad")
		wantRows(t, event+row, "!scanner 192.0.2.10, 1 bad")
	}
	for _, text := range []string{"[\n " + event + ",\n{", "[\n" + event, "{\n  \"source.ip\": \"192.0.2.1", "[" + event + "]]"} {
		wantUnread(t, text, errSyntax)
	}
}
