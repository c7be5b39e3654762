package flow

import "net/netip"

// Span is a stretch of records that one exporter sent: those from the end of the
// span before it to End.
type Span struct {
	Exporter netip.Addr
	End      int
	// Trusted says that they came on a way that strangers cannot write into, as Kafka is.
	// Their exporter has no limit of its own then.
	Trusted bool
}
