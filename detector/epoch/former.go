package epoch

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
)

// These names keep programs compiling that were written for release 30b91a3.

type (
	// Suspect is a host that stands out.
	//
	// Deprecated: use [result.Suspect].
	Suspect = result.Suspect
	// Peering says how a host takes part in a group without a centre.
	//
	// Deprecated: use [result.Peering].
	Peering = result.Peering
)

// The values of a Peering.
//
// Deprecated: use those of package result.
const (
	OnePartner   = result.OnePartner
	ManyPartners = result.ManyPartners
	Serving      = result.Serving
)

// Every says how often something happens: "every 20 min ± 3 %".
//
// Deprecated: use [finding.Every].
func Every(seconds, jitter float64) string { return finding.Every(seconds, jitter) }

// ListedBy says who lists known bots.
//
// Deprecated: use [result.ListedBy].
func ListedBy(feeds []string) string { return result.ListedBy(feeds) }
