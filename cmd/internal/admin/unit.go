package admin

import (
	"fmt"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
)

// NewUnitConditionCommand returns the ExecCondition= of flowhound-report.service and
// flowhound-feeds.service. Its exit status 1 makes systemd skip the unit, which is no failure.
func NewUnitConditionCommand() *cobra.Command {
	return &cobra.Command{
		Use:    "unit-condition SERVICE FILE",
		Short:  "fail if the appliance does the work of a systemd unit itself",
		Hidden: true,
		Args:   cobra.ExactArgs(2),
		RunE: func(_ *cobra.Command, args []string) error {
			service, file := args[0], args[1]
			cfg, err := app.LoadConfig(file, nil)
			isValid := err == nil // if not, the unit must start, so that it fails with the cause
			if isValid && cfg.Runs(service) {
				return fmt.Errorf("this unit is not needed: services in %s lists %s, so flowhound.service does its work", file, service)
			}
			return nil
		},
	}
}
