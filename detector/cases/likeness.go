package cases

import "slices"

// Alike returns the botnets with a family's name that an open case behaves like, of each
// family the newest. What they have in common is little, and harmless programs may have
// it too: it is for a person to compare, and changes nothing of the case.
func (c *Cases) Alike(x *Case) (alike []*Case) {
	if !x.Open() || x.Verdict.Is == Botnet {
		return nil
	}
	for i := range slices.Backward(c.Known) {
		known := &c.Known[i]
		same := func(y *Case) bool { return y.Verdict.Family == known.Verdict.Family }
		if known.Verdict.Family != "" && x.BehavesLike(&known.Group) && !slices.ContainsFunc(alike, same) {
			alike = append(alike, known)
		}
	}
	return alike
}

// BehavesLike reports whether two groups are of one kind, use mainly the same port, and
// have periods that differ by a fifth at most. Without a clock the port has to say it
// all, which those below 1024 cannot: everybody uses them.
func (g *Group) BehavesLike(h *Group) bool {
	port, ok := g.mainPort()
	other, too := h.mainPort()
	return g.Kind == h.Kind && ok && too && port.Number == other.Number && port.Proto == other.Proto &&
		(g.Period > 0 || port.Number >= 1024) &&
		max(g.Period, h.Period) <= 1.2*min(g.Period, h.Period)
}

// mainPort returns the service that more than half of the pairs use, if there is one.
func (g *Group) mainPort() (p Port, ok bool) {
	if len(g.Ports) > 0 {
		p = g.Ports[0]
	}
	return p, 2*p.Links > len(g.Pairs)
}
