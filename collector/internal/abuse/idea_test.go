package abuse

import "testing"

func TestFieldsThatLimitIDEA(t *testing.T) {
	f := func(want string, changes ...string) {
		t.Helper()
		wantRows(t, changed(ideaEvent, changes...), want+" 10:00:00")
	}
	const (
		port     = `"Port": [4379]`
		atSource = `, "Proto": ["tcp", "ssh"]`
		host     = " 192.0.2.10:4379/6"
	)
	f("attempt-login"+host, port, port+`, "Anonymised": true`)
	f("attempt-login"+host, port, port+`, "Imprecise": true`)
	f("!attempt-login"+host, port, port+`, "Imprecise": false`)
	f("!attempt-login"+host, `"Port": [22]`, `"Anonymised": true`)
	f("attempt-login"+host, `"Category"`, `"Confidence": 0.3, "Category"`)
	f("!attempt-login"+host, `"Category"`, `"Confidence": 1, "Category"`)
	f("attempt-login"+host, port, port+`, "Type": ["OriginSpam"]`)
	f("!attempt-login"+host, port, port+`, "Type": ["Spam"]`)
	f("malware-worm"+host, "Attempt.Login", "Malware.Worm")
	f("!malware-worm"+host, "Attempt.Login", "Malware.Worm", port, port+`, "Type": ["Botnet"]`)
	f("vulnerable-open"+host, "Attempt.Login", "Vulnerable.Open", port, port+`, "Type": ["Novel"]`)

	f("attempt-login 192.0.2.10:4379/17", atSource, "", `"Port": [22]`, `"Proto": ["udp", "sip"]`)
	f("attempt-login 192.0.2.10:4379/17", `"tcp", "ssh"`, `"tcp", "udp"`)
	f("attempt-login 192.0.2.10:4379/17", `"tcp", "ssh"`, "17")
	f("!attempt-login"+host, atSource, "", `"Port": [22]`, `"Proto": ["sip", "tcp"]`)

	f("!attempt-login"+host, "Format", "format", "Source", "SOURCE", "IP4", "ip4", "DetectTime", "detecttime")
	f("attempt-login"+host, port, port+`, "spoofed": true`)
	f("attempt-login"+host, `"Attempt.Login"`, `"test", "Attempt.Login"`)
}

func TestUnknownTypeOfIDEA(t *testing.T) {
	wantUnread(t, changed(ideaEvent, "Attempt.Login", "Intrusion.Implant"), errUnknownType)
	wantUnread(t, changed(ideaEvent, `"Attempt.Login"`, `"Attempt.Login", "Drill"`), errUnknownType)
	wantUnread(t, changed(ideaEvent, `"Attempt.Login"`, ""), errUnknownType)
	wantUnread(t, changed(ideaEvent, `"Port": [4379]`, `"Type": ["Relay"]`), errUnknownType)
}

func TestTimesOfIDEA(t *testing.T) {
	with := func(times string) string { return changed(ideaEvent, `"Category"`, times+`"Category"`) }
	at := func(key, clock string) string { return `"` + key + `": "2026-09-30T` + clock + `:00Z", ` }
	one := func(times, want string) {
		t.Helper()
		wantRows(t, with(times), "!attempt-login 192.0.2.10"+want)
	}
	window := at("WinStartTime", "05:00") + at("WinEndTime", "09:00")
	one(window, ":4379/6 2026-09-30")
	one(at("WinStartTime", "05:00"), ":4379/6 2026-09-30")
	one(at("WinStartTime", "08:58")+at("WinEndTime", "09:00"), ":4379/6 08:59:00")
	one(`"Node": [{"AggrWin": "00:05:00"}], `, ":4379/6 09:57:30±150")
	one(window+at("EventTime", "06:00"), ":4379/6 06:00:00")
	one(window+at("EventTime", "06:00")+at("CeaseTime", "08:00"), "/6 06:00:00")
	one(window+at("CeaseTime", "08:00"), "/6 08:00:00")

	two := func(times, want string) {
		t.Helper()
		text := changed(with(times), `"192.0.2.10"`, `"192.0.2.10", "192.0.2.11"`)
		wantRows(t, text, "!attempt-login 192.0.2.10/6 "+want+", !attempt-login 192.0.2.11/6 "+want)
	}
	two(at("EventTime", "06:00"), "06:00:00")
	two(at("EventTime", "06:00")+at("CeaseTime", "08:00"), "2026-09-30")
	two(at("EventTime", "06:00")+window, "2026-09-30")

	const week = `"WinStartTime": "2026-09-23T10:00:00Z", `
	for _, times := range []string{week, at("WinEndTime", "09:00"), at("WinStartTime", "11:00")} {
		if r := read(t, "report", with(times)); len(r.Rows) > 0 || r.Problem == nil {
			t.Errorf("%s: got %s, want it unread", times, show(r))
		}
	}
	wantRows(t, changed(with(week), "Attempt.Login", "Vulnerable.Open"), "vulnerable-open 192.0.2.10:4379/6 10:00:00")
}
