// Package p2p finds the groups that links alone show, whatever they are for: overlays, and hosts
// around known bots. Package group has the algorithm.
package p2p

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
)

// Search implements [finding.Search]. It makes the result that the other searches add to.
type Search struct{}

// Kinds implements [finding.Search].
func (Search) Kinds() []finding.Kind {
	overlay := Kind(group.Overlay, "a P2P group, whose hosts have more links to each other than expected by chance")
	overlay.More = "Both peer-to-peer botnets and file-sharing swarms form such groups."
	seeded := Kind(group.Seeded, "hosts with more links to feed matches and to each other than expected by chance")
	seeded.Title = "Group around feed matches"
	return []finding.Kind{overlay, seeded}
}

// Kind returns a kind whose hosts are linked with each other more than chance explains: little
// data between them, or servers that they share, then mean something.
func Kind(name, is string) finding.Kind {
	return finding.Kind{
		Name: name, Is: is, Others: finding.Bot, Says: says, Signs: indicators, Evidence: evidence,
		Title: "Peer-to-peer botnet", Advice: "Rule out a benign peer-to-peer program.",
		BotDoes: botDoes, Watches: watches, Convicts: convicts,
		Report: finding.BotnetReport("p2p", "member of a peer-to-peer group"),
	}
}

// Find implements [finding.Search]. Scanners and their targets are so densely linked that they
// hide every overlay, so it searches without probes. Web visits only count as traffic of their hosts,
// and join none: they are most of the links, and the collector passes an uneven sample of them.
func (Search) Find(w *finding.Window, found *finding.Result) (err error) {
	v := w.View
	if w.Probing != nil {
		v = v.ForSearch(w.Probing, w.IsWebPeer)
	}
	share, err := w.ListedShare()
	if err != nil {
		return err
	}
	found.Result, err = group.Together(group.Input{View: v, Seeds: w.Seeds, SeedShare: share}, w.Ring)
	return err
}
