package moves

import (
	"cmp"
	"slices"
	"time"
)

const (
	firstBots   = 100
	scanners    = 15 // of the first bots
	miners      = 10 // clean users of the pool
	tenantUsers = 20 // of the next tenant of a C2 server's address

	infectionEvery = day / 5
	infectionLasts = 20 * day // on average
	c2Stay         = 2 * day  // mean time between two moves
	poolStay       = 5 * day
	firstC2Move    = 30 * time.Hour // at the earliest

	scanAt    = 4 * time.Hour
	scanLasts = time.Hour

	poolPort = 3333
)

// bot is an owner whose device is infected for a time.
type bot struct {
	customer
	from, until time.Duration
	server      int // the number of its C2 server
}

// isOn leaves out the minutes of its infection and its cleanup, so the order of their steps does not matter.
func (b *bot) isOn(at time.Duration) bool { return b.from < at && at < b.until }

func whoOf(bots []*bot) string {
	var some []customer
	for _, b := range bots {
		some = append(some, b.customer)
	}
	return who(some)
}

// botnet is the bots and their servers.
type botnet struct {
	*network
	bots      []*bot
	c2Port    int
	c2Moves   []c2Move
	poolMoves []time.Duration
}

// c2Move takes the bots to the next C2 server.
type c2Move struct {
	at    time.Duration
	gap   time.Duration // for so long after a takedown, the new server is not up
	share float64       // of the last server's bots that move; 1 for all
}

func (n *network) addBotnet(sampling int) {
	b := &botnet{network: n, c2Port: n.ownPort(), poolMoves: n.moveTimes(poolStay, 0)}
	b.drawBots()
	b.drawC2Moves()
	b.addPool()
	for _, x := range b.bots {
		b.addInfection(x)
	}
	for i, m := range b.c2Moves {
		b.addC2Move(m, i+1)
	}
	b.addScan(sampling)
}

func (b *botnet) drawBots() {
	for i, owner := range b.owners {
		from := trafficAt + time.Duration(max(0, i+1-firstBots))*infectionEvery
		if from >= end {
			return
		}
		b.bots = append(b.bots, &bot{customer: owner, from: from, until: from + b.exponential(infectionLasts)})
	}
}

func (b *botnet) drawC2Moves() {
	for _, at := range b.moveTimes(c2Stay, firstC2Move) {
		m := c2Move{at: at, share: 1}
		if b.oneIn(4) {
			m.gap = b.between(time.Hour, 5*time.Hour)
		}
		if b.oneIn(4) {
			m.share = .4 + .3*b.rng.Float64()
		}
		b.c2Moves = append(b.c2Moves, m)
	}
}

// addPool must precede addInfection: a bot that is infected in the minute of a move gets the new address.
func (b *botnet) addPool() {
	var clean []customer
	for _, c := range b.someCustomers(customers) {
		isBot := slices.ContainsFunc(b.bots, func(x *bot) bool { return x.customer == c })
		if !isBot && len(clean) < miners {
			clean = append(clean, c)
		}
	}
	b.step(trafficAt, "hold %s %s:%d", who(clean), poolAddress(0), poolPort)
	for i, at := range b.poolMoves {
		b.note(at, "the pool moves to %s", poolAddress(i+1))
		b.step(at, "move %s %s", poolAddress(i), poolAddress(i+1))
	}
}

// addInfection lets a bot mine, and connect to the newest C2 server as soon as that is up.
func (b *botnet) addInfection(x *bot) {
	pool, _ := slices.BinarySearch(b.poolMoves, x.from+time.Minute)
	b.step(x.from, "hold %s %s:%d malware=mirai", x, poolAddress(pool), poolPort)
	connectsAt := x.from
	for i, m := range b.c2Moves {
		if m.at <= x.from {
			x.server = i + 1
			connectsAt = max(x.from, m.at+m.gap)
		}
	}
	b.connect(connectsAt, []*bot{x}, x.server)
	b.step(x.until, "clean %s", x)
}

// connect leaves out the bots that are cleaned by then.
func (b *botnet) connect(at time.Duration, bots []*bot, server int) {
	bots = slices.DeleteFunc(slices.Clone(bots), func(x *bot) bool { return x.until <= at })
	if len(bots) > 0 {
		b.step(at, "hold %s %s:%d malware=mirai", whoOf(bots), c2Address(server), b.c2Port)
	}
}

// addC2Move moves a share of the last server's bots, and all that stayed behind in the move before.
func (b *botnet) addC2Move(m c2Move, to int) {
	for from := max(0, to-2); from < to; from++ {
		clients := b.clientsOf(from, m.at)
		movers := clients
		if isLast := from == to-1; isLast {
			b.rng.Shuffle(len(clients), func(i, j int) { clients[i], clients[j] = clients[j], clients[i] })
			movers = clients[:int(m.share*float64(len(clients)))]
		}
		if len(movers) == 0 {
			continue
		}
		b.note(m.at, "C2: %d of %d bots move from %s to %s, with a gap of %.1f h",
			len(movers), len(clients), c2Address(from), c2Address(to), m.gap.Hours())
		b.moveBots(m, movers, from, to)
		if isLeft := len(movers) == len(clients); isLeft && b.oneIn(5) {
			b.addTenant(m.at+b.between(day, 5*day), from)
		}
	}
}

func (b *botnet) clientsOf(server int, at time.Duration) (clients []*bot) {
	for _, x := range b.bots {
		if x.server == server && x.isOn(at) {
			clients = append(clients, x)
		}
	}
	return clients
}

func (b *botnet) moveBots(m c2Move, movers []*bot, from, to int) {
	slices.SortFunc(movers, func(x, y *bot) int { return cmp.Compare(x.customer, y.customer) })
	for _, x := range movers {
		x.server = to
	}
	if m.gap == 0 {
		b.step(m.at, "move %s %s only=%s", c2Address(from), c2Address(to), whoOf(movers))
		return
	}
	b.step(m.at, "stop %s server=%s", whoOf(movers), c2Address(from))
	b.connect(m.at+m.gap, movers, to)
}

// addTenant gives the address and port of a former C2 server to a benign service.
func (b *botnet) addTenant(at time.Duration, server int) {
	b.note(at, "%s gets a new tenant", c2Address(server))
	b.step(at, "hold %s %s:%d", who(b.someCustomers(tenantUsers)), c2Address(server), b.c2Port)
}

// addScan lets some bots scan Telnet once. Its rate follows the sampling, so that the router always exports
// about 180 probes of each.
func (b *botnet) addScan(sampling int) {
	lasting := slices.DeleteFunc(slices.Clone(b.bots[:firstBots]), func(x *bot) bool { return !x.isOn(scanAt) })
	b.step(scanAt, "scan %s rate=%d/h for=%s malware=mirai", whoOf(lasting[:scanners]), 180*sampling, scanLasts)
}
