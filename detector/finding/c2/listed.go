package c2

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
)

// Listed finds the customers that a feed lists. It accuses none of their peers.
var Listed = finding.Rule{
	Title: "Listed in a threat feed", Advice: "Check that the address had the same subscriber when it was listed.",
	Name: "listed", Is: "customers that a threat feed lists", Does: "listed by", Hearsay: true, Check: checkListed,
	Needs: &finding.Needs{Listing: true},
	Aim:   func(f *finding.Facts) string { return f.Entry.Source() },
}

// listedWeight is the least of all that convict: the address may have had another subscriber then.
const listedWeight = finding.Convicts + 5

// listedKey is that of the one case of all listed customers.
const listedKey = "a threat feed"

func checkListed(w *finding.Window, x graph.Vertex) finding.Hit {
	if !w.IsListed(x) {
		return finding.Hit{}
	}
	var sure, doubted []wire.Seed
	for _, entry := range entriesOfListed(w, w.View.Host(x)) {
		switch {
		case w.Customers() == 0 && entry.Role != wire.Infected: // most listed hosts are outside
		case entry.Doubt == "" && w.IsSeed(x):
			sure = append(sure, entry)
		default:
			doubted = append(doubted, entry)
		}
	}
	switch {
	case sure != nil:
		return listedHit(w, sure)
	case doubted != nil:
		entry, listing := describe(doubted)
		return finding.Hit{Text: "is named " + listedBy(entry), Count: 1, Weight: hintWeight, Listing: listing}
	}
	return finding.Hit{}
}

// listedHit returns the hit of a host whose entries convict it.
func listedHit(w *finding.Window, entries []wire.Seed) finding.Hit {
	entry, listing := describe(entries)
	hit := finding.Hit{Text: "is infected, listed " + listedBy(entry), Count: 1, Weight: listedWeight, Listing: listing}
	if entry.Role == wire.C2 {
		hit.Text = "is a C2 server, named " + listedBy(entry)
	}
	if w.Customers() > 0 { // else the host may be outside, and is worth no alert
		hit.Key = listedKey
	}
	return hit
}
