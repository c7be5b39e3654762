package flowfile

// column is what a column of text, or a key of JSON, tells.
type column uint8

const (
	other   column = iota // no program has its name
	ignored               // its name only tells the program
	source
	destination
	sourcePort
	destinationPort
	protocol
	begin         // when the flow began
	end           // when it ended
	logged        // when the line was written, for lack of these
	received      // when a collector got the flow
	eventTime     // of a NAT or a firewall
	duration      // seconds
	sentBytes     // by the source
	answerBytes   // by the destination
	allBytes      // by both
	sentPayload   // bytes without headers
	answerPayload // the same by the destination
	sentPackets
	answerPackets
	allPackets
	rate  // of sampling, not yet applied to the counters
	flags // of TCP, that the source sent
	event // of a NAT or a firewall
	label
	detail // of the label
	exporter
	input  // SNMP index of the interface
	output // likewise
	// What a NAT made of the addresses and ports.
	natSource
	natDestination
	natSourcePort
	natDestinationPort

	// The names of the following mean other things elsewhere, and count only in their own program.
	state        // what became of the connection
	history      // which packets Zeek saw
	arrow        // Argus' direction
	identity     // the same in all reports of a connection
	kind         // of line, where not all are flows
	microseconds // the duration
	sentHex      // TCP flags of the source, hexadecimal
	answerHex    // those of the destination
	answerFlags  // the same, written as flags is
	metering     // whether the exporter saw the packets at ingress or at egress
	nanoseconds  // of logged
	uptime       // of the exporter at logged, in milliseconds
	beginUptime  // the same when the flow began
	endUptime    // and when it ended
	icmpTypeCode // type × 256 + code, where the ports do not have them
	icmpTypeAlone
	icmpCodeAlone
	merged // how many flows the line sums up
	// Counters of IPFIX, see [values.chooseCounters].
	totalBytes
	totalPackets
	initiatorBytes
	initiatorPackets
	outBytes
	outPackets
	numColumns

	private = state
)

// program is a writer of flow files.
type program struct {
	name   string
	biflow bool // a line has both directions of a connection
	calls  bool // and its source is the caller
	names  names
}

// names are what a program calls its columns, with commas between them. Case, blanks, dots,
// dashes and underscores do not count, but a dot also leads into an object of JSON.
type names map[column]string

// programs is the table of column names. A file is of the program that knows most of its
// names, the first of equals. It may use the names of all the others too.
var programs = []*program{anyTable, argus, zeek, nfdump, suricata, goflow2, pmacct, silk, akvorado, aws, cicFlowMeter, flowTools, ecs, ipfixcol2}

var (
	// What people call the columns of a database, and IANA's names of IPFIX elements.
	anyTable = &program{name: "table of flows", names: names{
		source:          "src_ip,source.ip,src_addr,saddr,source_address,src,source,sourceIPv4Address,sourceIPv6Address,ipv4_src_addr",
		destination:     "dst_ip,dest_ip,destination.ip,dst_addr,daddr,destination_address,dst,dest,destination,destinationIPv4Address,destinationIPv6Address,ipv4_dst_addr",
		sourcePort:      "src_port,source.port,sport,sourceTransportPort,l4_src_port",
		destinationPort: "dst_port,dest_port,destination.port,dport,destinationTransportPort,l4_dst_port",
		protocol:        "protocol,proto,protocolIdentifier",
		begin:           "start,start_time,flowStartMilliseconds,flowStartSeconds",
		end:             "end,end_time,flowEndMilliseconds,flowEndSeconds",
		logged:          "timestamp,@timestamp,time,datetime", duration: "duration",
		sentBytes: "bytes,byte,byts,octets,byte_count,bytes_count,octet_count,num_bytes,num_octets,n_bytes," +
			"octetDeltaCount,octetTotalCount,bytes_sent,sent_bytes,source.bytes",
		sentPackets: "packets,packet,pkts,packet_count,packets_count,pkt_count,num_packets,num_pkts,n_packets,in_pkts," +
			"packetDeltaCount,packetTotalCount,packets_sent,sent_packets,pkts_sent,source.packets,src_packets",
		answerBytes:   "bytes_received,received_bytes,destination.bytes",
		answerPackets: "packets_received,received_packets,pkts_received,out_pkts,destination.packets,dst_packets",
		allBytes:      "total_bytes", allPackets: "total_packets,total_pkts",
		flags: "tcp_flags,flags,tcpControlBits", label: "label",
		exporter: "exporter,exporter_ip,exporter_address,exporterIPv4Address,exporterIPv6Address,router,router_ip",
		input:    "ingressInterface,input_snmp,in_if,input_interface", output: "egressInterface,output_snmp,out_if,output_interface",
		metering:           "flowDirection",
		natSource:          "postNATSourceIPv4Address,postNATSourceIPv6Address,xlate_src_addr_ipv4,nat_src_ip",
		natDestination:     "postNATDestinationIPv4Address,postNATDestinationIPv6Address,xlate_dst_addr_ipv4,nat_dst_ip",
		natSourcePort:      "postNAPTSourceTransportPort,xlate_src_port,nat_src_port",
		natDestinationPort: "postNAPTDestinationTransportPort,xlate_dst_port,nat_dst_port",
	}}
	// ra(1), and CTU-13's binetflow.
	argus = &program{name: "Argus", biflow: true, names: names{
		source: "SrcAddr", destination: "DstAddr", sourcePort: "Sport", destinationPort: "Dport", protocol: "Proto",
		begin: "StartTime", end: "LastTime", duration: "Dur", arrow: "Dir", state: "State", label: "Label",
		sentBytes: "SrcBytes", answerBytes: "DstBytes", allBytes: "TotBytes",
		sentPackets: "SrcPkts", answerPackets: "DstPkts", allPackets: "TotPkts", ignored: "Flgs",
	}}
	// base/protocols/conn/main.zeek, with the labels of IoT-23. A name that is not here tells another log.
	zeek = &program{name: "Zeek", biflow: true, calls: true, names: names{
		source: "id.orig_h", destination: "id.resp_h", sourcePort: "id.orig_p", destinationPort: "id.resp_p", protocol: "proto",
		begin: "ts", duration: "duration", state: "conn_state", history: "history", identity: "uid", kind: "_path",
		sentBytes: "orig_ip_bytes", answerBytes: "resp_ip_bytes", sentPayload: "orig_bytes", answerPayload: "resp_bytes",
		sentPackets: "orig_pkts", answerPackets: "resp_pkts", label: "label", detail: "detailed-label",
		ignored: "service,local_orig,local_resp,missed_bytes,tunnel_parents,ip_proto,community_id,_write_ts",
	}}
	// The short names of CSV before 1.7.5, the long ones since, and those of JSON.
	nfdump = &program{name: "nfdump", names: names{
		source: "sa,srcAddr,src4_addr,src6_addr", destination: "da,dstAddr,dst4_addr,dst6_addr",
		sourcePort: "sp,srcPort", destinationPort: "dp,dstPort", protocol: "pr,proto", flags: "flg,flags,tcp_flags",
		begin: "ts,firstSeen,first,t_first", end: "te,lastSeen,last,t_last", duration: "td,duration",
		received: "tr,received", eventTime: "t_event,eventTime",
		sentBytes: "ibyt,byt,bytes,inBytes", answerBytes: "obyt,outBytes", event: "nat_event,event",
		sentPackets: "ipkt,pkt,packets,inPackets", answerPackets: "opkt,outPackets", merged: "flows,aggr_flows",
		exporter: "ra,routerIP,ip4_router,ip6_router", input: "in,input,input_snmp", output: "out,output,output_snmp",
		metering: "dir,direction", icmpTypeAlone: "icmp_type", icmpCodeAlone: "icmp_code",
		natSource: "xsa,srcXIP,src4_xlt_ip,src6_xlt_ip,src_xlate_ip", natDestination: "xda,dstXIP,dst4_xlt_ip,dst6_xlt_ip,dst_xlate_ip",
		natSourcePort: "xsp,srcXPort,src_xlt_port", natDestinationPort: "xdp,dstXPort,dst_xlt_port",
	}}
	// Events of the types flow and netflow in eve.json.
	suricata = &program{name: "Suricata", biflow: true, calls: true, names: names{
		source: "src_ip", destination: "dest_ip", sourcePort: "src_port", destinationPort: "dest_port", protocol: "proto",
		begin: "flow.start,netflow.start", end: "flow.end,netflow.end", logged: "timestamp", kind: "event_type",
		sentBytes: "flow.bytes_toserver,netflow.bytes", answerBytes: "flow.bytes_toclient",
		sentPackets: "flow.pkts_toserver,netflow.pkts", answerPackets: "flow.pkts_toclient",
		sentHex: "tcp.tcp_flags_ts,tcp.tcp_flags", answerHex: "tcp.tcp_flags_tc", ignored: "flow_id",
	}}
	// The JSON of versions 1 and 2.
	goflow2 = &program{name: "goflow2", names: names{
		source: "src_addr", destination: "dst_addr", sourcePort: "src_port", destinationPort: "dst_port", protocol: "proto",
		begin: "time_flow_start_ns,TimeFlowStart,TimeFlowStartMs", end: "time_flow_end_ns,TimeFlowEnd,TimeFlowEndMs",
		received: "time_received_ns,TimeReceived", sentBytes: "bytes", sentPackets: "packets", rate: "sampling_rate", flags: "tcp_flags",
		exporter: "sampler_address", input: "in_if", output: "out_if", metering: "FlowDirection",
	}}
	// The print plugin's CSV and JSON.
	pmacct = &program{name: "pmacct", names: names{
		source: "SRC_IP,ip_src", destination: "DST_IP,ip_dst", sourcePort: "SRC_PORT,port_src", destinationPort: "DST_PORT,port_dst",
		protocol: "PROTOCOL,ip_proto", begin: "timestamp_start,timestamp_min", end: "timestamp_end,timestamp_max",
		received: "timestamp_arrival", logged: "stamp_inserted", sentBytes: "bytes", sentPackets: "packets", rate: "sampling_rate",
		flags: "tcp_flags", event: "nat_event,fw_event", ignored: "event_type",
		exporter: "PEER_SRC_IP,peer_ip_src", input: "IN_IFACE,iface_in", output: "OUT_IFACE,iface_out", metering: "sampling_direction",
		natSource: "POST_NAT_SRC_IP,post_nat_ip_src", natDestination: "POST_NAT_DST_IP,post_nat_ip_dst",
		natSourcePort: "POST_NAT_SRC_PORT,post_nat_port_src", natDestinationPort: "POST_NAT_DST_PORT,post_nat_port_dst",
	}}
	// rwcut(1), which cuts titles to the width of their columns.
	silk = &program{name: "SiLK", names: names{
		source: "sIP", destination: "dIP", sourcePort: "sPort", destinationPort: "dPort", protocol: "pro,protocol",
		begin: "sTime,sTime+msec", end: "eTime,eTime+msec", duration: "duration,durat,dur,dur+msec",
		sentBytes: "bytes", sentPackets: "packets", flags: "flags", input: "in", output: "out",
	}}
	// The table flows in ClickHouse.
	akvorado = &program{name: "Akvorado", names: names{
		source: "SrcAddr", destination: "DstAddr", sourcePort: "SrcPort", destinationPort: "DstPort", protocol: "Proto",
		received: "TimeReceived", sentBytes: "Bytes", sentPackets: "Packets", rate: "SamplingRate", flags: "TCPFlags",
		exporter: "ExporterAddress", metering: "FlowDirection", ignored: "ExporterName",
		natSource: "SrcAddrNAT", natDestination: "DstAddrNAT", natSourcePort: "SrcPortNAT", natDestinationPort: "DstPortNAT",
	}}
	aws = &program{name: "AWS VPC flow log", names: names{
		source: "srcaddr,pkt-srcaddr", destination: "dstaddr,pkt-dstaddr", sourcePort: "srcport", destinationPort: "dstport",
		protocol: "protocol", begin: "start", end: "end", sentBytes: "bytes", sentPackets: "packets", flags: "tcp-flags",
		kind: "log-status", ignored: "account-id,interface-id",
	}}
	// As in CIC-IDS2017, in CSE-CIC-IDS2018, and in newer versions.
	cicFlowMeter = &program{name: "CICFlowMeter", biflow: true, calls: true, names: names{
		source: "Source IP,Src IP", destination: "Destination IP,Dst IP", sourcePort: "Source Port,Src Port",
		destinationPort: "Destination Port,Dst Port", protocol: "Protocol", begin: "Timestamp", microseconds: "Flow Duration",
		sentBytes:   "Total Length of Fwd Packets,Total Length of Fwd Packet,TotLen Fwd Pkts",
		answerBytes: "Total Length of Bwd Packets,Total Length of Bwd Packet,TotLen Bwd Pkts",
		sentPackets: "Total Fwd Packets,Total Fwd Packet,Tot Fwd Pkts", answerPackets: "Total Backward Packets,Total Bwd packets,Tot Bwd Pkts",
		label: "Label",
	}}
	// flow-export -f2, which prints the fields of NetFlow v5.
	flowTools = &program{name: "flow-tools", names: names{
		source: "srcaddr", destination: "dstaddr", sourcePort: "srcport", destinationPort: "dstport", protocol: "prot",
		logged: "unix_secs", nanoseconds: "unix_nsecs", uptime: "sysuptime", beginUptime: "first", endUptime: "last",
		sentBytes: "doctets", sentPackets: "dpkts", flags: "tcp_flags", exporter: "exaddr", input: "input", output: "output",
	}}
	// The Elastic Common Schema, with the IPFIX elements of Filebeat's input netflow and the flows of Packetbeat.
	ecs = &program{name: "Elastic Common Schema", names: names{
		source:          "source.ip,netflow.source_ipv4_address,netflow.source_ipv6_address",
		destination:     "destination.ip,netflow.destination_ipv4_address,netflow.destination_ipv6_address",
		sourcePort:      "source.port,netflow.source_transport_port",
		destinationPort: "destination.port,netflow.destination_transport_port",
		protocol:        "network.iana_number,network.transport,netflow.protocol_identifier",
		begin:           "event.start,netflow.flow_start_milliseconds,netflow.flow_start_seconds",
		end:             "event.end,netflow.flow_end_milliseconds,netflow.flow_end_seconds",
		logged:          "@timestamp",
		sentBytes:       "source.bytes,netflow.octet_delta_count", answerBytes: "destination.bytes", allBytes: "network.bytes",
		sentPackets: "source.packets,netflow.packet_delta_count", answerPackets: "destination.packets", allPackets: "network.packets",
		flags: "netflow.tcp_control_bits", rate: "netflow.sampling_interval,netflow.sampler_random_interval",
		event: "netflow.nat_event,netflow.firewall_event", kind: "flow.final",
		exporter: "observer.ip", input: "netflow.ingress_interface", output: "netflow.egress_interface",
		metering: "netflow.flow_direction", icmpTypeCode: "netflow.icmp_type_code_ipv4,netflow.icmp_type_code_ipv6",
		natSource:          "source.nat.ip,netflow.post_nat_source_ipv4_address,netflow.post_nat_source_ipv6_address",
		natDestination:     "destination.nat.ip,netflow.post_nat_destination_ipv4_address,netflow.post_nat_destination_ipv6_address",
		natSourcePort:      "source.nat.port,netflow.post_napt_source_transport_port",
		natDestinationPort: "destination.nat.port,netflow.post_napt_destination_transport_port",
	}}
	// The JSON output, with the reverse elements of a biflow (RFC 5103).
	ipfixcol2 = &program{name: "ipfixcol2", names: names{
		source:             "iana:sourceIPv4Address,iana:sourceIPv6Address",
		destination:        "iana:destinationIPv4Address,iana:destinationIPv6Address",
		sourcePort:         "iana:sourceTransportPort",
		destinationPort:    "iana:destinationTransportPort",
		protocol:           "iana:protocolIdentifier",
		begin:              "iana:flowStartMilliseconds,iana:flowStartMicroseconds,iana:flowStartNanoseconds,iana:flowStartSeconds",
		end:                "iana:flowEndMilliseconds,iana:flowEndMicroseconds,iana:flowEndNanoseconds,iana:flowEndSeconds",
		logged:             "ipfix:exportTime",
		eventTime:          "iana:observationTimeMilliseconds",
		sentBytes:          "iana:octetDeltaCount",
		answerBytes:        "iana@reverse:octetDeltaCount@reverse,iana@reverse:octetTotalCount@reverse,iana:responderOctets",
		sentPackets:        "iana:packetDeltaCount",
		answerPackets:      "iana@reverse:packetDeltaCount@reverse,iana@reverse:packetTotalCount@reverse,iana:responderPackets",
		totalBytes:         "iana:octetTotalCount",
		totalPackets:       "iana:packetTotalCount",
		initiatorBytes:     "iana:initiatorOctets",
		initiatorPackets:   "iana:initiatorPackets",
		outBytes:           "iana:postOctetDeltaCount",
		outPackets:         "iana:postPacketDeltaCount",
		flags:              "iana:tcpControlBits",
		answerFlags:        "iana@reverse:tcpControlBits@reverse",
		icmpTypeCode:       "iana:icmpTypeCodeIPv4,iana:icmpTypeCodeIPv6",
		rate:               "iana:samplingInterval,iana:samplerRandomInterval",
		event:              "iana:natEvent,iana:firewallEvent",
		kind:               "@type",
		exporter:           "ipfix:srcAddr",
		input:              "iana:ingressInterface",
		output:             "iana:egressInterface",
		metering:           "iana:flowDirection",
		natSource:          "iana:postNATSourceIPv4Address,iana:postNATSourceIPv6Address",
		natDestination:     "iana:postNATDestinationIPv4Address,iana:postNATDestinationIPv6Address",
		natSourcePort:      "iana:postNAPTSourceTransportPort",
		natDestinationPort: "iana:postNAPTDestinationTransportPort",
	}}
)

// layouts are the lines of names that programs leave out, by default or when asked to. The first
// that fits a line counts.
var layouts = []struct {
	format, names string
	more          bool // further columns may follow
}{
	{"UGR'16", "te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,label", false}, // Maciá-Fernández et al. 2018, table 3
	{nfdump.name, "ts,te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,opkt,obyt,in,out,sas,das,smk,dmk,dtos,dir,nh,nhb,svln,dvln," +
		"ismc,odmc,idmc,osmc,mpls1,mpls2,mpls3,mpls4,mpls5,mpls6,mpls7,mpls8,mpls9,mpls10,cl,sl,al,ra,eng,exid,tr", false},
	{nfdump.name, "ts,te,td,sa,da,sp,dp,pr,flg,fwd,stos,ipkt,ibyt,opkt,obyt", true},
	{nfdump.name, "firstSeen,duration,proto,srcAddr,srcPort,dstAddr,dstPort,packets,bytes,flags,routerIP,input,direction,received", false},
	{nfdump.name, "firstSeen,duration,proto,srcAddr,srcPort,dstAddr,dstPort,packets,bytes,flags,routerIP,input,direction", false},
	{nfdump.name, "firstSeen,duration,proto,srcAddr,srcPort,dstAddr,dstPort,packets,bytes,flags", false},
	{nfdump.name, "firstSeen,duration,proto,srcAddr,srcPort,dstAddr,dstPort,packets,bytes,flows", false},
	{nfdump.name, "cnt,af,firstSeen,lastSeen,proto,srcAddr,srcPort,dstAddr,dstPort,srcAS,dstAS,input,output,flags,srcTos,packets,bytes", false},
	{silk.name, "sIP,dIP,sPort,dPort,pro,packets,bytes,flags,sTime,duration,eTime", true},
	{aws.name, "version,account-id,interface-id,srcaddr,dstaddr,srcport,dstport,protocol,packets,bytes,start,end,action,log-status", false},
	{aws.name, "timestamp,version,account-id,interface-id,srcaddr,dstaddr,srcport,dstport,protocol,packets,bytes,start,end,action,log-status", false},
}
