package traffic

import (
	"math/rand/v2"
	"slices"
)

// drawing collects the calls of a network while it is drawn.
type drawing struct {
	c   Config
	rng *rand.Rand
	hostRange
	calls   []Call   // those of the other family may come first
	popular zipf     // of the external servers
	busy    []uint32 // subscribers, each as often as it calls
}

func newDrawing(c Config, first uint32, rng *rand.Rand, calls []Call) *drawing {
	d := &drawing{c: c, rng: rng, calls: slices.Grow(calls, c.links)}
	d.hostRange = hostRange{first, uint32(c.internal * float64(c.Hosts)), uint32(c.Hosts)}
	servers := max(1, int(c.servers*float64(d.hosts-d.subscribers)))
	d.popular = newZipf(servers, c.serverZipf)
	return d
}

// background draws everything but the botnet.
func (d *drawing) background() {
	forward := float64(d.c.links) / (1 + d.c.reply)
	d.clients()
	d.inbound(int(d.c.inbound * forward))
	for range int(d.c.transit * forward) {
		d.call(d.external(), d.server(), Transit, d.c.reply)
	}
	d.scans()
	d.swarms()
	d.reachAll()
}

// call adds a call unless a host would call itself.
func (d *drawing) call(client, server uint32, k Kind, reply float64) {
	if client != server {
		d.calls = append(d.calls, Call{client, server, k, d.rng.Float64() < reply})
	}
}

func (d *drawing) subscriber() uint32 { return d.first + d.rng.Uint32N(d.subscribers) }
func (d *drawing) external() uint32 {
	return d.first + d.subscribers + d.rng.Uint32N(d.hosts-d.subscribers)
}
func (d *drawing) server() uint32 {
	return d.first + d.subscribers + uint32(d.popular.draw(d.rng))
}

// clients lets every subscriber call servers by popularity, and others.
func (d *drawing) clients() {
	for s := d.first; s < d.first+d.subscribers; s++ {
		for range d.c.activity.draw(d.rng, d.c.Hosts) {
			d.busy = append(d.busy, s)
			if d.rng.Float64() < d.c.longTail {
				d.call(s, d.external(), Tail, d.c.reply)
			} else {
				d.call(s, d.server(), Web, d.c.reply)
			}
		}
	}
}

// inbound lets externals call the subscribers that run servers.
func (d *drawing) inbound(n int) {
	servers := sample(max(1, int(d.c.internalServers*float64(d.subscribers))), d.subscriber)
	popular := newZipf(len(servers), d.c.internalZipf)
	for range n {
		d.call(d.external(), servers[popular.draw(d.rng)], Inbound, d.c.reply)
	}
}

// scans lets a few externals probe subscribers one after the other.
func (d *drawing) scans() {
	for _, s := range sample(d.c.scanners, d.external) {
		for range d.c.scan.draw(d.rng, d.c.Hosts) {
			d.call(s, d.subscriber(), Scan, d.c.scanReply)
		}
	}
}

// swarms lets the subscribers that share files meet other members.
func (d *drawing) swarms() {
	if d.c.p2p == 0 || d.c.swarms == 0 || d.c.maxSwarms == 0 {
		return
	}
	pools := make([][]uint32, d.c.swarms)
	for i := range pools {
		pools[i] = sample(d.c.swarm.draw(d.rng, d.c.Hosts/4), d.member)
	}
	for _, s := range sample(int(d.c.p2p*float64(d.subscribers)), d.subscriber) {
		joined := 1 + d.rng.IntN(d.c.maxSwarms)
		contacts := d.c.swarmContacts.draw(d.rng, d.c.Hosts)
		for range joined {
			d.join(s, pools[d.rng.IntN(len(pools))], (contacts+joined-1)/joined)
		}
	}
}

func (d *drawing) member() uint32 {
	if d.rng.Float64() < d.c.swarmInternal {
		return d.subscriber()
	}
	return d.external()
}

// join lets a sharer and up to n members of a pool call each other.
func (d *drawing) join(s uint32, pool []uint32, n int) {
	for i := range min(n, len(pool)) { // a shuffle's first n steps choose n members
		j := i + d.rng.IntN(len(pool)-i)
		pool[i], pool[j] = pool[j], pool[i]
		if d.rng.Float64() < d.c.swarmIncoming {
			d.call(pool[i], s, Share, d.c.reply)
		} else {
			d.call(s, pool[i], Share, d.c.reply)
		}
	}
}

// reachAll gives each external that nobody called yet one subscriber that
// does, the busier the likelier; subscribers always call someone.
func (d *drawing) reachAll() {
	seen := make([]bool, d.c.Hosts)
	for _, c := range d.calls {
		if c.Client >= d.first {
			seen[c.Client-d.first], seen[c.Server-d.first] = true, true
		}
	}
	for v := d.subscribers; v < d.hosts; v++ {
		if !seen[v] {
			d.call(d.busy[d.rng.IntN(len(d.busy))], d.first+v, Tail, d.c.reply)
		}
	}
}
