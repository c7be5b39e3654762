package abuse

import (
	"strings"
	"testing"
)

// eventHeader has the columns that all of Shadowserver's reports of events begin with.
const eventHeader = "timestamp,protocol,src_ip,src_port,src_asn,src_geo,src_region,src_city,src_hostname,src_naics,src_sector," +
	"device_vendor,device_type,device_model,severity,dst_ip,dst_port,dst_asn,dst_geo,dst_region,dst_city,dst_hostname,dst_naics," +
	"dst_sector,public_source,infection,family,tag,application,version,event_id"

// eventReport returns a report of one event, with more columns that are empty.
func eventReport(more, protocol, infection string) string {
	return eventHeader + more + "\n2026-09-30 10:00:00," + protocol + ",192.0.2.10,4379,64496,ZZ,,,,,,,,,high,203.0.113.1,80,,,,,,,,," +
		infection + ",,,,," + strings.Repeat(",", strings.Count(more, ",")) + "\n"
}

func TestShadowserverTypes(t *testing.T) {
	wantRows(t, eventReport(",ssl_cipher", "tcp", "Andromeda"), "!sinkhole 192.0.2.10:4379>80/6 10:00:00=andromeda by shadowserver")
	wantRows(t, eventReport(",http_url", "", "Andromeda"), "!sinkhole-http 192.0.2.10:4379>80/6 10:00:00=andromeda by shadowserver")

	f := func(name, text, want string) {
		t.Helper()
		if got := read(t, name, text); !strings.HasPrefix(show(got), want+" 192.0.2.10") || len(got.Rows) != 1 {
			t.Errorf("%s: %s: got %s, %v, want %s", name, text, show(got), got.Problem, want)
		}
	}
	f("a", eventReport("", "udp", "zeroaccess"), "!sinkhole")
	f("a", eventReport(",service,password", "tcp", "ssh-brute-force"), "!honeypot-brute-force")
	f("a", eventReport(",http_url,http_request_method,vulnerability_enum", "tcp", "http-scan"), "honeypot-http-scan")
	f("a", eventReport(",slave_id", "tcp", "ics-scan"), "!honeypot-ics-scan")
	f("a", eventReport(",slave_id", "udp", "ics-scan"), "honeypot-ics-scan")
	f("a", eventReport(",vulnerability_enum", "udp", "ikev2-scan"), "honeypot-ikev2-scan")
	f("a", eventReport(",count", "tcp", "mirai"), "!honeypot-darknet")
	f("a", eventReport(",count", "udp", "mirai"), "honeypot-darknet")
	f("a", eventReport(",count", "tcp", ""), "honeypot-darknet")
	f("a", eventReport(",query_type,count", "udp", "andromeda"), "sinkhole-dns")
	f("a", eventReport(",network,routedspoof,session", "udp", ""), "ip-spoofer")
	f("a", eventReport(",count,avg_pps", "udp", ""), "honeypot-ddos-amp")
	f("a", eventReport(",attack", "tcp", "mirai"), "honeypot-ddos")
	f("a", eventReport(",attack", "tcp", "ddos-participant"), "ddos-participant")
	f("a", strings.TrimSuffix(eventReport(",attack,http_method", "tcp", "ddos-participant"), "\n")+"GET\n", "!ddos-participant")
	f("a", "timestamp,dst_ip,src_ip,infection,attack\n2026-09-30,203.0.113.1,192.0.2.10,mirai,syn\n", "honeypot-ddos-target")
	wantUnread(t, eventReport(",novel", "tcp", "mirai"), errUnknownType)

	f("2026-09-30-event4_ddos_participant-example-asn.csv", eventReport(",attack", "tcp", ""), "ddos-participant")
	for _, kind := range []string{"novel", "honeypot_ssh_scan"} {
		if r := read(t, "2026-09-30-event4_"+kind+"-example-asn.csv", eventReport(",ssl_cipher", "tcp", "mirai")); r.Problem == nil {
			t.Errorf("the new type %s: got %s, want it unread", kind, show(r))
		}
	}
	f("event6_microsoft_sinkhole_20260930.csv", eventReport(",novel", "tcp", "mirai"), "!sinkhole")
	f("event4_sinkhole.csv", eventReport(",query_type", "tcp", "mirai"), "sinkhole-dns")

	host := func(more string) string {
		return "timestamp,severity,ip,geo,naics," + more + "\n2026-09-30,high,192.0.2.10,ZZ,0," + strings.Repeat(",", strings.Count(more, ",")) + "\n"
	}
	f("a", host("protocol,port"), "scan")
	f("2026-09-30-device_id6-example.csv", host("protocol,port"), "device-id")
	f("a", host("source,reason"), "blocklist")
	f("a", host("md5,url"), "sandbox")
	f("a", host("url,sender,src_ip,src_geo"), "spam-url")
	f("a", host("protocol,port,family,detected_since"), "compromised-website")
	f("a", host("protocol,port,family,malpubkey_sha256"), "!compromised-iot")
	wantUnread(t, host("family,novel"), errUnknownType)
	f("a", "timestamp,http_referer_ip,dst_ip,infection\n2026-09-30,192.0.2.10,203.0.113.1,kovter\n", "sinkhole-http-referer")
}
