package edge

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
)

// aggregationWay names the yardstick of a trial.
const aggregationWay = "nfdump -A srcip,dstip"

// aggregate lets nfdump sum the trial's flows by pair of hosts, and checks that it has read all of them.
// It prints only the top ten, so that formatting does not count.
func aggregate(ctx context.Context, dir string, flows uint64) (TrialRun, error) {
	cmd := exec.CommandContext(ctx, "nfdump", "-R", flowsFolder, "-A", "srcip,dstip", "-s", "record/bytes", "-n", "10")
	run, output, err := timeRun(aggregationWay, cmd, dir)
	if err != nil {
		return run, err
	}
	if !strings.Contains(output, fmt.Sprintf("processed: %d,", flows)) {
		return run, fmt.Errorf("it has not read the %d flow records that were sent", flows)
	}
	return run, nil
}
