package feed

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
)

// field is a cell of a row, or a member of a JSON object.
type field struct {
	name  string // as the feed spells it
	key   string // as keyOf does
	value string
	item  bool // of a JSON array, and read by itself already
}

// record is a row of a table, or a JSON object with the objects in it.
type record []field

// keyOf returns the letters and digits of a name in lower case, so that src_ip, "Src IP"
// and src.ip are one.
func keyOf(name string) string { return abuse.KeyOf(name) }

// has reports whether the record has one of the fields, even an empty one.
func (r record) has(keys ...string) bool {
	for i := range r {
		if slices.Contains(keys, r[i].key) {
			return true
		}
	}
	return false
}

func setOf(keys []string) map[string]bool {
	set := map[string]bool{}
	for _, key := range keys {
		set[key] = true
	}
	return set
}

// only returns the fields that have a value and one of some keys.
func (r record) only(keys map[string]bool) (some record) {
	for i := range r {
		if r[i].value != "" && keys[r[i].key] {
			some = append(some, r[i])
		}
	}
	return some
}

// get returns the value of the first of the fields that has one.
func (r record) get(keys ...string) string {
	for _, key := range keys {
		for i := range r {
			if r[i].key == key && r[i].value != "" {
				return r[i].value
			}
		}
	}
	return ""
}

// all returns the values of the fields, such as the items of an array, between commas.
func (r record) all(keys ...string) string {
	var values []string
	for i := range r {
		if slices.Contains(keys, r[i].key) {
			values = append(values, r[i].value)
		}
	}
	return strings.Join(values, ",")
}

// is reports whether a flag is set, in the words of JSON, databases and spreadsheets.
func (r record) is(key string) bool { return abuse.IsSet(r.get(key)) }

// withdrawn returns why the record's flags say that it is no indicator.
func (r record) withdrawn() reason {
	switch {
	case r.is("deleted") || r.is("revoked"):
		return revoked
	case r.has("toids") && !r.is("toids"):
		return notForDetection
	}
	return fine
}

// lack returns why a record without an address has none.
func (r record) lack() reason {
	for _, f := range r {
		if _, why := value(f.value); why == hostName && slices.Contains(addressNames, f.key) {
			return why
		}
	}
	return noAddress
}

// asides are fields that tell about an entry, and never are its address.
var asides = strings.Fields(`comment comments description note notes remark remarks info message
	reference references reporter version netmask mask subnetmask`)

// unknownRecord takes the address of a record whose structure is not known, and reports
// whether it has one, good or bad.
func (p *parser) unknownRecord(r record) bool {
	entries, why, in := p.addressesOf(r)
	if why == noAddress {
		return false
	}
	if why == fine {
		p.fields.note(in, p.line)
		why = r.withdrawn()
	}
	if why.takesBack() {
		p.revoke(entries)
	}
	if why == fine && !p.allFields && r.hasBenignType() {
		why = innocent
	}
	if why == fine {
		ports, unused := r.ports(in)
		if unused && entries[0].Port == 0 {
			p.unusedPorts.add(p.line)
		}
		describe(entries, 0, r.get(familyNames...), r.role())
		entries = onPorts(entries, ports)
		p.qualify(entries, r)
		p.noteFieldMentions(r, entries)
	}
	p.guessed.put(p.line, entries, why)
	return true
}

// role returns the role that an unknown record states.
func (r record) role() Role { return roleOf(r.get("role", "threattype", "threat", "category", "type")) }

// hasBenignType reports whether the type of a record is that of a victim, or of an open or vulnerable service.
func (r record) hasBenignType() bool {
	types := r.all("classificationtype", "type", "eventtype", "reporttype", "threattype", "classification", "category", "threat")
	return abuse.NamesVulnerability(types) && roleOf(types) == Unstated
}

// familyNames are the fields that name an entry's malware.
var familyNames = strings.Fields(`malware family malwarefamily malwarename malwareprintable`)

// addressesOf returns the addresses of an unknown record, and the fields that have them.
func (p *parser) addressesOf(r record) (entries []Entry, why reason, in []field) {
	if entries, why, ok := r.network(); ok {
		return entries, why, nil
	}
	columns, why := r.columns()
	if len(columns) == 0 {
		return nil, why, nil
	}
	if p.allFields {
		for _, c := range columns {
			entries = append(entries, c.entries...)
		}
		return entries, fine, nil
	}
	chosen, sure := chooseColumn(columns)
	for _, c := range columns {
		if sameAddresses(c.entries, chosen.entries) {
			in = append(in, c.field)
			chosen.entries = withPortsOf(chosen.entries, c.entries)
		} else {
			p.fields.noteClash(chosen.field, c.field, p.line)
		}
	}
	if !sure {
		doubt(chosen.entries, wire.UncertainColumn)
	}
	for i := range chosen.entries {
		chosen.entries[i].named = chosen.namesSubject()
	}
	return chosen.entries, fine, in
}

// withPortsOf returns the entries of the same addresses that have a port: a URL beside an address has one.
func withPortsOf(entries, same []Entry) []Entry {
	if entries[0].Port == 0 {
		return same
	}
	return entries
}

// columns returns the fields that have addresses, or why none has.
func (r record) columns() (columns []column, why reason) {
	why = noAddress
	for _, f := range r {
		if f.item || slices.Contains(asides, f.key) {
			continue
		}
		found, wrong := value(f.value)
		if wrong == fine && len(columns) < maxItems {
			columns = append(columns, column{f, found})
		} else if wrong != fine && wrong < noAddress && why == noAddress {
			why = wrong
		}
	}
	return columns, why
}

// network reads a record that tells one network in two fields: its first and last
// address, as DShield does, or an address and its netmask.
func (r record) network() (entries []Entry, why reason, ok bool) {
	if first, ok := address(r.get("start", "startip", "ipstart", "firstip", "first", "ipfrom", "rangestart")); ok {
		if last := r.get("end", "endip", "ipend", "lastip", "last", "ipto", "rangeend"); last != "" {
			entries, why = span(first, last)
			return entries, why, true
		}
	}
	if size := strings.TrimPrefix(r.get("netmask", "mask", "subnetmask", "prefixlength", "prefixlen"), "/"); size != "" {
		if a, ok := address(r.get(addressNames...)); ok {
			e, why := network(a, size)
			return []Entry{e}, why, true
		}
	}
	return nil, fine, false
}
