package wire

import (
	"bytes"
	"encoding/hex"
	"errors"
	"flag"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

var update = flag.Bool("update", false, "rewrite the golden encodings in testdata")

// contacts returns n contacts as a collector would have them: one or two
// slices, heavy-tailed counters, some unanswered, sorted by Local or not.
func contacts(rng *rand.Rand, n int, shard flow.Shard, repeats int) []flow.Contact {
	cs := make([]flow.Contact, n)
	const start = 1_790_000_000_000
	tail := func(bits int) uint64 { return rng.Uint64() >> (64 - 1 - rng.IntN(bits)) }
	for i := range cs {
		c := &cs[i]
		c.Local.Shard, c.Remote.Shard = shard, flow.Shard(rng.Uint32())
		fill(rng, &c.Local.Pseudonym)
		fill(rng, &c.Remote.Pseudonym)
		if i > 0 && rng.IntN(repeats+1) > 0 {
			c.Local = cs[i-1].Local
		}
		c.FirstMS = start + rng.Int64N(10_000)
		c.LastMS = c.FirstMS + int64(tail(13))
		c.Slice = flow.SliceOf(c.LastMS, 300_000)
		c.Out = flow.Counters{Flows: uint32(1 + tail(4)), Packets: 1 + tail(9), Bytes: 40 + tail(20)}
		if rng.IntN(4) > 0 {
			c.In = flow.Counters{Flows: 1, Packets: 1 + tail(9), Bytes: 40 + tail(20)}
			c.Bits |= flow.BitIn | flow.BitAnswered
		}
		c.Port, c.Proto, c.Flags = uint16(tail(16)), 6, uint8(rng.Uint32()&0x3f)
		c.Bits |= flow.BitOut
	}
	return cs
}

func fill(rng *rand.Rand, p *flow.Pseudonym) {
	for i := range p {
		p[i] = byte(rng.Uint32())
	}
}

// extremes are contacts no collector sends but the format must carry.
func extremes() []flow.Contact {
	all := flow.Counters{Flows: math.MaxUint32, Packets: math.MaxUint64, Bytes: math.MaxUint64}
	ff := flow.Pseudonym(bytes.Repeat([]byte{0xff}, 16))
	return []flow.Contact{
		{Local: flow.Host{Shard: 255}},
		{
			Local: flow.Host{Pseudonym: ff, Shard: 255}, Remote: flow.Host{Pseudonym: ff, Shard: 255},
			Slice: math.MaxUint32, FirstMS: math.MaxInt64, LastMS: math.MinInt64, Out: all, In: all,
			Port: math.MaxUint16, Proto: 255, Flags: 255, Bits: 255,
		},
		{Local: flow.Host{Pseudonym: ff, Shard: 255}, FirstMS: math.MinInt64, LastMS: math.MaxInt64},
		{Local: flow.Host{Shard: 255}, FirstMS: -1, LastMS: 1, Port: 255, Slice: 256},
	}
}

// ring returns a Close with three members, whose shards take turns.
func ring() Close {
	c := Close{Slice: 5_966_666, Members: []Member{{"box1", "10.0.0.1:4223"}, {"box2", "[2001:db8::2]:4223"}, {"box3", "box3:4223"}}}
	for s := range flow.Shards {
		c.Owners = append(c.Owners, byte(s%3))
	}
	return c
}

type golden struct {
	name  string
	shard flow.Shard
	cs    []flow.Contact // for a batch
	c     Control        // or nil
}

func goldens() []golden {
	rng := rand.New(rand.NewPCG(1, 2))
	var host flow.Host
	fill(rng, &host.Pseudonym)
	host.Shard = 9
	return []golden{
		{name: "batch-empty"},
		{name: "batch", shard: 7, cs: contacts(rng, 5, 7, 1)},
		{name: "batch-extremes", shard: 255, cs: extremes()},
		{name: "batch-sections", shard: 7, cs: sectioned()},
		{name: "batch-flows", shard: 7, cs: withFlows()},
		{name: "commit", c: Commit{
			Collector: "pop-1", StartedMS: 1_790_000_000_000, Flush: 17, Batches: 256, Generation: 2, Keys: "1f2e3d4c",
			Ended: 5_966_666, Records: 1 << 40, Contacts: 12, Late: 1, AtMS: 1_790_000_000_123,
		}},
		{name: "close", c: Close{Slice: math.MaxUint32, Without: []string{"pop-2", "pop-3"}}},
		{name: "close-all", c: Close{Slice: 1}},
		{name: "close-ring", c: ring()},
		{name: "seeds", c: Seeds{Source: "api", Hosts: []Seed{{Host: host, Generation: 1}, {}}}},
		{name: "seeds-feeds", c: Seeds{Source: "pop-1", Hosts: []Seed{{Host: host, Generation: 1, Feed: "feodo"}, {Host: host, Generation: 1, Feed: "honeypot"}}}},
		{name: "seeds-roles", c: Seeds{Source: "pop-1", Hosts: []Seed{{host, 1, "feodo", C2, 443, "emotet", "", 0, 0}, {host, 1, "honeypot", Infected, 0, "", "", 0, 0}}}},
		{name: "rules-exempt", c: Rules{Collector: "pop-1", Exempt: map[string][]Host{"spam": {{host, 1}}, "scan": {{host, 1}, {host, 2}}}}},
		{name: "seeds-none", c: Seeds{Source: "pop-1"}},
		{name: "rules", c: Rules{
			Collector: "pop-1", Infrastructure: []Host{{Host: host, Generation: 1}}, Ports: []Port{{179, 6}, {123, 17}}, FileSharing: true,
		}},
		{name: "close-questions", c: Close{Slice: 1, Questions: Questions{{Host: Name{host.Pseudonym, 1}, At: 1_790_000_000, Proto: 6, Port: 40_000}}}},
		{name: "close-sources", c: Close{Slice: 1, Questions: Questions{{Host: Name{host.Pseudonym, 1}, Source: Name{flow.Pseudonym{1}, 1}, At: 1_790_000_000}}}},
		{name: "tenures-overdue", c: Tenures{"pop-1", []Tenure{{
			Question:   Question{Host: Name{host.Pseudonym, 1}, Source: Name{flow.Pseudonym{1}, 1}, At: 1_790_000_000},
			Subscriber: Host{flow.Host{Pseudonym: flow.Pseudonym{1}}, 1}, Proof: flow.Overdue, Presumed: Host{host, 1}, OfSubscriber: true, Until: 1_790_003_600,
		}}}},
		{name: "tenures", c: Tenures{"pop-1", []Tenure{{
			Question:   Question{Host: Name{flow.Pseudonym{1}, 1}, At: 1_790_000_000, Proto: 6, Port: 40_000},
			Subscriber: Host{host, 2}, From: 1_789_990_000, Until: 1_790_003_600, Shared: true, Private: true,
		}}}},
		{name: "reports", c: Reports{
			Collector: "pop-1", Feeds: []Rows{{Feed: "cert", Files: 2, Named: 1, Skipped: map[string]int{"scan": 3}, Issues: []uint32{1_789_990_000}}},
			Hosts: ReportList{{Label{"cert", "mirai", "shadowserver", "sinkhole", false}, Sighting{host, flow.Pseudonym{1}, 2, 1_790_000_000, 1_789_990_000, ToTheDay, 6, 40_000, 80}, flow.Pseudonym{}}},
		}},
		{name: "reportchanges", c: ReportChanges{
			Collector: "pop-1", After: 7, Inboxes: []Feed{{Name: "cert", Role: Infected, Inbox: true}},
			Feeds:   []Rows{{Feed: "cert", BadFiles: 1, Unread: []Unread{{"a.eml", time.Unix(1_790_000_000, 0).UTC(), "an empty file"}}}},
			Added:   ReportList{{Label{Feed: "cert", Type: "scanner", IsAttack: true}, Sighting{Host: host, Generation: 2, Time: 1_790_000_000}, flow.Pseudonym{}}},
			Removed: ReportList{{Label{Feed: "cert", Family: "mirai"}, Sighting{Host: host, Generation: 2, Time: 1_789_990_000}, flow.Pseudonym{}}},
		}},
		{name: "reports-destinations", c: Reports{Collector: "pop-1", Hosts: ReportList{
			{Label{Feed: "cert"}, Sighting{Host: host, Generation: 2, Time: 1_790_000_000}, flow.Pseudonym{}},
			{Label{Feed: "cert", Family: "nymaim"}, Sighting{Host: host, Generation: 2, Time: 1_790_000_000}, flow.Pseudonym{9}},
		}}},
		{name: "rules-none", c: Rules{Collector: "pop-1"}},
		{name: "names", c: Names{map[Name]Name{{host.Pseudonym, 1}: {flow.Pseudonym{1}, 2}, {flow.Pseudonym{1}, 2}: {flow.Pseudonym{2}, 3}}}},
		{name: "league", c: League{AtMS: 1_797_994_800_000, Groups: []LeagueGroup{{
			Hosts: []Host{{host, 1}, {flow.Host{Pseudonym: flow.Pseudonym{1}, Shard: 2}, 1}}, Customers: 1, Operators: 3, All: 412, Links: 2904, Expected: 61, Gain: 900,
			Words: []Word{{Operator: "isp-b", There: true}, {Operator: "isp-c", Alone: 1}},
		}}}},
		{name: "league-none", c: League{AtMS: 1_797_994_800_000}},
		{name: "verdict", c: Verdict{Case: 17, Is: "harmless", Reason: "file-sharing"}},
		{name: "verdict-family", c: Verdict{Case: 7, Is: "botnet", Reason: "honeypot", Family: "pushdo"}},
		{name: "verdict-note", c: Verdict{Case: 7, Is: "botnet", By: "anna", Note: "ticket 2026-117"}},
		{name: "dismissal", c: Dismissal{Host: Name{host.Pseudonym, 1}, Kind: "spam", Days: 30, Reason: "mail relay", By: "anna"}},
		{name: "dismissal-undo", c: Dismissal{Host: Name{host.Pseudonym, 1}, Kind: "spam", Undo: true}},
		{name: "cleanup", c: Cleanup{Host: Name{host.Pseudonym, 1}, Time: 1_797_994_800, By: "portal"}},
		{name: "cleanup-undo", c: CleanupUndo{Host: Name{host.Pseudonym, 1}, Time: 1_797_994_800, By: "anna"}},
		{name: "garden", c: Garden{Walled: []Name{{host.Pseudonym, 1}}, Released: []Name{{flow.Pseudonym{7}, 2}}}},
		{name: "verdict-later", c: Verdict{Case: math.MaxUint32, Is: "later", Days: 7}},
	}
}

func (g golden) encode() Message {
	if g.c != nil {
		return g.c.Message()
	}
	return Message{BatchKey(g.shard), AppendBatch(nil, g.shard, g.cs)}
}

// read decodes m and reports whether it is what g holds.
func (g golden) read(m Message) (same bool, err error) {
	if s, ok := m.Shard(); ok {
		cs, err := ReadBatch(m.Payload, s, nil)
		return s == g.shard && reflect.DeepEqual(cs, g.cs), err
	}
	c, err := ReadControl(m)
	return reflect.DeepEqual(c, g.c), err
}

// text shows a message as it is stored: JSON as it is, rows in hexadecimal.
func text(m Message) string {
	if _, ok := m.Shard(); ok {
		return m.Key + "\n" + hex.Dump(m.Payload)
	}
	return m.Key + "\n" + string(m.Payload) + "\n"
}

// The form of a message never changes: logs on disk outlive releases.
func TestGolden(t *testing.T) {
	for _, g := range goldens() {
		path := filepath.Join("testdata", g.name+".txt")
		m := g.encode()
		if *update {
			if err := os.WriteFile(path, []byte(text(m)), 0o644); err != nil {
				t.Fatal(err)
			}
		}
		want, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		if got := text(m); got != string(want) {
			t.Errorf("%s: encoding changed:\n%s", g.name, got)
		}
		if same, err := g.read(m); err != nil || !same {
			t.Errorf("%s: read back: same %v, error %v", g.name, same, err)
		}
	}
}

// A message that was cut is refused, whatever is left of it.
func TestCut(t *testing.T) {
	for _, g := range goldens() {
		m := g.encode()
		for n := range m.Payload {
			if g.c == nil && slices.Contains(sectionStarts(g.cs), n) {
				continue // see TestSectionsCut
			}
			if _, err := g.read(Message{m.Key, m.Payload[:n]}); err == nil {
				t.Errorf("%s cut to %d of %d bytes: no error", g.name, n, len(m.Payload))
			}
		}
	}
}

// What a later release adds is passed over; another version of the rows is not.
func TestLaterReleases(t *testing.T) {
	f := func(m Message, want Control) {
		t.Helper()
		if got, err := ReadControl(m); err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("%s %s: got %+v, %v, want %+v", m.Key, m.Payload, got, err, want)
		}
	}
	f(Message{"owners.17", []byte("pop-1")}, nil)
	f(Message{"verdict.all", []byte("botnet")}, nil)
	f(Message{"verdict.017", []byte("botnet")}, nil)
	f(Message{CloseKey, []byte(`{"slice":7,"reason":"late"}`)}, Close{Slice: 7})
	cs := contacts(rand.New(rand.NewPCG(1, 2)), 3, 7, 1)
	b := append(AppendBatch(nil, 7, cs), "another column"...)
	if got, err := ReadBatch(b, 7, nil); err != nil || !reflect.DeepEqual(got, cs) {
		t.Errorf("batch with more behind it: got %+v, %v", got, err)
	}
	b[0]++
	if _, err := ReadBatch(b, 7, nil); !errors.Is(err, ErrVersion) {
		t.Errorf("batch of version %d: got %v, want %v", b[0], err, ErrVersion)
	}
}

func TestCheckName(t *testing.T) {
	f := func(name string, want bool) {
		t.Helper()
		if err := CheckName(name); (err == nil) != want {
			t.Errorf("name %q: got %v, want good %v", name, err, want)
		}
	}
	f("pop-1", true)
	f(strings.Repeat("a", MaxName), true)
	f(strings.Repeat("a", MaxName+1), false)
	for _, bad := range []string{"", "POP", "a.b", "a b", "ä", "a>", "a*", "a\n"} {
		f(bad, false)
	}
}

// A writer's mistakes stop it at once, not the readers of the log later.
func TestWriterPanics(t *testing.T) {
	f := func(what string, write func()) {
		t.Helper()
		defer func() {
			if got, _ := recover().(string); !strings.HasPrefix(got, "BUG: ") {
				t.Errorf("%s: recovered %q, want a BUG", what, got)
			}
		}()
		write()
	}
	f("foreign shard", func() { AppendBatch(nil, 1, make([]flow.Contact, 1)) })
	f("many contacts", func() { AppendBatch(nil, 0, make([]flow.Contact, MaxContacts+1)) })
}

// A Close whose owners could not be told is refused.
func TestBadRing(t *testing.T) {
	f := func(what string, spoil func(*Close)) {
		t.Helper()
		c := ring()
		spoil(&c)
		if got, err := ReadControl(c.Message()); err == nil {
			t.Errorf("%s: no error, read %+v", what, got)
		}
	}
	f("no members", func(c *Close) { c.Members = nil })
	f("no owners", func(c *Close) { c.Owners = nil })
	f("an owner too few", func(c *Close) { c.Owners = c.Owners[1:] })
	f("an owner too many", func(c *Close) { c.Owners = append(c.Owners, 0) })
	f("an owner who is no member", func(c *Close) { c.Owners[255] = 3 })
	f("a name twice", func(c *Close) { c.Members[1].Name = "box1" })
	f("names out of order", func(c *Close) { c.Members[0].Name = "box4" })
	f("a bad name", func(c *Close) { c.Members[0].Name = "" })
	f("a long address", func(c *Close) { c.Members[0].Address = strings.Repeat("a", MaxAddress+1) })
}

func TestBadControl(t *testing.T) {
	f := func(key, payload string) {
		t.Helper()
		if c, err := ReadControl(Message{key, []byte(payload)}); err == nil {
			t.Errorf("%s %s: no error, read %+v", key, payload, c)
		}
	}
	f("commit.POP", `{}`)
	f("commit.a", `{"batches":-1}`)
	f("commit.a", `{"ended":4294967296}`)
	f("seeds.", `{"hosts":[]}`)
	f("seeds.api", `{"hosts":[{"pseudonym":"p1.1.x","shard":1}]}`)
	f("seeds.api", `{"hosts":[{"pseudonym":"p1.0.aaaaaaaaaaaaaaaaaaaaaaaaaa","shard":0,"feed":"<b>"}]}`)
	f("seeds.api", `{"hosts":[{"pseudonym":"p1.0.aaaaaaaaaaaaaaaaaaaaaaaaaa","shard":0,"role":"<b>"}]}`)
	f("seeds.api", `{"hosts":[{"pseudonym":"p1.0.aaaaaaaaaaaaaaaaaaaaaaaaaa","shard":0,"family":"Emotet"}]}`)
	f("seeds.api", `{"hosts":[{"pseudonym":"p1.0.aaaaaaaaaaaaaaaaaaaaaaaaaa","shard":0,"family":"192-0-2-1"}]}`)
	f("rules.a", `{"exempt":{"Spam":[]}}`)
	f("close", `[]`)
	f("rules.", `{}`)
	f("rules.a", `{"ports":["179"]}`)
	f("rules.a", `{"ports":["179/gre"]}`)
	f("rules.a", `{"ports":["0/tcp"]}`)
	f("rules.a", `{"ports":["65536/tcp"]}`)
	f("names", `{"now":{"p1.2.aaaaaaaaaaaaaaaaaaaaaaaaaa":"p1.2.aaaaaaaaaaaaaaaaaaaaaaaaaa"}}`)
	f("names", `{"now":{"p1.1.aaaaaaaaaaaaaaaaaaaaaaaaaa":"192.0.2.1"}}`)
	f("dismissal", `{}`)
	f("dismissal", `{"kind":"spam","days":30}`)
	f("dismissal", `{"kind":"spam","days":366,"reason":"relay"}`)
	f("dismissal", `{"kind":"spam","days":30,"reason":"relay at 192.0.2.1"}`)
	f("dismissal", `{"kind":"192-0-2-1","undo":true}`)
	f("verdict.17", `{}`)
	f("verdict.17", `{"is":"a botnet"}`)
	f("verdict.17", `{"is":"harmless","reason":"`+strings.Repeat("a", MaxName+1)+`"}`)
}
