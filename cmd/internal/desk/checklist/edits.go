package checklist

import (
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/internal/problem"
)

const configTopic = "config"

// Edits say how the configuration file differs from what is in force.
type Edits struct {
	File            string
	Err             error    // why it cannot be put in force
	Reload, Restart []string // the keys that wait for each
}

func (l *list) checkEdits() {
	switch e := l.Edits; {
	case e.Err != nil:
		l.fault(configTopic, invalid(e.File, "The edited file is invalid, and the earlier settings are still in force: ", e.Err))
	case len(e.Restart) > 0:
		l.setup(configTopic, entry{title: "Restart FlowHound", text: e.File + " has changes that need a restart: " + some(e.Restart) + ".", command: l.Node.Restart()})
	case len(e.Reload) > 0:
		l.setup(configTopic, entry{title: "Reload FlowHound", text: e.File + " has changes that need a reload: " + some(e.Reload) + ".", command: l.Node.Reload()})
	}
}

func invalid(file, effect string, err error) entry {
	e := entry{title: "Correct the configuration", text: sentence(effect + withoutValues(err)), command: "flowhound check"}
	if file != "" {
		e.command += " " + quote(file)
	}
	return e
}

// value matches what an error can repeat of a configuration's values, and the name of a key.
var value = regexp.MustCompile(`(key |mean )?"(\\.|[^"\\])*"` +
	"|`[^`]*`" +
	`|\w+://\S+` +
	`|\b\d+(\.\d+){3}` +
	`|[[:xdigit:]:]*::[[:xdigit:]:]*|([[:xdigit:]]+:){7}[[:xdigit:]]+`)

var keyName = regexp.MustCompile(`^(key|mean) "[a-z_]+"$`)

// withoutValues returns the place and the message of an error. A value or the source line may have a
// password or a subscriber's address.
func withoutValues(err error) string {
	first, _, _ := strings.Cut(err.Error(), "\n")
	return value.ReplaceAllStringFunc(first, func(match string) string {
		if keyName.MatchString(match) {
			return match
		}
		return "…"
	})
}

// Stopped is what is known of a node that does not run.
type Stopped struct {
	Node      Node
	File      string // its configuration, "" for none
	StateDir  string
	Invalid   error   // of that
	Obstacles []error // to a start
}

var endsInCommand = regexp.MustCompile(`^(.*): run (chown .*|flowhound setup \w+)$`)

// OfStopped returns the checklist of a node that does not run.
func OfStopped(s Stopped) problem.List {
	var l list
	if s.Invalid != nil {
		l.fault(configTopic, invalid(s.File, "It is invalid: ", s.Invalid))
	}
	for _, err := range s.Obstacles {
		e := entry{title: "Correct this before the start", text: sentence(err.Error())}
		if parts := endsInCommand.FindStringSubmatch(err.Error()); parts != nil {
			e.text, e.command = sentence(parts[1]), parts[2]
		}
		if words, isOurs := strings.CutPrefix(e.command, "flowhound "); isOurs {
			e.command = s.Node.Command(words)
		}
		l.fault(configTopic, e)
	}
	start := entry{title: "Start FlowHound", text: "FlowHound is not running with the state directory " + s.StateDir + ".", command: s.Node.Command("run")}
	if s.Node.Unit != "" {
		start.text = "FlowHound is not running. Its log is in journalctl -u " + s.Node.Unit + "."
		start.command = s.Node.Restart()
	}
	l.fault("service", start)
	return l.List
}
