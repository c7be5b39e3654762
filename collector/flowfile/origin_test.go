package flowfile_test

import (
	"fmt"
	"net/netip"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// sourced is a record with its exporter.
type sourced struct {
	flow.Record
	exporter netip.Addr
}

// readAll reads a file after set, which may be nil, has changed its settings.
func readAll(t *testing.T, content string, set func(*flowfile.File)) ([]sourced, *flowfile.File) {
	t.Helper()
	f, err := flowfile.New(strings.NewReader(content), "f")
	if err != nil {
		t.Fatal(err)
	}
	if set != nil {
		set(f)
	}
	var all []sourced
	err = f.ReadByExporter(func(exporter netip.Addr, records []flow.Record) error {
		for _, r := range records {
			all = append(all, sourced{r, exporter})
		}
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	return all, f
}

// origins returns the exporter, interfaces and direction of each record.
func origins(records []sourced) string {
	directions := map[uint8]string{flow.Ingress: " ingress", flow.Egress: " egress"}
	var texts []string
	for _, r := range records {
		exporter := "none"
		if r.exporter.IsValid() {
			exporter = r.exporter.String()
		}
		texts = append(texts, fmt.Sprintf("%s %d>%d%s", exporter, r.InIf, r.OutIf, directions[r.Direction]))
	}
	return strings.Join(texts, ", ")
}

const (
	nfdumpHeader = "ts,te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,opkt,obyt,in,out,sas,das,smk,dmk,dtos,dir,nh,nhb,svln,dvln," +
		"ismc,odmc,idmc,osmc,mpls1,mpls2,mpls3,mpls4,mpls5,mpls6,mpls7,mpls8,mpls9,mpls10,cl,sl,al,ra,eng,exid,tr\n"
	nfdumpFlow      = "2026-01-01 00:00:00,2026-01-01 00:00:01,1.000,10.0.0.1,203.0.113.5,40000,443,TCP,...AP.SF,0,0,5,520,"
	flowToolsHeader = "#:unix_secs,unix_nsecs,sysuptime,exaddr,dpkts,doctets,first,last,engine_type,engine_id,srcaddr,dstaddr," +
		"nexthop,input,output,srcport,dstport,prot,tos,tcp_flags,src_mask,dst_mask,src_as,dst_as\n"
)

// wholeLine returns a whole line of nfdump -o csv before 1.7.5.
func wholeLine(answer, direction, router string) string {
	return nfdumpFlow + answer + ",3,4,0,0,0,0,0," + direction + ",0.0.0.0,0.0.0.0,0,0," + strings.Repeat("00:00:00:00:00:00,", 4) +
		strings.Repeat("0-0-0,", 10) + "    0.000,    0.000,    0.000," + router + ",0/0,1,2026-01-01 00:00:09.000\n"
}

func TestOrigins(t *testing.T) {
	f := func(name, content, want string) {
		t.Run(name, func(t *testing.T) {
			records, file := readAll(t, content, nil)
			if got := origins(records); got != want || file.Faults() != nil {
				t.Errorf("got %q and the faults %v, want %q", got, file.Faults(), want)
			}
		})
	}
	two := wholeLine("0,0", "0", "192.0.2.1") + wholeLine("0,0", "1", "2001:db8::2")
	f("nfdump", nfdumpHeader+two, "192.0.2.1 3>4 ingress, 2001:db8::2 3>4 egress")
	f("nfdump -q", two, "192.0.2.1 3>4 ingress, 2001:db8::2 3>4 egress")
	f("nfdump without a router", nfdumpHeader+wholeLine("0,0", "0", "0.0.0.0"), "none 3>4 ingress")
	f("an answer enters where the call left", nfdumpHeader+wholeLine("4,900", "0", "192.0.2.1"), "192.0.2.1 3>4 ingress, 192.0.2.1 4>3")
	f("a line ends before the origin", nfdumpHeader+nfdumpFlow+"0,0\n", "none 0>0")
	const long = "2026-01-01 00:00:00.000,1.000,6,10.0.0.1,40000,203.0.113.5,443,5,520,...AP.SF,192.0.2.1,3,E\n"
	f("nfdump 1.7.5", "firstSeen,duration,proto,srcAddr,srcPort,dstAddr,dstPort,packets,bytes,flags,routerIP,input,direction\n"+long, "192.0.2.1 3>0 egress")
	f("nfdump 1.7.5 -q", long, "192.0.2.1 3>0 egress")
	f("nfdump JSON", `{"first":"2026-01-01T00:00:00.000","proto":6,"src4_addr":"10.0.0.1","dst4_addr":"203.0.113.5","dst_port":443,`+
		`"in_packets":5,"input_snmp":3,"output_snmp":4,"direction":1,"ip4_router":"192.0.2.1"}`, "192.0.2.1 3>4 egress")
	f("goflow2", `{"time_flow_start_ns":1767225600000000000,"sampler_address":"192.0.2.1","src_addr":"10.0.0.1","dst_addr":"203.0.113.5",`+
		`"proto":"TCP","dst_port":443,"packets":5,"in_if":3,"out_if":4}`, "192.0.2.1 3>4")
	f("pmacct CSV", "PEER_SRC_IP,IN_IFACE,OUT_IFACE,SRC_IP,DST_IP,DST_PORT,PROTOCOL,SAMPLING_DIRECTION,TIMESTAMP_START,PACKETS\n"+
		"192.0.2.1,3,4,10.0.0.1,203.0.113.5,443,tcp,e,2026-01-01 00:00:00,5\n", "192.0.2.1 3>4 egress")
	f("pmacct JSON", `{"peer_ip_src":"192.0.2.1","iface_in":3,"ip_src":"10.0.0.1","ip_dst":"203.0.113.5","port_dst":443,"ip_proto":"tcp",`+
		`"timestamp_start":"2026-01-01 00:00:00","packets":5}`, "192.0.2.1 3>0")
	f("Akvorado", "TimeReceived,ExporterAddress,SrcAddr,DstAddr,Proto,DstPort,Packets\n"+
		"2026-01-01 00:00:00,::ffff:192.0.2.1,::ffff:10.0.0.1,::ffff:203.0.113.5,6,443,5\n", "192.0.2.1 0>0")
	f("flow-tools", flowToolsHeader+"1767225600,0,9000,192.0.2.1,5,520,7000,8000,0,0,10.0.0.1,203.0.113.5,0.0.0.0,3,4,40000,443,6,0,27,0,0,0,0\n", "192.0.2.1 3>4")
	// AWS means the direction from the instance's view: an egress record is the only one of its packets.
	f("AWS", "account-id interface-id srcaddr dstaddr dstport protocol packets start log-status flow-direction\n"+
		"1 eni-1 10.0.0.1 203.0.113.5 443 6 5 1767225600 OK egress\n", "none 0>0")
}

func TestDefaultExporter(t *testing.T) {
	content := nfdumpHeader + wholeLine("0,0", "0", "0.0.0.0") + wholeLine("0,0", "0", "192.0.2.1") + wholeLine("0,0", "0", "edge") +
		"#fields\tts\tid.orig_h\tid.orig_p\tid.resp_h\tid.resp_p\tproto\n1767225600\t10.0.0.1\t5000\t203.0.113.5\t80\ttcp\n"
	records, file := readAll(t, content, func(f *flowfile.File) { f.SetDefaultExporter(netip.MustParseAddr("192.0.2.9")) })
	const want = "192.0.2.9 3>4 ingress, 192.0.2.1 3>4 ingress, 192.0.2.9 3>4 ingress, none 0>0"
	if got := origins(records); got != want || file.Unnamed() != 2 {
		t.Errorf("got %q with %d unnamed, want %q with 2", got, file.Unnamed(), want)
	}
	if got := fmt.Sprint(file.Faults()); got != `[f:4: exporter "edge": not an IP address: ignored]` {
		t.Errorf("got the faults %s", got)
	}
}

// The second flow began before the exporter's uptime wrapped.
func TestFlowToolsTimes(t *testing.T) {
	const rest = ",0,0,10.0.0.1,203.0.113.5,0.0.0.0,3,4,40000,443,6,0,27,0,0,0,0\n"
	got, faults, _, err := read(t, flowToolsHeader+"1767225600,250000000,9000,192.0.2.1,5,520,7000,8500"+rest+"1767225600,0,1000,192.0.2.1,5,520,4294966296,500"+rest)
	const want = "10.0.0.1:40000>203.0.113.5:443/6,520B,1767225598250+1500 10.0.0.1:40000>203.0.113.5:443/6,520B,1767225598000+1500"
	if got != want || faults != nil || err != nil {
		t.Errorf("got %s, %q, %v, want %s", got, faults, err, want)
	}
}

// The magic numbers are those of SiLK's skheader.c and flow-tools' ftlib.h.
func TestConverters(t *testing.T) {
	for begin, want := range map[string]string{
		"\xde\xad\xbe\xef\x01\x16\x10\x00": "f: a SiLK file: convert it with rwcut --fields=sIP,dIP,",
		"\xcf\x10\x01\x03\x8c\x00\x00\x00": "f: a flow-tools file: convert it with flow-export -f2 < f",
	} {
		if _, _, _, err := read(t, begin+strings.Repeat("\x00\x01\x0a\x07", 40)); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", begin, err, want)
		}
	}
}

func TestCounterNames(t *testing.T) {
	for _, names := range []string{
		"pkt,byt", "%pkt,%byt", "Pkts,Byts", "dPkts,dOctets", "IN_PKTS,IN_BYTES", "packet_count,byte_count", "num_packets,num_bytes",
		"packetTotalCount,octetTotalCount", "total_packets,total_bytes", "source.packets,source.bytes",
	} {
		t.Run(names, func(t *testing.T) {
			records, file := readAll(t, "te,sa,da,sp,dp,pr,"+names+"\n2026-01-01 00:00:00,10.0.0.1,203.0.113.5,40000,445,TCP,2,96\n", nil)
			if len(records) != 1 || records[0].Packets != 2 || records[0].Bytes != 96 || file.Counters() != (flowfile.Counters{Flows: 1}) {
				t.Errorf("got %+v and %+v, want 2 packets and 96 bytes", records, file.Counters())
			}
		})
	}
}
