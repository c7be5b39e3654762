package advice

import "time"

// Return is what a subscriber is told of a problem that is back.
type Return struct {
	Cleaned   time.Time // of the recorded cleanup, zero if there was none
	HasFailed bool      // the bot has outlasted that cleanup
}

// RenderReturn is [Texts.Render] after a paragraph about the return, if the file has one.
func (t *Texts) RenderReturn(r Return, findings ...Infection) string {
	var text string
	switch {
	case r.HasFailed:
		text = t.file.Returned.CleanupFailed
	case r.Cleaned.IsZero():
		text = t.file.Returned.NoCleanup
	default:
		text = t.file.Returned.AfterCleanup
	}
	text = fill(text, "{time}", t.formatTime(r.Cleaned))
	return joinParagraphs(text, t.Render(findings...))
}
