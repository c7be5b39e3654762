package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"

	"github.com/flowhound/flowhound/cmd/internal/demo"
)

// openConsole ends a story that is not kept; its argument is the program.
const openConsole = "\nTo open the console at this point: %s demo --keep\n"

// consoleIsOpen ends a story that is kept; its arguments are the appliance's HTTP address, its state
// directory, a subscriber and the program.
const consoleIsOpen = `The console runs until Ctrl-C: http://%[1]s/  Search for %[3]s.
To try it as a support agent, make a login in another terminal:
  export FLOWHOUND_HTTP_LISTEN=%[1]s
  export FLOWHOUND_STATE_DIR=%[2]s
  %[4]s login add support-2 --role support
`

// playStory plays the whole job. With keep, the appliance then runs until ctx ends.
func playStory(ctx context.Context, out io.Writer, keep bool) (err error) {
	d, err := demo.New(out)
	if err != nil {
		return fmt.Errorf("demo: %w", err)
	}
	defer func() { err = errors.Join(err, d.Close()) }()
	err = d.Play(ctx)
	switch {
	case ctx.Err() != nil:
		return errors.New("demo: interrupted")
	case err != nil:
		return fmt.Errorf("demo: %w", err)
	case !keep:
		fmt.Fprintf(out, openConsole, os.Args[0])
		return nil
	}
	return d.Keep(ctx, func(address, stateDir string) {
		fmt.Fprintf(out, consoleIsOpen, address, stateDir, demo.Caller, os.Args[0])
	})
}
