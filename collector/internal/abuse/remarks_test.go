package abuse

import (
	"errors"
	"strings"
	"testing"
	"time"
	_ "time/tzdata" // for a machine without zones
)

const localRow = "ip,timestamp,malware\n192.0.2.10,2026-09-30 12:00:00,zeus\n"

func TestStatedZoneIsUsed(t *testing.T) {
	for _, text := range []string{
		"# All times are UTC+2\n" + localRow, "Infected hosts (CEST)\n\n" + localRow, localRow + "# timezone: Europe/Berlin\n",
		"# Exported at 2026-09-30 21:00 UTC\n# tz=+02:00\n" + localRow,
		"ip,time_cest,malware\n192.0.2.10,2026-09-30 12:00:00,zeus\n",
		"ip,timestamp,malware,tz\n192.0.2.10,2026-09-30 12:00:00,zeus,Europe/Berlin\n",
		`{"events": [{"ip": "192.0.2.10", "timestamp": "2026-09-30 12:00:00", "malware": "zeus"}], "meta": {"timezone": "+02:00"}}`,
		mailWith("Content-Type: text/plain\n\nHello. All timestamps are in CEST.\n", attachment("a.csv", localRow)),
		mailWith("Content-Type: text/html\n\n<p>Times are in UTC&nbsp;\n&#43;2</p>", attachment("a.csv", localRow)),
		mailWith(attachment("a.csv", localRow), attachment("README", "All times are CEST (UTC+2).\n")),
	} {
		wantRows(t, text, "!list 192.0.2.10 10:00:00=zeus")
	}
	wantRows(t, "# Times are UTC\u22124\n"+localRow, "!list 192.0.2.10 16:00:00=zeus")
	wantRows(t, strings.Replace(xarfTextReport, " +0200", "\nTimezone: +0200", 1), xarfTextRow)
	wantRows(t, localRow+"Times in GMT+2,,\n", "!list 192.0.2.10 10:00:00=zeus, 1 bad")
	wantRows(t, "# All times are UTC+2\nip,timestamp,malware\n192.0.2.10,2026-09-30T12:00:00Z,zeus\n", "!list 192.0.2.10 12:00:00=zeus")
}

func TestUnclearZoneRefusesTheFile(t *testing.T) {
	wantUnread(t, "# All times are IST\n"+localRow, errZones)
	wantUnread(t, "# Times are UTC\n"+localRow+"# Times are CEST\n", errZones)
	wantUnread(t, "# Times are CEST\n"+eventReport("", "tcp", "zeus"), errZones)
	wantUnread(t, "# All times are Dutch local time\n"+localRow, errUnclearZone)
	for _, remark := range []string{"Horodatage : heure de Paris.", "Horario de Madrid", "Czas polski", "Everything is in Lisbon time", "время: московское время"} {
		wantUnread(t, mailWith("\n"+remark, attachment("a.csv", localRow)), errUnclearZone)
	}
	wantRows(t, "# Event time and host; hora de detección, 24 horas en total\n"+localRow, "!list 192.0.2.10 12:00:00=zeus")
	wantRows(t, "# Fuseau horaire : UTC+2\n"+localRow, "!list 192.0.2.10 10:00:00=zeus")
	wantRows(t, plainMail("Subject: Bots", localRow+"\n* Tijden in CEST (UTC+2).\n"), "!list 192.0.2.10 10:00:00=zeus")
	wantUnread(t, "# Times are two hours ahead of UTC\n"+localRow, errUnclearZone)
	wantUnread(t, "ip,timestamp,malware,comment\n192.0.2.10,2026-09-30 12:00:00,zeus,time is CEST\n", errUnclearZone)
	wantUnread(t, "# Exported at 2026-09-30 23:00 +0200\n"+localRow, errUnclearZone)
	wantUnread(t, "ip,timestamp,malware,z\n192.0.2.10,2026-09-30 12:00:00,zeus,CEST\n", errUnclearZone)
	if r := read(t, "hub_2026-09-30T23:00:00+02:00.csv", localRow); !errors.Is(r.Problem, errUnclearZone) {
		t.Errorf("a zone in the name: got %s, %v", show(r), r.Problem)
	}
}

func TestZoneOfTheFeed(t *testing.T) {
	f := func(text, want string) {
		t.Helper()
		o := Options{Now: today.AddDate(0, 2, 0), Zone: ZoneNamed("Europe/Amsterdam")}
		if got := show(readWith(t, o, "report", text)); got != want {
			t.Errorf("%q: got %s, want %s", text, got, want)
		}
	}
	f("# local time\n"+localRow, "!list 192.0.2.10 10:00:00=zeus")
	f("# Times are UTC\n"+localRow, "!list 192.0.2.10 12:00:00=zeus")
	f(eventReport("", "tcp", "zeus"), "!sinkhole 192.0.2.10:4379>80/6 10:00:00=zeus by shadowserver")
	// The clocks show 02:30 twice on that day.
	f("ip,timestamp,type\n192.0.2.10,2026-10-25 02:30:00,bot\n192.0.2.11,2026-10-25 12:00:00,bot\n", "!bot 192.0.2.11 11:00:00, 1 bad")
}

func TestUnreadTimeRefusesTheFile(t *testing.T) {
	wantUnread(t, "ip,when,malware\n192.0.2.10,2026-09-30 12:00:00,zeus\n", errUnreadTime)
	wantUnread(t, "ip,date,hour,malware\n192.0.2.10,2026-09-30,12:00,zeus\n", errUnreadTime)
	wantUnread(t, "ip,timestamp,infected_at,malware\n192.0.2.10,2026-09-30 23:00:00,2026-09-30 12:00:00,zeus\n", errUnreadTime)
	wantUnread(t, `{"ip": "192.0.2.10", "hit": 1790762400, "malware": "zeus"}`, errUnreadTime)
}

func TestRowFromTheFutureDiscreditsItsFile(t *testing.T) {
	wantUnread(t, localRow+"192.0.2.11,2026-10-01 00:06:00,zeus\n", ErrFuture)
	wantUnread(t, localRow+"192.0.2.11,2026-10-02,zeus\n", ErrFuture)
	noon := today.Add(-12 * time.Hour)
	for written, want := range map[time.Time]error{
		noon.Add(-time.Minute): nil, noon.Add(-2 * time.Hour): ErrFuture, time.Unix(0, 0): nil,
	} {
		if r := readWith(t, Options{Now: today, Written: written}, "report", localRow); !errors.Is(r.Problem, want) {
			t.Errorf("written at %v: got %v, want %v", written, r.Problem, want)
		}
	}
}

func TestZoneOfAnAsideIsNotThatOfTheRows(t *testing.T) {
	for _, remark := range []string{"desk hours 9-17 CET, times are UTC", "Times are UTC; we answer 9 to 5 EST", "Mo-Fr, 9-17 Uhr MEZ\n# Zeiten in UTC"} {
		wantRows(t, "# "+remark+"\n"+localRow, "!list 192.0.2.10 12:00:00=zeus")
	}
	wantRows(t, "# Events of 1-30 September (CEST)\n"+localRow, "!list 192.0.2.10 10:00:00=zeus")
	for _, remark := range []string{
		"We answer 9-17 CET", "Times are UTC, plus two hours", "From 00:00 to 24:00 CEST, by our UTC host",
		"Times are CEST from 02:00, and times are UTC before",
	} {
		wantUnread(t, "# "+remark+"\n"+localRow, errUnclearZone)
	}
}
