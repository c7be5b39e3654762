package p2p

import "github.com/flowhound/flowhound/detector/finding"

// Little data, one unusual port and a closed group point to a botnet only if the hosts form an overlay:
// peers that are all alike, each of which knows some of the others. Pools of servers, and the groups below, are
// built differently.

// Indicators of groups that are no overlay.
var (
	localDiscovery = finding.Indicator{
		ID: "local-discovery", Topic: finding.AboutCompany, Points: -1, Looks: finding.Ordinary,
		Always: "customers find each other by broadcast or multicast", Holds: isLocalDiscovery,
	}
	fullMesh = finding.Indicator{
		ID: "full-mesh", Topic: finding.AboutCompany, Hint: true,
		Always: "each customer is linked with nearly all others, as in a cluster or a VPN", Holds: isFullMesh,
	}
)

// isOverlay reports whether nothing in the structure of a group speaks against an overlay.
func isOverlay(f *finding.Facts) bool {
	return !isLocalDiscovery(f) && !ServerPool.Holds(f) && !isFullMesh(f)
}

// isLocal reports whether most links of a group are between two customers, even if each outside host is
// linked with all of them.
func isLocal(f *finding.Facts) bool {
	if f.Customers == nil || f.OutsideHosts == nil {
		return false
	}
	mostOutsideLinks := *f.OutsideHosts * *f.Customers
	return 2*mostOutsideLinks < f.Links
}

// isLocalDiscovery reports whether a group is service discovery within the operator's network.
func isLocalDiscovery(f *finding.Facts) bool { return peers(f) && f.Discovery && isLocal(f) }

// isFullMesh reports whether customers have nine of ten possible links with each other. They then know
// each other from a configuration or a multicast, and need no overlay.
func isFullMesh(f *finding.Facts) bool {
	possible := f.Hosts * (f.Hosts - 1) / 2
	return peers(f) && isLocal(f) && 10*f.Links >= 9*possible && !isLocalDiscovery(f)
}

// ifOverlay returns an indicator that holds only for overlays.
func ifOverlay(i finding.Indicator) finding.Indicator {
	holds := i.Holds
	i.Holds = func(f *finding.Facts) bool { return isOverlay(f) && holds(f) }
	return i
}
