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
