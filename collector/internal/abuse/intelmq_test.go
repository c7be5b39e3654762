package abuse

import (
	"encoding/json"
	"maps"
	"slices"
	"strings"
	"testing"
)

// The classifications are those of Shadowserver's mapping for IntelMQ, whose collector has replaced feed.name.
func TestRowHasOneResultAsCSVAndAfterIntelMQ(t *testing.T) {
	renamed := strings.NewReplacer("extra.infection", "malware.name", "extra.vulnerability_id", "product.vulnerabilities")
	f := func(accuses bool, name, page, classification string, columns map[string]string) {
		t.Helper()
		event := map[string]string{
			"feed.name": "Daily", "feed.provider": "Shadowserver", "feed.documentation": "https://www.shadowserver.org/what-we-do/network-reporting/" + page + "/",
			"classification.type": classification, "time.source": "2026-09-30T10:00:00+00:00", "source.ip": "192.0.2.10", "protocol.transport": "tcp",
		}
		header, row := "timestamp,protocol,src_ip,src_geo", "2026-09-30 10:00:00,tcp,192.0.2.10,ZZ"
		for _, column := range slices.Sorted(maps.Keys(columns)) {
			header += "," + column
			row += "," + columns[column]
			event[renamed.Replace("extra."+column)] = columns[column]
		}
		text, _ := json.Marshal(event)
		asCSV, asJSON := show(read(t, "2026-09-30-event4_"+name+"-example.csv", header+"\n"+row+"\n")), show(read(t, "events", string(text)))
		if asCSV != asJSON || strings.HasPrefix(asCSV, "!") != accuses {
			t.Errorf("%s %v: got %s as CSV, and %s after IntelMQ; want accused: %t", name, columns, asCSV, asJSON, accuses)
		}
	}
	type columns = map[string]string
	f(true, "honeypot_darknet", "honeypot-darknet-events-report", "other", columns{"infection": "mirai"})
	f(false, "honeypot_darknet", "honeypot-darknet-events-report", "other", columns{"infection": ""})
	f(true, "ddos_participant", "ddos-participant-report", "ddos", columns{"infection": "ddos-participant", "http_method": "GET"})
	f(false, "ddos_participant", "ddos-participant-report", "ddos", columns{"infection": "ddos-participant"})
	f(true, "honeypot_http_scan", "honeypot-http-scanner-events", "scanner", columns{"infection": "http-scan", "vulnerability_id": "CVE-2020-0000"})
	f(false, "honeypot_http_scan", "honeypot-http-scanner-events", "scanner", columns{"infection": "http-scan"})
	f(false, "sinkhole_http_referer", "sinkhole-http-referer-events-report", "infected-system", columns{"infection": "kovter"})
	f(false, "sinkhole_dns", "sinkhole-dns-events-report", "other", columns{"infection": "andromeda"})
	f(false, "honeypot_ddos_target", "honeypot-ddos-target-events-report", "ddos", columns{"infection": "mirai"})
}

func TestIntelMQ(t *testing.T) {
	wantRows(t, `{"source": {"ip": "192.0.2.10", "port": 4379}, "classification": {"type": "infected-system"}, "destination": {"ip": "203.0.113.1"}}`,
		"!infected-system 192.0.2.10:4379")
	wantRows(t, `{"source.ip": "192.0.2.10", "classification.type": "infected-system", "classification.identifier": "c2-beacon"}`, "infected-system 192.0.2.10")
	wantRows(t, `{"source.network": "192.0.2.10/32", "classification.type": "spam"}`, "spam 192.0.2.10")
	wantRows(t, `{"source.ip": "192.0.2.10", "classification.type": "blacklist"}`, "blacklist 192.0.2.10")
	wantUnread(t, `{"source.ip": "192.0.2.10", "feed.name": "x"}`, errNoClaim)
}

func TestFieldsThatLimitIntelMQ(t *testing.T) {
	f := func(accuses bool, kind, more string) {
		t.Helper()
		r := read(t, "report", `{"source.ip": "192.0.2.10", "classification.type": "`+kind+`"`+more+`}`)
		if len(r.Rows) != 1 || r.Rows[0].Accuses != accuses {
			t.Errorf("%s%s: got %s, %v, want accused: %t", kind, more, show(r), r.Problem, accuses)
		}
	}
	const (
		mirai = `, "malware.name": "mirai"`
		site  = `, "source.url": "http://192.0.2.10/a"`
	)
	f(true, "compromised", mirai)
	f(true, "system-compromise", mirai)
	f(false, "system-compromise", "")
	f(false, "system-compromise", mirai+site)
	f(false, "system-compromise", `, "malware.name": "phishing"`)
	f(false, "system-compromise", `, "malware.name": "emotet c2"`)
	f(false, "system-compromise", `, "malware.name": "openrelay"`)
	f(false, "system-compromise", mirai+`, "classification.identifier": "compromised-website"`)
	f(false, "system-compromise", mirai+`, "classification.identifier": "ransomware-victim"`)
	f(false, "unauthorised-information-modification", mirai)
	f(true, "ransomware", "")
	f(false, "exploit", site)
	f(true, "exploit", site+`, "destination.port": 80`)
	f(false, "exploit", `, "classification.identifier": "malurl"`)
	f(false, "spam", `, "classification.identifier": "spamlink"`)
	f(false, "scanner", `, "classification.identifier": "darknet", "protocol.transport": "tcp"`)
	f(false, "infected-system", `, "source.tor_node": true`)
	f(false, "infected-system", `, "feed.accuracy": 0.9`)
	f(false, "infected-system", `, "feed.accuracy": 100, "extra.confidence": "low"`)
	f(false, "infected-system", `, "status": "false positive"`)
	f(true, "infected-system", `, "status": "OK"`)
	f(false, "test", `, "classification.identifier": "compromised-iot"`)
	f(false, "other", `, "classification.identifier": "compromised-iot", "classification.taxonomy": "test"`)
	wantUnread(t, `{"source.ip": "192.0.2.10", "classification.type": "infected-device"}`, errUnknownType)
}
