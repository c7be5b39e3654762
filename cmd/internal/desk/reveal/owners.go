package reveal

import (
	"net/netip"

	"github.com/flowhound/flowhound/cmd/internal/desk/asn"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/detector/api"
)

// owners looks up the autonomous systems of one answer. It opens the database for the first address, so
// an updated file needs no reload. A failure keeps no address from being revealed.
type owners struct {
	path     string        // "" without a database
	database *asn.Database // nil until it is needed
	err      error         // the first failure, which ends the lookups
}

// of returns the system of an address, zero if it is not known.
func (o *owners) of(a netip.Addr) (system asn.System) {
	if o.path == "" || o.err != nil {
		return system
	}
	if o.database == nil {
		o.database, o.err = asn.Open(o.path)
	}
	if o.err == nil {
		system, o.err = o.database.Lookup(a)
	}
	return system
}

// warning says why owners are missing, "" if nothing has failed.
func (o *owners) warning() string {
	if o.err == nil {
		return ""
	}
	return "asn_database: " + o.err.Error()
}

func (o *owners) close() {
	if o.database != nil {
		o.database.Close()
	}
}

// addOwner tells whose address a host has, unless it is a customer's.
func (c *call) addOwner(described *Host, host api.Host, id holder.Identity, o *owners) {
	if host.Customer || !id.Named.IsZero() || c.mayBeCustomer(id.Host.Addr()) {
		return
	}
	a := id.Host.Addr()
	system := o.of(a)
	described.ASN = system.Number
	described.Owner = system.Owner

	_, customersKnown := c.collector.IsCustomer(a)
	isPublic := a.IsGlobalUnicast() && !a.IsPrivate() && !sharedSpace.Contains(a)
	described.Outside = customersKnown && isPublic
}

// sharedSpace has the inside addresses of a CGNAT (RFC 6598).
var sharedSpace = netip.MustParsePrefix("100.64.0.0/10")

// mayBeCustomer reports whether an address is in the customer prefixes, is held by a subscriber, or is the
// public address of a NAT.
func (c *call) mayBeCustomer(a netip.Addr) bool {
	isInPrefixes, _ := c.collector.IsCustomer(a)
	if isInPrefixes || c.Table.Shares(a) {
		return true
	}
	return c.Table.AttributeAddress(a, c.Now).Holders > 0
}
