package cidr

import (
	"maps"
	"math/rand/v2"
	"net/netip"
	"testing"
)

// Sets and tables answer as a search through a map does, from the zero value on.
func TestAgainstMap(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 1))
	draw := func() netip.Prefix {
		return netip.PrefixFrom(netip.AddrFrom4([4]byte{10, 0, byte(rng.IntN(4)), byte(rng.IntN(256))}), 26+rng.IntN(7)).Masked()
	}
	var set Set
	var table Table[int]
	all := map[netip.Prefix]int{}
	for step := 1; step <= 300; step++ {
		p := draw()
		supernets, subnets, longest := search(all, p)
		overlaps := len(supernets)+len(subnets) > 0
		exact, isExact := table.Get(p)
		matched, isMatched := table.Lookup(p.Addr())
		for method, isRight := range map[string]bool{
			"Size":           set.Size() == len(all) && table.Size() == len(all),
			"Contains":       set.Contains(p.Addr()) == longest.IsValid() && table.Contains(p.Addr()) == longest.IsValid(),
			"OverlapsPrefix": set.OverlapsPrefix(p) == overlaps && table.OverlapsPrefix(p) == overlaps,
			"Get":            exact == all[p] && isExact == (all[p] > 0),
			"Lookup":         matched == all[longest] && isMatched == longest.IsValid(),
			"LongestMatch":   table.LongestMatch(p.Addr()) == longest,
			"All":            maps.Equal(maps.Collect(table.All()), all),
			"Supernets":      maps.Equal(maps.Collect(table.Supernets(p)), supernets),
			"Subnets":        maps.Equal(maps.Collect(table.Subnets(p)), subnets),
		} {
			if !isRight {
				t.Fatalf("step %d: %s is wrong for %s in %v", step, method, p, all)
			}
		}
		set.Insert(p)
		table.Insert(p, step)
		table.Insert(netip.Prefix{}, step)
		all[p] = step
	}
}

// search returns the prefixes around p and within it, and the longest one with its first address.
func search(all map[netip.Prefix]int, p netip.Prefix) (supernets, subnets map[netip.Prefix]int, longest netip.Prefix) {
	supernets = map[netip.Prefix]int{}
	subnets = map[netip.Prefix]int{}
	for other, value := range all {
		if other.Overlaps(p) && other.Bits() <= p.Bits() {
			supernets[other] = value
		}
		if other.Overlaps(p) && other.Bits() >= p.Bits() {
			subnets[other] = value
		}
		if other.Contains(p.Addr()) && other.Bits() > longest.Bits() {
			longest = other
		}
	}
	return supernets, subnets, longest
}
