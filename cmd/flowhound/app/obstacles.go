package app

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
)

// Obstacles returns what would keep flowhound run from starting with a valid configuration, or from
// using its files, also for the services that it lists. Each error starts with a key. Nothing is
// changed, and the appliance may be running. The contact log and the snapshots are not read.
func (c Config) Obstacles() []error {
	c.settle()
	var unit *sandbox
	if c.File == defaults.PackageConfig {
		unit = serviceSandbox()
	}
	if unit != nil && os.Geteuid() != 0 {
		return []error{errors.New("state_dir: only root can see the files of flowhound.service: repeat the command with sudo")}
	}

	self := ownProcesses{stateDir: c.StateDir}
	self.isService = unit != nil || defaults.NodeConfig(c.StateDir) == defaults.PackageConfig
	_, self.isRunning = login.FindLocal(context.Background(), c.StateDir)
	var found []error
	if startsAsCaller := !self.isService && !self.isRunning; startsAsCaller {
		found = append(found, checkStateDir(c.StateDir))
	}
	return withoutNil(slices.Concat(found, c.fileObstacles(unit), c.portObstacles(self, unit)))
}

// fileObstacles also asks whether a unit can reach the files, unless that is nil.
func (c Config) fileObstacles(unit *sandbox) []error {
	found := c.stateObstacles(unit)
	for _, use := range c.fileUses() {
		found = append(found, use.try(unit))
	}
	return withoutNil(found)
}

// IdleSettings returns the settings that do nothing because another one is missing.
func (c Config) IdleSettings() (idle []error) {
	if c.Runs(ReportService) && len(c.Report.Outputs) == 0 {
		idle = append(idle, errors.New("report.outputs: empty, so no notice is sent: run flowhound setup desk"))
	}
	if c.Runs(ReportService) && len(c.Collector.Customers) == 0 {
		idle = append(idle, errors.New("collector.customers: empty, so no notice is sent: once flows arrive, run flowhound setup customers"))
	}
	for _, name := range slices.Sorted(maps.Keys(c.Report.Outputs)) {
		if c.Report.Outputs[name].Garden != nil && !c.Collector.Subscribers.Configured() {
			idle = append(idle, fmt.Errorf("report.outputs.%s.garden: collector.subscribers has no source, so no line is walled: run flowhound setup accounting", name))
		}
	}
	return idle
}

func withoutNil(errs []error) []error {
	return slices.DeleteFunc(errs, func(err error) bool { return err == nil })
}
