package lists

import (
	"cmp"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/compare"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// One unsampled subscriber can make millions of flow records. These bounds keep a comparison at minutes.
const (
	singleSubscribers = 20      // of each kind, at most
	singleRecords     = 100_000 // from which an export gets no further subscriber
	floodRecords      = 500_000 // from which an export gets no faster flood
)

// generatedNetwork returns a network without subscribers, whose feed lists the C2 servers.
func generatedNetwork(name string) compare.Network {
	return compare.Network{Name: name, Customers: []netip.Prefix{subscriber.Network}, C2: c2Feed(), Truth: truth.New()}
}

// nameSubscribers labels the subscribers of a kind, and numbers them if there are several.
func nameSubscribers(t *truth.Truth, k subscriber.Kind, name string, group []netip.Addr) {
	for i, address := range group {
		label := truth.Label{Class: labelOf(k).Class, Name: name}
		if len(group) > 1 {
			label.Name = fmt.Sprintf("%s #%d", name, i+1)
		}
		t.Set(address, label)
	}
}

// forwarded returns the traffic of some sets of perfect records. Each set has a router of its own, so that its
// sampled packets do not depend on the other sets.
func forwarded(n compare.Network, sets ...[]flow.Record) func(subscriber.View, func(*flow.Record)) {
	return func(v subscriber.View, emit func(*flow.Record)) {
		for _, records := range sets {
			router := subscriber.NewRouter(v, uint64(len(records)), emit)
			for i := range records {
				router.Forward(&records[i], n.IsCustomer(records[i].Src.NetIP()))
			}
		}
	}
}

// situationNetworks returns one network with all situations, as [Generate] makes it.
func situationNetworks() ([]compare.Network, error) {
	n := generatedNetwork("situations")
	population := Small(subscriber.Situations, 1)
	perfect := newPerfect(n.Name, n.Customers...)
	var sets [][]flow.Record
	for _, k := range population.withHouseholds() {
		perfect.addSituation(k, population)
		sets = append(sets, perfect.records)
		perfect.records = nil
	}
	for _, c := range perfect.casts {
		nameSubscribers(n.Truth, c.Kind, c.Name, c.subscribers)
	}
	n.Traffic = forwarded(n, sets...)
	return []compare.Network{n}, nil
}

// singleNetworks returns a network for each kind of single bot and of look-alike, as in [MeasureGenerated].
func singleNetworks() (all []compare.Network, _ error) {
	for _, k := range slices.Concat(subscriber.Bots, subscriber.Benign) {
		all = append(all, singleNetwork(k))
	}
	return all, nil
}

func singleNetwork(k subscriber.Kind) compare.Network {
	n := generatedNetwork("singles/" + k.Name)
	group := addresses(0, singleSubscribers)
	nameSubscribers(n.Truth, k, k.Name, group)
	n.Traffic = func(v subscriber.View, emit func(*flow.Record)) {
		until := end
		if v.Sampling == 1 { // an hour shows more packets than a sampled day
			until = begin.Add(cmp.Or(k.Lasts, time.Hour))
		}
		router, records := countingRouter(v, emit)
		for i, address := range group {
			if *records >= singleRecords {
				return
			}
			k.Play(router, address, begin, until, uint64(i))
		}
	}
	return n
}

// floodNetworks returns a network for each kind of flood, with an attack at each rate of [LeastFlood].
func floodNetworks() (all []compare.Network, _ error) {
	for _, f := range subscriber.Floods {
		all = append(all, floodNetwork(f))
	}
	return all, nil
}

func floodNetwork(f subscriber.Flood) compare.Network {
	n := generatedNetwork("floods/" + f.Name)
	var attacks []cast
	for i, rate := range floodRates {
		k := f.At(float64(rate))
		bots := addresses(households+i*k.Subscribers(), k.Subscribers())
		nameSubscribers(n.Truth, k, fmt.Sprintf("at %d/s", rate), bots)
		attacks = append(attacks, cast{k, bots})
	}
	n.Traffic = func(v subscriber.View, emit func(*flow.Record)) {
		until := begin.Add(subscriber.Span)
		subscriber.Idle.ActTogether(subscriber.NewRouter(v, 1, emit), addresses(0, households), begin, until, 1)
		router, records := countingRouter(v, emit)
		for i, attack := range attacks {
			if *records >= floodRecords {
				return
			}
			attack.ActTogether(router, attack.subscribers, begin, until, uint64(floodRates[i]))
		}
	}
	return n
}

// countingRouter returns a router, and the number of records that it has emitted so far.
func countingRouter(v subscriber.View, emit func(*flow.Record)) (router *subscriber.Router, records *int) {
	records = new(int)
	router = subscriber.NewRouter(v, 1, func(r *flow.Record) {
		*records++
		emit(r)
	})
	return router, records
}
