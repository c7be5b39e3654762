package setup

import (
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector/api"
)

const (
	reportUnit = "flowhound-report.service"
	feedsTimer = "flowhound-feeds.timer"
)

// chooseServices gives the appliance the work that no other process does. Wherever that makes notices
// start to flow, it turns review on.
func (s *session) chooseServices() {
	cfg := s.draft.config()
	services := slices.Clone(cfg.Services)
	takesReport := !cfg.Runs(app.ReportService) && s.takesReport(cfg)
	if takesReport {
		services = append(services, app.ReportService)
	}
	if !cfg.Runs(app.FeedsService) && s.takesFeeds(cfg) {
		services = append(services, app.FeedsService)
	}
	s.draft.set("services", services)

	hasFirstOutput := len(s.node.cfg.Report.Outputs) == 0 && len(cfg.Report.Outputs) > 0
	startsSending := takesReport || hasFirstOutput
	if startsSending && !s.draft.after.Has("report.automatic") {
		s.draft.set("report.automatic", []string{})
	}
}

func (s *session) takesReport(cfg app.Config) bool {
	if s.hasOwnSender() { // its drop-ins would not carry over
		s.tellOnce("flowhound report stays in charge of the notices.")
		return false
	}
	hasOtherNodes := cfg.Log.URL != "" || cfg.Log.Listen != ""
	if hasOtherNodes { // each sender would send every notice
		s.tellOnce("Only one of your nodes may send notices. If it is this one, add report to services.")
		return false
	}
	if len(s.node.cfg.Report.Outputs) == 0 {
		return s.isFirstRun() || len(cfg.Report.Outputs) > 0
	}
	// A sender that is only stopped may have these outputs.
	return s.confirm("Nothing sends the notices. Shall FlowHound send them?", s.isFirstRun())
}

func (s *session) takesFeeds(cfg app.Config) bool {
	if s.node.uses(s.cmd.Context(), feedsTimer) {
		s.tellOnce(feedsTimer + " stays in charge of the downloads.")
		return false
	}
	if s.isFirstRun() || s.draft.touches(feedsKey) {
		return true
	}
	for _, feed := range cfg.Collector.Feeds {
		if feed.URL != "" || feed.Source != "" {
			return s.confirm("Nothing downloads the feeds. Shall FlowHound download them?", false)
		}
	}
	return false
}

// hasOwnSender reports whether flowhound report is in use as a process of its own.
func (s *session) hasOwnSender() bool {
	if s.node.uses(s.cmd.Context(), reportUnit) {
		return true
	}
	status, err := report.StoreIn(s.node.stateDir).Status(s.node.cfg.Report)
	return err == nil && status.Service.State != api.ReportNotSetUp && status.Service.State != api.ReportNotRunning
}

func (s *session) tellOnce(text string) {
	if s.isFirstRun() {
		s.say("%s", text)
	}
}
