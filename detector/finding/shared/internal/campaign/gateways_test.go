package campaign

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/group"
)

// relay lets each of some bots upload to some of as many new gateways on the web's port, and returns these.
func (w *world) relay(bots []int32, gateways, each int) []int32 {
	fleet := w.infect(bots, gateways, each, 0)
	for _, server := range fleet {
		w.servers[server] = Server{Use: group.UseUploads, MayBeGateway: true, Port: 443}
	}
	return fleet
}

// scrape lets some proxies download from a new site, and returns it.
func (w *world) scrape(proxies []int32) int32 {
	site := w.visit(proxies)
	w.servers[site] = Server{Use: group.UseDownloads, MayBeScraped: true}
	return site
}

func TestGateways(t *testing.T) {
	each(t, "each has too few known bots", func(t *testing.T, w *world) {
		var fleet, known []int32
		for bots := range slices.Chunk(w.draw(120), 20) {
			fleet = append(fleet, w.relay(bots, 1, 1)...)
			known = append(known, bots[:3]...)
		}
		cameras := w.draw(2)
		w.relay(cameras, 1, 1)
		wantServers(t, w.graph().Find([]Source{source(known, cameras[:1])}), fleet)
	})
	each(t, "those with known bots split no fleet", func(t *testing.T, w *world) {
		var fleet, known []int32
		bots := w.draw(120)
		for own := range slices.Chunk(bots, 4) {
			fleet = append(fleet, w.relay(own, 1, 1)...)
			if len(known) < 16 {
				known = append(known, own[:2]...)
			}
		}
		director := w.infect(bots, 1, 1, 0)
		wantServers(t, w.graph().Find([]Source{source(known)}), slices.Concat(fleet, director))
	})
	each(t, "each has too few clients", func(t *testing.T, w *world) {
		bots := w.draw(100)
		director := w.infect(bots, 1, 1, 0)
		fleet := w.relay(bots, 600, 30)
		w.relay(append(w.draw(3), bots[50]), 1, 1) // a backup
		w.relay(append(w.draw(20), bots[60:64]...), 1, 1)
		wantServers(t, w.graph().Find([]Source{source(bots[:20])}), slices.Concat(director, fleet))
	})
	each(t, "only a scraped site has all their clients", func(t *testing.T, w *world) {
		proxies := w.draw(70)
		w.scrape(proxies)
		fleet := w.relay(proxies[:60], 300, 6)
		app := slices.Concat(w.relay(proxies[59:64], 1, 1), w.relay(proxies[64:], 2, 2))
		found := w.graph().Find([]Source{source(proxies[:12])})
		isFleet := func(c Campaign) bool { return common(c.Servers, fleet) >= 50 && common(c.Servers, app) == 0 }
		if !slices.ContainsFunc(found, isFleet) {
			t.Errorf("got %+v, want the gateways that have several clients, and not %v", found, app)
		}
	})
	each(t, "a scraped site hides none", func(t *testing.T, w *world) {
		bots := w.draw(60)
		fleet := w.relay(bots[:50], 1, 1)
		site := w.scrape(bots)
		found := w.graph().Find([]Source{source(bots[40:52])})
		wantServers(t, found, fleet)
		wantClass(t, found, group.BotsOnly, site)
	})
	each(t, "a scraped site leads to them, and to no other network's", func(t *testing.T, w *world) {
		proxies := w.draw(130)
		w.scrape(proxies)
		fleet := w.relay(proxies[:120], 1, 1)
		w.relay(proxies[120:], 1, 1)
		wantServers(t, w.graph().Find([]Source{source(proxies[116:121])}), fleet)
	})
	each(t, "beside a listed one, a scraped site is no news", func(t *testing.T, w *world) {
		bots := w.draw(60)
		w.scrape(bots)
		wantServers(t, w.graph().Find([]Source{{Bots: source(bots[:30]).Bots, IsByServer: true}}))
	})
}

func TestLoaderHidesNoServer(t *testing.T) {
	f := func(name string, bots int, use group.Use) {
		each(t, name, func(t *testing.T, w *world) {
			infected := w.draw(bots)
			c2, loader := w.infect(infected, 1, 1, 0), w.infect(infected[:12], 1, 1, 0)
			w.servers[loader[0]].Use = use
			isOfC2 := func(c Campaign) bool { return !c.IsLead() && slices.Contains(c.Servers, c2[0]) }
			if found := w.graph().Find([]Source{source(infected[:12])}); !slices.ContainsFunc(found, isOfC2) {
				t.Errorf("got %+v, want a campaign with the server %d", found, c2[0])
			}
		})
	}
	f("it is polled all the time", 200, group.UseReturns)
	f("the known bots stay connected", 40, group.UseStays)
}
