package feed

import (
	"strings"
	"testing"
)

const routerOSExport = `# 2026-09-30 10:00:00 by RouterOS 7.16
/ip address
add address=203.0.113.1/24 interface=ether1
/ip firewall address-list
remove [find list=c2]
add address=192.0.2.10 comment="seen from 203.0.113.2 address=203.0.113.3" list=c2
add address=203.0.113.4 disabled=yes list=c2
add comment="a long remark" list=c2 address=\
    198.51.100.7 timeout=1d
/ip route
add gateway=203.0.113.5
/ipv6 firewall address-list add list=c2 address=2001:db8::/64
`

func TestRouterOS(t *testing.T) {
	want(t, routerOSExport, two+" 2001:db8::/64", "7 revoked")
	want(t, "add list=c2 address=192.0.2.10\nadd list=c2 address=\"198.51.100.7\"\n", two)
	want(t, "/ip/firewall/address-list\n:do { add address=192.0.2.10 list=a } on-error={}\n:do {add list=a address=198.51.100.7} on-error={}\n", two)
	want(t, "add list=c2 address=192.0.2.10\nadd list=trusted address=198.51.100.7\n",
		"192.0.2.10?uncertain-column 198.51.100.7?uncertain-column", "2 several address lists")
}

const (
	maltrailFile = "# Copyright (c) Maltrail developers\n\n# Reference: https://203.0.113.1/report\n\n" +
		"/bot.arm\n/bot.mips\n/203.0.113.2/a.sh\n[a-z]{8}\\.example\n192.0.2.10:23\nhttp://198.51.100.7\nc2.example\n"
	maltrailCSV = "c2.example,elf mirai (malware),(static)\n192.0.2.10:23,elf mirai (malware),(static)\n" +
		"198.51.100.7,known attacker,blocklist.example\n203.0.113.1:3333,crypto mining (suspicious),(static)\n"
)

func TestMaltrail(t *testing.T) {
	want(t, maltrailFile, "192.0.2.10:23 198.51.100.7:80", "5 no IP address (4 in all", "11 a host name")
	want(t, strings.Repeat("/bot.arm\n", 5)+"192.0.2.10:23\n", "192.0.2.10:23", "1 no IP address (5 in all")
	want(t, maltrailCSV, "192.0.2.10:23=elf mirai 198.51.100.7@attacker 203.0.113.1:3333?low-confidence", "1 a host name")
}

const crowdSecCSV = `id,source,ip,reason,action,country,as,events_count,expiration,simulated,alert_id
1,CAPI,Ip:192.0.2.10,ssh:bruteforce,ban,,,0,164h0m54s,false,7
2,cscli,Range:2001:db8::/64,manual,ban,,,1,-3m,false,8
3,cscli,Country:ZZ,manual,ban,,,1,3h,false,9
`

func TestCrowdSec(t *testing.T) {
	decision := func(address string) string {
		return `{"duration":"3h","id":1,"origin":"CAPI","scenario":"ssh-bf","scope":"Ip","type":"ban","value":"` + address + `"}`
	}
	const attacker = "192.0.2.10@attacker"
	want(t, crowdSecCSV, attacker+" 2001:db8::/64@attacker?outdated", "4 no IP address")
	want(t, "["+decision("192.0.2.10")+"]", attacker)
	want(t, `{"deleted":[`+decision("203.0.113.1")+`],"new":[`+decision("192.0.2.10")+"]}", attacker)
	want(t, `[{"decisions":[`+decision("192.0.2.10")+`],"scenario":"ssh-bf","source":{"ip":"192.0.2.10","range":"192.0.2.0/24","scope":"Ip","value":"192.0.2.10"}}]`,
		attacker, "1 an address outside")
	want(t, ":global CrowdSecAddIP;\n$CrowdSecAddIP 192.0.2.10 \"ssh-bf\" \"3h\"\n", attacker)
}

const crowdSecTable = `╭────┬──────────┬─────────────────────┬────────┬────────────┬────────────────────┬────────────╮
│ ID │  Source  │     Scope:Value     │ Reason │   Action   │         AS         │ expiration │
├────┼──────────┼─────────────────────┼────────┼────────────┼────────────────────┼────────────┤
│ 1  │ crowdsec │ Ip:192.0.2.10       │ ssh-bf │ ban        │ 64496 Example, Inc │ 3h58m      │
│ 2  │ crowdsec │ Ip:198.51.100.7     │ ssh-bf │ (simul)ban │                    │ 3h         │
│ 3  │ cscli    │ Range:2001:db8::/64 │ manual │ ban        │                    │ -3m        │
╰────┴──────────┴─────────────────────┴────────┴────────────┴────────────────────┴────────────╯
2 duplicated entries skipped
`

// cscli decisions list prints a table by default, and people cut columns out of its CSV.
func TestCrowdSecScopes(t *testing.T) {
	const decisions = "192.0.2.10@attacker 198.51.100.7@attacker?low-confidence 2001:db8::/64@attacker?outdated"
	want(t, crowdSecTable, decisions)
	ascii := strings.NewReplacer("│", "|", "─", "-", "╭", "+", "┬", "+", "╮", "+", "├", "+", "┼", "+", "┤", "+", "╰", "+", "┴", "+", "╯", "+")
	want(t, ascii.Replace(crowdSecTable), decisions)

	const both = "198.51.100.7@attacker 2001:db8::/64@attacker"
	want(t, "Ip:198.51.100.7\nRange:2001:db8::/64\n", both)
	want(t, "ip\n\"Ip:198.51.100.7\"\nRange:2001:db8::/64 # manual\n", both)
	want(t, "ip,reason\nIp:198.51.100.7,ssh-bf\nRange:2001:db8::/64,203.0.113.1\n", both)
}
