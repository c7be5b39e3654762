package app

import (
	"fmt"
	"slices"
)

// The values of [Config.Services].
const (
	ReportService = "report"
	FeedsService  = "feeds"
)

// Runs reports whether the appliance does the work of a service itself.
func (c Config) Runs(service string) bool { return slices.Contains(c.Services, service) }

func (c Config) checkServices() error {
	for _, name := range c.Services {
		if name != ReportService && name != FeedsService {
			return fmt.Errorf("services: %q: want %s or %s", name, ReportService, FeedsService)
		}
	}
	return nil
}
