// Package checklist turns what is known of a node into its list of problems. It reads nothing itself.
//
// Each file has the rules of one topic. A rule names the cause and leaves out its symptoms, and gives
// no advice whose precondition is missing.
package checklist

import (
	"cmp"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/internal/problem"
)

// Facts are what is known of a node at one time.
type Facts struct {
	Now  time.Time
	Node Node
	// Demo says that the node gets generated traffic once, so that only its decisions matter.
	Demo bool

	Settings Settings
	Edits    Edits
	Files    []File
	Web      Web
	Disk     Disk

	NotReady  error
	LogNotice string
	Spool     *log.SpoolStatus     // nil unless it forwards its log
	Collector *collector.Diagnosis // nil without one
	Detector  *Detector            // nil without one
	Feeds     []api.Feed

	Tickets    api.Tickets // with the one that has waited longest for a review
	TicketsErr error
	// TicketsOf counts the tickets of a case by state.
	TicketsOf func(number uint32) map[string]int

	// Parts are the problems that the sender and the downloads report themselves.
	Parts []problem.Problem
}

// Settings are those in force.
type Settings struct {
	Collector  collector.Config
	HasOutputs bool
	// Sends and Downloads say that this process does the work of flowhound report, and of flowhound feeds update.
	Sends, Downloads bool
}

// Detector is what a detector knows. Overview and Cases are zero before its first analysis.
type Detector struct {
	api.Status
	Notice   string
	Members  []api.Member
	Overview api.Overview
	Cases    api.Cases
}

// list is the checklist while it is made.
type list struct {
	Facts
	problem.List
}

var levels = []problem.Level{problem.Fault, problem.Setup, problem.Decision}

// Of returns the checklist of a node.
func Of(f Facts) problem.List {
	l := &list{Facts: f}
	l.Problems = []problem.Problem{}
	// A cause comes before what it would explain.
	rules := []func(){
		l.checkDisk, l.checkEdits, l.checkFiles, l.checkWeb, l.checkFlows, l.checkIgnored, l.checkCustomers,
		l.checkAccounting, l.checkPipeline, l.checkParts, l.checkFeeds, l.checkNotices, l.checkSetup, l.checkDecisions,
	}
	if f.Demo {
		rules = []func(){l.checkDecisions}
	}
	for _, check := range rules {
		check()
	}
	slices.SortStableFunc(l.Problems, func(a, b problem.Problem) int {
		return cmp.Compare(slices.Index(levels, a.Level), slices.Index(levels, b.Level))
	})
	return l.List
}

// entry is a problem without its level and topic.
type entry struct{ title, text, command, page, action, server string }

func (l *list) add(level problem.Level, topic string, e entry) {
	if topic != filesTopic && l.isOfUnreadableFile(e.text) {
		return
	}
	l.Problems = append(l.Problems, problem.Problem{
		Level: level, Topic: topic, Title: e.title, Text: e.text, Command: e.command, Page: e.page, Action: e.action, Server: e.server,
	})
}

func (l *list) fault(topic string, e entry)  { l.add(problem.Fault, topic, e) }
func (l *list) setup(topic string, e entry)  { l.add(problem.Setup, topic, e) }
func (l *list) decide(topic string, e entry) { l.add(problem.Decision, topic, e) }

// has reports whether a topic has a problem so far.
func (l *list) has(topic string) bool {
	return slices.ContainsFunc(l.Problems, func(p problem.Problem) bool { return p.Topic == topic })
}

func (l *list) checkParts() {
	verbs := map[problem.Level]string{problem.Fault: "Repair", problem.Setup: "Set up", problem.Decision: "Decide on"}
	for _, p := range l.Parts {
		title := cmp.Or(p.Title, verbs[p.Level]+" the "+p.Topic)
		l.add(p.Level, p.Topic, entry{title: title, text: p.Text, command: p.Command, page: p.Page})
	}
}

// sentence turns a notice in the style of an error into a sentence. A key keeps its case.
func sentence(text string) string {
	first, _, _ := strings.Cut(text, " ")
	if isWord := first != "" && first[0] <= 'z' && !strings.ContainsAny(first, "._/"); isWord {
		text = strings.ToUpper(text[:1]) + text[1:]
	}
	if strings.HasSuffix(text, "?") {
		return text
	}
	return strings.TrimSuffix(text, ".") + "."
}

// some lists the first few of some names, each once.
func some(names []string) string {
	const most = 5
	names = slices.Compact(slices.Sorted(slices.Values(names)))
	if len(names) > most {
		return strings.Join(names[:most], ", ") + " and others"
	}
	return strings.Join(names, ", ")
}
