package api

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxFind is how many pseudonyms one question has: it must stay below 1 MiB.
const maxFind = 60_000

// knownBots returns the known bots that are in the graph of any member.
func knownBots(e *epoch.Epoch) map[flow.Pseudonym]bool {
	bots := make(map[flow.Pseudonym]bool, len(e.Bots))
	for _, h := range e.Bots {
		bots[h.Pseudonym] = true
	}
	return bots
}

// findHosts returns a set that has those of some hosts that are in the graph of any member. Their shards may
// be unknown. Of a member that does not answer, only the known bots of the epoch are found.
func (a *API) findHosts(ctx context.Context, e *epoch.Epoch, hosts []flow.Host) map[flow.Pseudonym]bool {
	found := knownBots(e)
	var wanted []flow.Pseudonym
	for _, h := range hosts {
		if !found[h.Pseudonym] {
			wanted = append(wanted, h.Pseudonym)
		}
	}
	theirs, _ := askAll(otherMembers(e), func(m wire.Member) ([]flow.Pseudonym, error) { return a.askToFind(ctx, m, wanted) })
	for _, p := range slices.Concat(append(theirs, findHere(e, wanted))...) {
		found[p] = true
	}
	return found
}

// findHere returns those of some hosts that this member has.
func findHere(e *epoch.Epoch, wanted []flow.Pseudonym) (found []flow.Pseudonym) {
	for _, x := range e.View.FindPseudonyms(wanted) {
		found = append(found, e.View.Host(x).Pseudonym)
	}
	return found
}

// askToFind returns those of some hosts that another member has.
func (a *API) askToFind(ctx context.Context, m wire.Member, wanted []flow.Pseudonym) (found []flow.Pseudonym, err error) {
	for some := range slices.Chunk(wanted, maxFind) {
		names := joinNames(some)
		answer, err := a.ask(ctx, m, int64(len(names)), askFind+"%s", names)
		if err != nil {
			return nil, err
		}
		has, err := splitNames(answer)
		if err != nil {
			return nil, err
		}
		found = append(found, has...)
	}
	return found, nil
}

// answerFind tells another member which of some hosts this one has.
func (a *API) answerFind(names []byte, w io.Writer) error {
	wanted, err := splitNames(names)
	if err != nil {
		return err
	}
	e, _ := a.detector.Epoch()
	if e == nil {
		return errNoEpoch
	}
	_, err = w.Write(joinNames(findHere(e, wanted)))
	return err
}

func joinNames(names []flow.Pseudonym) (b []byte) {
	for _, p := range names {
		b = append(b, p[:]...)
	}
	return b
}

// splitNames reads what joinNames wrote.
func splitNames(b []byte) (names []flow.Pseudonym, err error) {
	if len(b)%pseudonymSize != 0 {
		return nil, fmt.Errorf("pseudonyms: %d bytes, want a multiple of %d", len(b), pseudonymSize)
	}
	for p := range slices.Chunk(b, pseudonymSize) {
		names = append(names, flow.Pseudonym(p))
	}
	return names, nil
}
