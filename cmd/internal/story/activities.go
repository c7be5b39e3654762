package story

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/testbench/subscriber"
)

func (w *world) browse(c *call) error {
	rate := option(c, "rate", 30.0/3600, parseRate)
	return w.act(c, subscriber.Browse(rate), stretch)
}

func (w *world) scan(c *call) error {
	port := option(c, "port", 23, parseCount)
	rate := option(c, "rate", 10, parseRate)
	return w.act(c, subscriber.Scan(port, rate), stretch)
}

func (w *world) gossip(c *call) error {
	port := option(c, "port", 16464, parseCount)
	peers := option(c, "peers", 200, parseCount)
	rate := option(c, "rate", 5.0/60, parseRate)
	return w.act(c, subscriber.Gossip(port, int(peers), rate), stretch)
}

// playKind lets lines act as one of the testbench's situations. A daily one draws new rates each day.
func (w *world) playKind(c *call) error {
	name := c.text("kind", "")
	kind, isKnown := subscriber.Named(name)
	if !isKnown {
		return fmt.Errorf("kind=%q: want a name of testbench/subscriber/situations.go", name)
	}
	if kind.Daily {
		return w.act(c, kind, day)
	}
	return w.act(c, kind, subscriber.Span)
}

// act lets the lines of a call behave in one way.
func (w *world) act(c *call, kind subscriber.Kind, stretch time.Duration) error {
	model := activity{stretch: stretch, kind: func(*activity) subscriber.Kind { return kind }}
	if err := w.readActivity(c, &model); err != nil {
		return err
	}
	words, err := c.rest("WHO")
	if err != nil {
		return err
	}
	lines, err := w.network.find(words[0])
	for _, l := range lines {
		a := model
		a.line = l
		w.traffic.add(&a)
	}
	return err
}

// thisMinute returns the time at which activities begin and end. A command that waits for the log takes some milliseconds.
func thisMinute() time.Time { return time.Now().Truncate(time.Minute) }

// readActivity takes the options that all activities have.
func (w *world) readActivity(c *call, a *activity) (err error) {
	a.verb = c.verb
	a.malware = c.text("malware", "")
	a.from = thisMinute()
	if length := option(c, "for", 0, parseMinutes); length > 0 {
		a.until = a.from.Add(length)
	}
	a.router, err = w.traffic.via(option(c, "via", netip.Addr{}, netip.ParseAddr))
	return err
}

func (w *world) connect(c *call) error {
	every := option(c, "every", time.Minute, parseDuration)
	model := activity{stretch: max(stretch, every.Truncate(time.Minute))}
	model.server.UDP = c.flag("udp")
	model.server.Dead = c.flag("dead")
	model.kind = func(a *activity) subscriber.Kind { return subscriber.Connect(a.server, every) }
	return w.useServers(c, model)
}

func (w *world) hold(c *call) error {
	every := option(c, "every", time.Minute, parseDuration)
	isOpen := c.flag("open")
	return w.useServers(c, activity{stretch: stretch, kind: func(a *activity) subscriber.Kind {
		return subscriber.Hold(a.server, every, isOpen || a.generated.After(a.from))
	}})
}

func (w *world) fetchPages(c *call) error {
	rate := option(c, "rate", 1.0/60, parseRate)
	return w.useServers(c, activity{stretch: stretch, kind: func(a *activity) subscriber.Kind {
		return subscriber.Fetch([]netip.AddrPort{a.server.AddrPort}, rate)
	}})
}

func (w *world) relay(c *call) error {
	rate := option(c, "rate", 1.0/60, parseRate)
	return w.useServers(c, activity{stretch: stretch, kind: func(a *activity) subscriber.Kind {
		return subscriber.Relay(a.server.AddrPort, subscriber.Tunnel, rate)
	}})
}

// useServers lets the lines of a call use its servers: all of them, or in turn one each.
func (w *world) useServers(c *call, model activity) error {
	if err := w.readActivity(c, &model); err != nil {
		return err
	}
	isOneEach := c.flag("one-each")
	words, err := c.rest("WHO", "ADDRESS:PORT")
	if err != nil {
		return err
	}
	lines, errLines := w.network.find(words[0])
	servers, errServers := parseServers(words[1])
	if err := cmp.Or(errLines, errServers); err != nil {
		return err
	}
	for i, l := range lines {
		for j, server := range servers {
			isOthers := isOneEach && j != i%len(servers)
			if isOthers || server.Addr() == l.address {
				continue
			}
			a := model
			a.line = l
			a.server.AddrPort = server
			w.traffic.add(&a)
		}
	}
	return nil
}

func parseServers(list string) (servers []netip.AddrPort, err error) {
	items, err := expand(list)
	for _, item := range items {
		server, err := netip.ParseAddrPort(item)
		if err != nil {
			return nil, fmt.Errorf("server %q: want ADDRESS:PORT", item)
		}
		servers = append(servers, server)
	}
	return servers, err
}

// move gives a server a new address. Its clients follow at once: all, or the chosen ones.
func (w *world) move(c *call) error {
	only := option(c, "only", nil, w.network.find)
	words, err := c.rest("OLD", "NEW")
	if err != nil {
		return err
	}
	from, errFrom := netip.ParseAddr(words[0])
	to, errTo := netip.ParseAddr(words[1])
	if err := cmp.Or(errFrom, errTo); err != nil {
		return err
	}
	now := thisMinute()
	ended := w.traffic.end(now, func(a *activity) bool {
		return a.server.Addr() == from && (only == nil || slices.Contains(only, a.line))
	})
	if len(ended) == 0 {
		return fmt.Errorf("nobody uses %s", from)
	}
	for _, a := range ended {
		a.server.AddrPort = netip.AddrPortFrom(to, a.server.Port())
		a.from = now
		w.traffic.add(&a)
	}
	return nil
}

// stop ends what some lines do: all of it, or the activities of one verb or with one server.
func (w *world) stop(c *call) error {
	verb := c.text("only", "")
	server := option(c, "server", netip.Addr{}, netip.ParseAddr)
	return w.endActivities(c, func(a *activity) bool {
		hasVerb := verb == "" || a.verb == verb
		hasServer := !server.IsValid() || a.server.Addr() == server
		return hasVerb && hasServer
	})
}

// clean ends what their malware does.
func (w *world) clean(c *call) error {
	return w.endActivities(c, func(a *activity) bool { return a.malware != "" })
}

func (w *world) endActivities(c *call, isChosen func(*activity) bool) error {
	words, err := c.rest("WHO")
	if err != nil {
		return err
	}
	lines, err := w.network.find(words[0])
	if err != nil {
		return err
	}
	ended := w.traffic.end(thisMinute(), func(a *activity) bool { return isChosen(a) && slices.Contains(lines, a.line) })
	if len(ended) == 0 {
		return errors.New("they do nothing of that kind")
	}
	return nil
}
