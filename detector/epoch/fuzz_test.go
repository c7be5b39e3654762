package epoch

import (
	"bytes"
	"encoding/gob"
	"encoding/json"
	"errors"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/likeness"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/fill"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// Whatever another member sends in a round, the epoch ends with an error or with a result that the
// cases can take, save and read again, and that the API can show. The other member is a recording
// of a real one, with one message corrupted. It is the leader for every second seed.
func FuzzRingMessages(f *testing.F) {
	withRules(f)
	all.Rules = append(all.Rules, likeness.Rule)
	recordings := []recording{
		recordRing(f, Cadence{}, 0, mixedWindow), recordRing(f, Cadence{}, 1, mixedWindow),
		recordRing(f, Cadence{}, 0, customersWindow), recordRing(f, Cadence{}, 1, customersWindow),
	}
	recordings = append(recordings, recordLarge(f, false), recordLarge(f, true))
	for i, r := range recordings {
		for turn := 0; turn < peer.Size(2, 1)*len(r.rounds); turn += peer.Size(1, 7) {
			f.Add(uint64(turn*len(recordings) + i))
		}
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		r := recordings[seed%uint64(len(recordings))]
		rng, w, told := rand.New(rand.NewPCG(seed, 0)), r.window, slices.Clone(r.messages)
		at := r.rounds[seed/uint64(len(recordings))%uint64(len(r.rounds))]
		told[at] = corrupt(rng, told[at])
		w.Ring.Round = func([][]byte) ([][]byte, error) {
			if len(told) == 0 {
				return nil, errors.New("the other member is done")
			}
			in := [][]byte{nil, told[0]}
			told = told[1:]
			return in, nil
		}
		e, _, err := ComputeAt(r.cadence, w, DefaultConfig(), time.Now)
		if err != nil {
			return
		}
		if err := use(e); err != nil {
			t.Fatalf("seed %d, round %d: %v", seed, at, err)
		}
	})
}

// recording is the window of the first of two members, and what the second one sent.
type recording struct {
	window   Window
	cadence  Cadence
	messages [][]byte
	rounds   []int // worth corrupting: of the supersteps, which are all alike, only the first
}

// customersWindow has outside hosts whose links are on both members.
func customersWindow(g *graph.Graph, r Ring) Window {
	newEdge(1).store(allPrefixes, g)
	return edgeWindow(g, r)
}

// mixedWindow has an overlay, a star, a league's group and those of rules, and knows no customers.
func mixedWindow(g *graph.Graph, r Ring) (w Window) {
	calls := star(12, 50, 2001, 1200, .03)
	league := wire.LeagueGroup{Customers: 5, Operators: 2, All: 60, Links: 300, Expected: 3, Gain: 70}
	for x := range 14 {
		league.Hosts = append(league.Hosts, wire.Host{Host: clockHost(1000 + x)}, wire.Host{Host: clockHost(x)})
		for y := range x {
			calls = append(calls, [4]float64{float64(400 + x), float64(400 + y), 40000, .3})
		}
	}
	aDay(g, calls)
	g.Apply(1, attacks(10_000, 3))
	g.Apply(1, sharedPeers())
	w.Families = []finding.Family{familyOf("emotet", 6, 50, 2001)}
	w.Freeze(g, nil)
	w.Slice, w.End = 6_000_288, func(flow.Slice) time.Time { return time.Time{} }
	w.League = wire.League{AtMS: int64(1 + r.Self), Groups: []wire.LeagueGroup{league}}
	w.Ring = r
	w.Ring.Seeds = map[string][]wire.Seed{"api": {{Host: clockHost(401)}, {Host: clockHost(30_000)}, {Host: clockHost(30_001)}, {Host: clockHost(30_002)}}}
	return w
}

// recordLarge records an epoch of a large graph, in which the second member passes on the last search. Either
// it has the description too, or the epoch ranks the customers and describes the groups.
func recordLarge(t testing.TB, isDescribed bool) recording {
	first := mustComputeAt(everySixth, customersWindow(storeOf(flow.AllShards()), Ring{}))
	return recordRing(t, everySixth, 1, func(g *graph.Graph, r Ring) Window {
		w := customersWindow(g, r)
		if r.Self == 1 {
			w.Earlier = []*Searched{first.Searched}
		}
		if r.Self == 1 && isDescribed {
			w.LastDescribed = first.Described
		}
		return w
	})
}

// recordRing ranks a window on two members. They lead in turn, so a later slice has the other leader.
func recordRing(t testing.TB, c Cadence, later flow.Slice, window func(*graph.Graph, Ring) Window) recording {
	var windows [2]Window
	var messages [][]byte
	epochs := inRing(inTurn(2), func(owned flow.ShardSet, r Ring) *Epoch {
		w := &windows[r.Self]
		*w = window(storeOf(owned), r)
		w.Slice += later
		w.Ring.Round = func(out [][]byte) ([][]byte, error) {
			if r.Self == 1 {
				messages = append(messages, bytes.Clone(out[0]))
			}
			return r.Round(out)
		}
		return mustComputeAt(c, *w)
	})
	if n := len(epochs[0].Groups); n < 4 {
		t.Errorf("got %d groups, want 4 or more", n)
	}
	r := recording{window: windows[0], cadence: c, messages: messages}
	for i, m := range messages {
		isNew := i == 0 || decodeAny(m) != nil || len(m) != len(messages[i-1])
		if isNew && len(m) > 0 {
			r.rounds = append(r.rounds, i)
		}
	}
	return r
}

// sharedPeers returns the sampled packets of 12 hosts, each to 10 of 30 peers.
func sharedPeers() (contacts []flow.Contact) {
	for i := range 120 {
		c := flow.Contact{
			Local: clockHost(30_000 + i/10), Remote: clockHost(31_000 + (i/10+3*i)%30), Slice: 6_000_287, Proto: 17, Port: 16464,
			Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Rate: flow.RateOf(1000), Out: flow.Counters{Flows: 1, Bytes: 60_000},
		}
		contacts = append(contacts, c, c.Flip())
	}
	return contacts
}

// messageTypes are what members gather. Gob goes by the names of fields, so that a twin stands for
// a type that another package does not export.
var messageTypes = []any{
	chain.Paces{}, []group.Group{}, []uint64{}, []int{}, opening{}, part{}, factsMessage{}, membersMessage{},
	packed{}, earlier{}, standings{}, []bool{}, struct{ Hosts, Customers, Seeds, Transit int }{},
	[]group.Member{}, []group.Pair{}, []struct{ Asked, Scan, Mail int }{},
	[]struct {
		Rule        int
		Key         string
		Bot, Target group.Member
		Service     finding.Service
	}{},
	[]struct {
		Family string
		Bot    flow.Host
		Bots   int
		Traits []struct {
			Class struct {
				Kind     uint8
				Service  finding.Service
				Answered bool
			}
			Pause, Size, Count uint32
			Proven             bool
		}
	}{},
	struct {
		Clients []struct {
			Member         group.Member
			Sources        uint8
			Partial, Mover bool
			Small, Untold  int
			Port           finding.Service
			Links          packed
		}
		Peers  packed
		Census struct {
			Customers, Movers, Links int
			Seeds                    [3]int
		}
	}{},
	[2]struct {
		Degrees        []uint32
		Clients, Links int
	}{},
	struct {
		Have    []uint64
		Callers uint64
	}{},
	[]struct {
		Hosts []uint32
		Pairs []group.Pair
	}{},
	struct {
		Hosts int
		Seeds []int
	}{},
	[]struct {
		Group, Pair int
		Port        uint16
	}{},
	[]struct {
		Centre, Other flow.Host
		Port          uint16
		Inbound       bool
		State         [chain.Size]byte
	}{},
}

// packed stands for a list that encodes itself.
type packed []byte

func (p packed) GobEncode() ([]byte, error) { return p, nil }

func (p *packed) GobDecode(b []byte) error {
	*p = bytes.Clone(b)
	return nil
}

// decodeAny returns a pointer to what a message says, nil if it is not in gob.
func decodeAny(message []byte) (best any) {
	most := 0
	for _, of := range messageTypes {
		p := reflect.New(reflect.TypeOf(of)).Interface()
		if gob.NewDecoder(bytes.NewReader(message)).Decode(p) != nil {
			continue
		}
		if n := len(encodeGob(p)); n > most {
			best, most = p, n
		}
	}
	return best
}

func encodeGob(v any) []byte {
	var b bytes.Buffer
	_ = gob.NewEncoder(&b).Encode(v) // or the message is cut short, which is a corruption too
	return b.Bytes()
}

// corrupt changes a field of a message in gob, and some bytes of any other.
func corrupt(rng *rand.Rand, message []byte) []byte {
	if p := decodeAny(message); p != nil {
		fill.Corrupt(rng, p)
		return encodeGob(p)
	}
	message = bytes.Clone(message)
	for range 1 + rng.IntN(3) {
		head := message[:min(len(message), []int{40, len(message)}[rng.IntN(2)])] // where sizes and totals are
		head[rng.IntN(len(head))] = []byte{0, 1, 0x7f, 0xff, byte(rng.Uint32())}[rng.IntN(5)]
	}
	return message
}

// use does with an epoch what a detector does. None of it may change the result.
func use(e *Epoch) error {
	_, before := told(e)
	c := cases.New(288)
	c.Advance(&e.Result)
	suspects := c.Annotate(&e.Result, e.Suspects...)
	e.AddEvidence(suspects)
	shown := []any{suspects, score.Compute(e, c).Infected, e.Summary(time.Time{})}
	for _, s := range e.Suspects {
		shown = append(shown, e.Group(s.Group))
	}
	for x := range e.View.OwnedVertices() {
		client, server := e.Multiples(x)
		seededClient, seededServer, _ := e.SeededMultiples(x)
		shown = append(shown, client+server+seededClient+seededServer)
	}
	for _, x := range c.All() {
		x.Part(100)
		shown = append(shown, x.Judge())
	}
	if _, after := told(e); after != before {
		return errors.New("a reader changed the result")
	}
	_, err := json.Marshal(shown)
	return errors.Join(err, cases.New(288).Restore(c.Save()))
}
