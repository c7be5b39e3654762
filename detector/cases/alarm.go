package cases

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// Alarm says how sure it is that a case is a botnet to whoever is called to it. Signs may
// change from one ranking to the next and back: what two rankings in a row say counts, and
// something less sure only after a day.
type Alarm struct {
	Level finding.Level
	Last  flow.Slice // when the case had that level last
}

// Raised reports whether there is something to call a person to.
func (a Alarm) Raised() bool { return a.Level != "" && a.Level != finding.Harmless }

// take takes what the newest ranking says, and the one before it.
func (a *Alarm) take(s, day flow.Slice, now, before finding.Level) {
	if now.Surer(before) {
		now = before
	}
	if a.Level == "" || !a.Level.Surer(now) || s-a.Last >= day {
		*a = Alarm{now, s}
	}
}

// Calls returns the level by which a person is called to a case: harmless if there is
// nothing to look at, or somebody did. ok is false if nothing is to be said: of a case that
// never called anybody, that is gone for a day, or that is gone and was not judged. The last
// one may come back, so that what was said of it holds. A case that ended with its feed
// entry calls nobody any more.
func (c *Cases) Calls(x *Case) (level finding.Level, ok bool) {
	unjudged := x.Into == 0 && !x.Delisted && x.Verdict.Is == Open
	switch {
	case x.Surest == finding.Harmless || x.Alarm.Level == "" || x.Life == Gone && unjudged || c.over(x):
		return finding.Harmless, false
	case !x.Open():
		return finding.Harmless, true
	}
	return x.Alarm.Level, true
}

// over reports whether a case is gone for a day, which is as long as its alert lasts. It went
// an hour after it was seen last.
func (c *Cases) over(x *Case) bool { return x.Life == Gone && c.At-x.Seen >= hour(c.day)+c.day }
