package story

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
)

var (
	// numberRange matches names such as bot1..30, 100.64.0.1..9 and 45.0.0.1..4:443.
	numberRange = regexp.MustCompile(`^(.*?)(\d{1,5})\.\.(\d{1,5})(\D.*)?$`)
	// lastNumber matches a name that ends in a number.
	lastNumber = regexp.MustCompile(`^(.*?)(0|[1-9]\d{0,8})$`)
)

// expand returns the names of a list with commas and ranges.
func expand(list string) (names []string, err error) {
	for item := range strings.SplitSeq(list, ",") {
		m := numberRange.FindStringSubmatch(item)
		if m == nil {
			if item == "" || strings.Contains(item, "..") {
				return nil, fmt.Errorf("%q: want names such as alice,bot1..30", list)
			}
			names = append(names, item)
			continue
		}
		first, _ := strconv.Atoi(m[2]) // the pattern has only digits there
		last, _ := strconv.Atoi(m[3])
		if last < first {
			return nil, fmt.Errorf("%q: the range ends before it begins", item)
		}
		for n := first; n <= last; n++ {
			names = append(names, m[1]+strconv.Itoa(n)+m[4])
		}
	}
	return names, nil
}

// numbered is a name, split before its last number.
type numbered struct {
	stem   string
	number int // -1 without one
}

func splitNumber(name string) numbered {
	m := lastNumber.FindStringSubmatch(name)
	if m == nil {
		return numbered{name, -1}
	}
	number, _ := strconv.Atoi(m[2]) // the pattern has only digits there
	return numbered{m[1], number}
}

func (n numbered) String() string {
	if n.number < 0 {
		return n.stem
	}
	return n.stem + strconv.Itoa(n.number)
}

func (n numbered) follows(before numbered) bool {
	return n.stem == before.stem && before.number >= 0 && n.number == before.number+1
}

// fold is the reverse of expand. It sorts the names, and keeps one that is there twice.
func fold(names []string) string {
	var sorted []numbered
	for _, name := range names {
		sorted = append(sorted, splitNumber(name))
	}
	slices.SortFunc(sorted, func(a, b numbered) int {
		return cmp.Or(cmp.Compare(a.stem, b.stem), cmp.Compare(a.number, b.number))
	})
	var items []string
	for len(sorted) > 0 {
		run := 1
		for run < len(sorted) && sorted[run].follows(sorted[run-1]) {
			run++
		}
		item := sorted[0].String()
		if run > 1 {
			item += ".." + strconv.Itoa(sorted[run-1].number)
		}
		items = append(items, item)
		sorted = sorted[run:]
	}
	return strings.Join(items, ",")
}

// grouping collects the names of which the same is said.
type grouping map[string][]string

func (g grouping) add(said, name string) { g[said] = append(g[said], name) }

// lines returns "SAID: NAMES" for each group, sorted.
func (g grouping) lines() (lines []string) {
	for said, names := range g {
		lines = append(lines, said+": "+fold(names))
	}
	slices.Sort(lines)
	return lines
}
