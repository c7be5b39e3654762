package lists

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/testbench/internal/compare"
)

// CompareConfig says what [Compare] compares.
type CompareConfig struct {
	Old, New string // the paths of two flowhound binaries
	// Only has parts such as "floods", or the starts of networks' names such as "floods/GRE". None means all.
	Only      []string
	Data      string // the folder of real traffic
	NeedsData bool   // missing real traffic is an error, and not only reported
	Accepted  string // the file of worse results that have a reason, "" for none
}

// part is a source of networks, whose names begin with its own.
type part struct {
	name     string
	networks func() ([]compare.Network, error)
}

func (c CompareConfig) parts() []part {
	data := realData(c.Data)
	return []part{
		{"situations", situationNetworks},
		{"singles", singleNetworks},
		{"floods", floodNetworks},
		{"hosts", data.hosts},
		{"networks", data.networks},
		{"campaigns", data.campaigns},
	}
}

// Compare runs two builds on the generated and the real networks of this package, and reports each host whose
// result differs. It calls done after each network.
func Compare(ctx context.Context, c CompareConfig, done func(finished, total int)) (*compare.Report, error) {
	accepted, err := compare.ReadAccepted(c.Accepted)
	if err != nil {
		return nil, err
	}
	networks, skipped, err := c.networks()
	if err != nil {
		return nil, err
	}
	builds := compare.Builds{Old: c.Old, New: c.New}
	report := &compare.Report{Skipped: skipped}
	for i, n := range networks {
		differences, err := builds.Compare(ctx, n)
		if err != nil {
			return nil, err
		}
		report.Add(differences, accepted)
		done(i+1, len(networks))
	}
	return report, nil
}

// networks returns the networks to compare, and why some parts are left out.
func (c CompareConfig) networks() (all []compare.Network, skipped []string, err error) {
	if len(c.Only) > 0 {
		all, err = c.chosenNetworks()
		return all, nil, err
	}
	for _, p := range c.parts() {
		networks, err := p.load()
		switch {
		case errors.Is(err, fs.ErrNotExist) && !c.NeedsData:
			skipped = append(skipped, err.Error())
		case err != nil:
			return nil, nil, err
		}
		all = append(all, networks...)
	}
	return all, skipped, nil
}

// chosenNetworks returns the networks of c.Only. Each entry must have one, or a typo would pass the check.
func (c CompareConfig) chosenNetworks() (all []compare.Network, err error) {
	parts := c.parts()
	for _, start := range c.Only {
		name, _, _ := strings.Cut(start, "/")
		i := slices.IndexFunc(parts, func(p part) bool { return p.name == name })
		if i < 0 {
			return nil, fmt.Errorf("no part is named %q", name)
		}
		networks, err := parts[i].load()
		if err != nil {
			return nil, err
		}
		networks = slices.DeleteFunc(networks, func(n compare.Network) bool { return !strings.HasPrefix(n.Name, start) })
		if len(networks) == 0 {
			return nil, fmt.Errorf("no network's name starts with %q", start)
		}
		all = append(all, networks...)
	}
	return all, nil
}

func (p part) load() ([]compare.Network, error) {
	networks, err := p.networks()
	if errors.Is(err, fs.ErrNotExist) {
		return nil, fmt.Errorf("%s: real captures are missing (FLOWHOUND_DATA names their folder): %w", p.name, err)
	}
	return networks, err
}
