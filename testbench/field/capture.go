// Package field measures detection in real traffic of which it is known who was infected.
// The captures are judged by flowhound itself, as a user runs it. What it finds is compared
// with the truth, and with simpler ways to tell who stands out.
package field

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// truthSuffix ends the name of a file with the truth about the capture beside it. Each of
// its lines is a host or a network of those who were watched, and its family or harmless.
const truthSuffix = ".truth"

// capture is a file of traffic with its truth.
type capture struct {
	name, path string
	truth      *truth.Truth // about the hosts that were watched; the rest of the world is not judged
}

// open reads the truth about all captures of a directory. Files without any are no captures.
func open(dir string) (all []capture, err error) {
	entries, err := os.ReadDir(dir)
	if err != nil {
		return nil, fmt.Errorf("real traffic: %w", err)
	}
	for _, e := range entries {
		name, _, _ := strings.Cut(e.Name(), ".")
		c := capture{name: name, path: filepath.Join(dir, e.Name()), truth: truth.New()}
		if e.IsDir() || strings.HasSuffix(c.path, truthSuffix) {
			continue
		}
		if err := c.readTruth(filepath.Join(dir, name+truthSuffix)); errors.Is(err, os.ErrNotExist) {
			err = c.readLabels()
			if errors.Is(err, flowfile.ErrFormat) {
				continue // such as a README
			}
			if err != nil {
				return nil, err
			}
		} else if err != nil {
			return nil, err
		}
		all = append(all, c)
	}
	if len(all) == 0 {
		return nil, fmt.Errorf("real traffic: %s has no capture", dir)
	}
	return all, nil
}

func (c *capture) readTruth(path string) error {
	captures, err := truth.Read(path)
	if err != nil {
		return err
	}
	for hosts, label := range captures[""].All() {
		if hosts.IsSingleIP() {
			host := hostOf(flow.AddrFrom(hosts.Addr()))
			hosts = netip.PrefixFrom(host, host.BitLen())
		}
		c.truth.Add(hosts, label)
	}
	return nil
}

// readLabels takes the truth from the labels of the capture itself. They do not say who was
// watched: it is the network that most flows begin or end in.
func (c *capture) readLabels() error {
	ends := make(map[netip.Prefix]int)
	bots, err := truth.ReadFlows(c.path, func(r *flow.Record) {
		from, to := networkOf(hostOf(r.Src)), networkOf(hostOf(r.Dst))
		ends[from]++
		if from != to {
			ends[to]++
		}
	})
	if err != nil {
		return err
	}
	var busiest netip.Prefix
	for p, n := range ends {
		winsTie := n == ends[busiest] && p.Addr().Less(busiest.Addr())
		if n > ends[busiest] || winsTie {
			busiest = p
		}
	}
	c.truth.Add(busiest, truth.Named(truth.Harmless))
	for a := range bots {
		c.truth.Set(hostOf(a), truth.Named("bot"))
	}
	return nil
}

// networkOf returns the network that a host is in: a /16, with IPv6 a /32.
func networkOf(host netip.Addr) netip.Prefix {
	bits := 16
	if host.Is6() {
		bits = 32
	}
	p, err := host.Prefix(bits)
	if err != nil {
		panic("BUG: " + err.Error())
	}
	return p
}

// hostOf returns the host that flowhound detect takes an address for: with IPv6 the
// subscriber's network.
func hostOf(a flow.Addr) netip.Addr { return replay.Cut(a).NetIP() }

// without writes the lines of a text file that name no bot.
func without(path string, t *truth.Truth, to io.Writer) error {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	f, err := flowfile.New(in, path)
	if err != nil {
		return err
	}
	named := func(field string) bool {
		a, err := netip.ParseAddr(field)
		return err == nil && t.IsBot(hostOf(flow.AddrFrom(a)))
	}
	between := func(r rune) bool { return r == ',' || r == '\t' || r == '"' }
	out, lines := bufio.NewWriter(to), bufio.NewScanner(f.Unpacked())
	lines.Buffer(nil, 1<<20)
	for lines.Scan() {
		if !slices.ContainsFunc(strings.FieldsFunc(lines.Text(), between), named) {
			_, _ = out.WriteString(lines.Text() + "\n") // an error comes again at the flush
		}
	}
	return errors.Join(lines.Err(), out.Flush())
}
