package files

import "strings"

// exceptions are all that may differ between a shared export and the files that nfcapd or sfcapd 1.7.1
// writes of it. Each export has the aspects that differ, with the exact number of flows or hosts.
var exceptions = []struct {
	reason  string
	exports map[string]string
}{
	{"nfcapd stores no ICMP type, or another one than the decoder reads from the ports", map[string]string{
		"ipfix_test_procera":       "ports:2",
		"netflow":                  "ports:1",
		"netflow9_test_cisco_nbar": "ports:2",
		"netflow9_test_softflowd":  "ports:1",
		"netflow9_test_valid01":    "ports:1",
		"sflow_issue_15918":        "ports:1",
	}},
	{"nfcapd drops times in seconds, in nanoseconds, or relative to the export: the receipt dates the flow", map[string]string{
		"antrea-1417-seconds-8-bytes":  "end:1 start:1 unconfirmed:1 untimed:1",
		"ipfix_test_netscaler":         "start:3 untimed:3",
		"ipfix_test_procera":           "end:5 start:7 unconfirmed:5 untimed:8",
		"ipfix_test_viptela":           "start:1 untimed:1",
		"netflow9_test_unknown":        "end:2 start:2 untimed:2",
		"nfdump-170-sophos-start-only": "end:1 start:1 unconfirmed:1 untimed:1",
		"pmacct-47-ovs-delta":          "end:1 start:1 unconfirmed:1 untimed:1",
		"pmacct-732-nanoseconds":       "end:1 start:1 unconfirmed:1 untimed:1",
		"vpp-2394-nanosecond-fraction": "end:1 start:1 unconfirmed:1 untimed:1",
	}},
	{"nfcapd drops uptimes without a boot time, and with them the duration", map[string]string{
		"ipfix-rita-19-no-init":                 "start:1",
		"ipfix_test_barracuda":                  "start:4",
		"ipfix_test_barracuda_extended_uniflow": "start:2",
		"ipfix_test_mikrotik":                   "start:46",
	}},
	{"nfcapd dates a flow 49.7 days back when the uptime has wrapped, and one packet is too few to correct that", map[string]string{
		"goflow2-406-mikrotik-ipfix-60days": "end:1 misdated:1 name:1 start:1",
	}},
	{"nfcapd drops the export time: flows that are an hour or more from it look like a wrong clock", map[string]string{
		"ipfix_example":      "unconfirmed:1",
		"netflow_v5_example": "unconfirmed:1",
		"netflow_v9_example": "unconfirmed:1",
	}},
	{"nfcapd does not understand the router's sampling rate", map[string]string{
		"akvorado-89-options-with-data": "bytes:1 list:1 packets:1 sampling:1",
		"ipt-netflow-138-flow-sampling": "bytes:1 list:1 packets:1 sampling:1",
		"mikrotik-rate-bytes-swapped":   "bytes:1 list:1 packets:1 sampling:1",
		"netflow":                       "bytes:3 packets:3 sampling:3",
		"netflow9_test_invalid01":       "bytes:2 packets:2 sampling:2",
		"nfdump-212-unsampled-records":  "bytes:1 packets:1 sampling:1",
		"options-8-byte-selector":       "bytes:1 list:1 packets:1 sampling:1",
		"pmacct-764-arista":             "bytes:1 packets:1 sampling:1",
		"rate-per-interface":            "bytes:2 packets:2 sampling:2",
	}},
	{"nfcapd keeps one of two samplers", map[string]string{
		"nfdump-187-ptx-two-samplers": "bytes:1 packets:1 sampling:2",
	}},
	{"nfcapd stores running totals like increments", map[string]string{
		"elastiflow-646-srx-totals": "bytes:2 packets:2",
	}},
	{"nfcapd drops the template: a field that is 0 looks like one that is absent", map[string]string{
		"ipfix_test_barracuda_extended_uniflow": "uncounted:2",
		"netflow9_test_huawei_netstream":        "caller:1",
	}},
	{"a stored event that deletes a session always has a loose end", map[string]string{
		"netflow9_test_paloalto_81": "loose-end:1",
	}},
	{"nfcapd drops data that comes before its template", map[string]string{
		"goflow2-309-asa-late-template": "missing:4",
	}},
	{"nfcapd applies the template of another process at the same address", map[string]string{
		"netflow_exporter-2-pat-3":    "extra:18 missing:18",
		"nfdump-159-two-processes":    "extra:4 missing:4",
		"telegraf-restart-new-layout": "extra:2 missing:2",
	}},
	{"nfcapd reads no addresses from Cisco AVC's fields or a packet section", map[string]string{
		"nproto-313-ipheaderpacketsection": "missing:1",
		"pmacct-886-cisco-avc":             "missing:2",
		"pmacct-886-cisco-avc-ipfix":       "missing:2",
	}},
	{"nfcapd and sfcapd refuse a malformed packet that the decoder can use", map[string]string{
		"fastnetmon-626-brocade-padding": "missing:2",
		"netflow5_test_invalid01":        "missing:30",
		"netflow5_test_invalid02":        "missing:30",
		"nfdump-186-cumulus-protocol-0":  "missing:1",
	}},
	{"sfcapd stores the ends of a tunnel", map[string]string{
		"akvorado-1445-vxlan":      "extra:1 list:1 missing:1",
		"akvorado-1445-vxlan-8472": "extra:1 list:1 missing:1",
		"goflow-58-ppp-in-gre":     "extra:1 list:1 missing:1",
		"goflow2-234-ipip":         "extra:1 list:1 missing:1",
		"nfdump-574-6in4":          "extra:1 missing:1",
		"nprobe-614-gtp":           "extra:1 list:1 missing:1",
		"ntopng-5008-erspan":       "extra:1 list:1 missing:1",
		"sflowtool-32-gre-ipv6":    "extra:1 missing:1",
		"sflowtool-54-mpls-srv6":   "extra:1 list:1 missing:1",
	}},
	{"sfcapd does not find the IP header in the frame", map[string]string{
		"akvorado-2489-eompls-no-cw":      "extra:1 list:1 missing:1",
		"akvorado-2489-eompls-no-cw-mac6": "extra:1 list:1 missing:1",
		"pbb-88e7":                        "missing:1",
		"pmacct-226-fabricpath":           "missing:1",
		"pmacct-249-vntag":                "missing:1",
		"softflowd-10-pppoe":              "missing:1",
	}},
	{"sfcapd stores the frame's length, which gives the packet's only for plain Ethernet", map[string]string{
		"fastnetmon-893-juniper-length":    "bytes:1",
		"goflow-79-raw-ip":                 "bytes:2",
		"goflow2-518-huawei-three-records": "bytes:1",
		"sflow_expanded":                   "bytes:1",
		"sflowtool-30-qinq":                "bytes:1",
	}},
	{"sfcapd drops the mark for several output interfaces", map[string]string{
		"sflow-print-v6":    "interfaces:13",
		"sflow_issue_15918": "interfaces:2",
	}},
	{"the files are right: the capture is too short to correct a clock at 1970", map[string]string{
		"issue_14370": "end:2 misdated:2 start:2",
	}},
	{"the files are right: a capture without flow samples is taken for one of traffic", map[string]string{
		"sflow_issue_15375": "missing:1",
		"sflow_print-segv":  "missing:1",
	}},
	{"the files are right: the decoder takes an ASA's ping identifier for a type, and overlapping pings for one", map[string]string{
		"netflow9_test_cisco_asa_1": "extra:2 ports:7",
	}},
}

// exceptionsOf returns the differences that an export must have, for [differences.check].
func exceptionsOf(name string) (excepted []string) {
	for _, e := range exceptions {
		excepted = append(excepted, strings.Fields(e.exports[name])...)
	}
	return excepted
}
