package backup

import (
	"path"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
)

// Names in a state directory, and so in an archive.
const (
	keysName     = "keys"
	auditName    = "audit.jsonl"
	routesName   = "routes.json"
	reportDir    = "report"
	lockName     = "lock"
	snapshotsDir = "snapshots"
)

// copying says when a backup copies an entry of the state directory.
type copying uint8

const (
	always    copying = iota // it is valid whenever it is read
	inTurn                   // by a step of its own: see the order in the package's comment
	ifStopped                // only while no appliance runs
	ifNamed                  // also while one runs, if the configuration refers to it
	never
)

// entry is a file or folder at the top of a state directory.
type entry struct {
	pattern string // of its name, which may go on with a [stateSuffix]
	copied  copying
	why     string // a restored node does without what is not copied
	stays   bool   // a restore leaves it in place, and takes the backup's only if it is missing
}

// layout is all that FlowHound keeps in a state directory. The first match counts. A test in
// cmd/flowhound compares it with a real appliance.
var layout = []entry{
	{pattern: keysName, copied: inTurn},
	{pattern: auditName + "*", copied: inTurn},
	{pattern: routesName, copied: inTurn},
	{pattern: subscribersName, copied: inTurn},
	{pattern: reportFileName, copied: inTurn},
	{pattern: cleanup.DirName, copied: inTurn},
	{pattern: snapshotsDir, copied: inTurn, why: "the newest snapshot is enough"},

	{pattern: reportDir},
	{pattern: "layout.json"},
	{pattern: "templates"},
	{pattern: "events.jsonl"},
	{pattern: "identity.pem"},
	{pattern: "authority.pem"},
	{pattern: "league"},

	// A restore must not bring back a login that was removed, or a secret that was changed.
	{pattern: login.FileName, stays: true},
	{pattern: defaults.SecretsName, stays: true},
	{pattern: defaults.ConfigName, stays: true},
	{pattern: "*.pem", stays: true},
	{pattern: "events.jsonl*", stays: true}, // as logrotate names them

	{pattern: defaults.DownloadsName, copied: never, stays: true, why: "it is downloaded again, and reports have plain addresses"},
	{pattern: defaults.ConfigName + ".bak", copied: never, stays: true, why: "flowhound setup has replaced it"},
	{pattern: replacedPrefix + "*", copied: never, why: "a restore has set it aside"},
	{pattern: "log.moved", copied: never, why: "the cluster has taken it over"},
	{pattern: "cluster.damaged", copied: never, why: "the cluster has replaced it"},
	{pattern: "ballast", copied: never, why: "it only reserves disk space"},
	{pattern: lockName, copied: never, why: "each start makes it"},
	{pattern: login.LocalFileName, copied: never, why: "each start makes it"},
	{pattern: ".writable", copied: never, why: "each start makes it"},

	{pattern: "log", copied: ifStopped, why: "the appliance exports its messages"},
	{pattern: "cluster", copied: ifStopped, why: "the appliance exports its messages"},
	{pattern: "cases.copy", copied: ifStopped, why: "the exported log has the cases"},
}

// stateSuffix matches what FlowHound appends to the name of its own file: for a generation, a
// companion, or a copy that is unfinished or set aside.
var stateSuffix = regexp.MustCompile(`^(\.([0-9]+|ports|exporters|mark|tmp|new|moved|corrupt|damaged))*$`)

// entryFor looks a name up in the layout. Every other entry is the operator's, such as a feed.
func entryFor(name string) entry {
	for _, e := range layout {
		if matches, _ := path.Match(e.pattern, name); matches || isVariant(name, e.pattern) {
			return e
		}
	}
	return entry{copied: ifNamed, stays: true}
}

// isVariant reports whether a name is base, with or without a suffix.
func isVariant(name, base string) bool {
	suffix, related := strings.CutPrefix(name, base)
	return related && stateSuffix.MatchString(suffix)
}

// isSettled reports whether a path in the state directory is needed, and valid whenever it is copied.
func (m Machine) isSettled(name string) bool {
	if m.hasOwnTurn(name) {
		return false
	}
	copied := entryFor(topOf(name)).copied
	if copied != ifNamed {
		return copied == always
	}
	return slices.ContainsFunc(slices.Concat(m.Inputs, m.Others), func(file string) bool {
		named := nameIn(m.Dir, file)
		isOnItsPath := strings.HasPrefix(named, name+"/") || strings.HasPrefix(name, named+"/")
		return named != "" && (isOnItsPath || isVariant(name, named))
	})
}

// isCopiedStopped reports whether a path is copied with the tree of a stopped node.
func (m Machine) isCopiedStopped(name string) bool {
	if topOf(name) == defaults.DownloadsName {
		isOperators := m.Config == "" && isMissing(path.Join(m.Dir, defaults.ConfigName))
		return isOperators
	}
	return entryFor(topOf(name)).copied != never && !isKeyHolders(name) && !isSubscribers(name)
}

// hasOwnTurn reports whether the configuration makes a path that of the keys, the table or their companions.
func (m Machine) hasOwnTurn(name string) bool {
	if keys := nameIn(m.Dir, m.Keys); keys != "" && path.Dir(name) == path.Dir(keys) {
		if name == keys || isKeyHolders(path.Base(name)) {
			return true
		}
	}
	table := nameIn(m.Dir, m.subscribers())
	suffix, related := strings.CutPrefix(name, table)
	return table != "" && related && isSubscribers(subscribersName+suffix)
}

// WhyOmitted returns why this backup may lack a file of the state directory, "" if there is no reason.
func (m *Manifest) WhyOmitted(file string) string {
	e := entryFor(topOf(file))
	if m.Stopped && e.copied != never {
		return ""
	}
	return e.why
}
