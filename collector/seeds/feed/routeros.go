package feed

import (
	"regexp"
	"slices"
	"strings"
)

// routerOS is the state of a RouterOS script, in which a menu holds for the commands after it:
//
//	/ip firewall address-list
//	add list=c2 address=192.0.2.1 comment="a server"
type routerOS struct {
	script    bool   // a line has shown that the file is one
	otherMenu bool   // the commands are about something else, such as the router's own addresses
	list      string // the name of the first address list
}

var (
	routerOSMenu  = regexp.MustCompile(`^/(ip|ipv6|interface|system|routing|tool|queue|ppp|snmp|user)([ /][a-z]|$)`)
	routerOSList  = regexp.MustCompile(`firewall[ /]address-list`)
	routerOSStart = regexp.MustCompile(`^(/ip(v6)?[ /]firewall[ /]address-list|/(ip|interface|system) [a-z]|:(do|global|local|foreach|log) |add .*\b(address|list)=)`)
	routerOSAdd   = regexp.MustCompile(`(^|[ /{])add `)
	routerOSValue = regexp.MustCompile(`([a-z-]+)=("(?:[^"\\]|\\.)*"|[^\s;}]*)`)
	// The script of CrowdSec's blocklist mirror calls a function of its own for each address.
	routerOSCall = regexp.MustCompile(`^\$\w*Add\w* (\S+)`)
)

// owns reports whether a line belongs to a script.
func (s *routerOS) owns(line string) bool {
	mayBegin := line[0] == '/' || line[0] == ':' || line[0] == 'a'
	s.script = s.script || mayBegin && routerOSStart.MatchString(line)
	return s.script
}

// command reads a line of a script. Only the commands that add to an address list have entries.
func (t *text) command(line string) {
	for strings.HasSuffix(line, `\`) && t.join(&line, len(line)-1, "\n") {
		head, tail, _ := strings.Cut(line, "\n")
		line = head + strings.TrimSpace(tail)
	}
	s := &t.routerOS
	namesList := routerOSList.MatchString(line)
	if namesList || routerOSMenu.MatchString(line) {
		s.otherMenu = !namesList
	}
	if call := routerOSCall.FindStringSubmatch(line); call != nil {
		entries, why := listed(call[1], "", "", Attacker)
		t.known++
		t.sure.put(t.line, entries, why)
		return
	}
	if s.otherMenu || !routerOSAdd.MatchString(line) {
		return
	}
	var r record
	for _, m := range routerOSValue.FindAllStringSubmatch(line, -1) {
		r = append(r, field{key: m[1], value: strings.Trim(m[2], `"`)})
	}
	if address := r.get("address"); address != "" && address[0] != '$' {
		t.addToList(r)
	}
}

// addToList takes the address of an add command.
func (t *text) addToList(r record) {
	t.known++
	if r.is("disabled") {
		entries, _ := value(r.get("address"))
		t.revoke(entries)
		t.sure.put(t.line, entries, revoked)
		return
	}
	s := &t.routerOS
	if s.list == "" {
		s.list = r.get("list")
	}
	if s.list != r.get("list") {
		t.severalLists.add(t.line)
	}
	role := Unstated
	if slices.Contains(strings.FieldsFunc(strings.ToLower(r.get("list")), func(c rune) bool { return c == '_' || c == '-' }), "crowdsec") {
		role = Attacker
	}
	entries, why := listed(r.get("address"), "", "", role)
	t.sure.put(t.line, entries, why)
}
