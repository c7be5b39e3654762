package truth

import (
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/detector/score"
)

func read(t *testing.T, name, text string) (map[string]*Truth, error) {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return Read(path)
}

// Any order of the columns gives the same labels. A host's own line wins over its network's.
func TestRead(t *testing.T) {
	want := map[string]Label{
		"10.0.0.1":    Named("mirai"),
		"10.0.0.2":    Named(Harmless),
		"2001:db8::1": Named("kovter"),
		"192.0.2.1":   {},
	}
	f := func(name, capture, text string) {
		t.Run(name, func(t *testing.T) {
			captures, err := read(t, name, text)
			if err != nil {
				t.Fatal(err)
			}
			for address, label := range want {
				if got := captures[capture].Of(netip.MustParseAddr(address)); got != label {
					t.Errorf("%s: got %+v, want %+v", address, got, label)
				}
			}
		})
	}
	f(Table, "a", "\ufefffile\taddress\tlabel\r\na\t10.0.0.2\tHarmless \r\na\t10.0.0.1\tmirai\r\na\t2001:db8::1\tkovter\r\n")
	f(Table, "a b.log", "label\tfile\taddress\tnote\n"+
		"harmless\ta b.log\t10.0.0.0/24\n"+
		"mirai\ta b.log\t10.0.0.1\t# a note\n"+
		"harmless\ta b.log\t10.0.0.1\n"+
		"kovter\ta b.log\t2001:db8::1/128\n"+
		"mirai\tother.log\t192.0.2.1\n\n")
}

func TestReadNamesTheBadLine(t *testing.T) {
	f := func(name, text, want string) {
		t.Run(want, func(t *testing.T) {
			if _, err := read(t, name, text); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("%q: got %v, want %q", text, err, want)
			}
		})
	}
	const header = "file\taddress\tlabel\n"
	f(Table, header+"a.log\tmoon\tharmless\n", `truth.tsv:2: address "moon"`)
	f(Table, header+"a.log\t10.0.0.0/8\ta\n", "a network that is harmless")
	f(Table, header+"a.log\t10.0.0.1\t\n", "the label is empty")
	f(Table, header, "a line for each host")
	f(Table, "10.0.0.1 mirai\n10.0.0.2 mirai\n", "want the columns")
	f(Table, header+"a.log\t10.0.0.1\n", "truth.tsv:2: 2 columns, want 3")
}

func hosts(numbers ...byte) (all []netip.Addr) {
	for _, n := range numbers {
		all = append(all, netip.AddrFrom4([4]byte{10, 0, 0, n}))
	}
	return all
}

// example has the bots 1 to 3, the uncounted bot 4, the benign hosts 11 to 13 and the uncounted benign host 14.
func example() *Truth {
	t := New()
	for label, numbers := range map[Label][]byte{
		Named("a"):                               {1, 2},
		Named("b"):                               {3},
		{Class: Bot, Name: "a", Uncounted: true}: {4},
		{Class: Benign}:                          {11, 12, 13},
		{Class: Benign, Uncounted: true}:         {14},
	} {
		for _, host := range hosts(numbers...) {
			t.Set(host, label)
		}
	}
	return t
}

func TestScoreOfLists(t *testing.T) {
	r := &Report{Entries: map[netip.Addr]score.Entry{}}
	for number, points := range map[byte]int{1: 90, 2: 20, 4: 90, 11: 60, 12: 10, 14: 90, 99: 70} {
		r.Entries[hosts(number)[0]] = score.Entry{Score: points}
	}
	s := example().Score(r)
	if want := (Count{Hosts: 3, Infected: 1, Watch: 1}); s.Bots != want || s.Benign != want {
		t.Errorf("got bots %+v and benign hosts %+v, want %+v of both", s.Bots, s.Benign, want)
	}
	if want := (map[string]Count{"a": {2, 1, 1}, "b": {1, 0, 0}}); !maps.Equal(s.Families, want) {
		t.Errorf("got families %+v, want %+v", s.Families, want)
	}
	if want := hosts(99, 11); !slices.Equal(s.Accused, want) {
		t.Errorf("got accused %v, want %v", s.Accused, want)
	}
	if got := s.Curve("a").TPRAt(0); got != .5 {
		t.Errorf("%v of family a scores above all benign hosts, want 0.5", got)
	}
}

func TestScoreOfCases(t *testing.T) {
	r := &Report{Cases: []Case{
		{Hosts: hosts(3, 11)},            // a tie is false
		{Hosts: hosts(1, 4, 12, 98, 99)}, // the uncounted bot votes, and unknown hosts do not
		{Hosts: hosts(2, 4, 13), Summary: finding.Summary{Level: finding.Harmless}},
	}}
	known := example()
	s := known.Score(r)
	sorted := func(set map[netip.Addr]bool) []netip.Addr {
		return slices.SortedFunc(maps.Keys(set), netip.Addr.Compare)
	}
	if got, want := sorted(s.Found), hosts(1); !slices.Equal(got, want) {
		t.Errorf("found %v, want %v", got, want)
	}
	if got, want := sorted(s.Suspected), hosts(11, 12); !slices.Equal(got, want) {
		t.Errorf("suspected %v, want %v", got, want)
	}
	if got, want := s.Match(1), (roc.Match{Found: 1. / 3, Pure: .4, Place: 2}); got != want {
		t.Errorf("got match %+v, want %+v", got, want)
	}
	if got := s.BestMatch().Place; got != 1 {
		t.Errorf("the best of three equal matches is at place %d, want 1", got)
	}
	known.AddRest()
	if c := known.Score(r).Cases[1]; c.IsTrue() {
		t.Errorf("with votes of all hosts: got %+v, want a false case", c)
	}
}
