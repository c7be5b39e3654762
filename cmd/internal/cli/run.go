package cli

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"syscall"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/internal/escape"
)

// ErrNo ends a command that worked and whose answer is "no": the demonstration
// that did not find its botnet. The command has printed the answer already.
var ErrNo = errors.New("the answer is no")

// Run executes one command line and returns the exit status: 0, or 1 after one
// line on stderr that says what is wrong.
func Run(ctx context.Context, root *cobra.Command, args []string, stdin io.Reader, stdout, stderr io.Writer) int {
	root.SetArgs(args)
	root.SetIn(stdin)
	if stdout != io.Writer(os.Stdout) { // which is the default; if it is set, cobra's warnings go there, too
		root.SetOut(stdout)
	}
	root.SetErr(stderr)
	err := root.ExecuteContext(ctx)
	switch {
	case err == nil:
		return 0
	case errors.Is(err, ErrNo):
		return 1
	case errors.Is(err, syscall.EPIPE):
		return 0 // the reader of a pipe has seen enough
	}
	text := strings.ReplaceAll(err.Error(), "\n\t", "\n  ") // cobra indents its suggestions
	fmt.Fprintf(stderr, "%s: %s\n", root.Name(), escape.Lines(strings.TrimSpace(text)))
	return 1
}
