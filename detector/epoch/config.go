package epoch

import "fmt"

// Config says how hosts are ranked and how many are named.
type Config struct {
	// Damping is the damping factor of PageRank, which FlowHound uses to rank hosts as clients and
	// as servers. It must be at least 0 and less than 1. Default: 0.5.
	Damping float64 `yaml:"damping"`
	// MaxSuspects is the maximum number of suspects (members of cases) that are shown. Those with the
	// weakest statistical evidence are left out. Cases and the infected list keep them. Default: 10000.
	MaxSuspects int `yaml:"max_suspects"`
}

// DefaultConfig returns the defaults that Config documents.
func DefaultConfig() Config { return Config{Damping: 0.5, MaxSuspects: 10_000} }

// Validate reports a field out of its range.
func (c Config) Validate() error {
	if !(c.Damping >= 0 && c.Damping < 1) {
		return fmt.Errorf("damping %v: want from 0 to less than 1", c.Damping)
	}
	if c.MaxSuspects < 1 {
		return fmt.Errorf("max_suspects %d: want at least 1", c.MaxSuspects)
	}
	return nil
}
