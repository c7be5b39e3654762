package finding

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/testbench/botnet"
)

// No overlay passes for service discovery, although a tenth of its requests get no reply.
func TestOverlaysAreNoDiscovery(t *testing.T) {
	for _, family := range botnet.Families {
		for _, bots := range []int{32, 200} {
			t.Run(fmt.Sprint(family, " ", bots), func(t *testing.T) {
				o, err := botnet.Build(family, bots, rand.New(rand.NewPCG(1, 1)))
				if err != nil {
					t.Fatal(err)
				}
				var pairs []Pair
				for i, l := range o.Links {
					pairs = append(pairs, Pair{Caller: l.From, Called: l.To, Service: Service{UDP, 16_464}, Answered: i%10 != 0})
				}
				if isDiscovery(pairs, len(pairs)) {
					t.Error("got service discovery, want an overlay")
				}
			})
		}
	}
}

// Clients and devices are two sides, whoever seems to call, and despite a few links within a side.
func TestTwoSides(t *testing.T) {
	const clients, devices = 10, 30
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 1))
		pairs := []Pair{{Caller: 0, Called: 1}, {Caller: 2, Called: 3}, {Caller: clients, Called: clients + 1}}
		for client := range uint32(clients) {
			for _, device := range rng.Perm(devices)[:10] {
				p := Pair{Caller: client, Called: uint32(clients + device)}
				if rng.IntN(2) == 0 {
					p.Caller, p.Called = p.Called, p.Caller
				}
				pairs = append(pairs, p)
			}
		}
		if !hasTwoSides(pairs, len(pairs)) {
			t.Errorf("seed %d: got no two sides, want them", seed)
		}
	}
}
