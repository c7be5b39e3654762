package main

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/lists"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// exportsConfig says what accuracy --exports measures.
type exportsConfig struct {
	hosts  string   // a directory with a truth file, or ""
	flows  []string // each FILE=PREFIX[,PREFIX]
	random int      // combinations beside the table
	seed   uint64
}

// measureExports measures the table of degraded exports.
func measureExports(ctx context.Context, c exportsConfig, progress io.Writer) (figures, error) {
	networks, err := c.realNetworks()
	if err != nil {
		return nil, err
	}
	generated, err := lists.Generate(lists.Population{Kinds: subscriber.Situations, Each: 10, EachBot: 3, Duration: time.Hour, Seed: c.seed})
	if err != nil {
		return nil, err
	}
	networks = append([]*lists.Perfect{generated}, networks...)
	exports, rng := slices.Clone(degrade.Table), rand.New(rand.NewPCG(c.seed, 0))
	for range c.random {
		exports = append(exports, degrade.Random(rng))
	}
	bar := testbench.NewProgress(progress, "measuring", uint64(len(networks)*len(exports)), "networks")
	return lists.MeasureExports(ctx, networks, exports, c.seed, func(done int) { bar.At(uint64(done)) })
}

func (c exportsConfig) realNetworks() (networks []*lists.Perfect, err error) {
	if c.hosts != "" {
		n, err := lists.ReadHosts(c.hosts)
		if err != nil {
			return nil, err
		}
		networks = append(networks, n)
	}
	for _, value := range c.flows {
		path, list, _ := strings.Cut(value, "=")
		var customers []netip.Prefix
		for text := range strings.SplitSeq(list, ",") {
			p, err := netip.ParsePrefix(text)
			if err != nil {
				return nil, fmt.Errorf("--flows %q: want FILE=PREFIX[,PREFIX]", value)
			}
			customers = append(customers, p)
		}
		n, err := lists.ReadFlows(path, customers)
		if err != nil {
			return nil, err
		}
		networks = append(networks, n)
	}
	return networks, nil
}
