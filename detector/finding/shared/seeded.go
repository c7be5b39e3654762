package shared

// seeded counts the customers of the candidates that have more known bots than chance explains.
//
// The known bots of such a candidate are explained, and say nothing of how common known bots are among
// other customers. Otherwise the hundreds of listed bots of one botnet would hide the five of another.
type seeded struct {
	has []bool // by client; nil for none
	census
}

// markSeeded finds the seeded candidates. Each one that it finds lowers the share of known bots that
// the other candidates are compared with, so it repeats until it finds no more.
func (n *network) markSeeded(candidates []candidate) {
	n.seeded = seeded{has: make([]bool, len(n.clients))}
	isMarked := make([]bool, len(candidates))
	for more := true; more; {
		more = false
		for i := range candidates {
			if members := candidates[i].Members; !isMarked[i] && n.isSeeded(members) {
				n.mark(members)
				isMarked[i] = true
				more = true
			}
		}
	}
}

// mark adds some clients to the customers of seeded candidates.
func (n *network) mark(members []int32) {
	for _, c := range members {
		if !n.seeded.has[c] {
			n.seeded.has[c] = true
			n.seeded.add(n.clients[c].Sources, 0)
		}
	}
}

// reference returns the customers and known bots that some clients are compared with: all but those in
// other seeded candidates.
func (n *network) reference(members []int32) census {
	rest := n.census
	if n.seeded.has == nil {
		return rest
	}
	rest.Customers -= n.seeded.Customers
	for x := range rest.Seeds {
		rest.Seeds[x] -= n.seeded.Seeds[x]
	}
	for _, c := range members {
		if n.seeded.has[c] {
			rest.add(n.clients[c].Sources, 0)
		}
	}
	return rest
}
