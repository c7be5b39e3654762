package exporters

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/collector/decode"
)

// Unnamed labels exporters that no entry of the configuration names, in metrics
// and in the log: their addresses show in the list of exporters only.
const Unnamed = "unnamed"

// List says whose packets are accepted. It does not change; a reload makes
// another.
type List struct {
	exporters []Config
	prefixes  map[netip.Prefix]int // to an index of exporters
	lengths   []int                // prefix lengths in the map, longest first
}

// NewList returns the list of the configured exporters, or the first mistake in
// them, its key first.
func NewList(exporters []Config) (*List, error) {
	l := &List{exporters: exporters, prefixes: make(map[netip.Prefix]int)}
	names := make(map[string]bool)
	for i, e := range exporters {
		if !validName(e.Name) {
			return nil, fmt.Errorf("exporters[%d].name: %q, want 1 to 64 letters, digits, dots, dashes and underscores, not %q",
				i, e.Name, Unnamed)
		}
		if names[e.Name] {
			return nil, fmt.Errorf("exporters[%d].name: %q is used twice", i, e.Name)
		}
		names[e.Name] = true
		if e.NewContacts < 0 || e.NewContacts > 1<<30 {
			return nil, fmt.Errorf("exporters[%d].new_contacts: %d, want 0 to %d", i, e.NewContacts, 1<<30)
		}
		if err := e.validateQuality(); err != nil {
			return nil, fmt.Errorf("exporters[%d].%w", i, err)
		}
		if len(e.From) == 0 {
			return nil, fmt.Errorf("exporters[%d].from: %q has no address", i, e.Name)
		}
		for _, p := range e.From {
			if j, ok := l.prefixes[p.Prefix]; ok {
				return nil, fmt.Errorf("exporters[%d].from: %v already belongs to %q", i, p, exporters[j].Name)
			}
			l.prefixes[p.Prefix] = i
			if !slices.Contains(l.lengths, p.Bits()) {
				l.lengths = append(l.lengths, p.Bits())
			}
		}
	}
	slices.SortFunc(l.lengths, func(x, y int) int { return cmp.Compare(y, x) })
	return l, nil
}

// validateQuality checks the settings that override what is learnt of an exporter.
func (c *Config) validateQuality() error {
	if err := c.TCPFlags.Validate(); err != nil {
		return fmt.Errorf("tcp_flags: %w", err)
	}
	if err := c.ICMPTypes.Validate(); err != nil {
		return fmt.Errorf("icmp_types: %w", err)
	}
	if !slices.Contains([]Direction{"", Both, Outbound, Inbound}, c.Directions) {
		return fmt.Errorf("directions: %q, want %s, %s or %s", string(c.Directions), Both, Outbound, Inbound)
	}
	if slices.Contains(c.Uplinks, 0) {
		return errors.New("uplinks: 0 stands for an unknown interface, want an ifIndex of 1 or more")
	}
	return nil
}

// Find returns the entry of the longest prefix that holds addr, nil for none.
func (l *List) Find(addr netip.Addr) *Config {
	for _, n := range l.lengths {
		p, err := addr.Prefix(n)
		if err != nil { // longer than the address
			continue
		}
		if i, ok := l.prefixes[p]; ok {
			return &l.exporters[i]
		}
	}
	return nil
}

// Open reports whether the list is empty, so that packets from everybody are
// accepted.
func (l *List) Open() bool { return len(l.exporters) == 0 }

// Admits reports whether packets from addr are accepted.
func (l *List) Admits(addr netip.Addr) bool { return l.Open() || l.Find(addr) != nil }

// Names returns the configured names.
func (l *List) Names() []string {
	names := make([]string, len(l.exporters))
	for i, e := range l.exporters {
		names[i] = e.Name
	}
	return names
}

// Name returns the configured name of addr, or [Unnamed].
func (l *List) Name(addr netip.Addr) string {
	if e := l.Find(addr); e != nil {
		return e.Name
	}
	return Unnamed
}

// Sampling returns the decoder's rule for addr.
func (l *List) Sampling(addr netip.Addr) decode.SamplingRule {
	if e := l.Find(addr); e != nil {
		return decode.SamplingRule{Rate: e.Sampling.Default, Force: e.Sampling.Force}
	}
	return decode.SamplingRule{}
}

func validName(name string) bool {
	if len(name) < 1 || len(name) > 64 || name == Unnamed {
		return false
	}
	for _, c := range name {
		letter := c >= 'a' && c <= 'z' || c >= 'A' && c <= 'Z' || c >= '0' && c <= '9'
		if !letter && c != '.' && c != '-' && c != '_' {
			return false
		}
	}
	return true
}
