package signs

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"
)

// talk returns what is known of n hosts, each of which is linked with the next few, and
// has as many peers outside.
func talk(n, partners, outside int, s Service, flow uint64) (hosts map[uint32]Host, pairs []Pair) {
	hosts = map[uint32]Host{}
	for i := range uint32(n) {
		hosts[i] = Host{Partners: 2 * partners, Talks: 2*partners + outside, Inside: 2 * partners}
		for j := range uint32(partners) {
			pairs = append(pairs, Pair{Caller: i, Called: (i + j + 1) % uint32(n), Service: s, Answered: true, Bytes: 3 * flow, Flows: 3})
		}
	}
	return hosts, pairs
}

// call returns callers that all call the same servers, of which each also has some of its
// own.
func call(callers, servers, own int, s Service) (hosts map[uint32]Host, pairs []Pair) {
	hosts = map[uint32]Host{}
	for i := range uint32(callers) {
		hosts[i] = Host{Partners: servers + own}
		for j := range uint32(servers + own) {
			called := uint32(1000) + j
			if int(j) >= servers {
				called += 1000 * (i + 1)
			}
			hosts[called] = Host{Partners: 1}
			pairs = append(pairs, Pair{Caller: i, Called: called, Service: s, Answered: true, Bytes: 9000, Flows: 3})
		}
	}
	return hosts, pairs
}

func TestJudge(t *testing.T) {
	var rest string
	f := func(facts Facts, hosts map[uint32]Host, pairs []Pair, level Level, says string, signs ...string) {
		t.Helper()
		facts.Hosts = max(facts.Hosts, len(hosts))
		facts.Add(hosts, pairs)
		j := Judge(facts)
		if j.Level != level || j.Says != says {
			t.Errorf("got %s: %q, want %s: %q, for %+v", j.Level, j.Says, level, says, facts)
		}
		rest = ""
		for _, s := range j.Signs {
			rest += fmt.Sprintln(s.For, s.Text)
		}
		for _, want := range signs {
			if !strings.Contains(rest, want) {
				t.Errorf("%s: no sign %q in %q", says, want, rest)
			}
		}
	}
	random, kind := Service{Proto: 17, Port: 23_456}, func(name string, period float64) Facts { return Facts{Group: Group{Kind: name}, Period: period} }
	overlay := kind("overlay", 0)
	h, p := talk(100, 20, 0, random, 900)
	for i := range p {
		p[i].Service.Port += uint16(i % 100)
	}
	f(overlay, h, p, Likely, "100 hosts exchange little data with many peers each: this looks like the control traffic of a botnet",
		"true the hosts exchange little data (2.7 kB per pair), with 40 peers each", "true the hosts talk mostly to each other: 100 %")
	weak := overlay
	weak.Gain = 1.5
	f(weak, h, p, Maybe, "100 hosts exchange little data with many peers each: this may be the control traffic of a botnet", "false may be a coincidence: up to 1 in 4 networks")
	weak.Seeds = 1
	f(weak, h, p, Likely, "100 hosts exchange little data with many peers each: this looks like the control traffic of a botnet")
	weak.Seeds, weak.Gain = 0, 12
	f(weak, h, p, Likely, "100 hosts exchange little data with many peers each: this looks like the control traffic of a botnet")
	shared := overlay
	shared.Bulk, shared.Others = .9, .1
	f(shared, h, p, Harmless, "100 hosts exchange a lot of data with many peers each: this looks like file sharing", "false looks like file sharing: 90 % of the hosts")
	grown := overlay
	grown.Bulk, grown.Others = .3, .1
	f(grown, h, p, Maybe, "100 hosts exchange little data with many peers each: this may be the control traffic of a botnet", "false some hosts share files: 30 %")
	shared.Seeds = 9 // feeds list file sharers, and nodes of the DHT
	f(shared, h, p, Harmless, "100 hosts exchange a lot of data with many peers each: this looks like file sharing")
	shared.Seeds = 10 // a tenth says what all of them are
	f(shared, h, p, Likely, "100 hosts exchange a lot of data with many peers each", "true feed matches in the group: 10 of 100")
	bot := overlay
	bot.Seeds = 1
	f(bot, h, nil, Likely, "100 hosts are densely connected (ports and volumes unknown)")
	h, p = talk(30, 20, 0, Service{Proto: 50}, 900) // tunnels between the offices of a company
	f(overlay, h, p, Harmless, "30 hosts use the same common services on IP protocol 50: this looks like ordinary use")

	h, p = talk(100, 2, 400, random, 900) // a public network of peers
	f(overlay, h, p, Likely, "100 hosts exchange little data on UDP 23456 with few peers each: this looks like the control traffic of a botnet", "one unusual port, UDP 23456")
	for i := range p {
		p[i].Service.Port += uint16(i % 100)
	}
	f(overlay, h, p, Maybe, "100 hosts exchange little data with few peers each: this may be the control traffic of a botnet")
	h, p = talk(100, 2, 400, Service{Proto: 17, Port: 6881}, 900)
	f(overlay, h, p, Unclear, "100 hosts exchange little data on UDP 6881 with few peers each: the cause is unclear", "true the hosts exchange little", "false 100 % of the links use file-sharing ports")
	h, p = talk(100, 2, 400, random, 50_000)
	f(overlay, h, p, Maybe, "100 hosts exchange some data on UDP 23456 with few peers each")

	h, p = call(12, 9, 3, Service{Proto: 6, Port: 443})
	const pool = "12 hosts connect to nearly the same 9 servers: the cause is unclear"
	f(overlay, h, p, Unclear, pool, "false the customers use a pool of servers")
	for i := range uint32(6) {
		h[i] = Host{Scans: true, Mails: true}
	}
	f(overlay, h, p, Unclear, pool)
	for i := range uint32(12) { // the clients also connect to each other
		for next := range uint32(3) {
			p = append(p, Pair{Caller: i, Called: (i + 1 + next) % 12, Service: Service{Proto: 6, Port: 443}, Flows: 1})
		}
	}
	f(overlay, h, p, Likely, "12 hosts connect to nearly the same 9 servers", "6 of 12 clients also scan: 100 or more targets", "6 of 12 clients also send spam")
	h, p = call(12, 2, 9, Service{Proto: 6, Port: 443})
	f(overlay, h, p, Harmless, "122 hosts use the same common services on TCP 443: this looks like ordinary use", "false 100 % of the links use common services")

	h, p = call(30, 1, 0, Service{Proto: 6, Port: 8443})
	star := kind("star", 300)
	f(star, h, p, Unclear, "30 hosts beacon to one server on TCP 8443 every 5 minutes: the cause is unclear", "the server is rarely used otherwise: 0 other peers")
	listed := star
	listed.Seeds = 1
	f(listed, h, p, Likely, "30 hosts beacon to one server on TCP 8443 every 5 minutes", "feed matches in the group: 1 of 31")
	listed.LoneSeeds = 1
	f(listed, h, p, Unclear, "30 hosts beacon to one server on TCP 8443 every 5 minutes: the cause is unclear")
	star.Strangers = 5000
	f(star, h, p, Unclear, "30 hosts beacon to one server on TCP 8443 every 5 minutes: the cause is unclear")
	h, p = call(30, 1, 0, Service{Proto: 6, Port: 22})
	for i := range uint32(30) {
		h[i] = Host{Scans: true}
	}
	f(kind("star", 60), h, p, Harmless, "30 hosts beacon to one server on TCP 22 every 60 seconds: this looks like a brute-force attack on the server", "false the clients connect to a login service (TCP 22)")

	h, p = call(1, 20, 0, Service{Proto: 6, Port: 80})
	fan := kind("fan", 7200)
	f(fan, h, p, Maybe, "one host beacons to 20 servers on TCP 80 every 2 hours")
	for i := range p {
		p[i].Answered = false
	}
	f(fan, h, p, Maybe, "one host beacons to 20 servers on TCP 80 every 2 hours", "100 % of the links get no reply")
	h[0] = Host{Scans: true}
	f(fan, h, p, Likely, "one host beacons to 20 servers on TCP 80 every 2 hours", "true the client also scans: 100 or more targets")

	for i := range p {
		p[i].Flows = 0
	}
	f(overlay, h, p, Unclear, "21 hosts are densely connected (ports and volumes unknown): the cause is unclear")
	if rest != "" {
		t.Errorf("nothing is known, but there are signs: %q", rest)
	}
}

// No order of hosts and pairs changes what is known of a group, and numbers that make no
// sense do no harm: they come from other detectors.
func TestAnyFacts(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 9))
	for seed := range 300 {
		hosts, pairs := map[uint32]Host{}, []Pair{}
		n := 1 + rng.IntN(30)
		for i := range n {
			hosts[uint32(i)] = Host{Partners: rng.IntN(9), Scans: rng.IntN(2) == 0, Talks: rng.IntN(4), Inside: rng.IntN(9)}
		}
		for range rng.IntN(60) {
			pairs = append(pairs, Pair{
				Caller: uint32(rng.IntN(n)), Called: uint32(rng.IntN(n)), Service: Service{Proto: uint8(rng.IntN(2) * 6), Port: uint16(rng.IntN(3) * 443)},
				Answered: rng.IntN(2) == 0, Bytes: rng.Uint64N(1 << 40), Flows: uint32(rng.IntN(3)),
			})
		}
		one := Facts{Group: Group{Kind: []string{"overlay", "star", "fan", ""}[rng.IntN(4)], Hosts: n}}
		two := one
		one.Add(hosts, pairs)
		rng.Shuffle(len(pairs), func(i, j int) { pairs[i], pairs[j] = pairs[j], pairs[i] })
		two.Add(hosts, pairs)
		if !reflect.DeepEqual(one, two) || Judge(one).Says == "" {
			t.Fatalf("seed %d: got %+v and %+v", seed, one, two)
		}
	}
}

// Where no large transfer was seen of anybody, it is unknown whether a group shares files.
func TestSharesFiles(t *testing.T) {
	f := func(facts Facts, want string) {
		t.Helper()
		if got := Judge(facts).SharesFiles; got != want {
			t.Errorf("%+v: got %q, want %q", facts, got, want)
		}
	}
	f(Facts{}, "unknown") // an edge list
	f(Facts{Pairs: 100}, "unknown")
	f(Facts{Pairs: 100, Bulk: .08, Others: .09}, "no")
	f(Facts{Pairs: 100, Bulk: .9, Others: .09, FileSharing: true}, "yes")
	f(Facts{Group: Group{Kind: Star}, Pairs: 100, Sharing: 90, Strangers: 9}, "yes") // by its ports
}

// Bytes that nobody counted are not little data.
func TestUncountedBytes(t *testing.T) {
	for flow, want := range map[uint64]bool{0: false, 900: true} {
		facts := Facts{Group: Group{Kind: "overlay", Hosts: 100}}
		facts.Add(talk(100, 20, 0, Service{Proto: 17, Port: 23_456}, flow))
		if got := fmt.Sprint(Judge(facts).Signs); strings.Contains(got, "little data") != want {
			t.Errorf("%d bytes a flow: got %s, want little data %t", flow, got, want)
		}
	}
}
