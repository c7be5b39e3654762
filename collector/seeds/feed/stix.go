package feed

import (
	"cmp"
	"hash/maphash"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// indicators holds those of STIX until the end of a feed, because a later object may
// revoke one, replace it (STIX 2.1 §3.6) or name its malware. Ids are kept as hashes.
type indicators struct {
	pending  []indicator
	entries  int
	newest   map[uint64]int64  // when each was modified last; never, if it is revoked
	malware  map[uint64]string // the name of each
	indicate map[uint64]uint64 // the malware of each indicator
}

// indicator is one version of an indicator.
type indicator struct {
	id       uint64 // 0 if it has none
	modified int64
	line     int
	entries  []Entry
}

// never is later than all versions: a revocation is final.
const never = 1<<63 - 1

func (s *indicators) size() int {
	return max(s.entries, len(s.newest)/2, len(s.malware), len(s.indicate)/2)
}

// isSTIX recognises an object of STIX 2, other than a bundle.
func isSTIX(r record) bool {
	kind := stixType(r)
	return kind != "" && kind != "bundle" && (strings.HasPrefix(r.get("id"), kind+"--") || kind == "indicator" && r.has("pattern"))
}

// stixType returns the type of an object. That of an indicator shows in its id too.
func stixType(r record) string {
	if strings.HasPrefix(r.get("id"), "indicator--") {
		return "indicator"
	}
	return r.get("type")
}

func idOf(id string) uint64 {
	if id == "" {
		return 0
	}
	return maphash.String(seed, id)
}

// stixObject takes an object of STIX. An address that stands as an object of its own was
// observed, and may be a victim's: it counts only in a feed that has nothing but such.
func (p *parser) stixObject(r record) {
	s := &p.stix
	if s.newest == nil {
		s.newest, s.malware, s.indicate = map[uint64]int64{}, map[uint64]string{}, map[uint64]uint64{}
	}
	switch stixType(r) {
	case "indicator":
		p.known++
		p.indicator(r)
	case "malware":
		if name := r.get("name"); len(name) <= maxFamily {
			s.malware[idOf(r.get("id"))] = name
		}
	case "relationship":
		if r.get("relationshiptype") == "indicates" && strings.HasPrefix(r.get("targetref"), "malware--") && !r.is("revoked") {
			s.indicate[idOf(r.get("sourceref"))] = idOf(r.get("targetref"))
		}
	case "ipv4-addr", "ipv6-addr", "url":
		p.unknownRecord(record{{name: "value", key: "value", value: r.get("value")}})
	case "network-traffic", "observed-data":
		p.known++
	}
}

func (p *parser) indicator(r record) {
	s := &p.stix
	x := indicator{id: idOf(r.get("id")), line: p.line}
	modified, readable := timeOf(r.get("modified"))
	if !modified.IsZero() {
		x.modified = modified.UnixMicro()
	}
	if r.is("revoked") {
		x.modified = never
	}
	if x.id != 0 {
		s.newest[x.id] = max(s.newest[x.id], x.modified)
	}
	_, ok := timeOf(r.get("validuntil"))
	labels, why := r.all("indicatortypes", "labels"), noAddress
	switch language, pattern := keyOf(r.get("patterntype")), strings.ReplaceAll(r.get("pattern"), "\u00a0", " "); {
	case language == "stix" || language == "":
		x.entries, why = stixPattern(pattern)
	case isRule(pattern):
		x.entries, why = rule(pattern)
	}
	switch {
	case x.modified == never:
		why = revoked
	case !readable || !ok:
		why = badTime
	case slices.Contains(strings.Split(labels, ","), "benign"):
		why = innocent
	case strings.Contains(labels, `misp:to_ids="False"`):
		why = notForDetection
	}
	if why.takesBack() {
		p.revoke(x.entries)
	}
	if why != fine {
		p.sure.put(p.line, x.entries, why)
		return
	}
	describe(x.entries, 0, cmp.Or(x.entries[0].Family, galaxyFamily(labels)), cmp.Or(x.entries[0].Role, roleOf(labels+","+r.get("name"))))
	p.qualify(x.entries, r)
	s.pending, s.entries = append(s.pending, x), s.entries+len(x.entries)
}

// timeOf reads a time, also as databases write it. No text is the zero time.
func timeOf(text string) (t time.Time, ok bool) {
	if text == "" {
		return t, true
	}
	for _, layout := range []string{time.RFC3339, "2006-01-02T15:04:05Z0700", "2006-01-02T15:04:05", time.DateOnly} {
		if t, err := time.Parse(layout, strings.Replace(text, " ", "T", 1)); err == nil {
			return t, true
		}
	}
	return t, false
}

// settleIndicators takes the indicators that are in force.
func (p *parser) settleIndicators() {
	s := &p.stix
	last := p.line
	for _, x := range s.pending {
		p.line = x.line
		if x.modified < s.newest[x.id] {
			p.sure.put(p.line, x.entries, revoked)
			p.revoke(x.entries)
			continue
		}
		if malware, ok := s.indicate[x.id]; ok && s.malware[malware] != "" {
			describe(x.entries, 0, s.malware[malware], x.entries[0].Role)
		}
		p.sure.put(p.line, x.entries, fine)
	}
	p.line = last
	*s = indicators{}
}

// comparison is one of a pattern (STIX 2.1 §9.6): object path, NOT, operator, and a literal
// or a list of them. The other alternatives are OR and the end of an observation.
var comparison = regexp.MustCompile(`([a-z0-9-]+:(?:[\w.*-]|\[[0-9*]+\]|'[^']*')+)\s*(NOT\s+)?(!=|<>|<=|>=|=|<|>|[A-Z]+)\s*` +
	`([a-z]?'(?:[^'\\]|\\.)*'|\((?:'(?:[^'\\]|\\.)*'|[^')])*\)|[\w.+-]+)|\bOR\b|\]`)

// observation is what one pair of brackets in a pattern compares.
type observation struct {
	hosts, sources, destinations, excluded []Entry
	ports                                  []string // as the pattern lists them
	either                                 bool     // it has an OR
}

// stixPattern returns the addresses that a pattern looks for.
func stixPattern(pattern string) (all []Entry, why reason) {
	var o observation
	why = noAddress
	for _, m := range comparison.FindAllStringSubmatch(pattern, -1) {
		switch m[0] {
		case "OR":
			o.either = o.either || len(o.hosts)+len(o.sources)+len(o.destinations)+len(o.ports) > 0
		case "]":
			if len(o.sources) > 0 && len(o.destinations) > 0 && !o.either { // one of them is the victim
				return nil, several
			}
			o.applyPorts()
			all = append(all, without(slices.Concat(o.hosts, o.sources, o.destinations), o.excluded)...)
			o = observation{}
		default:
			if wrong := o.compare(m[1], m[2] != "", m[3], m[4]); wrong != fine && wrong < noAddress {
				return nil, wrong
			} else if wrong == hostName {
				why = wrong
			}
		}
		if len(all) > MaxEntries {
			break // the feed is refused
		}
	}
	if len(all) == 0 {
		return nil, why
	}
	return all, fine
}

// applyPorts limits the servers of an observation to its ports. With an OR, several servers may each
// have a port of their own; then each gets all.
func (o *observation) applyPorts() {
	ports := strings.Join(o.ports, ",")
	o.hosts = onPorts(o.hosts, ports)
	o.destinations = onPorts(o.destinations, ports)
}

// compare takes one comparison.
func (o *observation) compare(path string, not bool, operator, literals string) (why reason) {
	if operator == "!=" || operator == "<>" {
		operator, not = "=", !not
	}
	var to *[]Entry
	switch path {
	case "ipv4-addr:value", "ipv6-addr:value", "url:value", "domain-name:value", "domain-name:resolves_to_refs[*].value":
		to = &o.hosts
	case "network-traffic:src_ref.value":
		to = &o.sources
	case "network-traffic:dst_ref.value":
		to = &o.destinations
	case "network-traffic:dst_port":
		if not || operator != "=" && operator != "IN" {
			literals = operator // which no port can be read from
		}
		o.ports = append(o.ports, literals)
		return fine
	default:
		return fine
	}
	if operator != "=" && operator != "IN" && operator != "ISSUBSET" {
		if strings.HasPrefix(path, "url") || strings.HasPrefix(path, "domain") {
			return hostName
		}
		return badPattern
	}
	if not {
		to = &o.excluded
	}
	for i, literal := range strings.Split(strings.ReplaceAll(literals, `\'`, "%27"), "'") {
		if i%2 == 0 {
			continue
		}
		e, wrong := single(abuse.Arm(literal))
		if wrong == fine {
			*to = append(*to, e)
		} else if why = wrong; why < noAddress {
			break
		}
	}
	return why
}
