package abuse

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/reportfile"
)

const certReport = `"asn","ip","timestamp","malware","src_port","dst_ip","dst_port","dst_host","proto"
"64496","192.0.2.10","2026-09-30 10:00:00","Tinba","4379","203.0.113.1","80","a.example","tcp"
`

func TestReportsOfCERTs(t *testing.T) {
	wantRows(t, certReport, "!list 192.0.2.10:4379>80/6 10:00:00=tinba")
	wantRows(t, "# Sinkhole data\nIP-Adresse;Zeitstempel (MESZ);Quellport;Schadprogramm\n192.0.2.10;30.09.2026 12:00:00;4379;win.zeus\n",
		"!list 192.0.2.10:4379 10:00:00=zeus")
	wantRows(t, "date,time,timezone,ip,type\n2026-09-30,12:00:00,+02:00,::ffff:192.0.2.10,bot\n2026-09-30,,,192[.]0[.]2[.]11,bot\n",
		"!bot 192.0.2.10 10:00:00, !bot 192.0.2.11 2026-09-30")
	wantRows(t, "; ip, asn, lastseen, botname, remote_ip, remote_port, local_port, protocol\n192.0.2.10,AS64496,1790762400,asprox,203.0.113.1,80,1036,tcp\n",
		"!list 192.0.2.10:1036>80/6 10:00:00=asprox")
	wantRows(t, "destination ip,source ip,source port,observation time,source time,type\n203.0.113.1,192.0.2.10,4379,2026-09-30 23:00:00Z,2026-09-30 10:00:00Z,botnet drone\n",
		"!botnet-drone 192.0.2.10:4379 10:00:00")
	wantRows(t, "time_detected,ip,class,type,time_delivered\n2026-09-30T10:00:00Z,192.0.2.10,malicious code,infected-system,2026-09-30T16:00:00Z\n",
		"!infected-system 192.0.2.10 10:00:00")
	wantRows(t, "asn,ip,malware,proto\n#N/A,192.0.2.10,zeus,UDP/53\n", "!list 192.0.2.10/17=zeus")
	wantRows(t, "attacker_ip,victim_ip\n192.0.2.10,203.0.113.1\n", "!list 192.0.2.10")
	wantRows(t, "ip,asn,family\n192.0.2.10,64496,mirai\n", "!list 192.0.2.10=mirai")
	wantRows(t, "type,ip,url\nbot,192.0.2.10,\n", "!bot 192.0.2.10")
	wantRows(t, "ip,botname\n192.0.2.10,ssh-brute-force\n", "!ssh-brute-force 192.0.2.10")
	wantRows(t, "ip,type,malware\n192.0.2.10,Mirai bot,mirai\n", "!other 192.0.2.10=mirai")
}

func TestNotesOfTeamCymru(t *testing.T) {
	wantRows(t, "#category|address|timestamp|optional_information\nbot|192.0.2.10|2026-09-30 10:00:00|family: tinba;dest_port: 80;port: 4379;protocol: 6;\n",
		"!bot 192.0.2.10:4379>80/6 10:00:00=tinba")
	wantRows(t, "# Format: report|ip|comments\nphishing|192.0.2.10|http://a.example/\nbots|192.0.2.11|srcport 4379 mwtype tinba\nbots|192.0.2.12|it used port 50000\n",
		"phishing 192.0.2.10, !bots 192.0.2.11:4379=tinba, !bots 192.0.2.12")
}

func TestRowWithoutAClaimAccusesNobody(t *testing.T) {
	for _, text := range []string{
		"ip,timestamp\n192.0.2.10,2026-09-30 10:00:00\n",
		"timestamp,ip,protocol,src_port,dst_port,packets\n2026-09-30 10:00:00,192.0.2.10,udp,123,80,90000\n",
		"ip,type\n192.0.2.10,botnet panel\n", "ip,type,category\n192.0.2.10,bot,seized\n",
		"ip,malware\n192.0.2.10,none\n192.0.2.11,clean\n192.0.2.12,false\n192.0.2.13,3\n",
		"ip,family\n192.0.2.10,ipv4\n", "ip,family,version\n192.0.2.10,RouterOS,6.40\n", "ip,malware,role\n192.0.2.10,zeus,sinkhole\n",
		"# Targets of DDoS attacks\nip,botnet\n192.0.2.10,mirai\n",
		"ip,comment\n192.0.2.10,Infection: cleared\n192.0.2.11,family business\n", "ip,attacker,type\n203.0.113.1,192.0.2.10,brute force\n",
		"ip,src_ip,malware\n203.0.113.1,192.0.2.10,zeus\n",
		"src_ip,src_geo,timestamp\n192.0.2.10,ZZ,2026-09-30 10:00:00\n",
	} {
		if r := read(t, "bots.csv", text); strings.Contains(show(r), "!") || r.IsAboutBots {
			t.Errorf("%q: got %s, want nobody accused", text, show(r))
		}
	}
	wantUnread(t, "ip,timestamp\n192.0.2.10,2026-09-30 10:00:00\n", errNoClaim)
	wantUnread(t, "# bots\n192.0.2.10\n192.0.2.11 mirai\n", errNoColumns)
	wantUnread(t, "victim_ip,malware\n203.0.113.1,zeus\n", errNoColumns)
	wantUnread(t, "Our server\n203.0.113.1 was attacked\n", errNoColumns)
	wantUnread(t, "192.0.2.10   | 64496 | OPEN | 2026-09-30T09:00:00Z | portmap: open\n", errLooseTimes)
	wantUnread(t, `192.0.2.10 - - [30/Sep/2026:11:00:00 +0200] "POST /wp-login.php HTTP/1.1" 200 512`+"\n", errLooseTimes)
	wantUnread(t, "Dear colleagues\n", errNoReport)
	wantUnread(t, "%PDF-1.7\n192.0.2.10\n", errNoText)
	wantUnread(t, "\n", ErrEmpty)
}

func TestOtherClaimsAreSkipped(t *testing.T) {
	wantRows(t, "ip,type\n192.0.2.10,scan_telnet\n192.0.2.11,malware url\n192.0.2.12,botnet_cc\n192.0.2.13,dos-victim\n192.0.2.14,bot\n",
		"scan-telnet 192.0.2.10, malware-url 192.0.2.11, botnet-cc 192.0.2.12, dos-victim 192.0.2.13, !bot 192.0.2.14")
	wantRows(t, "ip,type,role\n192.0.2.10,scanner,target\n", "scanner 192.0.2.10")
	wantRows(t, "ip,malware\n192.0.2.10,openrelay\n192.0.2.11,Emotet C2\n192.0.2.12,phishing\n",
		"vulnerable 192.0.2.10=openrelay, c2 192.0.2.11=emotet-c2, phishing 192.0.2.12")
	wantRows(t, "family,url,ip\nzeus,http://a.example/panel,192.0.2.10\n", "hosting 192.0.2.10=zeus")
	wantRows(t, "ip,type,proto\n192.0.2.10,scanner,udp\n192.0.2.11,scanner,tcp\n", "scanner 192.0.2.10/17, !scanner 192.0.2.11/6")
}

func TestDoubtedRowsDoNotAccuse(t *testing.T) {
	wantRows(t, "ip,type,confidence,revoked,status\n192.0.2.10,bot,20,,\n192.0.2.11,bot,,true,\n192.0.2.12,bot,,,false positive\n192.0.2.13,bot,90,,offline\n",
		"bot 192.0.2.10, bot 192.0.2.11, bot 192.0.2.12, !bot 192.0.2.13")
	wantRows(t, "ip,malware,infected\n192.0.2.10,zeus,no\n", "list 192.0.2.10=zeus")
	wantRows(t, `{"source.ip": "192.0.2.10", "classification.type": "infected-system", "feed.accuracy": 10}`, "infected-system 192.0.2.10")
}

func TestOtherEndIsNeverTheBot(t *testing.T) {
	const bot = "192.0.2.11,203.0.113.1,zeus\n"
	wantRows(t, "ip,dst_ip,malware\n,203.0.113.1,zeus\n192.0.2.300,203.0.113.1,zeus\n"+bot, "!list 192.0.2.11=zeus, 2 bad")
	// Files were joined.
	wantRows(t, "ip,dst_ip,malware\n"+bot+"server,client,malware\n203.0.113.2,192.0.2.12,zeus\n", "!list 192.0.2.11=zeus")
	wantRows(t, "ip,dst_ip,malware\n"+bot+"dst_ip,ip,malware\n203.0.113.2,192.0.2.12,zeus\n", "!list 192.0.2.11=zeus, !list 192.0.2.12=zeus")
}

func TestBarePortMustVaryAsSourcePortsDo(t *testing.T) {
	f := func(wantUsed bool, ports ...int) {
		t.Helper()
		text := "ip,port,malware\n"
		for i, port := range ports {
			text += fmt.Sprintf("192.0.2.%d,%d,mirai\n", i+1, port)
		}
		r := read(t, "report", text)
		if isUsed := r.Rows[0].Port != 0; isUsed != wantUsed || isUsed != (r.Warnings == nil) {
			t.Errorf("%v: got %s, %v", ports, show(r), r.Warnings)
		}
	}
	f(true, 51234)
	f(true, 4379, 40000, 61000)
	f(false, 8080)
	f(false, 52869, 52869, 52869)
	f(false, 2323, 5555, 37215)
	f(false, 40000, 50000, 23)
	wantRows(t, "ip,port,dst_port,malware\n192.0.2.10,4379,80,zeus\n", "!list 192.0.2.10:4379>80=zeus")
	wantRows(t, "ip,port,type\n192.0.2.10,52869,scanner\n", "!scanner 192.0.2.10")
	wantRows(t, "ip,src_port,first_seen,last_seen,malware\n192.0.2.10,4379,2026-09-29 10:00,2026-09-30 11:00,zeus\n", "!list 192.0.2.10 11:00:00=zeus")
}

func TestDetails(t *testing.T) {
	want := reportfile.Details{
		Device: "QNAP TS-231 nas", DeviceName: "KITCHEN", UserAgent: "Dalvik/2.1.0", RequestedHost: "c2.example",
		Destination: netip.MustParseAddr("203.0.113.1"),
	}
	for _, text := range []string{
		"timestamp,src_ip,src_geo,infection,device_vendor,device_type,device_model,dst_ip,http_host,http_agent,machine_name\n" +
			"2026-09-30 10:00:00,192.0.2.10,ZZ,qsnatch,QNAP,nas,TS-231,203.0.113.1,c2.example,Dalvik/2.1.0\x1b,KITCHEN\n",
		`{"source.ip": "192.0.2.10", "classification.type": "infected-system", "product.vendor": "QNAP", "product.name": "TS-231",
		  "destination.ip": "203.0.113.1", "destination.fqdn": "c2.example",
		  "extra": {"device_type": "nas", "http_agent": "Dalvik/2.1.0", "machine_name": "KITCHEN"}}`,
	} {
		if got := read(t, "report", text).Rows[0].Details; got == nil || *got != want {
			t.Errorf("%s: got %+v, want %+v", text, got, want)
		}
	}
}
