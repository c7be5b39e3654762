package files

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// flowAspects are what must be equal in two records of one flow, besides its addresses.
var flowAspects = map[string]func(flow.Record) string{
	"protocol":   func(r flow.Record) string { return fmt.Sprint(r.Proto) },
	"ports":      func(r flow.Record) string { return fmt.Sprint(r.SrcPort, r.DstPort) },
	"packets":    func(r flow.Record) string { return fmt.Sprint(r.Packets) },
	"bytes":      func(r flow.Record) string { return fmt.Sprint(r.Bytes) },
	"uncounted":  func(r flow.Record) string { return fmt.Sprint(r.Uncounted) },
	"sampling":   func(r flow.Record) string { return fmt.Sprint(r.Sampling, r.RateAssumed) },
	"flags":      func(r flow.Record) string { return fmt.Sprint(r.TCPFlags) },
	"start":      func(r flow.Record) string { return fmt.Sprint(r.StartMS) },
	"end":        func(r flow.Record) string { return fmt.Sprint(r.EndMS) },
	"untimed":    func(r flow.Record) string { return fmt.Sprint(r.Untimed) },
	"loose-end":  func(r flow.Record) string { return fmt.Sprint(r.LooseEnd, r.IdleMS) },
	"continues":  func(r flow.Record) string { return fmt.Sprint(r.Continues) },
	"interfaces": func(r flow.Record) string { return fmt.Sprint(r.InIf, r.OutIf) },
	"egress":     func(r flow.Record) string { return fmt.Sprint(r.Leaves()) },
	"caller": func(r flow.Record) string {
		return fmt.Sprint(r.Direction == flow.FromCaller, r.Direction == flow.ToCaller)
	},
	"nat": func(r flow.Record) string { return fmt.Sprint([4]byte(r.Public)) },
}

// differences has a line for each flow or host that differs, by the aspect in which it does. A flow that
// only one side has is "missing" or "extra".
type differences map[string][]string

func (d differences) add(aspect, format string, args ...any) {
	d[aspect] = append(d[aspect], fmt.Sprintf(format, args...))
}

// check fails unless the differences are exactly the excepted ones, each written as aspect:count.
func (d differences) check(t *testing.T, excepted []string) {
	t.Helper()
	var found []string
	for _, aspect := range slices.Sorted(maps.Keys(d)) {
		lines := d[aspect]
		difference := fmt.Sprint(aspect, ":", len(lines))
		found = append(found, difference)
		if !slices.Contains(excepted, difference) {
			t.Errorf("%s, such as %s", difference, lines[0])
		}
	}
	for _, exception := range excepted {
		if !slices.Contains(found, exception) {
			t.Errorf("the exception %s no longer applies; the differences are %q", exception, strings.Join(found, " "))
		}
	}
}

// compareFlows sets the equal records aside. It pairs the others by their addresses.
func compareFlows(got, want []flow.Record) differences {
	d := make(differences)
	unpaired := without(got, want)
	for _, r := range without(want, got) {
		i := slices.IndexFunc(unpaired, func(other flow.Record) bool { return other.Src == r.Src && other.Dst == r.Dst })
		if i < 0 {
			d.add("missing", "%s", flowText(r))
			continue
		}
		d.compareRecords(unpaired[i], r)
		unpaired = slices.Delete(unpaired, i, i+1)
	}
	for _, r := range unpaired {
		d.add("extra", "%s", flowText(r))
	}
	return d
}

// without returns the records that have no equal among others, ordered by their ports.
func without(records, others []flow.Record) (rest []flow.Record) {
	equals := make(map[flow.Record]int)
	for _, r := range others {
		equals[essence(r)]++
	}
	for _, r := range records {
		equals[essence(r)]--
		if equals[essence(r)] < 0 {
			rest = append(rest, r)
		}
	}
	slices.SortStableFunc(rest, func(a, b flow.Record) int {
		return cmp.Or(cmp.Compare(a.SrcPort, b.SrcPort), cmp.Compare(a.DstPort, b.DstPort))
	})
	return rest
}

// essence clears what is none of the [flowAspects].
func essence(r flow.Record) flow.Record {
	r.Version = 0
	r.Domain = 0
	r.RateUnknown = false            // nfcapd stores an unsampled flow like one whose rate it has not understood
	if r.Direction == flow.Ingress { // and one without a direction like this one
		r.Direction = flow.DirectionUnknown
	}
	return r
}

func (d differences) compareRecords(got, want flow.Record) {
	for aspect, of := range flowAspects {
		if of(got) != of(want) {
			d.add(aspect, "%s: got %s, want %s", flowText(want), of(got), of(want))
		}
	}
	// An exception for start or end must not excuse the year 1970.
	const nearMS = 5 * 60_000
	if max(got.StartMS-want.StartMS, want.StartMS-got.StartMS, got.EndMS-want.EndMS, want.EndMS-got.EndMS) > nearMS {
		d.add("misdated", "%s: got %d to %d, want %d to %d", flowText(want), got.StartMS, got.EndMS, want.StartMS, want.EndMS)
	}
}

func flowText(r flow.Record) string {
	return fmt.Sprintf("%v > %v, protocol %d, %d bytes", r.Src.NetIP(), r.Dst.NetIP(), r.Proto, r.Bytes)
}

// flowsIn returns the records that detect reads from a file or a folder.
func flowsIn(t *testing.T, path string) (all []flow.Record) {
	t.Helper()
	file, err := openFlows(t, path)
	if err != nil {
		t.Fatal(err)
	}
	file.SetZone(func() *time.Location { return time.UTC })
	err = file.Read(func(records []flow.Record) error {
		all = append(all, records...)
		return nil
	})
	if err != nil {
		t.Fatal(err)
	}
	hasNoHosts := func(r flow.Record) bool { return r.Src == r.Dst && r.Src.NetIP().IsUnspecified() }
	return slices.DeleteFunc(all, hasNoHosts) // as the collector does next
}

func openFlows(t *testing.T, path string) (*flowfile.File, error) {
	if info, err := os.Stat(path); err == nil && info.IsDir() {
		return flowfile.NewTree(path)
	}
	return flowfile.New(strings.NewReader(readText(t, path)), path)
}
