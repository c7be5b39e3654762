package api

import (
	"bytes"
	"encoding/binary"
	"math"
	"reflect"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Lines of another member that are malformed never reach the reader.
func TestKeyedLines(t *testing.T) {
	f := func(lines string, want bool) {
		t.Helper()
		if err := keyedLines(lines).check(); (err == nil) != want {
			t.Errorf("%q: got %v, want valid: %t", lines, err, want)
		}
	}
	low, high := strings.Repeat("\n", keySize), strings.Repeat("\xff", keySize)
	f("", true)
	f(low+"{}\n"+high+"{}\n", true)
	f(high+"{}\n"+low+"{}\n", false)
	f(low+"{}\n"+low+"{}\n", false)
	f(low[1:], false)
	f(low, false)
	f(low+"{}", false)
	f(low+"{\n", false)

	var merged bytes.Buffer
	own := func(yield func(line) bool) { yield(line{lineKey{'a'}, []byte("2\n")}) }
	err := writeMerged(&merged, own, []keyedLines{keyedLines(high + "3\n"), nil, keyedLines(low + "1\n")})
	if err != nil || merged.String() != "1\n2\n3\n" {
		t.Errorf("merged: got %q, %v, want 1, 2, 3", &merged, err)
	}
}

// The parts of a server with more peers than are summed up add up to the part of a detector alone.
func TestPartsOfPopularServer(t *testing.T) {
	const clients, limit = 2*summedPeers + 100, 0
	server := flow.Host{Pseudonym: flow.Pseudonym{15: 1}}
	partOf := func(from, step uint32) hostPart {
		var contacts []flow.Contact
		for i := from; i < clients; i += step {
			client := flow.Host{Shard: flow.Shard(i / 7)}
			binary.LittleEndian.PutUint32(client.Pseudonym[:], i+1)
			c := flow.Contact{Local: client, Remote: server, Slice: 3, Port: uint16(i), Proto: 17, Bits: flow.BitOut}
			contacts = append(contacts, c, c.Flip())
		}
		g := graph.New(graph.DefaultConfig())
		g.Apply(1, contacts)
		v := g.Freeze()
		x, _ := v.Find(server)
		return hostPart{Peers: v.Degree(x), Pairs: pairs(v, x)}
	}
	got, want := partOf(0, 2), partOf(0, 1)
	other := partOf(1, 2)
	if err := other.check(limit); err != nil {
		t.Fatal(err)
	}
	got.add(other, limit)
	if !reflect.DeepEqual(got, want) || want.Peers != clients {
		t.Errorf("got %d peers and %d pairs, want %d and %d, and the same ones", got.Peers, len(got.Pairs), want.Peers, len(want.Pairs))
	}
}

// A part that contradicts itself, or would not encode, is refused.
func TestBadHostPart(t *testing.T) {
	for name, part := range map[string]hostPart{
		"too many peers":    {Peers: 2, Strongest: make([]strongPeer, 2), Pairs: make([]pair, 2)},
		"pairs are missing": {Peers: 2, Strongest: make([]strongPeer, 1)},
		"links of no peer":  {In: 1},
		"no number":         {Peers: 1, Strongest: []strongPeer{{Peer: Peer{Gain: math.NaN()}}}, Pairs: make([]pair, 1)},
	} {
		if part.check(1) == nil {
			t.Errorf("%s: got no error", name)
		}
	}
}

// A member without the centre of a star counts links among its clients. These count only if the centre has
// left the window.
func TestContactsWithoutCentre(t *testing.T) {
	name := flow.Pseudonym{1}
	without := casePart{Hosts: []namedContacts{{Name: name, Contacts: contacts{Partners: 2}}}}
	f := func(other casePart, isIncomplete bool, want uint32) {
		t.Helper()
		if got := addUpContacts([]casePart{without, other}, true, isIncomplete)[name].Partners; got != want {
			t.Errorf("beside %+v, incomplete %t: got %d partners, want %d", other, isIncomplete, got, want)
		}
	}
	f(casePart{HasCentre: true}, false, 0)
	f(casePart{}, true, 0)
	f(casePart{}, false, 2)
}
