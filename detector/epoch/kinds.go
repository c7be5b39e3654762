package epoch

import "github.com/flowhound/flowhound/detector/group"

// searches look for groups, in this order: addLinked makes the result, the others add to it.
//
// To add a kind of group:
//
//  1. Give it a line in signs.Kinds, which names it on all pages, and say there what clears it.
//     A Role is for kinds with a clock only. "make generate" writes it into docs/words.md;
//     docs/manual/cases.md has a table of kinds, too.
//  2. Write its search in a file of its own, as addClocks is, and hand the groups to
//     [group.Result.With]: Members and Pairs sorted, Gain above 0. One that is mostly the same
//     hosts as a group of an earlier search is left out.
//  3. Say why it is a group in evidence.go, what its hosts do in signs/words.go, and what speaks
//     for a botnet in signs/signs.go. describe (facts.go) carries numbers from a group to these two.
//
// A search reads only what is frozen, or detectors of one log would differ. The view has the layer
// of each link ([graph.Peer.Layer]: names, time, web, mail and the like), but not its port:
// [graph.View.Link] has that as it is now, which is good for evidence only. A search by ports
// needs them frozen beside the view, as [graph.Graph.FreezeChains] does with clocks.
//
// A member of a ring has the links of its own hosts only, and tells the others by round.Gather.
// All must go through the same rounds: a new one takes a new ring.Release.
var searches = []func(*Epoch) error{(*Epoch).addLinked, (*Epoch).addClocks, (*Epoch).addLeague}

// addLinked adds the groups that links alone show, whatever they are for: overlay and seeded.
func (e *Epoch) addLinked() (err error) {
	e.Result, err = group.Together(group.Input{View: e.withoutProbes(), Seeds: e.Seeds}, &e.ring)
	return err
}
