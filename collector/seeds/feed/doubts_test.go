package feed

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
)

func TestDoubts(t *testing.T) {
	f := func(column, value string, doubt wire.Doubt) {
		t.Run(column+"="+value, func(t *testing.T) {
			for _, text := range []string{
				"ip;" + column + "\n192.0.2.10;" + value + "\n",
				`{"ioc": "192.0.2.10:443", "ioc_type": "ip:port", "` + column + `": "` + value + `"}`,
			} {
				if got, err := parse(text); err != nil || len(got.Entries) != 1 || got.Entries[0].Doubt != doubt {
					t.Errorf("%q: got %s, %v, want the doubt %q", text, show(got.Entries), err, doubt)
				}
			}
		})
	}
	for _, low := range []string{"0", "25", "49", "25%", "0.3", "0,3", "3E-01", "Low"} {
		f("confidence_level", low, wire.LowConfidence)
	}
	for _, enough := range []string{"", "50", "100", "0.9", "9E-01", "1.0", "high"} {
		f("Confidence", enough, "")
	}
	f("c2_status", "offline", wire.Offline)
	f("Status", "Inactive", wire.Offline)
	f("status", "online", "")
	f("online", "false", wire.Offline)
	f("is_compromised", "True", wire.Compromised)
	f("is_compromised", "False", "")
	f("expires", "2026-09-30", wire.Outdated)
	f("expires", "2026-10-02", "")
	want(t, `{"source.ip": "192.0.2.10", "feed.name": "x", "feed.accuracy": 20}`, "192.0.2.10?low-confidence")
	want(t, `{"type": "indicator", "confidence": 15, "pattern": "[ipv4-addr:value = '192.0.2.10']"}`, "192.0.2.10?low-confidence")
	want(t, `{"type": "ip-dst", "value": "192.0.2.10", "Tag": [{"name": "false-positive:risk=\"high\""}]}`, "192.0.2.10?low-confidence")
	want(t, `alert tcp any any -> 192.0.2.10 443 (msg:"x (confidence level: 25%)"; sid:1;)`, "192.0.2.10:443?low-confidence")
	want(t, `ioc_value,ioc_type,confidence_level`+"\n"+`" ""192.0.2.10""",ip," ""25"""`, "192.0.2.10?low-confidence")
	want(t, "ip,last_seen\n192.0.2.10,week 12 of 2021\n", "192.0.2.10", "2 a date that cannot be read")
	// One report that is sure is enough.
	want(t, "ip,confidence\n192.0.2.10,25\n192.0.2.10,100\n", "192.0.2.10?low-confidence 192.0.2.10")
}

func TestDates(t *testing.T) {
	day := time.Date(2026, 3, 14, 0, 0, 0, 0, time.UTC)
	for _, text := range []string{
		"2026-03-14", "2026-03-14 00:00:00", "2026-03-14 00:00:00 UTC", "2026-03-14T00:00:00.000Z", "2026/03/14", "2026_03_14", "20260314",
		"14.03.2026", "14/03/2026 00:00", "3/14/26", "1773446400", "1773446400000", "46095", "14 Mar 2026", "Sat, 14 Mar 2026 00:00:00 GMT", "March 14, 2026",
	} {
		if got := dateOf(text); !got.Equal(day) {
			t.Errorf("%q: got %v, want %v", text, got, day)
		}
	}
	const rows = "ip,first_seen,last_seen,status\n" +
		"192.0.2.1,2026-01-01,2026-03-14,\n" +
		"192.0.2.2,2026-01-01,2026-03-14,online\n" +
		"192.0.2.3,2099-01-01,,\n" + // no sign of life
		"192.0.2.4,2020-01-01,2020-01-02,\n192.0.2.4,2026-01-01,2026-03-14,\n"
	f, err := parse(rows)
	if err != nil || len(f.Entries) != 4 || !f.Newest.Equal(day) {
		t.Fatalf("got %s, the newest date %v, %v, want 4 entries and %v", show(f.Entries), f.Newest, err, day)
	}
	for i, until := range []time.Time{day.AddDate(0, 0, 90), day.AddDate(0, 0, 180), {}, day.AddDate(0, 0, 90)} {
		if got := f.Entries[i].Until; got != seconds(until) {
			t.Errorf("entry %d: outdated at %v, want %v", i+1, time.Unix(int64(got), 0), until)
		}
	}
}

// Without a sighting, an entry ages by the last thing known of it, in every format.
func TestAgeWithoutSighting(t *testing.T) {
	day := time.Date(2026, 3, 14, 0, 0, 0, 0, time.UTC)
	faded := day.AddDate(0, 0, 90)
	f := func(name, text string, until time.Time) {
		t.Run(name, func(t *testing.T) {
			got, err := parse(text)
			if err != nil || len(got.Entries) != 1 {
				t.Fatalf("%q: got %s, %v, want one entry", text, show(got.Entries), err)
			}
			if got := got.Entries[0].Until; got != seconds(until) {
				t.Errorf("%q: outdated at %v, want %v", text, time.Unix(int64(got), 0).UTC(), until)
			}
		})
	}
	const stix = `{"type": "indicator", "pattern": "[ipv4-addr:value = '192.0.2.10']", "created": "2020-01-01T00:00:00Z"`
	f("ThreatFox", "first_seen_utc,ioc_value,ioc_type,last_seen_utc\n2026-03-14 00:00:00,192.0.2.10:443,ip:port,\n", faded)
	f("SSLBL", "Firstseen,DstIP,DstPort\n2026-03-14 00:00:00,192.0.2.10,443\n", faded)
	f("URLhaus", "dateadded,url,url_status\n2026-03-14,http://192.0.2.10/a,online\n", day.AddDate(0, 0, 180))
	f("MISP", `{"type": "ip-dst", "value": "192.0.2.10", "first_seen": "2020-01-01", "timestamp": "1773446400"}`, faded)
	f("IntelMQ", `{"source.ip": "192.0.2.10", "time.source": "2026-03-14T00:00:00Z", "time.observation": "2026-09-30T00:00:00Z"}`, faded)
	f("IntelMQ without the source's time", `{"source.ip": "192.0.2.10", "time.observation": "2026-03-14T00:00:00Z"}`, faded)
	f("Shadowserver", "timestamp,src_ip,infection\n2026-03-14 00:00:00,192.0.2.10,mirai\n", faded)
	f("STIX", stix+`, "modified": "2026-03-14T00:00:00Z"}`, faded)
	f("STIX with an expiry", stix+`, "valid_until": "2027-03-14T00:00:00Z"}`, day.AddDate(1, 0, 0))
	f("rule", `alert tcp any any -> 192.0.2.10 443 (msg:"x"; metadata:created_at 2012_05_04, updated_at 2026_03_14;)`, faded)
	f("table", "ip,added,updated\n192.0.2.10,2020-01-01,2026-03-14\n", faded)
	f("an edit is no sighting", "ip,last_seen,updated\n192.0.2.10,2026-03-14,2026-09-30\n", faded)
	for _, month := range []string{"2026-03", "2026/3", "2026.03", "03/2026", "Mar-2026", "March 2026"} {
		f("the month "+month, "ip,added\n192.0.2.10,"+month+"\n", faded.AddDate(0, 0, -13))
	}
	f("no date", "192.0.2.10\n", time.Time{})
}

// The visitors of a web shop load a skimmer, and are no bots.
func TestSkimmerIsNoC2(t *testing.T) {
	const header = "ioc_value,ioc_type,threat_type,malware_printable\n"
	want(t, header+"192.0.2.10:443,ip:port,botnet_cc,\n", "192.0.2.10:443@c2")
	want(t, header+"192.0.2.10:443,ip:port,cc_skimming,\n", "192.0.2.10:443@distribution")
	want(t, header+"192.0.2.10:443,ip:port,botnet_cc,magecart\n", "192.0.2.10:443=magecart@distribution")
	want(t, `alert tcp any any -> 192.0.2.10 443 (msg:"Skimmer CnC"; sid:1;)`, "192.0.2.10:443@distribution")
	want(t, `{"source.ip": "192.0.2.10", "classification.type": "phishing"}`, "192.0.2.10@distribution")
	want(t, "ip,category\n192.0.2.10,phishing and C2\n", "192.0.2.10@c2")
}
