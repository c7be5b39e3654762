package cases

import (
	"bytes"
	"encoding/json"
	"fmt"
	"os"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// day is that of the tests: an hour is a slice of theirs.
const day = 24

func host(x int) flow.Host {
	return flow.Host{Shard: flow.Shard(x), Pseudonym: flow.Pseudonym{byte(x >> 8), byte(x >> 16), 1}}
}

// group returns a group with a host for each letter, all linked to the next.
func group(letters string) Group {
	g := Group{}
	g.Kind, g.Gain, g.Links, g.Evidence = "overlay", float64(len(letters)), len(letters), []string{strings.Repeat("−", maxSentence)}
	for i, l := range []byte(letters) {
		g.Members = append(g.Members, Member{Host: host(int(l)), Generation: 1})
		if i > 0 {
			g.Pairs = append(g.Pairs, [2]uint32{uint32(i - 1), uint32(i)})
		}
	}
	return g
}

// epoch steps to the next slice. Groups are words; capitals are known bots.
func epoch(c *Cases, words string) {
	var groups []Group
	var seeds []flow.Host
	for _, word := range strings.Fields(words) {
		for _, l := range word {
			if l < 'a' {
				seeds = append(seeds, host(int(l)+'a'-'A'))
			}
		}
		groups = append(groups, group(strings.ToLower(word)))
	}
	c.Step(c.At+1, groups, seeds)
}

// list shows the cases that are not gone as "number:members", the open ones with
// an exclamation mark.
func list(c *Cases) string {
	var shown []string
	for _, x := range c.All() {
		if x.Life == Gone {
			continue
		}
		text := fmt.Sprint(x.Number, ":")
		for _, m := range x.Members {
			text += string(rune(m.Host.Shard))
		}
		if x.Open() {
			text += "!"
		}
		shown = append(shown, text)
	}
	return strings.Join(shown, " ")
}

func history(x *Case) string {
	var b strings.Builder
	for _, e := range x.History {
		fmt.Fprintf(&b, "%d %s", e.Slice, e.What)
		if e.Case != 0 {
			fmt.Fprint(&b, " ", e.Case)
		}
		if e.Reason != "" {
			fmt.Fprintf(&b, " (%s)", e.Reason)
		}
		b.WriteString("; ")
	}
	return strings.TrimSuffix(b.String(), "; ")
}

// A case remembers for a week who left it after an hour or more, and forgets who came
// back.
func TestFormer(t *testing.T) {
	c := New(day)
	f := func(words, want string) {
		t.Helper()
		epoch(c, words)
		got := ""
		for _, m := range c.Find(1).Former {
			got += fmt.Sprintf("%c %d-%d ", rune(m.Host.Shard), m.Since, m.Last)
		}
		if got = strings.TrimSpace(got); got != want {
			t.Errorf("slice %d, %q: got %q, want %q", c.At, words, got, want)
		}
		saved := c.Save()
		if c = New(day); c.Restore(saved) != nil {
			t.Fatalf("a checkpoint that does not load: %s", saved)
		}
	}
	f("abcdef", "")
	f("abcdefg", "")
	f("abcde", "f 1-2") // g was there for one slice only
	f("abcdeg", "f 1-2")
	f("abc", "d 1-4 e 1-4 f 1-2")
	f("abce", "d 1-4 f 1-2")
	f("ab", "c 1-6 d 1-4 e 1-6 f 1-2")
	if e := c.Find(1).Members; e[0].Since != 1 || len(e) != 2 {
		t.Errorf("got members %v, want a and b since 1", e)
	}
	c.At += 6*day + 21
	f("ab", "c 1-6 e 1-6")
}

// A case remembers when its hosts had contact last, those that left it too, also from a
// checkpoint and when it is gone.
func TestContacts(t *testing.T) {
	c := New(day)
	f := func(words, want string) {
		t.Helper()
		var groups []Group
		if words != "" {
			g := group(words)
			for i := range g.Members {
				g.Members[i].Contact = c.At + 1 - flow.Slice(i)%2
			}
			groups = append(groups, g)
		}
		c.Step(c.At+1, groups, nil)
		saved := c.Save()
		if c = New(day); c.Restore(saved) != nil || !bytes.Equal(c.Save(), saved) {
			t.Fatalf("a checkpoint that does not load as it was: %s", saved)
		}
		got := ""
		for _, m := range slices.Concat(c.Find(1).Members, Members(c.Find(1).Former)) {
			got += fmt.Sprintf("%c%d ", rune(m.Host.Shard), m.Contact)
		}
		if got = strings.TrimSpace(got); got != want {
			t.Errorf("slice %d, %q: got %q, want %q", c.At, words, got, want)
		}
	}
	f("abcd", "a1 b0 c1 d0")
	f("abcd", "a2 b1 c2 d1")
	f("abc", "a3 b2 c3 d1")
	f("", "a3 b2 c3 d1")
	f("", "a3 b2 c3 d1")
	f("abd", "a6 b5 d6 c3")
	f("abde", "a7 b6 d7 e6 c3")
	if x := c.Find(1); x.Members[0].First != 1 || x.Members[3].First != 6 || x.Former[0].First != 1 {
		t.Errorf("got %+v and %+v, want the first contacts of a and c in slice 1, of e in 6", x.Members, x.Former)
	}
}

// A checkpoint of the release that knew no former members loads, and its cases go on.
func TestCheckpointBefore(t *testing.T) {
	saved, err := os.ReadFile("testdata/before-former.json")
	if err != nil {
		t.Fatal(err)
	}
	c := New(day)
	if err := c.Restore(saved); err != nil {
		t.Fatal(err)
	}
	x := c.Find(1)
	if x.Judge().Level != finding.Likely || len(x.Judge().Signs) != 1 || x.Role(x.Members[0]) != "" || x.Surest != "" {
		t.Errorf("only a known bot is known of it, but it is %+v", x.Judge())
	}
	epoch(c, "ab")
	if x := c.Find(1); list(c) != "1:ab!" || len(x.Former) != 2 || x.Former[0].Host != host('c') || x.Former[0].Last != 3 {
		t.Errorf("got %s, former members %v, want c and d", list(c), x.Former)
	}
}

// The release before finds all that it knows of a case in a checkpoint, by its own names.
func TestCheckpointForBefore(t *testing.T) {
	type known struct {
		Kind                           string
		Hosts, Seeds, Links            int
		Expected, Gain, Period, Jitter float64
		FileSharing                    bool
		Evidence                       []string
	}
	c, g := New(day), group("abcd")
	g.Kind, g.Expected, g.Period, g.Jitter, g.FileSharing, g.Evidence = "star", .1, 300, .5, true, []string{"WHY"}
	c.Step(1, []Group{g}, []flow.Host{host('a')})
	var got struct{ Known []known }
	want := []known{{"star", 4, 1, 4, .1, 4, 300, .5, true, []string{"WHY"}}}
	if err := json.Unmarshal(c.Save(), &got); err != nil || !reflect.DeepEqual(got.Known, want) {
		t.Errorf("got %+v (%v), want %+v", got.Known, err, want)
	}
}

// A group keeps its number as long as it keeps half of its members from one epoch
// to the next.
func TestIdentity(t *testing.T) {
	f := func(epochs []string, want string) {
		t.Helper()
		c := New(10 * day) // nothing is gone yet
		for _, words := range epochs {
			epoch(c, words)
		}
		if got := list(c); got != want {
			t.Errorf("%q: got %s, want %s", epochs, got, want)
		}
	}
	f([]string{"abcd", "abcd"}, "1:abcd!")
	f([]string{"abcd efgh", "efgh abcd"}, "1:abcd! 2:efgh!")
	f([]string{"abcd", "abcdefghijklmnop"}, "1:abcdefghijklmnop!") // grows
	f([]string{"abcd", "cdef", "efgh", "ghij"}, "1:ghij!")         // drifts
	f([]string{"abcdefgh", "abcd efgh"}, "1:abcd! 2:efgh!")        // falls apart
	f([]string{"abcdefgh", "abc defgh"}, "1:defgh! 2:abc!")        // the larger part goes on
	f([]string{"abcdefgh", "abcdefgh bcd"}, "1:abcdefgh! 2:bcd!")  // a group within a group
	f([]string{"abcdefgh bcd", "bcd abcdefgh"}, "1:abcdefgh! 2:bcd!")
	f([]string{"abcdefgh", "ab"}, "1:abcdefgh! 2:ab!") // not the same any more
}

func TestHistory(t *testing.T) {
	c := New(day)
	f := func(number uint32, life Life, want string) {
		t.Helper()
		x := c.Find(number)
		if got := history(x); got != want || x.Life != life {
			t.Errorf("case %d: got %s: %s, want %s: %s", number, x.Life, got, life, want)
		}
	}
	epoch(c, "abcdef uvwx")
	f(1, Fresh, "1 appeared")
	epoch(c, "abcdefuvwx")
	f(1, Growing, "1 appeared; 2 took in 2")
	f(2, Gone, "1 appeared; 2 merged into 1")
	epoch(c, "abcdef uvwx")
	f(2, Steady, "1 appeared; 2 merged into 1; 3 came back")
	epoch(c, "abcd ef")
	f(2, Gone, "1 appeared; 2 merged into 1; 3 came back; 4 went away")
	f(3, Fresh, "4 split from 1")
	epoch(c, "abcd")
	for range keepDays*day - 1 {
		epoch(c, "")
	}
	f(1, Gone, "1 appeared; 2 took in 2; 6 went away")
	if c.Find(2) != nil || c.Find(3) == nil {
		t.Errorf("after %d days: got case 2 %v and case 3 %v", keepDays, c.Find(2), c.Find(3))
	}
	epoch(c, "")
	epoch(c, "")
	epoch(c, "abcd")
	if got := list(c); got != "4:abcd!" {
		t.Errorf("after everything was forgotten: got %s", got)
	}
}

// Sizes over a day say whether a group grows; members know when they joined.
func TestLife(t *testing.T) {
	f := func(first, then string, slices int, want Life) {
		t.Helper()
		c := New(day)
		epoch(c, first)
		for range slices {
			epoch(c, then)
		}
		if got := c.Find(1).Life; got != want {
			t.Errorf("%s, then %d times %s: got %s, want %s", first, slices, then, got, want)
		}
	}
	f("abcd", "abcde", 1, Growing)
	f("abcd", "abcde", day, Growing)
	f("abcd", "abcde", day+1, Steady)
	f("abcd", "abc", 1, Shrinking)
	f("abcd", "bcde", 1, Steady)
	f("abcd", "", 1, Gone)

	c := New(day)
	epoch(c, "bcd")
	epoch(c, "abcde")
	epoch(c, "abce")
	var got []flow.Slice
	for _, m := range c.Find(1).Members {
		got = append(got, m.Since)
	}
	if want := []flow.Slice{2, 1, 1, 2}; !slices.Equal(got, want) {
		t.Errorf("joined: got %v, want %v", got, want)
	}
	if got, want := c.Find(1).Sizes, []Size{{1, 3, 3}, {2, 5, 5}, {3, 4, 4}}; !slices.Equal(got, want) {
		t.Errorf("sizes: got %v, want %v", got, want)
	}
}

// A verdict holds until the group is not what the person saw.
func TestVerdictHolds(t *testing.T) {
	f := func(v wire.Verdict, epochs []string, want string) {
		t.Helper()
		c := New(day)
		epoch(c, "abCd xyz")
		v.Case = 1
		if err := c.Judge(c.Judged+1, v); err != nil {
			t.Fatal(err)
		}
		for _, words := range epochs {
			epoch(c, words)
		}
		if x := c.Find(1); x.Open() != (want != "") || want != "" && !strings.HasSuffix(history(x), want) {
			t.Errorf("%v, then %q: got open %v after %s, want %q", v, epochs, x.Open(), history(x), want)
		}
	}
	harmless := wire.Verdict{Is: Harmless, Reason: "application"}
	f(harmless, []string{"abCd", "abCde", "bCdefg"}, "")
	f(harmless, []string{"abcd", "", "", "", "abCd"}, "") // went and came back
	f(harmless, []string{"aBCd"}, "reopened (was harmless, but now has 2 feed matches, up from 1)")
	f(harmless, []string{"abCdefgh"}, "reopened (was harmless, but now has 8 hosts, up from 4)")
	f(wire.Verdict{Is: Botnet}, []string{"ABCDEFGHIJ"}, "")
	f(wire.Verdict{Is: Later, Days: 1}, slices.Repeat([]string{"abCd"}, day-1), "")
	f(wire.Verdict{Is: Later, Days: 1}, slices.Repeat([]string{"abCd"}, day), "reopened (was later, but the postponement has expired)")

	c := New(day)
	epoch(c, "abcdef xyz")
	for _, v := range []wire.Verdict{{Case: 1, Is: Harmless, Reason: "mistake"}, {Case: 2, Is: Botnet}} {
		if err := c.Judge(c.Judged+1, v); err != nil {
			t.Fatal(err)
		}
	}
	if got := list(c); got != "1:abcdef 2:xyz" {
		t.Errorf("judged: got %s", got)
	}
	epoch(c, "abcdefxyz")
	if got, want := history(c.Find(1)), "1 appeared; 1 harmless (mistake); 2 took in 2; 2 reopened (was harmless, but absorbed case 2, a confirmed botnet)"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

// A verdict that makes no sense gets one clear line and changes nothing.
func TestJudgeErrors(t *testing.T) {
	c := New(day)
	epoch(c, "abcd xyz uvw")
	epoch(c, "abcdxyz")
	f := func(v wire.Verdict, want string) {
		t.Helper()
		before := c.Copy()
		if err := c.Judge(c.Judged+1, v); fmt.Sprint(err) != want {
			t.Errorf("%+v: got %v, want %s", v, err, want)
		}
		if before.Judged++; !bytes.Equal(c.Save(), before.Save()) {
			t.Errorf("%+v: changed the cases", v)
		}
	}
	f(wire.Verdict{Case: 1, Is: "fine"}, `verdict "fine": want botnet, harmless, later or open`)
	f(wire.Verdict{Case: 1, Is: Harmless}, "harmless needs a reason: file-sharing, infrastructure, application, measurement, mistake")
	f(wire.Verdict{Case: 1, Is: Harmless, Reason: "x"}, `reason "x": the verdict harmless takes one of file-sharing, infrastructure, application, measurement, mistake`)
	f(wire.Verdict{Case: 1, Is: Open, Reason: "x"}, `reason "x": the verdict open takes no reason`)
	f(wire.Verdict{Case: 1, Is: Open}, "case 1: there is no verdict to undo")
	f(wire.Verdict{Case: 1, Is: Later}, "later: want 1 to 365 days, got 0")
	f(wire.Verdict{Case: 1, Is: Botnet, Days: 9}, "the verdict botnet does not expire: only the verdict later takes days")
	f(wire.Verdict{Case: 1, Is: Later, Days: 9, Family: "x"}, `family "x": only the verdict botnet takes a family`)
	f(wire.Verdict{Case: 1, Is: Botnet, Family: "192.0.2.1"}, `family: name "192.0.2.1": want 1 to 32 characters of a-z, 0-9 and "-"`)
	f(wire.Verdict{Case: 2, Is: Botnet}, "case 2 merged into case 1: set the verdict on that case")
	f(wire.Verdict{Case: 4, Is: Botnet}, "there is no case 4")
	epoch(c, "")
	f(wire.Verdict{Case: 2, Is: Botnet}, "case 2 merged into case 1, which is gone")
	c.At += day
	f(wire.Verdict{Case: 3, Is: Botnet}, "case 3 is gone")
}

func TestTakeBack(t *testing.T) {
	c := New(day)
	epoch(c, "abcd")
	for _, v := range []wire.Verdict{{Case: 1, Is: Botnet, Reason: "malware"}, {Case: 1, Is: Open}} {
		if err := c.Judge(c.Judged+1, v); err != nil {
			t.Fatal(err)
		}
	}
	if got, want := history(c.Find(1)), "1 appeared; 1 botnet (malware); 1 open"; got != want || !c.Find(1).Open() {
		t.Errorf("got %s, want %s", got, want)
	}
}

// That hosts were named stands in the history, also of a case that is gone, and is no verdict.
func TestRevealed(t *testing.T) {
	c := New(day)
	epoch(c, "abcd")
	for _, v := range []wire.Verdict{{Case: 1, Is: Botnet}, {Case: 1, Is: Revealed, By: "ben", Note: "ticket 7"}} {
		if err := c.Judge(c.Judged+1, v); err != nil {
			t.Fatal(err)
		}
	}
	place := c.Find(1).Verdict.Place
	epoch(c, "")
	epoch(c, "")
	if err := c.Judge(c.Judged+1, wire.Verdict{Case: 1, Is: Revealed}); err != nil {
		t.Error(err)
	}
	x := c.Find(1)
	if n := len(x.History); x.State() != Botnet || x.Verdict.Place != place || x.History[2].Note != "ticket 7" || x.History[n-1].What != Revealed {
		t.Errorf("got %+v after %s", x.Verdict, history(x))
	}
}

// The sizes of a day begin and end with the case.
func TestHourly(t *testing.T) {
	c := New(day)
	for range 30 {
		epoch(c, "")
	}
	for _, words := range []string{"abc", "abc", "abcd", "", "", ""} {
		epoch(c, words)
	}
	want := append(make([]int, 19), 3, 3, 4, 0, 0, 0)
	if got := c.Hourly(c.Find(1)); !slices.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

// Servers of the first week are usual for good, also by their new names; those of later
// weeks are not.
func TestUsual(t *testing.T) {
	c := New(day)
	f := func(server, s int, want bool) {
		t.Helper()
		if got := c.Usual(host(server), flow.Slice(s)); got != want {
			t.Errorf("server %d at slice %d: usual %v, want %v", server, s, got, want)
		}
	}
	const begin, later = 1000, 1000 + 7*day
	f(1, begin, true)
	for _, learned := range []struct{ s, server int }{{begin, 5}, {begin + 1, 2}, {later - 1, 3}, {later, 4}} {
		c.Learn(flow.Slice(learned.s), []Member{{Host: host(learned.server)}, {Host: host(2)}})
		c.Step(flow.Slice(learned.s), nil, nil)
	}
	again := New(day)
	if err := again.Restore(c.Save()); err != nil {
		t.Fatal(err)
	}
	c = again
	f(9, later-1, true)
	for server, want := range map[int]bool{2: true, 3: true, 4: false, 5: true, 9: false} {
		f(server, later, want)
	}
	c.Rename(map[wire.Name]wire.Name{{Pseudonym: host(5).Pseudonym}: {Pseudonym: host(0x500).Pseudonym, Generation: 2}})
	now := host(5)
	now.Pseudonym = host(0x500).Pseudonym
	if !c.Usual(now, later) || !c.Usual(host(5), later) {
		t.Error("a server with a new name is not known any more")
	}
}

// Two bots that walk one list have a case each, and keep it.
func TestFansWithTheSameServers(t *testing.T) {
	fanOf := func(client byte) Group {
		g := group("abcx")
		g.Kind = "fan"
		g.Centre = flow.Pseudonym{client}
		g.Members[3].Host.Pseudonym = g.Centre
		return g
	}
	first, second := fanOf(1), fanOf(2)
	c := New(day)
	for _, groups := range [][]Group{{first, second}, {second, first}} {
		c.Step(c.At+1, groups, nil)
		if got := [2]uint32{c.NumberOf(&first), c.NumberOf(&second)}; got != [2]uint32{1, 2} {
			t.Errorf("slice %d: got the cases %v, want 1 and 2", c.At, got)
		}
	}
}
