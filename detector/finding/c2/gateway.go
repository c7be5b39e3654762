package c2

import "github.com/flowhound/flowhound/detector/finding"

// The bots of a proxy network use their gateway at random and with content, as visitors use a web site. But they
// upload. So do backups and cameras, whose cloud may have taken over a listed address. The origin of the data tells
// them apart: a proxy has fetched it from many other servers, and a camera has made it.

const (
	// fetchedBytes is the most that a proxy fetches from each server of its line, on average: about ten pages.
	fetchedBytes = 400_000
	// fetchedSamples is what sampling adds to that, in bytes of sampled packets. It hides most servers, and shows
	// the rest by a packet or two.
	fetchedSamples = 2 * 1500
	// strangersOneIn bounds the clients of a gateway that do not relay. An address with more is shared.
	strangersOneIn = 3
)

// mostRelay reports whether a socket is used as a gateway is.
func (u usage) mostRelay() bool { return strangersOneIn*(u.Clients-u.Relays) <= u.Clients }

// relays reports whether the client is proven to upload, and does so as a proxy does.
func (c connection) relays(w *finding.Window) bool {
	return c.Uploads() == finding.AnswerYes && c.mayRelay(w)
}

// mayRelay is relays for as little as one sampled packet. It counts for the server, and not against the client.
func (c connection) mayRelay(w *finding.Window) bool {
	switch {
	case c.LeansToUpload() != finding.AnswerYes:
		return false
	case c.precedesListing(w): // the address may have had another owner then
		return false
	case c.outlastsWindow(w) && c.wasConvicted(w): // its bytes go on adding up, while the servers expire
		return true
	}
	return c.Volume().AtMost(c.mostFetched(w)) == finding.AnswerYes
}

// mostFetched returns how many bytes a proxy on the client's line may have fetched from its other servers.
func (c connection) mostFetched(w *finding.Window) uint64 {
	otherPeers := uint64(w.Peers(c.client) - 1)
	servers := otherPeers + uint64(w.Activity.Counts(c.client).Folded)
	return servers * (fetchedBytes + fetchedSamples*c.Rate().AtLeast())
}

// outlastsWindow reports whether the link may have begun before the window.
func (c connection) outlastsWindow(w *finding.Window) bool { return c.First() == w.Activity.Oldest() }

// wasConvicted reports whether the server convicted the client in the last epoch.
func (c connection) wasConvicted(w *finding.Window) bool {
	client, server := w.View.Host(c.client), w.View.Host(c.Peer())
	return w.Verdicts.C2Clients[finding.Conviction{Host: client.Pseudonym, Listed: server.Pseudonym}]
}
