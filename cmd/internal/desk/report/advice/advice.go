// Package advice writes the text that tells a subscriber what happened, which device is probably
// infected, and what to do. All wording comes from one file, which the operator can replace.
package advice

import (
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/internal/reportfile"
)

// Infection is what a notice knows. Family and Reported are untrusted, and may be zero.
type Infection struct {
	Kind     string    // of the finding
	Time     time.Time // of its evidence flow
	Port     uint16    // the destination port of that flow
	Family   string
	Reported reportfile.Details
}

// Texts is a valid file of texts. It is safe for concurrent use.
type Texts struct {
	file file
	zone *time.Location
}

// Render returns the text for a subscriber: plain text, with a line for each paragraph and step.
func (t *Texts) Render(in Infection) string {
	d, isGuessed := t.file.deviceOf(in)
	sentences := t.file.quote(in.Reported)
	if isGuessed || len(sentences) == 0 {
		sentences = append(sentences, d.Guess)
	}
	activity := fill(t.file.activityOf(in.Kind), "{time}", t.formatTime(in.Time))
	return fill(t.file.Message,
		"{activity}", activity,
		"{device}", strings.Join(sentences, " "),
		"{steps}", t.file.listSteps(d.Steps))
}

func (t *Texts) formatTime(at time.Time) string {
	at = at.In(t.zone)
	return fill(t.file.Time,
		"{year}", at.Format("2006"),
		"{month}", at.Format("01"),
		"{day}", at.Format("02"),
		"{hour}", at.Format("15"),
		"{minute}", at.Format("04"),
		"{zone}", at.Format("MST"))
}

func (f *file) activityOf(kind string) string {
	for _, a := range f.Activities {
		if slices.Contains(a.Kinds, kind) {
			return a.Text
		}
	}
	return f.OtherActivity
}

func (f *file) listSteps(name string) string {
	var lines []string
	for i, step := range f.Steps[name] {
		line := fill(f.Step, "{number}", strconv.Itoa(i+1), "{step}", step)
		lines = append(lines, line)
	}
	return strings.Join(lines, "\n")
}

// fill takes pairs of a placeholder and its value. It makes one pass, so a value is never expanded.
func fill(text string, pairs ...string) string {
	return strings.NewReplacer(pairs...).Replace(text)
}
