package output

import (
	"cmp"
	"errors"
	"fmt"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
)

// Garden says when a walled garden takes a line.
type Garden struct {
	// Warning is the time from the delivery of a notice until its line can be walled, such as 24h. It is required.
	Warning time.Duration `yaml:"warning"`
	// Probation is for how long a recorded cleanup frees the line, even if its bot goes on. 0s means 1h.
	// Default: 0s.
	Probation time.Duration `yaml:"probation"`
}

func (c Config) checkGarden() error {
	switch {
	case c.Garden == nil:
	case c.Format != Native.Format:
		return fmt.Errorf("format %q: a garden needs the format %s", c.Format, Native.Format)
	case c.Garden.Warning <= 0:
		return errors.New("garden.warning: want the time from a notice until its line is walled, such as 24h, and more than 0s")
	case c.Garden.Probation < 0:
		return fmt.Errorf("garden.probation %v: want 0s or more", c.Garden.Probation)
	}
	return nil
}

// GardenRules returns those of an output that is a garden.
func (c Config) GardenRules() *notice.GardenRules {
	return &notice.GardenRules{Kinds: c.TakenKinds(), Warning: c.Garden.Warning, Probation: cmp.Or(c.Garden.Probation, time.Hour)}
}

// releases say why a line leaves the garden.
var releases = map[notice.Reason]string{
	notice.Cleaned:    "the customer has recorded a cleanup, and is on probation",
	notice.BotStopped: "the bot's traffic has stopped",
	notice.Check:      "only outside can flows show whether the bot goes on",
	notice.Unfounded:  "the reason to wall it no longer holds",
}
