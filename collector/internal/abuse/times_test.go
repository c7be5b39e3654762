package abuse

import (
	"testing"
	"time"
)

func TestEventTimes(t *testing.T) {
	want := time.Date(2026, 9, 30, 22, 5, 0, 0, time.UTC)
	for _, text := range []string{
		"2026-09-30 22:05:00", "2026-09-30T22:05:00.123456Z", "2026-09-30T22:05:00", "2026-09-30 22:05:00 UTC", "2026-09-30 22:05",
		"2026-10-01T00:05:00+02:00", "2026-10-01 00:05:00+02", "2026-10-01 03:35:00 +0530", "2026-10-01 00:05:00 +0200 CEST",
		"2026-09-30 17:05:00 GMT-5", "01.10.2026 00:05:00 MESZ", "30.9.26 22:05", "2026/09/30 22:05:00,5", "9/30/2026 10:05:00 PM",
		"30/09/2026 22:05", "Wed, 30 Sep 2026 22:05:00 GMT", "September 30, 2026 10:05 pm", "30/Sep/2026:22:05:00 +0000",
		"20260930T220500Z", "20260930220500", "1790805900", "1790805900.25", "1790805900250", "1790805900250000000", "2026-10-01 12:05 AM +02:00",
	} {
		if got, form := parseTime(text); got.Unix() != want.Unix() || form < wallClock {
			t.Errorf("%q: got %v (form %d), want %v", text, got, form, want)
		}
	}
	for _, text := range []string{"2026-09-09", "20260909", "9.9.2026", "09/09/2026", "9 Sep 2026"} {
		if got, form := parseTime(text); !got.Equal(time.Date(2026, 9, 9, 0, 0, 0, 0, time.UTC)) || form != dateOnly {
			t.Errorf("%q: got %v (form %d)", text, got, form)
		}
	}
	for _, text := range []string{
		"03/04/2026", "03-04-2026 10:00", "26/09/30 10:00", "2026-09-30 10:00:00 IST", "2026-09-30 25:00:00", "2026-02-30 10:00:00",
		"1.79081E+09", "46295.92", "0", "10:00:00", "2026-09-30 10", "2026-09-30 10:0", "2026-09-30 13:00 PM", "179080590",
	} {
		if got, form := parseTime(text); form != noTime {
			t.Errorf("%q: got %v, want no time", text, got)
		}
	}
}

func TestEventWithoutItsTimeCostsNoOther(t *testing.T) {
	const event = `{"source.ip": "192.0.2.10", "classification.type": "infected-system", "time.observation": "2026-09-30T17:00:00Z"`
	wantRows(t, event+"}\n"+event+`, "time.source": "2026-09-30T12:00:00Z"}`+"\n", "!infected-system 192.0.2.10 12:00:00, 1 bad")
}

func TestTimeAfterTheLastSightingIsAWindow(t *testing.T) {
	const header = "ip,timestamp,last_seen,malware\n192.0.2.10,"
	for times, want := range map[string]Row{
		"2026-09-30T12:00:00Z,2026-09-30T11:59:30Z": {Time: 1790769600},
		"2026-09-30T12:00:00Z,2026-09-30T11:40:00Z": {Time: 1790769000, Margin: 600},
		"2026-09-30 14:00:00,2026-09-30 13:40:00":   {Time: 1790769000, Margin: 600},
		"2026-09-30T12:00:00Z,2026-09-30T06:00:00Z": {Time: 1790726400, IsDate: true},
	} {
		r := read(t, "report", "# Times are CEST\n"+header+times+",zeus\n")
		if len(r.Rows) != 1 || r.Rows[0].Time != want.Time || r.Rows[0].Margin != want.Margin || r.Rows[0].IsDate != want.IsDate {
			t.Errorf("%s: got %+v, %v", times, r.Rows, r.Problem)
		}
	}
}
