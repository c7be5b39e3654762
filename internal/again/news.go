package again

import "time"

// News is [Seldom] for messages of which several take turns: one that was not written
// before is due at once, and again after an hour. One goroutine at a time may use it.
type News map[string]time.Time

const (
	newAgain = time.Hour
	maxNews  = 100 // how many are remembered
)

// Due reports whether a message may be written now, and counts it as written.
func (n News) Due(message string) bool {
	if at, written := n[message]; written && time.Since(at) < newAgain {
		return false
	}
	if len(n) >= maxNews {
		clear(n)
	}
	n[message] = time.Now()
	return true
}
