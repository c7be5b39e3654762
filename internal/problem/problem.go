// Package problem defines the entries of a node's checklist, which flowhound status and the
// console show.
package problem

// Level says what a problem asks of a person.
type Level string

// The levels, in the order of the checklist.
const (
	Fault    Level = "fault"    // something that is set up does not work
	Setup    Level = "setup"    // something is not set up yet
	Decision Level = "decision" // something waits for a person's verdict
)

// Problem is one entry of the checklist. It holds no secret, and no subscriber's address or name.
type Problem struct {
	Level   Level  `json:"level"`
	Topic   string `json:"topic"`             // one word, such as flows, accounting, feeds or notices
	Title   string `json:"title"`             // what to do, in a few words; the checklist fills in a missing one
	Text    string `json:"text"`              // what is wrong and why, in sentences
	Command string `json:"command,omitempty"` // the shell command that mends it
	Page    string `json:"page,omitempty"`    // the console's page for it, as a relative URL
	Action  string `json:"action,omitempty"`  // what to do on that page, as the label of a button
	Server  string `json:"server,omitempty"`  // the pseudonym of the server that a decision is about
}

// List is the answer of /api/v1/problems.
type List struct {
	Problems []Problem `json:"problems"`          // by level, and then the most urgent first
	Console  string    `json:"console,omitempty"` // the URL to which pages are relative, without a final slash
	// NotifiedCases are the open cases that are left out, because all their notices have gone.
	NotifiedCases []uint32 `json:"notified_cases,omitempty"`
}
