package app

import (
	"context"
	"net/http"

	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
)

func (a *App) addProblemRoutes() {
	a.routes.Handle("GET /api/v1/problems", api.Handle(api.Read, a.problems))
	a.routes.Handle("/api/v1/problems", api.Handle(api.Read, refuseMethod))
}

// problems serves the checklist. The console asks every five seconds, so no fact may need a large file.
func (a *App) problems(r *http.Request) (any, error) {
	applied := a.applied.Load()
	cfg := applied.Config
	f := checklist.Facts{
		Now:  a.deps.Now(),
		Node: a.node(),
		Demo: a.deps.Demo,
		Settings: checklist.Settings{
			Collector:  cfg.Collector,
			HasOutputs: len(cfg.Report.Outputs) > 0,
			Sends:      cfg.Runs(ReportService),
			Downloads:  cfg.Runs(FeedsService),
		},
		Edits:     a.edits(cfg),
		Files:     a.files(applied),
		Web:       cfg.web(),
		Disk:      diskOf(cfg.StateDir),
		NotReady:  a.Ready(),
		TicketsOf: a.countTickets,
		Parts:     a.partProblems(),
	}
	f.Tickets, f.TicketsErr = a.desk.Tickets(report.Selection{States: []string{api.TicketReview}, Top: 1})
	a.addRoles(r.Context(), &f)
	if a.deps.DemoFolder != nil { // it needs no login, and takes any free port
		f.Web.IsOpen = false
		cfg.HTTP.Listen = a.HTTPAddress()
	}
	list := checklist.Of(f)
	list.Console = consoleURL(cfg)
	return list, nil
}

// addRoles adds the facts of the parts that have started.
func (a *App) addRoles(ctx context.Context, f *checklist.Facts) {
	if l := a.log.Load(); l != nil {
		f.LogNotice = l.Notice()
	}
	if forwarder := a.forwarder.Load(); forwarder != nil {
		f.Spool = new(forwarder.Status(ctx))
	}
	if c := a.collector.Load(); c != nil {
		f.Collector = new(c.Diagnose())
		for _, feed := range f.Collector.Feeds {
			f.Feeds = append(f.Feeds, api.Feed{Feed: feed, Collector: f.Collector.Name, State: feed.State(f.Now)})
		}
	}
	if d := a.detector.Load(); d != nil {
		f.Detector = detectorFacts(ctx, d)
		f.Feeds = d.Feeds().Feeds // of all collectors, and with their unread files
	}
}

func detectorFacts(ctx context.Context, d *detector.Detector) *checklist.Detector {
	facts := &checklist.Detector{Status: d.Status(), Notice: d.Notice(), Members: d.Members()}
	// Both fail until the first analysis, and then nothing waits for a verdict.
	_ = route.Get(ctx, d.Handler(), "/api/v1/overview", &facts.Overview)
	_ = route.Get(ctx, d.Handler(), "/api/v1/cases?top=1000000", &facts.Cases)
	return facts
}

func (a *App) countTickets(number uint32) map[string]int {
	page, _ := a.desk.Tickets(report.Selection{Case: number}) // the checklist has the error
	return page.Counts
}
