package keyholder

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/query"
)

// A command that can read the key sends no name to the appliance, which may be a detector without one.
func TestCommandsSendNoName(t *testing.T) {
	l := newLines(t)
	t.Setenv("FLOWHOUND_STATE_DIR", filepath.Dir(l.keyFile))
	heard := listen(t)
	f := func(want string, args ...string) {
		t.Helper()
		root := &cobra.Command{Use: "flowhound", SilenceUsage: true, SilenceErrors: true}
		root.AddCommand(ScreenNames(query.NewJudgeCommand()), NewDismissCommand(), NewRevealCommand())
		var out, said strings.Builder
		cli.Run(t.Context(), root, args, nil, &out, &said)
		if got := strings.Join(strings.Fields(said.String()), " "); !strings.Contains(got, want) {
			t.Errorf("%q: got %q, want %q", args, got, want)
		}
		for request := heard(); request != ""; request = heard() {
			if strings.Contains(strings.ToLower(request), "carol") {
				t.Errorf("%q: the appliance heard %s", args, request)
			}
		}
	}
	alice := l.subscriber("alice")
	f("--note: word 2 is a subscriber's name", "judge", "7", "botnet", "--note", "asked Carol.")
	f("--reason: word 3 is a subscriber's name", "dismiss", alice, "--kind", "scan", "--reason", "a lab (carol)")
	f("--reason: word 3 is a subscriber's name", "dismiss", "alice", "--kind", "scan", "--reason", "a lab (carol)")
	f("--case: word 1 is a subscriber's name", "reveal", alice, "--case", "carol", "--reason", "a call")

	_, said := l.reveal(l.member("alice", "", 0), "--case", "7", "--reason", "carol called")
	if !strings.Contains(said, "the reason is in the audit file only") {
		t.Errorf("reveal: got %q, want the reason kept from the case's history", said)
	}
}
