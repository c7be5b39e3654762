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
	Text    string `json:"text"`              // what is wrong and why, in sentences
	Command string `json:"command,omitempty"` // the shell command that mends it
	Page    string `json:"page,omitempty"`    // the console's page for it, as a relative URL
}
