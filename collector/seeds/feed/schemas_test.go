package feed

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

const intelMQEvents = `{"destination.ip": "203.0.113.1", "source.network": "192.0.2.0/24", "source.ip": "192.0.2.10", "source.port": 50000, "malware.name": "mirai", "classification.type": "infected-system"}
{"classification": {"type": "c2-server"}, "extra": {"peers": ["203.0.113.2"]}, "source": {"port": 23, "ip": "198.51.100.7"}}
{"source.ip": "203.0.113.3", "classification.type": "vulnerable-system"}
{"source.fqdn": "a.example", "source.network": "203.0.113.0/24", "feed.name": "x"}
{"source.network": "198.18.0.0/24", "classification.type": "blacklist"}
`

func TestIntelMQ(t *testing.T) {
	want(t, intelMQEvents, "192.0.2.10=mirai@bot 198.51.100.7:23@c2 198.18.0.0/24", "4 a host name", "3 marked as benign")
	want(t, "# from the CERT\n```json\n"+intelMQEvents+"```", "192.0.2.10=mirai@bot 198.51.100.7:23@c2 198.18.0.0/24", "6 a host name", "5 marked as benign")
	want(t, `{"__type": "Event", "destination.ip": "203.0.113.1", "source.ip": "192.0.2.10"}`, "192.0.2.10")
	want(t, "destination.ip;source.ip;classification.type\n203.0.113.1;192.0.2.10;scanner\n203.0.113.1;;scanner\n", "192.0.2.10@attacker", "3 no IP address")
}

const mispEvent = `{"Event": {"info": "203.0.113.1", "Attribute": [
{"type": "ip-dst|port", "value": "192.0.2.10|443", "to_ids": true, "Tag": [{"name": "misp-galaxy:botnet=\"Mirai\""}, {"name": "c2"}]},
{"type": "ip-src|port", "value": "192.0.2.11|50000", "to_ids": "1", "ShadowAttribute": [{"type": "ip-dst", "value": "203.0.113.2", "to_ids": true}]},
{"comment": "203.0.113.3", "type": "domain|ip", "value": "a.example|198.51.100.7", "to_ids": true, "Event": {"id": "1"}},
{"type": "ip-dst", "value": "203.0.113.4", "to_ids": false},
{"type": "ip-dst", "value": "203.0.113.5", "to_ids": true, "deleted": true},
{"type": "target-machine", "value": "203.0.113.6", "to_ids": true}], "Object": [
{"Attribute": [{"type": "ip-dst", "value": "203.0.113.7", "to_ids": true}], "deleted": true},
{"Attribute": [{"type": "url", "value": "http://198.51.100.8/a", "to_ids": true, "category": "Payload delivery"}], "deleted": false}],
"RelatedEvent": [{"Event": {"Attribute": [{"type": "ip-dst", "value": "203.0.113.8", "to_ids": true}]}}],
"Tag": [{"name": "misp-galaxy:malpedia=\"Emotet\""}]}}`

const mispCSV = `uuid,event_id,category,type,value,comment,to_ids
a,1,Other,md5,abab,203.0.113.1,1
b,1,Network activity,ip-dst,192.0.2.10,"two lines,
203.0.113.2",TRUE
c,1,Network activity,ip-dst,203.0.113.3,,0
d,1,Network activity,ip-dst,203.0.113.4
`

func TestMISP(t *testing.T) {
	want(t, mispEvent, "192.0.2.10:443=Mirai@c2 192.0.2.11=Emotet 198.51.100.7=Emotet 198.51.100.8:80=Emotet@distribution",
		"7 no IP address", "1 an address outside", "5 not for detection", "6 revoked, deleted or replaced (2 in all, in lines 6, 8)")
	want(t, mispCSV, "192.0.2.10", "2 no IP address", "5 not for detection (to_ids is false) (2 in all")
	want(t, "type,value\nip-dst|port,192.0.2.10|443\nip-dst,198.51.100.7\n", "192.0.2.10:443 198.51.100.7")
	// A feed whose last entry was withdrawn is empty: the bots from before must not stay.
	want(t, `{"Attribute": {"type": "ip-dst", "value": "203.0.113.4", "to_ids": false}}`, "", "1 not for detection")
}

const sinkholeReport = `"timestamp","protocol","src_ip","src_port","src_geo","dst_ip","dst_port","infection","family","http_host"
"2026-10-01 00:00:00","tcp","192.0.2.10",50000,"ZZ","203.0.113.1",80,"avalanche-andromeda","andromeda","203.0.113.1"
"2026-10-01 00:00:00","tcp","198.51.100.7",50000,"ZZ","203.0.113.1",22,"ssh-brute-force",,
`

func TestShadowserver(t *testing.T) {
	want(t, sinkholeReport, "192.0.2.10=andromeda@bot 198.51.100.7@attacker")
	want(t, "timestamp,dst_ip,src_ip,family\n2026-10-01,203.0.113.1,192.0.2.10,mirai\n", "192.0.2.10=mirai@bot")
	want(t, "timestamp,ip,port,geo,infection,cc_ip\n2020-01-01,192.0.2.10,50000,ZZ,zeus,203.0.113.1\n", "192.0.2.10=zeus@bot")
	want(t, "timestamp,ip,protocol,port,tag,geo,naics\n2026-10-01,203.0.113.1,tcp,23,telnet,ZZ,0\n", "", "2 marked as benign")
	want(t, "timestamp,src_ip,dst_ip,infection,avg_pps\n2026-10-01,203.0.113.1,203.0.113.2,ddos-amplification,9\n", "", "2 marked as benign")
}

const threatFoxCSV = `################
# ThreatFox IOCs: recent, in CSV #
# "first_seen_utc","ioc_id","ioc_value","ioc_type","threat_type","fk_malware","malware_printable","reference"
"2026-10-01 10:00:00", "1", "192.0.2.10:8080", "ip:port", "botnet_cc", "win.pushdo", "Pushdo", "http://203.0.113.1/report"
"2026-10-01 10:00:00", "2", "a.example", "domain", "botnet_cc", "win.pushdo", "Pushdo", "http://203.0.113.1/report"
# Number of entries: 2
`

func TestAbuseCH(t *testing.T) {
	want(t, threatFoxCSV, "192.0.2.10:8080=Pushdo@c2", "5 a host name")
	want(t, `{"1": [{"ioc_value": "http://192.0.2.10/a", "ioc_type": "url", "threat_type": "payload_delivery", "malware_printable": "Unknown malware"}]}`, "192.0.2.10:80@distribution")
	want(t, "#\n\"first_seen_utc\",\"dst_ip\",\"dst_port\",\"c2_status\",\"malware\"\n\"2021-01-17 07:30:05\",\"192.0.2.10\",\"443\",\"offline\",\"Dridex\"\n", "192.0.2.10:443=Dridex@c2?offline")
	want(t, `[{"ip_address": "192.0.2.10", "port": 443, "hostname": "203.0.113.1", "last_online": "2026-10-01", "malware": "QakBot"}]`, "192.0.2.10:443=QakBot@c2")
	want(t, "# Firstseen,DstIP,DstPort\n2026-10-01 00:00:00,192.0.2.10,443\n", "192.0.2.10:443@c2")
	want(t, "# id,url,url_status,tags\n\"1\",\"http://192.0.2.10:81/i\",\"online\",\"elf,203.0.113.1\"\n\"2\",\"http://a.example/\",\"online\",\"203.0.113.1\"\n",
		"192.0.2.10:81@distribution", "3 a host name")
}

func TestCowrie(t *testing.T) {
	want(t, `{"dst_ip": "203.0.113.1", "eventid": "cowrie.direct-tcpip.request", "src_ip": "192.0.2.10", "src_port": 50000}
{"url": "http://203.0.113.2/a", "eventid": "cowrie.session.file_download", "src_ip": "198.51.100.7", "keyAlgs": ["203.0.113.3"]}`,
		"192.0.2.10@attacker 198.51.100.7@attacker")
}

const stixBundle = `{"type": "bundle", "id": "bundle--1", "objects": [
{"type": "indicator", "id": "indicator--1", "pattern": "[ipv4-addr:value = '192.0.2.10']", "valid_until": "2026-10-02T00:00:00Z", "external_references": [{"url": "http://203.0.113.1/"}]},
{"type": "indicator", "id": "indicator--2", "modified": "2026-09-01T00:00:00Z", "pattern": "[ipv4-addr:value = '203.0.113.2']"},
{"type": "indicator", "id": "indicator--2", "modified": "2026-09-02T00:00:00Z", "pattern": "[ipv4-addr:value = '203.0.113.2']", "revoked": true},
{"type": "indicator", "id": "indicator--3", "modified": "2026-09-02T00:00:00Z", "pattern": "[ipv4-addr:value = '198.51.100.7']", "indicator_types": ["compromised"]},
{"type": "indicator", "id": "indicator--3", "modified": "2026-09-01T00:00:00Z", "pattern": "[ipv4-addr:value = '203.0.113.3']"},
{"type": "indicator", "id": "indicator--4", "pattern": "[ipv4-addr:value = '203.0.113.4']", "valid_until": "2026-09-30 00:00:00.000+0200"},
{"type": "indicator", "id": "indicator--5", "pattern": "[ipv4-addr:value = '203.0.113.5']", "indicator_types": ["benign"]},
{"type": "ipv4-addr", "id": "ipv4-addr--1", "value": "203.0.113.6"},
{"type": "relationship", "id": "relationship--1", "relationship_type": "indicates", "source_ref": "indicator--1", "target_ref": "malware--1"},
{"type": "malware", "id": "malware--1", "name": "Mirai"}]}`

func TestSTIX(t *testing.T) {
	want(t, stixBundle, "192.0.2.10=Mirai 198.51.100.7@bot 203.0.113.4?outdated", "9 an address outside", "4 revoked, deleted or replaced (3 in all", "8 marked as benign")
	want(t, `{"objects": [{"type": "ipv4-addr", "id": "ipv4-addr--1", "value": "192.0.2.10"}]}`, "192.0.2.10")
	indicator := func(pattern string) string { return fmt.Sprintf(`{"type": "indicator", "pattern": %q}`, pattern) }
	f := func(pattern, entries string, skipped ...string) {
		t.Helper()
		want(t, indicator(pattern), entries, skipped...)
	}
	f("[ipv4-addr:value='192.0.2.10' OR ipv6-addr:value = '2001:db8::/32'] OR [url:value = 'http://198.51.100.7/a]']", "192.0.2.10 2001:db8::/32 198.51.100.7:80")
	f("[ipv4-addr:value IN ('192.0.2.10', '198.51.100.7')] WITHIN 5 SECONDS", two)
	f("[network-traffic:dst_ref.type = 'ipv4-addr' AND network-traffic:dst_ref.value = '192.0.2.10/32' AND network-traffic:dst_port = 23]", "192.0.2.10:23")
	f("[domain-name:value = 'a.example' AND domain-name:resolves_to_refs[*].value = '192.0.2.10']", "192.0.2.10")
	f("[ipv4-addr:value ISSUBSET '192.0.2.0/30' AND ipv4-addr:value != '192.0.2.1']", "192.0.2.0 192.0.2.2/31")
	f("[ipv4-addr:value NOT IN ('203.0.113.1')]", "", "1 no IP address")
	f(`[file:name = 'ipv4-addr:value = \'203.0.113.1\'']`, "", "1 no IP address")
	refused(t, indicator("[network-traffic:src_ref.value = '192.0.2.10' AND network-traffic:dst_ref.value = '203.0.113.1']"), "1: several addresses")
	refused(t, `{"type": "indicator", "pattern": "[ipv4-addr:value = '192.0.2.10']", "valid_until": "1.9.2026"}`, "1: a time")
	refused(t, indicator("[ipv4-addr:value LIKE '192.0.2.%']"), "1: a STIX pattern")
}

const rules = `alert tcp $HOME_NET any -> [192.0.2.10, 198.51.100.7] 443 (msg:"CnC, not 203.0.113.1"; metadata:malware_family Dridex, a b; sid:1;)
#alert ip $HOME_NET any -> 203.0.113.2 any (sid:2;)
drop ip [198.18.0.0/30,![198.18.0.1,$DNS]] any -> $HOME_NET 22 \
  (sid:3;)
pass ip any any -> 203.0.113.3 any (sid:4;)
alert ip any any -> !203.0.113.4 any (sid:5;)
alert udp any any -> 203.0.113.5 53 (msg:"a query"; content:"evil"; sid:6;)
alert ip 203.0.113.6 any <> 203.0.113.7 any (sid:7;)
`

func TestRules(t *testing.T) {
	want(t, rules, "192.0.2.10:443=Dridex@c2 198.51.100.7:443=Dridex@c2 198.18.0.0 198.18.0.2/31",
		"8 several addresses", "6 no IP address", "5 marked as benign", "7 a rule that matches on content")
	refused(t, "alert ip any any -> [192.0.2.10,198.51.", "1: a rule whose header")
}

func TestEventsAreEntries(t *testing.T) {
	f := func(kind, more, entries string, warnings ...string) {
		t.Helper()
		want(t, `{"source.ip": "192.0.2.10", "classification.type": "`+kind+`", `+more+"}", entries, warnings...)
	}
	const benign = "1 marked as benign"
	f("other", `"classification.identifier": "sinkholedns"`, "", benign)
	f("masquerade", `"classification.identifier": "ip-spoofer"`, "", benign)
	f("ddos", `"classification.identifier": "amplification-ddos-victim"`, "", benign)
	f("infected-system", `"feed.name": "HTTP-Referer"`, "", benign)
	f("scanner", `"protocol.transport": "udp"`, "", benign)
	f("scanner", `"protocol.transport": "tcp"`, "192.0.2.10@attacker")
	f("blacklist", `"tlp": "AMBER"`, "192.0.2.10")

	const xarf = `{"xarf_version": "4.2.0", "source_identifier": "192.0.2.10", "type": "botnet", "confidence": 1, "malware_family": "Mirai"}`
	want(t, xarf, "192.0.2.10=Mirai@bot")
	want(t, strings.Replace(xarf, "botnet", "open_service", 1), "", benign)
	want(t, "ip,type\n192.0.2.10,open-resolver\n192.0.2.11,bot\n", "192.0.2.11@bot", "2 marked as benign")
}

func TestReadReports(t *testing.T) {
	path := filepath.Join(t.TempDir(), "events.json")
	if err := os.WriteFile(path, []byte(intelMQEvents), 0o600); err != nil {
		t.Fatal(err)
	}
	got, err := ReadReports(path, today)
	if err != nil || len(got.Reports) != 3 || show(got.Entries) != "192.0.2.10=mirai@bot" || got.Reports[0].Port != 50000 || !got.IsAboutBots {
		t.Errorf("got %+v, %v, want three rows, of which the first accuses", got, err)
	}
}
