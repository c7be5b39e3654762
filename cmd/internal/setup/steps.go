package setup

import (
	"errors"
	"fmt"
	"net"
	"os"
	"os/user"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/problem"
)

// greet opens a first run. Under the package, it first points to a trial that would stay behind.
func (s *session) greet() {
	if steps := s.node.stepsForTrial(); steps != "" {
		s.say("There is a trial of FlowHound on this machine. To move it here with its keys and verdicts, stop it, and run these commands as root:")
		fmt.Fprintln(s.out, steps)
		if s.isInteractive() && !s.confirm("Set up without it instead?", false) {
			s.fail(errors.New("move the trial first"))
		}
	}
	if s.isInteractive() {
		s.say("Enter takes the answer in brackets. Nothing is saved until you confirm it.")
	}
}

// stepsForTrial returns the commands that bring a trial's state to the package, "" if there is none.
func (n node) stepsForTrial() string {
	if n.file != defaults.PackageConfig {
		return ""
	}
	// Root's trial has used the service's state directory all along.
	if own := filepath.Join(n.stateDir, defaults.ConfigName); exists(own) {
		return fmt.Sprintf("  install -m 644 %s %s\n  systemctl restart flowhound", own, n.file)
	}
	caller, err := user.Lookup(os.Getenv("SUDO_USER"))
	if err != nil {
		return ""
	}
	dir := defaults.StateDirIn(caller.HomeDir)
	keys, err := os.ReadFile(defaults.KeyFileIn(dir))
	ownKeys, _ := os.ReadFile(n.cfg.Machine().Keys)
	if hasMoved := string(keys) == string(ownKeys); err != nil || hasMoved {
		return ""
	}
	return moveSteps(dir, exists(filepath.Join(dir, defaults.ConfigName)))
}

// moveSteps returns the commands that move the state directory of a trial to the package.
func moveSteps(dir string, isSetUp bool) string {
	const steps = `  flowhound backup /var/tmp/trial.tar --state-dir %s
  systemctl stop 'flowhound*'
  flowhound restore --replace /var/tmp/trial.tar
  systemctl start flowhound
  flowhound %s
  # delete /var/tmp/trial.tar, and never start the trial again: it would send notices too`
	if isSetUp {
		return fmt.Sprintf(steps, dir, "report resume")
	}
	return fmt.Sprintf(steps, dir, "setup")
}

// tellNextSteps ends a run.
func (s *session) tellNextSteps() {
	cfg := s.node.cfg
	var steps []string
	add := func(isDue bool, format string, args ...any) {
		if isDue {
			steps = append(steps, fmt.Sprintf(format, args...))
		}
	}
	if len(s.made) == 0 {
		for _, p := range s.pendingEdits() {
			add(true, "%s\n%s", p.Text, p.Command)
		}
	}
	isUnfinished := len(cfg.Collector.Exporters) == 0 || len(cfg.Collector.Customers) == 0
	awaitsFlows := isUnfinished && !s.hasFlows()
	add(awaitsFlows, "Let your routers export NetFlow, IPFIX or sFlow to UDP port %s: both directions, with TCP flags "+
		"and an active timeout of 60 s. Open the firewall only for them.", ports(cfg.Collector.Listen...))
	radius := cfg.Collector.Subscribers.RADIUS
	add(radius.Listen != "" && s.draft.touches(radiusKey, radius.SecretFile),
		"Send a copy of the RADIUS accounting to UDP port %s, with interim updates. The secret is in\n%s", ports(radius.Listen), radius.SecretFile)
	webhook := s.node.secretFile(webhookSecret)
	add(s.draft.secrets[webhook] != "", "Give your webhook the signing secret in\n%s", webhook)
	add(isUnfinished, "When flows have arrived for %s, confirm what it proposes from them:\n%s", config.Inline(cfg.Slice), s.node.command("setup"))
	add(true, "See what is left to do:\n%s", s.node.command("status"))

	s.say("\nNext:")
	for _, step := range steps {
		s.bullet(step)
	}
	s.say("\nThe console is at %s/", cfg.ReportDeps().Console)
	if len(cfg.Report.Automatic) == 0 {
		s.say("Each notice waits for your review on its page Tickets. After a week, list the kinds that you trust in report.automatic.")
	}
	if s.isFirstRun() && !s.node.isService() {
		s.say("To move this set-up to the package later, see flowhound setup --help.")
	}
}

// pendingEdits returns what the checklist says of earlier changes that are not in force.
func (s *session) pendingEdits() []problem.Problem {
	var list problem.List
	if client := s.node.client(s.cmd.Context()); client != nil {
		_ = client.Get(s.cmd.Context(), "/api/v1/problems", &list) // status would tell why
	}
	return slices.DeleteFunc(list.Problems, func(p problem.Problem) bool { return p.Topic != "config" })
}

func ports(addresses ...string) string {
	var all []string
	for _, address := range addresses {
		_, port, _ := net.SplitHostPort(address)
		all = append(all, port)
	}
	return strings.Join(all, " or ")
}
