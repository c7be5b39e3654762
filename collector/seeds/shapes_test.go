package seeds

import (
	"cmp"
	"flag"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// testdata/shapes has files in the shapes that operators bring, with what each release made of them. Its README
// has the format.

var (
	update = flag.Bool("update", false, "write what this tree makes of each shape into testdata/shapes")
	record = flag.Bool("record", false, "as -update, and also run the code of each release on the shapes")
)

// When the shapes are read, and when their files were written.
var (
	shapesRead    = time.Date(2026, 10, 1, 0, 0, 0, 0, time.UTC)
	shapesWritten = shapesRead.Add(-43 * time.Second)
)

func TestShapesAreReadAsReleasesReadThem(t *testing.T) {
	corpus := readCorpus(t)
	trials := corpus.trials(t)
	if *record {
		for _, r := range releases {
			r.read(t, trials)
		}
	}
	for _, x := range trials {
		t.Run(x.shape.name+"/"+x.way, func(t *testing.T) {
			got := x.shape.readingOf(x.load())
			x.checkLosses(t, got)
			if want := x.readings()[head]; !slices.Equal(got, want) && !*update && !*record {
				t.Errorf("got %q, want %q; if that is meant, run with -update", got, want)
			}
			x.readings()[head] = got
		})
	}
	if *update || *record {
		corpus.write(t)
	}
}

// trial is a shape that is read in one way.
type trial struct {
	shape *shape
	way   string // file, folder or c2
	Path  string
	Role  wire.Role
	Now   time.Time
}

func (x trial) readings() map[string]reading { return x.shape.readings[x.way] }

// found is what a release made of a feed.
type found struct {
	Entries  []Entry
	Rows     []*abuse.Row
	IsUnread bool
}

// load reads the shape with this tree.
func (x trial) load() found {
	loaded := Loader{Now: x.Now, Warn: func(error) {}}.Load(Feeds{"f": {Path: x.Path, Role: x.Role}})
	result := found{Entries: loaded.Lists["f"], Rows: loaded.folders["f"].Accused(), IsUnread: loaded.Err != nil}
	anyHost := func(flow.Addr) flow.Host { return flow.Host{} }
	for _, counts := range NewReports(Network{}, loaded).Reported(anyHost, 0).Feeds {
		result.IsUnread = result.IsUnread || counts.BadFiles > 0
	}
	return result
}

// checkLosses fails if something that a release read is missing, unless the shape says why the release was wrong.
func (x trial) checkLosses(t *testing.T, got reading) {
	lastWrong := x.shape.lastWrong(x.way)
	for i, r := range releases {
		lost := x.readings()[r.name].without(got)
		if len(lost) > 0 && i > max(lastWrong, x.shape.archive.lastWrong(x.way)) {
			t.Errorf("%s read %q, which is lost: got %q", r.name, lost, got)
		}
		if len(lost) == 0 && i == lastWrong {
			t.Errorf("%s is called wrong, but nothing that it read is lost", r.name)
		}
	}
}

// reading has a line for each host, with its address and what was read of it. The line "unread" says that the
// operator is shown a problem.
type reading []string

const unread = "unread"

// without returns each thing that was read of a host, and that another reading lacks.
func (r reading) without(other reading) (lost []string) {
	others := other.facts()
	return slices.DeleteFunc(r.facts(), func(fact string) bool { return slices.Contains(others, fact) })
}

func (r reading) facts() (all []string) {
	for _, line := range r {
		words := strings.Fields(line)
		for _, word := range words[1:] {
			all = append(all, words[0]+" "+word)
		}
	}
	return all
}

// readingOf leaves out the hosts that give only hints.
func (s *shape) readingOf(f found) (lines reading) {
	facts := map[netip.Prefix][]string{}
	for _, e := range f.Entries {
		if e.Doubt == "" {
			facts[e.Prefix] = append(facts[e.Prefix], entryFacts(e)...)
		}
	}
	for _, row := range f.Rows {
		facts[alone(row.Addr)] = append(facts[alone(row.Addr)], s.rowFacts(row)...)
	}
	for prefix, all := range facts {
		host := prefix.String()
		if prefix.IsSingleIP() {
			host = prefix.Addr().String()
		}
		slices.SortFunc(all, compareFacts)
		lines = append(lines, host+" "+strings.Join(slices.Compact(all), " "))
	}
	if f.IsUnread {
		lines = append(lines, unread)
	}
	slices.Sort(lines)
	return lines
}

// compareFacts puts those without a value first.
func compareFacts(a, b string) int {
	return cmp.Or(cmp.Compare(strings.Count(a, "="), strings.Count(b, "=")), cmp.Compare(a, b))
}

func entryFacts(e Entry) []string {
	facts := []string{"listed"}
	if e.Family != "" {
		facts = append(facts, "family="+e.Family)
	}
	if e.Role != wire.C2 { // the times of an infected host are those of its rows
		return facts
	}
	if e.Port != 0 {
		facts = append(facts, "port="+strconv.Itoa(int(e.Port)))
	}
	if e.Since != 0 {
		facts = append(facts, "since="+shown(e.Since))
	}
	if e.Until != 0 {
		facts = append(facts, "until="+shown(e.Until))
	}
	return facts
}

func (s *shape) rowFacts(row *abuse.Row) []string {
	facts := []string{"row"}
	if row.Family != "" {
		facts = append(facts, "family="+row.Family)
	}
	if isUndated := int64(row.Time) == s.written.Unix(); isUndated {
		return facts
	}
	if row.IsDate {
		return append(facts, "date="+shown(row.Time))
	}
	if row.Port != 0 { // it counts only with a time of day
		facts = append(facts, "port="+strconv.Itoa(int(row.Port)))
	}
	return append(facts, "time="+shown(row.Time))
}

func shown(seconds uint32) string {
	text := time.Unix(int64(seconds), 0).UTC().Format("2006-01-02T15:04:05")
	return strings.TrimSuffix(text, "T00:00:00")
}
