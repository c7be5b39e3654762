// Command repeats prints a pattern for go test -skip: the tests that are the same with and without -short,
// and that make test-long therefore need not run again.
//
// Each line of its input has a package's folder and a regular expression, the marker. A test is no repeat
// if the marker matches its source, or that of anything in the package's test files that it may use.
package main

import (
	"bufio"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"
)

func main() {
	names, err := repeats(os.Stdin)
	if err != nil {
		log.Fatal(err)
	}
	fmt.Printf("^(%s)$\n", strings.Join(names, "|"))
}

// repeats returns the names of the tests to skip. One pattern applies to all packages, so a name
// must be that of a repeat in each package that has it.
func repeats(packages io.Reader) ([]string, error) {
	mustRun := make(map[string]bool)
	lines := bufio.NewScanner(packages)
	for lines.Scan() {
		folder, expression, _ := strings.Cut(lines.Text(), " ")
		marker, err := regexp.Compile(expression)
		if err != nil {
			return nil, fmt.Errorf("marker of %s: %w", folder, err)
		}
		s, err := readSuite(folder, marker)
		if err != nil {
			return nil, err
		}
		for _, test := range s.tests {
			mustRun[test] = mustRun[test] || s.reachesMarker(test, "TestMain", "init")
		}
	}
	names := slices.Sorted(maps.Keys(mustRun))
	return slices.DeleteFunc(names, func(name string) bool { return mustRun[name] }), lines.Err()
}
