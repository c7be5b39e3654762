package abuse

import "testing"

func TestOnlyTheVisitOfCowrieAccuses(t *testing.T) {
	event := func(id, more string) string {
		return `{"eventid": "cowrie.` + id + `", "src_ip": "192.0.2.10", "timestamp": "2026-09-30T10:00:00Z"` + more + `}`
	}
	const row = "honeypot 192.0.2.10/6 10:00:00 by cowrie"
	wantRows(t, event("login.failed", ""), "!"+row)
	wantRows(t, event("session.file_download", `, "late": true`), row)
	for _, id := range []string{"session.closed", "virustotal.scanfile", "direct-tcpip.request"} {
		wantRows(t, event(id, ""), row)
	}
	wantUnread(t, event("novel.event", ""), errUnknownType)
}

func TestFieldsThatLimitCrowdSec(t *testing.T) {
	const ban = `{"origin": "CAPI", "scope": "Ip", "value": "192.0.2.10", "type": "ban", "scenario": "crowdsecurity/ssh-bf"}`
	const row = " 192.0.2.10 by crowdsec"
	wantRows(t, ban, "!attacker"+row)
	wantRows(t, changed(ban, "CAPI", "lists"), "blocklist"+row)
	wantRows(t, changed(ban, "crowdsecurity/ssh-bf", "manual 'ban' from 'a'"), "blocklist"+row)
	wantRows(t, changed(ban, `"Ip"`, `"username"`), "attacker"+row)
	wantRows(t, changed(ban, "ban", "(simul)ban"), "attacker"+row)
	wantUnread(t, changed(ban, "ban", "allow"), errUnknownType)
	if r := read(t, "report", "ip,action,expiration,alert_id\n192.0.2.10,ban,3h,7\n"); r.Problem == nil {
		t.Errorf("an address without its scope: got %s, want it unread", show(r))
	}
}

func TestProtocolOfTeamCymru(t *testing.T) {
	f := func(category, notes, want string) {
		t.Helper()
		wantRows(t, "#category|address|optional_information\n"+category+"|192.0.2.10|"+notes+"\n", want)
	}
	f("honeypot", "honeypot_port: 5060;protocol: 17;", "honeypot 192.0.2.10>5060/17")
	f("scanner", "username: a;protocol: 47;", "scanner 192.0.2.10/47")
	f("scanner", "destination_port_numbers: 23;port: 4379;protocol: 6;", "!scanner 192.0.2.10:4379>23/6")
	f("bruteforce", "sip;", "bruteforce 192.0.2.10/17")
	f("conficker", "srcport: 4379;", "!list 192.0.2.10:4379=conficker")
}

func TestHostOfAURLInSpamhausIsNoBot(t *testing.T) {
	wantRows(t, "ip,botname,remote_ip,local_port\n192.0.2.10,ioturl,203.0.113.1,\n192.0.2.11,l_spamlink,,203.0.113.2:1:a\n",
		"hosting 192.0.2.10=ioturl, hosting 192.0.2.11=l-spamlink")
}

func TestFieldsThatLimitAnyTable(t *testing.T) {
	for _, flag := range []string{"anonymised", "anonymized", "imprecise"} {
		wantRows(t, "ip,type,"+flag+"\n192.0.2.10,bot,true\n", "bot 192.0.2.10")
	}
}
