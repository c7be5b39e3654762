package finding

import (
	"cmp"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Holders has the subscriber of each host whose flows were logged before their accounting came. A search counts the
// two as one customer.
type Holders map[flow.Pseudonym]flow.Host

// HoldersOf returns the holders that some tenures name, with or without proof. Of several the last one counts.
func HoldersOf(tenures []wire.Tenure) Holders {
	holders, newest := Holders{}, map[flow.Pseudonym]uint32{}
	for _, t := range tenures {
		holder := cmp.Or(t.Presumed, t.Subscriber).Host
		isAnother := holder.Pseudonym != t.Host.Pseudonym && holder.Pseudonym != t.Source.Pseudonym
		if isAnother && !t.Shared && t.At >= newest[t.Host.Pseudonym] {
			holders[t.Host.Pseudonym], newest[t.Host.Pseudonym] = holder, t.At
		}
	}
	return holders
}

// Of returns the customer that a host counts as.
func (hs Holders) Of(h flow.Host) flow.Host { return cmp.Or(hs[h.Pseudonym], h) }
