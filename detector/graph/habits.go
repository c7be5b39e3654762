package graph

// Habit is something that a host does, as all of its links show.
type Habit uint8

// Habits of hosts. A view made from links knows of none.
const (
	// Bulk is a link with 1 MB or more to a port that is not a well-known service's
	// (RFC 6335 §6: from 1024 on). File sharing has such links.
	Bulk Habit = iota
	// Scans is to have called 100 hosts that were not seen to answer. A sampled link counts only with a SYN.
	Scans
	// Mails is to have sent mail to 100 servers.
	Mails
	// Customer is to be one of the operator's customers, as a collector says.
	Customer
	// Serves is to have answered a host that called.
	Serves
	// ScansBySyn is [Scans] by TCP SYNs without an ACK, which one direction shows.
	ScansBySyn
	// TakesLookups is to be called for DNS or NTP over UDP, or for DNS over TLS. Plain TCP is only a resolver's fallback.
	TakesLookups
	habits
)

// many is how many hosts someone calls who scans or sends spam.
const many = 100

// Has reports whether the host of vertex x has a habit. For those that take 100 hosts, one node
// must store all these links, as it does for a customer.
func (v *View) Has(x Vertex, h Habit) bool { return v.habits[h] != nil && v.habits[h].Has(x) }
