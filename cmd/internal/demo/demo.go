// Package demo plays the whole job of an abuse desk on one appliance, for flowhound demo. story.txt says
// what the made-up lines and people do. What the appliance makes of it is read from its API.
package demo

import (
	"context"
	_ "embed" // for the story
	"fmt"
	"io"

	"github.com/flowhound/flowhound/cmd/internal/story"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/detector/api"
)

// Caller is the subscriber whom the story follows.
const Caller = "line-4711"

//go:embed story.txt
var script string

// Demo is the story with its appliance. One goroutine uses it.
type Demo struct {
	stage *story.Stage
	out   io.Writer
}

// New returns a demo that tells its story to out. It changes the working directory and the environment.
func New(out io.Writer) (*Demo, error) {
	stage, err := story.NewStage()
	if err != nil {
		return nil, err
	}
	return &Demo{stage: stage, out: out}, nil
}

// Close removes the appliance's state and key.
func (d *Demo) Close() error { return d.stage.Close() }

// Play tells the story. It fails at the first thing that the appliance has not done.
func (d *Demo) Play(ctx context.Context) error { return d.play(ctx, script) }

func (d *Demo) play(ctx context.Context, text string) error {
	return d.stage.Play(ctx, text, map[string]story.Step{
		"owners":  writeOwners,
		"verdict": d.giveVerdict,
		"call":    d.recordCleanups,
		"dismiss": d.dismiss,

		"tell-network":  d.tellNetwork,
		"tell-reports":  d.tellReports,
		"tell-scan":     d.tellScan,
		"tell-server":   d.tellServer,
		"tell-verdict":  d.tellVerdict,
		"tell-tickets":  d.tellTickets,
		"tell-garden":   d.tellGarden,
		"tell-claim":    d.tellClaim,
		"tell-return":   d.tellReturn,
		"tell-verified": d.tellVerified,
		"tell-move":     d.tellMove,
		"tell-work":     d.tellWork,
		"tell-truth":    d.tellTruth,
	})
}

// Keep lets the network go on in real time until ctx ends. It calls ready once the console shows that.
func (d *Demo) Keep(ctx context.Context, ready func(address, stateDir string)) error {
	isAnnounced := false
	err := d.stage.Continue(ctx, func(address string) {
		if !isAnnounced && d.isLive() {
			isAnnounced = true
			ready(address, d.stage.StateDir())
		}
	})
	if err != nil {
		return fmt.Errorf("demo: %w", err)
	}
	return nil
}

// isLive reports whether the sender of notices polls, and the collector has measured a rate.
func (d *Demo) isLive() bool {
	tickets, err := get[api.Tickets](d, "tickets?top=0")
	if err != nil || tickets.Service.Halted {
		return false
	}
	routers, _ := get[[]exporters.Status](d, "exporters") // the busiest first
	return len(routers) > 0 && routers[0].Rate > 0
}
