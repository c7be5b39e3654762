package app

import (
	"context"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/internal/lifecycle"
)

// senderUser stands in the audit lines of the notices. flowhound-report.service has that user too.
const senderUser = "flowhound"

// senderPatience is how long a stop waits for the sender. Its store survives an end at any moment.
const senderPatience = output.Grace + time.Second

// senderPart sends the notices while services lists report. It never fails. It stops before the
// collector, so that flows are still received while it waits for a receiver's last answer.
func (a *App) senderPart() lifecycle.Part {
	var cancel context.CancelFunc
	ended := make(chan struct{})
	start := func(ctx context.Context) error {
		ctx, cancel = context.WithCancel(context.WithoutCancel(ctx))
		a.configureSender(a.cfg)
		go func() {
			defer close(ended)
			a.sender.Run(ctx)
		}()
		return nil
	}
	stop := func(context.Context) error {
		cancel()
		select {
		case <-ended:
		case <-time.After(senderPatience):
			a.deps.Logger.Warn("the sender of notices hangs, and is not waited for")
		}
		return nil
	}
	return lifecycle.Part{Name: "sender", Start: start, Stop: stop, StopsFirst: true}
}

// configureSender applies services, report and collector.customers. It returns at once.
func (a *App) configureSender(loaded Config) {
	if !loaded.Runs(ReportService) {
		a.sender.Configure(nil)
		return
	}
	cfg := a.cfg // the paths of state and key need a restart
	cfg.Report = loaded.Report
	cfg.Collector.Customers = loaded.Collector.Customers

	deps := cfg.ReportDeps()
	deps.KeyFile = a.revealKeyFile()
	deps.Desk = a.desk
	deps.User = senderUser
	deps.Logger = a.deps.Logger
	deps.Appliance = ownAPI{a.LocalHandler()}
	if cfg.Report.Server != "" && a.deps.ReportClient != nil {
		deps.Appliance = a.deps.ReportClient(cfg)
	}
	a.sender.Configure(&report.Settings{Config: cfg.Report, Deps: deps})
}
