package main

import (
	"context"
	"fmt"
	"io"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/testbench"
)

const (
	namesIntro = "\nThe detector and the console know only pseudonyms. With the key, flowhound reveal names the subscribers:\n\n"
	// shownNames is how many infected subscribers of a demonstration are named.
	shownNames = 3
)

// printNames runs flowhound reveal for the first hosts of the infected list.
func printNames(ctx context.Context, w io.Writer, a *testbench.Appliance, infected *api.Infected) error {
	if !a.HasSubscribers() || len(infected.Hosts) == 0 {
		return nil
	}
	fmt.Fprint(w, namesIntro)
	for _, h := range infected.Hosts[:min(shownNames, len(infected.Hosts))] {
		reveal := keyholder.NewRevealCommand()
		reveal.SilenceUsage = true
		reveal.SilenceErrors = true
		reveal.SetOut(w)
		reveal.SetArgs([]string{
			h.Pseudonym, "--case", "demo", "--reason", "demonstration",
			"--key", app.KeyFileIn(a.StateDir), "--server", a.HTTPAddress(),
		})
		fmt.Fprintf(w, "  %s  ", h.Pseudonym)
		if err := reveal.ExecuteContext(ctx); err != nil {
			return fmt.Errorf("demo: %w", err)
		}
	}
	return nil
}

// lookupLine returns the line of lookAround that looks up a subscriber, "" if there are none.
func lookupLine(program string, a *testbench.Appliance) string {
	if !a.HasSubscribers() {
		return ""
	}
	return fmt.Sprintf("  %s lookup %s\n", program, a.InfectedName())
}
