package app

import (
	"errors"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/internal/problem"
)

// setupOutput is the name of the output that flowhound setup writes.
const setupOutput = "desk"

// senderProblems says why this process sends no notices although services lists report.
func (a *App) senderProblems() []problem.Problem {
	if err := a.sender.MetricsFault(); err != nil {
		text := "Notices are sent, but their metrics are not served: " + report.Redact(err) + ". Free the port, or change report.listen and reload."
		return []problem.Problem{{Level: problem.Fault, Topic: "metrics", Text: text}}
	}
	err := a.sender.Fault()
	awaitsSetup := errors.Is(err, report.ErrNoOutputs) || errors.Is(err, report.ErrNoCustomers)
	if err == nil || awaitsSetup { // the checklist asks for both anyway
		return nil
	}
	p := a.explainSender(err)
	p.Level = problem.Fault
	p.Topic = "notices"
	p.Page = "tickets"
	return []problem.Problem{p}
}

// explainSender returns the words and the command for a fault of the sender.
func (a *App) explainSender(err error) (p problem.Problem) {
	node := a.node()
	p.Text = "No notices are sent: " + report.Redact(err) + "."
	failed, isOfOutput := errors.AsType[*report.OutputError](err)
	switch {
	case errors.Is(err, report.ErrPaused):
		p.Text += " First stop the original node, and repeat the verdicts, dismissals and cleanups since the backup. Then resume."
		p.Command = node.Command("report resume")
	case errors.Is(err, report.ErrClaimed):
		p.Text = "The key services lists report, but a separate flowhound report still sends the notices, with the settings of its start. Stop it, and the appliance takes over."
		if node.Unit != "" {
			p.Command = "systemctl disable --now flowhound-report"
		}
	case errors.Is(err, report.ErrNoKey):
		p.Text += " Remove report from services here, list it on a node with a collector, and reload."
	case strings.Contains(err.Error(), "/run/credentials/flowhound-report.service/"):
		p.Text += " Only flowhound-report.service has that credential. Move its drop-in to flowhound.service, change the path, and restart."
	case isOfOutput && failed.Name == setupOutput:
		p.Command = node.Command("setup desk")
	default:
		p.Text += " The sender starts by itself once that is mended. A change of the configuration needs a reload."
	}
	return p
}
