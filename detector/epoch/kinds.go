package epoch

import "github.com/flowhound/flowhound/detector/group"

// searches look for groups, in this order. To add a kind of group, give it a line in signs.Kinds,
// which names and explains it on all pages, and a function here, in a file of its own, that hands
// its groups to [group.Result.With]. Sentences of its own go into signs/words.go.
//
// Port, answers and data of a pair are in [graph.View.Link]. A pair keeps one port, and contacts
// that came after the window ended may have changed it; its layer ([graph.Peer.Layer]) is frozen.
// addLeague shows how members of a ring, who have the links of their own hosts only, make one
// group of them.
var searches = []func(*Epoch) error{(*Epoch).addLinked, (*Epoch).addClocks, (*Epoch).addLeague}

// addLinked adds the groups that links alone show, whatever they are for: overlay and seeded.
func (e *Epoch) addLinked() (err error) {
	e.Result, err = group.Together(group.Input{View: e.View, Seeds: e.Seeds}, &e.ring)
	return err
}
