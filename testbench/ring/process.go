package ring

import (
	"context"
	"io"
	"os"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
)

// clockStopped is the end of the name of a file beside a member's state directory. While
// it is there, the member's clock says 1970.
const clockStopped = ".1970"

// Member runs a detector with a configuration file until a signal. If told to rebuild, it
// sets damaged snapshots aside.
func Member(ctx context.Context, file string, rebuild bool, w io.Writer) error {
	cfg, err := app.LoadConfig(file, nil)
	if err != nil {
		return err
	}
	cfg.Detector.Rebuild = rebuild
	now := func() time.Time {
		if _, err := os.Stat(cfg.StateDir + clockStopped); err == nil {
			return time.Unix(0, 0)
		}
		return time.Now()
	}
	a, err := app.New(cfg, app.DetectorOnly, app.Deps{Logger: app.NewLogger(w, cfg.Logging), Now: now})
	if err != nil {
		return err
	}
	app.SaveMemory(app.DetectorOnly)
	return a.Process().Run(ctx)
}
