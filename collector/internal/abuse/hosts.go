package abuse

import (
	"errors"
	"maps"
	"regexp"
	"slices"

	"github.com/flowhound/flowhound/collector/internal/cells"
)

// The operator's own file may have any name for the column of its hosts, unless the name is that of the other end.

var errWhichHost = errors.New("no column is known to have the infected hosts, since several may, or the name speaks of a target or a server: name the right one ip")

var (
	// ofTarget matches the names of fields with the other end of a connection.
	ofTarget = regexp.MustCompile(`dst|dest|daddr|^dip$|^to(ip|addr|host)?$|target|victim|ziel|opfer|server`)
	// ofBystander matches those of fields with an observer, a bot's controller, or what only looks like an address.
	ofBystander = regexp.MustCompile(`^c2|^cc|^cnc|controller|sensor|honeypot|sinkhole|agent|gateway|^router|exporter|collector|` +
		`nexthop|resolver|relay|reporter|version|mask`)

	// claimingNames say what their host did, like the [hostNames] that replace them.
	claimingNames = map[string]string{"attacker": "attackerip", "bot": "botip"}
)

// addressFields returns the places of the fields that may have the reported host, and whether others have an address.
func (r Record) addressFields() (hosts []int, hasOtherEnd bool) {
	for i, f := range r {
		if _, isAddress := hostOf(f.Value); !isAddress || slices.Contains(noteNames, f.Key) {
			continue
		}
		if ofTarget.MatchString(f.Key) || ofBystander.MatchString(f.Key) {
			hasOtherEnd = true
		} else {
			hosts = append(hosts, i)
		}
	}
	return hosts, hasOtherEnd
}

// withHost gives the only field that may have the reported host one of the [hostNames]. It changes r.
func (d *document) withHost(r Record) Record {
	if r.has(hostNames...) {
		return r
	}
	hosts, hasOtherEnd := r.addressFields()
	if len(hosts) == 0 {
		d.hasOtherEnds = d.hasOtherEnds || hasOtherEnd
		return r
	}
	key := r[hosts[0]].Key
	// Where the host's cell is empty, another column would seem the only one.
	isOtherColumn := d.guessedHost != "" && d.guessedHost != key
	d.hasRivalHosts = d.hasRivalHosts || len(hosts) > 1 || isOtherColumn
	d.guessedHost = key

	if name, isClaim := claimingNames[key]; isClaim {
		r[hosts[0]].Key = name
		return r
	}
	r[hosts[0]].Key = "srcip"
	for _, ownPort := range []string{key + "port", hostSuffix.ReplaceAllString(key, "port")} {
		if i := r.index(ownPort); i >= 0 && ownPort != "port" {
			r[i].Key = "srcport"
		}
	}
	return r
}

// hostSuffix is what customer_ip has in place of the end of customer_port.
var hostSuffix = regexp.MustCompile(`(ip|addr|address|host)$`)

// takeOwnRow takes the first row below column names that lack the [hostNames], and reports whether the line is one.
func (t *table) takeOwnRow(line string) bool {
	h := t.lastNames
	if !t.IsVouched || h.names == nil {
		return false
	}
	row, _ := cells.Split(line, h.separator)
	if len(row) < len(h.names) || cells.HasSurplus(row, len(h.names)) {
		return false
	}
	h.format = &certTables
	h.isComment = false
	t.adopt(h)
	t.takeRow(line)
	return true
}

// ownObject reads an object that lacks the [hostNames], and reports whether it has rows: it is one, or its members
// are named by their hosts.
func (d *document) ownObject(object map[string]any, own, around Record) bool {
	if !d.IsVouched {
		return false
	}
	hasRows := false
	for _, name := range slices.Sorted(maps.Keys(object)) {
		about, isObject := object[name].(map[string]any)
		if isObject && hasAddress(name) {
			row := d.fields.flatten(Record{{Key: "ip", Value: name}}, "", about)
			d.record(&certTables, append(row, around...))
			hasRows = true
		}
	}
	hasHost := slices.ContainsFunc(own, func(f Field) bool { return hasAddress(f.Value) })
	if hasRows || !hasHost || hasItems(object) {
		return hasRows
	}
	d.record(&certTables, append(own, around...))
	return true
}

// hasItems reports whether a value has an array of objects or of addresses. Its own time is then that of the export.
func hasItems(value any) bool {
	switch v := value.(type) {
	case map[string]any:
		return slices.ContainsFunc(slices.Collect(maps.Values(v)), hasItems)
	case []any:
		return slices.ContainsFunc(v, func(item any) bool {
			_, isObject := item.(map[string]any)
			return isObject || hasAddress(textOf(item))
		})
	}
	return false
}
