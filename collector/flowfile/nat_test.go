package flowfile_test

import (
	"fmt"
	"regexp"
	"strings"
	"testing"
)

// counters matches what follows the protocol in a flow's word.
var counters = regexp.MustCompile(`/\S+`)

func wantEnds(t *testing.T, content, want string) {
	t.Helper()
	got, faults, _, err := read(t, content)
	if got = counters.ReplaceAllString(got, ""); got != want || faults != nil || err != nil {
		t.Errorf("%s\ngot  %s, %q, %v\nwant %s", content, got, faults, err, want)
	}
}

const (
	toNAT      = "1789992006,6,520,203.0.113.9,192.0.2.1,443,61000"
	toCustomer = "203.0.113.9:443>100.64.0.5:5000"
)

func TestNamesOfTranslatedColumns(t *testing.T) {
	const reply = toNAT + ",203.0.113.9,100.64.0.5,443,5000"
	for _, names := range []string{
		"first,proto,in_bytes,src4_addr,dst4_addr,src_port,dst_port,src4_xlt_ip,dst4_xlt_ip,src_xlt_port,dst_xlt_port",
		"firstSeen,proto,bytes,srcAddr,dstAddr,srcPort,dstPort,srcXIP,dstXIP,srcXPort,dstXPort",
		"TIMESTAMP_START,PROTOCOL,BYTES,SRC_IP,DST_IP,SRC_PORT,DST_PORT,POST_NAT_SRC_IP,POST_NAT_DST_IP,POST_NAT_SRC_PORT,POST_NAT_DST_PORT",
		"timestamp_start,ip_proto,bytes,ip_src,ip_dst,port_src,port_dst,post_nat_ip_src,post_nat_ip_dst,post_nat_port_src,post_nat_port_dst",
		"TimeReceived,Proto,Bytes,SrcAddr,DstAddr,SrcPort,DstPort,SrcAddrNAT,DstAddrNAT,SrcPortNAT,DstPortNAT",
		"time,proto,bytes,src,dst,sport,dport,postNATSourceIPv4Address,postNATDestinationIPv4Address,postNAPTSourceTransportPort,postNAPTDestinationTransportPort",
	} {
		wantEnds(t, names+"\n"+reply+"\n", toCustomer)
		var members []string
		for i, name := range strings.Split(names, ",") {
			members = append(members, fmt.Sprintf("%q:%q", name, strings.Split(reply, ",")[i]))
		}
		wantEnds(t, "{"+strings.Join(members, ",")+"}\n", toCustomer)
	}
	wantEnds(t, `{"@timestamp":"2026-09-21T12:00:06Z","source":{"ip":"203.0.113.9","port":443,"bytes":520},"destination":{"ip":"192.0.2.1","port":61000},`+
		`"network":{"iana_number":6},"netflow":{"post_nat_destination_ipv4_address":"100.64.0.5","post_napt_destination_transport_port":5000}}`, toCustomer)
}

func TestTranslatedLines(t *testing.T) {
	const (
		names = "ts,pr,byt,sa,da,sp,dp,ra,xsa,xda,xsp,xdp\n"
		sent  = "1789992006,6,520,100.64.0.5,203.0.113.9,5000,443,192.0.2.50,192.0.2.1,203.0.113.9,61000,443\n"
		there = "100.64.0.5:5000>203.0.113.9:443 "
		asIs  = "203.0.113.9:443>192.0.2.1:61000"
	)
	f := func(what, lines, want string) {
		t.Run(what, func(t *testing.T) { wantEnds(t, names+lines+"\n", want) })
	}
	f("only the request tells", sent+toNAT+",192.0.2.50,0.0.0.0,0.0.0.0,0,0", there+toCustomer)
	f("the reply lacks the columns", sent+toNAT+",192.0.2.50", there+toCustomer)
	f("another exporter", sent+toNAT+",192.0.2.51,,,,", there+asIs)
	f("the other way round", sent+"1789992006,6,520,203.0.113.9,100.64.0.5,443,5000,192.0.2.50,,192.0.2.1,,61000", there+toCustomer)
	f("no address", toNAT+",192.0.2.50,,100.64.0.500,,5000", asIs)
	f("no port", toNAT+",192.0.2.50,,100.64.0.5,,70536", "203.0.113.9:443>100.64.0.5:61000")
	f("ICMP keeps its type", "1789992006,1,520,203.0.113.9,192.0.2.1,0,3.3,192.0.2.50,,100.64.0.5,,5000", "203.0.113.9:0>100.64.0.5:771")
}
