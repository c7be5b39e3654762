// Package setup is the command flowhound setup. Each topic asks its questions, and writes the answers
// into a draft of the configuration and its secrets. The draft is shown, saved and put in force.
//
// It stores no progress: what is left to ask follows from the configuration and the running appliance.
package setup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
)

// topic is a group of questions.
type topic struct {
	name, summary string
	flags         []flag
	// isOpen reports whether it is asked without being named.
	isOpen func(*session) bool
	ask    func(*session)
}

// topics are in the order of their questions.
var topics = []topic{
	loginTopic, consoleTopic, accountingTopic, deskTopic, feedTopic, shadowserverTopic,
	routersTopic, customersTopic, uplinksTopic,
}

// session is one run of the command.
type session struct {
	*dialog
	cmd      *cobra.Command
	node     node
	isDryRun bool

	draft *draft
	named []string // the topics on the command line
	made  []string // the changes so far
}

func (s *session) run(named []string) error {
	if !s.cmd.Flags().Changed("config") {
		if err := s.node.checkIsInUse(s.cmd.Context()); err != nil {
			return err
		}
	}
	if !s.isDryRun {
		if err := s.node.checkWritable(); err != nil {
			return err
		}
	}
	s.named = named
	hadCustomers := len(s.node.cfg.Collector.Customers) > 0
	if err := s.round(topics); err != nil || s.isDryRun {
		return err
	}
	// The collector learns the uplinks from customers' flows, so only once it has the prefixes.
	hasNewCustomers := !hadCustomers && len(s.node.cfg.Collector.Customers) > 0
	if hasNewCustomers && s.isInteractive() && s.awaitUplinks() {
		s.named = nil
		if err := s.round([]topic{uplinksTopic}); err != nil {
			return err
		}
	}
	s.tellNextSteps()
	return nil
}

// round asks the topics that are due, and makes the changes.
func (s *session) round(topics []topic) (err error) {
	if s.draft, err = newDraft(s.node); err != nil {
		return err
	}
	if s.isFirstRun() {
		s.greet()
	}
	for _, t := range topics {
		if s.failure() == nil && s.isDue(t) {
			t.ask(s)
		}
	}
	s.chooseServices()
	s.draft.config()
	if err := s.failure(); err != nil {
		return fmt.Errorf("%w; nothing was changed", err)
	}
	return s.apply()
}

func (s *session) failure() error { return cmp.Or(s.err, s.draft.err) }

func (s *session) isDue(t topic) bool {
	switch {
	case !s.isInteractive():
		return slices.ContainsFunc(t.flags, s.isAnswered)
	case slices.Contains(s.named, t.name):
		return true
	case len(s.named) > 0 && !s.isFirstRun():
		return false
	}
	return t.isOpen(s)
}

// isFirstRun reports whether the file lacks the one key that every run writes. An optional topic is
// offered only then.
func (s *session) isFirstRun() bool { return !s.draft.before.Has("services") }

func (s *session) apply() error {
	changes := s.draft.changes()
	if len(changes) == 0 {
		s.say("\nNothing to change. To answer a topic again, name it: %s.", strings.Join(s.cmd.ValidArgs, ", "))
		return nil
	}
	s.made = append(s.made, changes...)
	s.say("\nChanges to %s, with $STATE_DIR = %s:", s.node.file, s.node.stateDir)
	s.list(changes...)
	if s.isDryRun {
		s.say("This is a dry run, so nothing was changed.")
		return nil
	}
	if s.isInteractive() && !s.confirm("Make these changes?", true) {
		return errors.New("nothing was changed")
	}
	if err := s.draft.save(); err != nil {
		return err
	}
	if err := s.node.load(); err != nil {
		return err
	}
	outcome, err := s.node.activate(s.cmd.Context(), s.draft.needsRestart())
	if err != nil {
		return fmt.Errorf("the changes are saved, but %w", err)
	}
	s.say("Saved. %s", outcome)
	return nil
}

// askUntilItWorks repeats questions while a test of their answers fails. A person may keep the answers
// anyway, since the fault can be at the other end.
func (s *session) askUntilItWorks(ask func(lastFailure error), test func() error) {
	var err error
	for {
		ask(err)
		if s.failure() != nil || s.isDryRun {
			return
		}
		if err = test(); err == nil {
			return
		}
		if !s.isInteractive() {
			s.fail(err)
			return
		}
		s.say("That failed: %v.", err)
		if !s.confirm("Correct your answers? With no, they are kept.", true) {
			return
		}
	}
}
