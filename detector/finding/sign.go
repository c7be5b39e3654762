package finding

import (
	"cmp"
	"slices"
)

// Level says how sure it is that a group is a botnet.
type Level string

// The levels, the surest first. Likely takes two signs that do not follow from one
// another, a known bot, or a [Rule] of that level.
const (
	Likely   Level = "likely a botnet"
	Maybe    Level = "may be one"
	Unclear  Level = "unclear"
	Harmless Level = "probably harmless"
)

// Levels are all levels, the surest first.
var Levels = []Level{Likely, Maybe, Unclear, Harmless}

// Surer reports whether a level is surer than another one.
func (l Level) Surer(other Level) bool {
	return slices.Index(Levels, l) < slices.Index(Levels, other)
}

// Text returns a level as people read it without the other levels beside it.
func (l Level) Text() string {
	if l == Maybe {
		return "may be a botnet"
	}
	return string(l)
}

// says returns a level in words that suit a group with one bot, or with several.
func (l Level) says(hasOneBot bool) string {
	switch {
	case l == Likely && hasOneBot:
		return "likely infected"
	case l == Maybe && hasOneBot:
		return "may be infected"
	}
	return l.Text()
}

// hasOneBot reports whether only one host of a group would be a bot.
func (k *Kind) hasOneBot(f *Facts) bool {
	hasTarget := k.Centre.Role != "" && f.Key != Others
	return k.Centre.Role == Bot || f.Hosts == 1 || hasTarget && f.Hosts == 2
}

// Sign is a fact that speaks for a botnet, or explains the group without one.
type Sign struct {
	ID   string `json:"id"`  // of its [Indicator]; "" from an older release
	For  bool   `json:"for"` // it speaks for a botnet
	Text string `json:"text"`
	// Always is what Text says without numbers that change: a label of metrics.
	Always string `json:"-"`

	looks Looks
}

// Indicator defines a sign: when a group has it, what it weighs and how it is worded.
type Indicator struct {
	// ID names the sign in the API and in metrics. It never changes, while the wording may.
	ID    string
	Topic Topic
	// Points are above 0 for a botnet, below 0 against it; two make a group [Likely]. Weigh
	// replaces them where they depend on the group.
	Points int
	Weigh  func(*Facts) int
	Looks  Looks // what a group with this sign looks like, if the sign tells
	// Hint says that benign groups often have the sign too: see [Kind.ByHints].
	Hint bool

	Holds  func(*Facts) bool   // nil: for every group of the kind
	Always string              // the sign without numbers
	Text   func(*Facts) string // the sign with numbers; nil: as Always
}

// Topic is what a sign is about. Signs for a botnet that have one topic follow from one
// another, so that only the first of them counts. Signs against it all count.
type Topic int

// The topics.
const (
	AboutKnown   Topic = iota // some hosts are known bots
	AboutAbuse                // what the callers do elsewhere, and that nobody answers them
	AboutService              // which service they use
	AboutContent              // how much they exchange, with how many
	AboutCompany              // with whom they talk, and with whom not
	AboutPace                 // on which clock
)

// sign returns the sign of a group that has it, and its points.
func (i *Indicator) sign(f *Facts) (Sign, int) {
	points, text := i.Points, i.Always
	if i.Weigh != nil {
		points = i.Weigh(f)
	}
	if i.Text != nil {
		text = i.Text(f)
	}
	return Sign{ID: i.ID, For: points > 0, Text: text, Always: i.Always, looks: i.Looks}, points
}

// Summary is what people read of a group.
type Summary struct {
	Group
	PeriodSeconds float64 `json:"period_seconds,omitempty"` // of a star or fan: from call to call
	FileSharing   bool    `json:"file_sharing"`             // it looks like that
	// SharesFiles is "yes", "no" or "unknown". FileSharing is false also where nothing was seen.
	SharesFiles string `json:"shares_files"`

	Level Level `json:"level"`
	// Confidence is the Level as people read it: one host is no botnet. It is "" from an older release.
	Confidence string `json:"confidence,omitempty"`

	Looks Looks  `json:"looks_like"` // "" if nobody can tell
	Says  string `json:"says"`       // a sentence that a person reads first
	Signs []Sign `json:"signs"`      // those for a botnet first
	// Hint says that the group has no sign that benign groups lack: it raises no alert.
	Hint bool `json:"hint,omitempty"`
}

// Alarm returns the level of the alert that the group raises, [Harmless] for none.
func (s *Summary) Alarm() Level {
	if s.Hint {
		return Harmless
	}
	return s.Level
}

// LevelText returns the Confidence, or the Level in the answer of an older release.
func (s Summary) LevelText() string { return cmp.Or(s.Confidence, string(s.Level)) }

// Has reports whether the group has the sign with an ID.
func (s *Summary) Has(id string) bool {
	return slices.ContainsFunc(s.Signs, func(x Sign) bool { return x.ID == id })
}

// Judgement is what the signs say together.
type Judgement struct {
	Summary
	// Points are the signs for less those against, which orders groups of one level.
	Points int
	// Always is what Says says without numbers that change, to be read after the number of
	// hosts: a label of metrics.
	Always string
}

// Judge says what the facts of a group of this kind mean.
func (k *Kind) Judge(f Facts) Judgement {
	j := Judgement{Summary: Summary{Group: f.Group, PeriodSeconds: f.Period, FileSharing: f.FileSharing, Signs: []Sign{}}}
	counted, onlyHints := map[Topic]bool{}, true
	hinted := false
	for _, i := range k.Signs {
		if i.Holds != nil && !i.Holds(&f) {
			continue
		}
		s, points := i.sign(&f)
		if !counted[i.Topic] || !s.For {
			j.Points += points
		}
		counted[i.Topic] = counted[i.Topic] || s.For
		onlyHints = onlyHints && (i.Hint || !s.For)
		hinted = hinted || i.Hint
		j.Signs = append(j.Signs, s)
	}
	if f.accident() {
		j.Points = min(j.Points, maybePoints)
	}
	if j.Level = levelOf(j.Points); onlyHints && k.ByHints != "" && j.Level.Surer(k.ByHints) {
		j.Level = k.ByHints
	}
	j.Hint = onlyHints && j.Level != Harmless && (hinted || k.ByHints != "")
	j.Looks = f.looks(j.Level, j.Signs)
	j.SharesFiles = f.sharesFiles(j.Looks)
	j.Confidence = j.Level.says(k.hasOneBot(&f))
	end := j.Looks.says(j.Level)
	does, always := k.Says(&f)
	j.Says, j.Always = does+end, always+end
	return j
}

// The points from which a group has a level.
const likelyPoints, maybePoints = 2, 1

func levelOf(points int) Level {
	switch {
	case points >= likelyPoints:
		return Likely
	case points == maybePoints:
		return Maybe
	case points == 0:
		return Unclear
	}
	return Harmless
}

// Compare orders judgements as a person looks at them: the surest botnet first.
func (j *Judgement) Compare(o *Judgement) int {
	place := func(l Level) int { return slices.Index(Levels, l) }
	return cmp.Or(place(j.Level)-place(o.Level), place(j.Alarm())-place(o.Alarm()), cmp.Compare(o.Points, j.Points))
}
