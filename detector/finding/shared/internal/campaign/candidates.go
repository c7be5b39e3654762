package campaign

import "slices"

// mostStarts bounds the sets that are grown for one campaign, and mostGuesses the guesses in each.
const mostStarts, mostGuesses = 12, 32

// grown returns the campaigns that the best starts grow into.
func (f *finder) grown(starts []int32) (candidates []Campaign) {
	tried := 0
	for _, start := range starts {
		if tried == mostStarts {
			break
		}
		hasStart := func(c Campaign) bool { return !c.IsLead() && slices.Contains(c.Servers, start) }
		isKnown := slices.ContainsFunc(candidates, hasStart)
		f.reset()
		f.add(start)
		candidates = f.appendTested(candidates)
		if !isKnown {
			candidates = append(candidates, f.grow()...)
			tried++
		}
	}
	return candidates
}

// grow returns the campaigns that the set grows into. It adds guesses, and each time their number has
// doubled, it tests what holds together.
func (f *finder) grow() (candidates []Campaign) {
	for guesses := 0; guesses <= mostGuesses; guesses++ {
		if hasDoubled := guesses&(guesses-1) == 0; hasDoubled {
			settled, isEndless := f.settle()
			candidates = append(candidates, settled...)
			hasSeveralServers := func(c Campaign) bool { return !c.IsLead() && len(c.Servers) > 1 }
			if isEndless || slices.ContainsFunc(settled, hasSeveralServers) {
				break
			}
		}
		server, ok := f.guess(f.isUsable, f.isProposed)
		if !ok || f.size() > f.mostClients() {
			break
		}
		f.add(server)
	}
	return candidates
}

// settle returns the campaigns that the set holds together, and leaves the set as it is. It is endless if
// more than [MostServers] belong with it.
func (f *finder) settle() (candidates []Campaign, isEndless bool) {
	defer f.become(slices.Clone(f.servers))
	// A web site that the bots visit may be loosely tied to them, so the set is tested before it takes in more.
	for _, leastShare := range []float64{tight, (tight + loose) / 2, loose} {
		before := len(f.servers)
		if !f.fill(leastShare, f.isUsable) {
			return candidates, true
		}
		if leastShare > loose && len(f.servers) > before {
			candidates = f.appendPeeled(candidates, leastShare)
		}
	}
	f.peel(loose)
	if f.bots < LeastBots {
		return candidates, false
	}
	// A botnet and a vendor's cloud can grow together, for each holds itself. So each part grows anew.
	const mostParts = 4
	parts := f.parts()
	for _, part := range parts[:min(len(parts), mostParts)] {
		for _, leastShare := range []float64{tight, loose} {
			f.become(part)
			if f.fill(leastShare, f.isUsable) {
				candidates = f.appendPeeled(candidates, leastShare)
			}
		}
	}
	return candidates, false
}

// appendPeeled is [finder.appendTested] for the servers of the set that belong with the others.
func (f *finder) appendPeeled(candidates []Campaign, leastShare float64) []Campaign {
	defer f.become(slices.Clone(f.servers))
	f.peel(leastShare)
	return f.appendTested(candidates)
}

// appendTested appends the set to some candidates, if it is a campaign or a lead. It leaves the set as it is.
func (f *finder) appendTested(candidates []Campaign) []Campaign {
	if f.bots < LeastBots {
		return candidates
	}
	defer f.become(slices.Clone(f.servers))
	largest := 0
	for _, server := range f.servers {
		largest = max(largest, f.clients(server))
	}
	ports, ok := f.replacePorts()
	if !ok {
		return candidates
	}
	c, ok := f.test(largest)
	if !ok {
		return candidates
	}
	c.Ports = ports
	return append(candidates, c)
}
