package compare

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/netip"
	"os/exec"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
)

// Level says how strongly a build suspects a host.
type Level int

// The levels, the weakest first.
const (
	Nothing  Level = iota
	Watched        // on the watch list
	Alerting       // in a case that alerts
	Infected       // on the infected list
)

// String returns the level as the report shows it.
func (l Level) String() string {
	return [...]string{"nothing", "watched", "alerting", "infected"}[l]
}

// MarshalText returns the same as String.
func (l Level) MarshalText() ([]byte, error) { return []byte(l.String()), nil }

// Result is what one build says of a host.
type Result struct {
	Level Level    `json:"level"`           // the strongest that applies
	Kinds []string `json:"kinds,omitempty"` // of its findings and of its cases that alert, sorted
}

// String returns "infected (flood, scan)" or "nothing".
func (r Result) String() string {
	if r.Level == Nothing {
		return r.Level.String()
	}
	return fmt.Sprintf("%s (%s)", r.Level, strings.Join(r.Kinds, ", "))
}

func (r Result) equals(other Result) bool {
	return r.Level == other.Level && slices.Equal(r.Kinds, other.Kinds)
}

// results has the hosts of which a build says anything.
type results map[netip.Addr]Result

// add notes a finding or a case of a host.
func (all results) add(host netip.Addr, level Level, kind string) {
	r := all[host]
	r.Level = max(r.Level, level)
	if place, has := slices.BinarySearch(r.Kinds, kind); !has {
		r.Kinds = slices.Insert(r.Kinds, place, kind)
	}
	all[host] = r
}

func (all results) addList(list []listedHost, level Level) {
	for _, host := range list {
		for _, f := range host.Findings {
			all.add(host.ID, level, f.Kind)
		}
	}
}

// detected is the part of detect's JSON that the results come from.
type detected struct {
	Infected, Watch []listedHost
	Groups          []detectedGroup
}

type detectedGroup struct {
	finding.Summary
	Members []netip.Addr
	Role    finding.Role // of the first member
}

// suspects returns the hosts about which the group raises an alert.
func (g detectedGroup) suspects() []netip.Addr {
	switch {
	case g.Alarm() == finding.Harmless:
		return nil
	case g.Role == finding.Victim: // it may be a customer too
		return g.Members[1:]
	}
	return g.Members
}

type listedHost struct {
	ID       netip.Addr
	Findings []struct{ Kind string }
}

// detect runs one build on a flow file.
func detect(ctx context.Context, program, file string, flags []string) (results, error) {
	// --top shortens only the ranks of all hosts, which are not compared.
	args := append([]string{"detect", file, "--output", "json", "--top", "1"}, flags...)
	cmd := exec.CommandContext(ctx, program, args...)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	output, err := cmd.Output()
	if err != nil {
		return nil, fmt.Errorf("%s detect: %w\n%s", program, err, bytes.TrimSpace(stderr.Bytes()))
	}
	all, err := parseResults(output)
	if err != nil {
		return nil, fmt.Errorf("output of %s detect: %w", program, err)
	}
	return all, nil
}

func parseResults(output []byte) (results, error) {
	var d detected
	if err := json.Unmarshal(output, &d); err != nil {
		return nil, err
	}
	if d.Infected == nil { // against a build that names nobody, no bot would ever be lost
		return nil, errors.New("no infected list")
	}
	all := results{}
	all.addList(d.Infected, Infected)
	all.addList(d.Watch, Watched)
	for _, g := range d.Groups {
		for _, host := range g.suspects() {
			all.add(host, Alerting, string(g.Kind))
		}
	}
	return all, nil
}
