package field

import (
	"context"
	"fmt"
	"io"
	"net/netip"
	"path/filepath"

	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// Families says how well a bot gets its family's name if all other bots are known.
type Families struct {
	Bots  int `json:"bots"`  // of families that have others
	Right int `json:"right"` // of these, with the right name when they were left out
	Wrong int `json:"wrong"` // hosts with a wrong name, the most at a time
}

// mostLeftOut bounds how many bots of a network are left out.
const mostLeftOut = 12

// families leaves out one bot after the other, and lets flowhound name it.
func (n *network) families(ctx context.Context, c Config) (f Families, err error) {
	bots := n.truth.Bots()
	members := n.truth.Makeup(bots, truth.Bot)
	for _, left := range bots {
		if members[n.truth.Of(left).Name] < 2 || f.Bots == mostLeftOut {
			continue
		}
		file := filepath.Join(c.Temp, "known")
		err := write(file, func(w io.Writer) error {
			for _, h := range bots {
				if h == left {
					continue
				}
				if _, err := fmt.Fprintln(w, h, n.truth.Of(h).Name); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			return f, err
		}
		d, err := n.detect(ctx, c.Program, "--families", file)
		if err != nil {
			return f, err
		}
		right, wrong := n.countNames(d, left)
		f.Bots, f.Right, f.Wrong = f.Bots+1, f.Right+right, max(f.Wrong, wrong)
	}
	return f, nil
}

// countNames counts whether the bot that was left out has the right name, and who has a
// wrong one.
func (n *network) countNames(d *detected, left netip.Addr) (right, wrong int) {
	for _, alike := range d.Families {
		for _, called := range alike.Hosts {
			if h, err := n.host(called); err == nil && h == left && alike.Family == n.truth.Of(left).Name {
				right++
			} else {
				wrong++
			}
		}
	}
	return right, wrong
}
