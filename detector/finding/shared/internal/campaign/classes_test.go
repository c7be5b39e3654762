package campaign

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/group"
)

func TestClasses(t *testing.T) {
	each(t, "a victim of the known bots hides no C2 server", func(t *testing.T, w *world) {
		infected := w.draw(30)
		c2 := w.infect(infected, 1, 1, 0)
		victim := w.visit(append(w.draw(1), infected[:10]...))
		found := w.graph().Find([]Source{source(infected[:10])})
		wantServers(t, found, c2)
		wantClass(t, found, group.BotsOnly, victim)
	})
	each(t, "nor does what listed them", func(t *testing.T, w *world) {
		infected := w.draw(30)
		c2 := w.infect(infected, 1, 1, 0)
		unnamedSinkhole := w.infect(infected[:10], 1, 1, 0)[0]
		found := w.graph().Find([]Source{{Bots: source(infected[:10]).Bots, IsList: true}})
		wantServers(t, found, c2)
		wantClass(t, found, group.BotsOnly, unnamedSinkhole)
	})
	each(t, "the C2 server of bots that all scan is no victim", func(t *testing.T, w *world) {
		owners := w.draw(200)
		cloud := w.infect(owners, 1, 1, 0)[0]
		c2 := w.infect(owners[:30], 1, 1, 0)
		found := w.graph().Find([]Source{source(owners[:30])})
		wantServers(t, found, c2)
		wantClass(t, found, group.SharedServer, cloud)
	})
	each(t, "a victim alone is no candidate", func(t *testing.T, w *world) {
		known := w.draw(10)
		victim := w.visit(known)
		wantClass(t, w.graph().Find([]Source{source(known)}), group.BotsOnly, victim)
	})
	each(t, "a loader that all bots use once", func(t *testing.T, w *world) {
		infected := w.draw(30)
		c2 := w.infect(infected, 1, 1, 0)
		loader := w.visit(infected)
		found := w.graph().Find([]Source{source(infected[:10])})
		wantServers(t, found, c2)
		wantClass(t, found, group.BotsOnly, loader)
	})
	each(t, "a chat server that no known bot uses", func(t *testing.T, w *world) {
		users := w.draw(35)
		c2 := w.infect(users[:30], 1, 1, 0)
		w.infect(users[14:], 1, 1, 0)
		wantServers(t, w.graph().Find([]Source{source(users[:10])}), c2)
	})
	each(t, "a mining pool brings no clean miner", func(t *testing.T, w *world) {
		miners := w.draw(48)
		c2 := w.infect(miners[:40], 1, 1, 0)
		pool := w.infect(miners, 1, 1, 0)[0]
		found := w.graph().Find([]Source{source(miners[:10])})
		wantServers(t, found, c2)
		wantClass(t, found, group.SharedServer, pool)
	})
}

// All known bots happen to use both servers. Only the port says that the larger one is no pool.
func TestSecondServerOnThePort(t *testing.T) {
	each(t, "it has bots to itself", func(t *testing.T, w *world) {
		infected := w.draw(35)
		first, second := w.infect(infected, 1, 1, 1), w.infect(infected[:23], 1, 1, 1)
		wantServers(t, w.graph().Find([]Source{source(infected[:6])}), slices.Concat(first, second))
	})
}

func TestSinkhole(t *testing.T) {
	sinkhole := func(w *world, clients []int32) int32 {
		server := w.infect(clients, 1, 1, 0)[0]
		w.servers[server].IsSinkhole = true
		return server
	}
	each(t, "it leads to its quiet bots", func(t *testing.T, w *world) {
		infected := w.draw(42)
		server := sinkhole(w, infected)
		found := w.graph().Find([]Source{source(infected[:30])})
		wantServers(t, found, []int32{server})
		wantClass(t, found, group.Sinkhole, server)
	})
	each(t, "without any it is no news", func(t *testing.T, w *world) {
		infected := w.draw(30)
		sinkhole(w, infected)
		wantServers(t, w.graph().Find([]Source{source(infected)}))
	})
	each(t, "a destination with many other users is shared", func(t *testing.T, w *world) {
		users := w.draw(300)
		server := sinkhole(w, users)
		c2 := w.infect(users[:40], 1, 1, 0)
		found := w.graph().Find([]Source{source(users[:10])})
		wantServers(t, found, c2)
		wantClass(t, found, group.SharedServer, server)
	})
	each(t, "it hides no C2 server", func(t *testing.T, w *world) {
		infected := w.draw(65)
		server := sinkhole(w, infected[:20])
		c2 := w.infect(infected[5:], 1, 1, 0)[0]
		found := w.graph().Find([]Source{source(infected[5:20])})
		wantServers(t, found, []int32{server, c2})
		wantClass(t, found, group.Candidate, c2)
		if got := found[0].Size; got != len(infected) {
			t.Errorf("got %d clients, want those of both servers", got)
		}
	})
}

// Another program on the port of one C2 server is no part of its campaign.
func TestPortOfOneServer(t *testing.T) {
	each(t, "a small service", func(t *testing.T, w *world) {
		clients := w.draw(63)
		c2 := w.infect(clients[:60], 1, 1, 1)
		w.infect(clients[60:], 1, 1, 1)
		wantServers(t, w.graph().Find([]Source{source(clients[:8])}), c2)
	})
}

func TestLeads(t *testing.T) {
	each(t, "three known bots of a large botnet", func(t *testing.T, w *world) {
		infected := w.draw(100)
		c2 := w.infect(infected, 1, 1, 0)
		found := w.graph().Find([]Source{source(infected[:3])})
		if len(found) != 1 || !found[0].IsLead() || !slices.Equal(found[0].Servers, c2) {
			t.Errorf("got %+v, want a lead to %v", found, c2)
		}
	})
	each(t, "only the best", func(t *testing.T, w *world) {
		var sources []Source
		for infected := range slices.Chunk(w.draw(6*40), 40) {
			w.infect(infected, 1, 1, 0)
			sources = append(sources, source(infected[:3]))
		}
		if got := len(w.graph().Find(sources)); got != mostLeads {
			t.Errorf("got %d leads, want %d", got, mostLeads)
		}
	})
}
