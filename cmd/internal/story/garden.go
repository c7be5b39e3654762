package story

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// blocking is which traffic of a walled line is dropped before a router sees it.
type blocking string

const (
	blocksNothing blocking = "nothing"
	blocksC2      blocking = "c2"
	blocksAll     blocking = "all"
)

func parseBlocking(text string) (blocking, error) {
	b := blocking(text)
	if !slices.Contains([]blocking{blocksNothing, blocksC2, blocksAll}, b) {
		return "", fmt.Errorf("%q: want c2, all or nothing", text)
	}
	return b, nil
}

// garden is the ISP's walled garden. It does what the events of its output say.
type garden struct {
	warning time.Duration // 0 in a story without a garden
	blocks  blocking
	page    netip.AddrPort // zero without one

	events   eventFile
	enforced int     // how many of the events
	stays    []*stay // oldest first
}

func (g *garden) exists() bool { return g.warning > 0 }

// stay is the time for which one incident keeps one line in the garden.
type stay struct {
	line        *line
	incident    string
	blocks      blocking
	visits      *activity // to the garden's page, or nil
	from, until time.Time // until is zero while it lasts
}

func (s *stay) has(t time.Time) bool {
	return !t.Before(s.from) && (s.until.IsZero() || t.Before(s.until))
}

// drops reports whether the traffic of an activity ends at the garden's wall.
func (s *stay) drops(a *activity) bool {
	switch s.blocks {
	case blocksAll:
		return a != s.visits
	case blocksC2:
		return a.malware != "" && a.server.IsValid()
	}
	return false
}

func (l *line) isWalled(t time.Time) bool {
	return slices.ContainsFunc(l.stays, func(s *stay) bool { return s.has(t) })
}

// reachesC2 reports whether the garden let a line's bot reach its server at a time.
func (l *line) reachesC2(t time.Time) bool {
	return !slices.ContainsFunc(l.stays, func(s *stay) bool { return s.has(t) && s.blocks != blocksNothing })
}

// pastGarden returns the part of a record that the garden has let through, and whether there is one.
func (r waiting) pastGarden() (waiting, bool) {
	for _, s := range r.of.line.stays {
		if !s.drops(r.of) {
			continue
		}
		beginsInside := s.has(time.UnixMilli(r.StartMS))
		endsInside := s.has(time.UnixMilli(r.EndMS))
		switch {
		case beginsInside && endsInside:
			return r, false
		case beginsInside:
			r.StartMS = s.until.UnixMilli()
		case endsInside:
			r = r.cutAt(s.from.UnixMilli())
		}
	}
	return r, true
}

// addGarden gives flowhound report a garden output from its next start on.
func (w *world) addGarden(c *call) error {
	g := &w.garden
	g.warning = option(c, "warning", 0, parseDuration)
	g.blocks = option(c, "blocks", blocksC2, parseBlocking)
	g.page = option(c, "page", netip.AddrPort{}, netip.ParseAddrPort)
	probation := option(c, "probation", 0, parseDuration)
	kinds := option(c, "kinds", nil, expand)
	if _, err := c.rest(); err != nil {
		return err
	}
	if !g.exists() {
		return errors.New("garden wants warning=")
	}
	cfg := output.Config{Format: "flowhound", File: g.events.path, Kinds: kinds}
	cfg.Garden = &output.Garden{Warning: g.warning, Probation: probation}
	w.appliance.outputs["garden"] = cfg
	return nil
}

// enforceGarden walls and releases the lines for which events have arrived in the minute that ends now.
func (w *world) enforceGarden(now time.Time) error {
	g := &w.garden
	if !g.exists() {
		return nil
	}
	if err := g.events.read(); err != nil {
		return err
	}
	for _, e := range g.events.all[g.enforced:] {
		switch e.Type {
		case notice.Walled:
			if err := w.wall(&e, now); err != nil {
				return err
			}
		case notice.Freed:
			g.release(e.Incident, now)
		default:
			return fmt.Errorf("the garden got the event %s: want walled or released", e.Type)
		}
	}
	g.enforced = len(g.events.all)
	return nil
}

func (w *world) wall(e *event, now time.Time) (err error) {
	g := &w.garden
	l := w.network.lineOf(e)
	if l == nil {
		return fmt.Errorf("the garden cannot wall %s: no such line", e.customer())
	}
	isRepeated := slices.ContainsFunc(l.stays, func(s *stay) bool { return s.incident == e.Incident && s.has(now) })
	if isRepeated {
		return nil
	}
	s := &stay{line: l, incident: e.Incident, blocks: g.blocks, from: now}
	l.stays = append(l.stays, s)
	g.stays = append(g.stays, s)
	if g.page.IsValid() {
		s.visits, err = w.visitPage(l, now)
	}
	return err
}

// visitPage lets a line connect to the garden's page every minute.
func (w *world) visitPage(l *line, now time.Time) (*activity, error) {
	router, err := w.traffic.via(netip.Addr{})
	if err != nil {
		return nil, err
	}
	a := &activity{verb: "garden", line: l, router: router, stretch: stretch, from: now}
	a.server.AddrPort = w.garden.page
	a.kind = func(a *activity) subscriber.Kind { return subscriber.Connect(a.server, time.Minute) }
	w.traffic.add(a)
	return a, nil
}

func (g *garden) release(incident string, now time.Time) {
	for _, s := range g.stays {
		if s.incident != incident || !s.has(now) {
			continue
		}
		s.until = now
		if s.visits != nil {
			s.visits.until = now
		}
	}
}

// walled prints the lines that are in the garden.
func (w *world) walled(c *call) error {
	if _, err := c.rest(); err != nil {
		return err
	}
	var names []string
	for name, l := range w.network.lines {
		if l.isWalled(time.Now()) {
			names = append(names, name)
		}
	}
	w.printf("%s", fold(names))
	return nil
}
