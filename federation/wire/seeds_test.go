package wire

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

func TestNameOf(t *testing.T) {
	for text, want := range map[string]string{
		"Cobalt Strike": "cobalt-strike", "QakBot": "qakbot", " _a__b_ ": "a-b", "": "", "<>": "", "Ωmega": "mega",
		strings.Repeat("a", MaxName-1) + " b": strings.Repeat("a", MaxName-1),
		"bot at 192.0.2.1":                    "", "192 0 2 1": "", "2001:db8::1": "", "192[.]0[.]2[.]1": "",
	} {
		if got := NameOf(text); got != want {
			t.Errorf("%q: got %q, want %q", text, got, want)
		}
	}
}

// The log takes messages of 8 MiB, less 1 KiB of headers.
func TestLargestMessages(t *testing.T) {
	const limit = 8<<20 - 1<<10
	host, name := flow.Host{Shard: 255}, strings.Repeat("x", MaxName)
	f := func(c Control, fits bool) {
		t.Helper()
		m := c.Message()
		if err := Check(m); (err == nil) != fits || fits && len(m.Payload) > limit {
			t.Errorf("%s of %d bytes: got %v, want it to fit: %t", m.Key, len(m.Payload), err, fits)
		}
	}
	widest := Seed{host, 255, name, Infected, 65535, name, Doubt(name), 1<<32 - 1, 1<<32 - 1}
	for _, s := range []Seed{widest, {Host: host, Generation: 255}} {
		if b, _ := s.MarshalJSON(); len(b)+len(",") != s.Size() {
			t.Errorf("%s: got a size of %d, want %d", b, s.Size(), len(b)+1)
		}
	}
	if testing.Short() {
		return
	}
	seeds := slices.Repeat([]Seed{widest}, MaxSeedBytes/widest.Size()+1)
	feeds := widestFeeds(name)
	f(Seeds{Source: name, Hosts: seeds[1:], Feeds: feeds}, true)
	f(Seeds{Source: name, Hosts: slices.Repeat([]Seed{widest}, limit/widest.Size())}, false)
	f(Seeds{Source: name, Feeds: []Feed{feeds[0], feeds[0]}}, false)
	hosts := slices.Repeat([]Host{{host, 255}}, MaxSeeds)
	f(Rules{name, hosts, slices.Repeat([]Port{{65535, 6}}, MaxPorts), true, map[string][]Host{name: hosts}, hosts[:MaxShared]}, true)
	f(Rules{Collector: name, Exempt: map[string][]Host{"scan": hosts, "spam": hosts[:1]}}, false)
}

// widestFeeds returns the states that take the most room. JSON escapes each "<" with six bytes.
func widestFeeds(name string) (feeds []Feed) {
	numbered := func(i int) string { return fmt.Sprintf("%0*d", MaxName, i) }
	f := Feed{Role: Role(name), Downloaded: true, SetAside: map[string]int{}, Problem: strings.Repeat("<", MaxProblem)}
	for i := range maxReasons {
		f.SetAside[numbered(i)] = math.MaxInt32
	}
	for i := range MaxFeeds {
		f.Name = numbered(i)
		feeds = append(feeds, f)
	}
	return feeds
}
