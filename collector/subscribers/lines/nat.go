package lines

import (
	"errors"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// The words by which a title tells the side of a NAT that its addresses are on.
var (
	insideWords = []string{"inside", "internal", "private", "local"}
	publicWords = []string{"public", "external", "outside", "global", "translated", "reflexive"}
	// eitherWords are used for both sides, so there the addresses decide.
	eitherWords = []string{"nat", "cgn", "srcaddr", "sourceaddr", "sourceip", "srcip", "subscriberip", "customerip", "clientip", "toaddr"}
)

var (
	errShared = errors.New("want one public IPv4 address for an inside address or a port block")
	errInside = errors.New("want one inside address, or a name")
)

// sharedSpace is for the inside of carrier-grade NATs (RFC 6598).
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

func isPrivate(a netip.Addr) bool { return a.IsPrivate() || sharedSpace.Contains(a) }

// hasAddresses reports whether at least half of the filled cells are addresses.
func (c *column) hasAddresses() bool {
	return len(c.sample) > 0 && !c.mostly(func(cell string) bool { return !hasPrefix(cell) })
}

// isPrivate reports whether a column has mostly addresses that are not routed on the Internet.
func (c *column) isPrivate() bool {
	return c.mostly(func(cell string) bool {
		prefixes, _ := parseCell(cell)
		return len(prefixes) > 0 && isPrivate(prefixes[0].Addr())
	})
}

// findSides chooses the columns with the public and the inside address. The public one becomes the main address column.
func (l *layout) findSides(columns []*column) {
	if hasRows := slices.ContainsFunc(columns, func(c *column) bool { return len(c.sample) > 0 }); hasRows {
		columns = slices.DeleteFunc(columns, func(c *column) bool { return !c.hasAddresses() })
	}
	// take removes the first column that fits, and returns its index, or -1.
	take := func(fits func(*column) bool) int {
		i := slices.IndexFunc(columns, fits)
		if i < 0 {
			return -1
		}
		index := columns[i].index
		columns = slices.Delete(columns, i, i+1)
		return index
	}
	mayBeSide := func(c *column) bool { return slices.Contains(l.addresses, c.index) || c.mentions(eitherWords...) }
	mayBeInside := func(c *column) bool { return mayBeSide(c) && c.isPrivate() }
	mayBePublic := func(c *column) bool { return mayBeSide(c) && !c.isPrivate() && !c.mentions("v6", "route") }

	public := take(func(c *column) bool { return c.mentions(publicWords...) && !c.mentions("v6") })
	l.inside = take(func(c *column) bool { return c.mentions(insideWords...) })
	if public < 0 {
		public = take(mayBePublic)
	}
	if l.inside < 0 && public >= 0 {
		l.inside = take(mayBeInside)
	}
	if public < 0 && l.ports.exist() {
		public = take(mayBeInside) // before another NAT
		if len(columns) > 0 {
			l.refuse(columns[0], `may have the addresses that the ports belong to: give these the title "public"`)
		}
	}
	l.addresses = slices.DeleteFunc(l.addresses, func(index int) bool { return index == public || index == l.inside })
	if public >= 0 || l.inside >= 0 {
		l.addresses = slices.Insert(l.addresses, 0, public)
		l.isOfNAT = true
	}
}

// translate gives the rows of a record their port block and their inside address. rows begins with those of its public
// addresses, of which it has so many.
func (l *layout) translate(r *record, each row, rows []*row, publics int) ([]*row, error) {
	ports, err := l.ports.parse(r)
	if err != nil {
		return nil, err
	}
	insides, err := parseCell(r.cell(l.inside))
	if err != nil {
		return nil, err
	}
	isOneToOne := ports == block{} && each.Name == "" && len(insides) > 0
	if isOneToOne {
		ports.last = 1<<16 - 1
	}
	if ports != (block{}) {
		if publics != 1 || !rows[0].Prefix.IsSingleIP() || !rows[0].Prefix.Addr().Is4() {
			return nil, errShared
		}
		if err := giveBlock(&rows[0].Row, ports, insides); err != nil {
			return nil, err
		}
	}
	if each.Name == "" && len(insides) > 0 {
		return rows[:1], nil
	}
	for _, each.Prefix = range insides {
		rows = append(rows, new(each))
	}
	return rows, nil
}

// giveBlock limits a row to some ports.
func giveBlock(r *subscribers.Row, ports block, insides []netip.Prefix) error {
	r.FirstPort, r.LastPort, r.Proto = ports.first, ports.last, ports.proto
	isOneLine := len(insides) == 1 && (insides[0].IsSingleIP() || insides[0].Addr().Is6())
	switch {
	case isOneLine:
		r.Inside = insides[0].Addr()
	case r.Name == "" && len(insides) > 0:
		return errInside
	}
	return nil
}

// chooseHolders leaves each port block its inside address or its name. A NAT knows only the address, so accounting about
// that outranks the table. But an address that has several names, as in two VRFs, tells less than each of them.
func chooseHolders(rows []*row) {
	names := make(map[netip.Addr]string, len(rows)/2)
	hasSeveral := map[netip.Addr]bool{}
	for _, r := range rows {
		if !r.Inside.IsValid() || r.Name == "" {
			continue
		}
		if name, isKnown := names[r.Inside]; isKnown && name != r.Name {
			hasSeveral[r.Inside] = true
		}
		names[r.Inside] = r.Name
	}
	for _, r := range rows {
		switch {
		case r.Name != "" && hasSeveral[r.Inside]:
			r.Inside = netip.Addr{}
		case r.Inside.IsValid():
			r.Name = ""
		}
	}
}
