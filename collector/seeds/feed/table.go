package feed

import (
	"fmt"
	"slices"
	"strings"
	"unicode"

	"github.com/flowhound/flowhound/collector/internal/cells"
)

// table is the line of column names that is in force.
type table struct {
	names     []field // without values; nil if there is no such line
	separator byte
	sure      bool         // one of the names is that of an address
	comment   bool         // the names stand in a comment, as abuse.ch has them
	schema    *schema      // nil if the names are of none
	cells     []cells.Cell // a buffer
	row       record
}

// addressNames are what feeds call a column of addresses, as [keyOf] spells it.
var addressNames = strings.Fields(`ip ips ipv4 ipv6 ipaddr ipaddress address addr host cidr network prefix subnet url
	value ioc iocvalue indicator c2 c2ip srcip dstip sourceip destinationip sourceurl sourcenetwork start startip firstip`)

func isAddressName(name string) bool { return slices.Contains(addressNames, keyOf(name)) }

// header returns the table whose column names a line is, if it may be such a line.
func header(line string) (t table, ok bool) {
	if t.separator = cells.Separator(line); t.separator == 0 {
		t.separator = ' '
	}
	row, _ := cells.Split(line, t.separator)
	named := 0
	for i, c := range row {
		key := keyOf(c.Text)
		if key != "" && unicode.IsDigit(rune(key[0])) || strings.Contains(c.Text, "://") || strings.ContainsAny(c.Text, "<>{}") {
			return t, false
		}
		if isScoped(c.Text) {
			return t, false
		}
		if key != "" {
			named++
		} else {
			c.Text, key = columnName(i), columnName(i)
		}
		t.sure = t.sure || slices.Contains(addressNames, key)
		t.names = append(t.names, field{name: c.Text, key: key})
	}
	if found, wrong, _ := scan(splitWords(line)); len(found) > 0 || wrong != fine && wrong != hostName {
		return t, false
	}
	return t, t.sure || named > 1 && t.separator != ' '
}

// adopt makes the names of h the ones in force.
func (t *table) adopt(h table) {
	*t = h
	t.schema = schemaOf(t.names)
}

func columnName(i int) string { return fmt.Sprint("column ", i+1) }

// offer reports whether a line has column names, and takes them. Unknown names count
// only in the heading of a file. Later lines must be the same, or those of a known
// structure or of events: files may have been joined.
func (t *table) offer(line string, heading bool) bool {
	begin := strings.TrimLeft(line, "\ufeff\" ")
	if !heading && (begin == "" || !unicode.IsLetter(rune(begin[0])) || strings.Contains(line, "://")) {
		return false // spares most rows the work
	}
	h, ok := header(line)
	switch {
	case !ok:
		return false
	case slices.Equal(h.names, t.names):
		return true
	case h.separator == ' ': // one column, or columns that blanks align: lines are read by themselves
		return heading
	case heading && (t.names == nil || h.sure && (!t.sure || t.comment)), schemaOf(h.names) != nil, h.isOfEvents():
		t.adopt(h)
		return true
	}
	return false
}

// isOfEvents reports whether a table has columns for a reported host and for a time.
func (t *table) isOfEvents() bool {
	r := record(t.names)
	return r.has("ip", "srcip", "sourceip") && r.has("timestamp", "time", "date")
}

// offerComment takes the column names in a comment, unless a line of its own has told some.
func (t *table) offerComment(line string) {
	if t.sure && !t.comment || cells.Separator(line) == 0 {
		return
	}
	line = strings.TrimPrefix(strings.TrimLeft(line, "#;/ "), "fields\t") // Zeek's intelligence files
	if h, ok := header(line); ok && h.sure && h.separator != ' ' {
		t.adopt(h)
		t.comment = true
	}
}

// record returns a row with the names of its cells, or false if it is none of this table.
// The result is valid until the next call.
func (t *table) record(row []cells.Cell) (record, bool) {
	if len(row) == 1 || t.comment && len(row) != len(t.names) && t.schema == nil {
		return nil, false
	}
	t.row = append(t.row[:0], t.names...)
	for i, c := range row {
		if i >= len(t.names) {
			t.row = append(t.row, field{name: columnName(i), key: columnName(i)})
		}
		t.row[i].value = c.Value()
	}
	return t.row, true
}
