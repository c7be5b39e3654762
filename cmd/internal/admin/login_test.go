package admin

import (
	"log/slog"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
)

// The commands tell the rights by http.roles: those of the running appliance, or else those of -c.
func TestLoginTellsRights(t *testing.T) {
	dir := t.TempDir()
	file := filepath.Join(t.TempDir(), "flowhound.yaml")
	const config = `
collector: {listen: ["127.0.0.1:0"]}
http: {listen: "127.0.0.1:0", roles: {triage: [anna], read: [ben], reveal: [anna], portal: [shop]}}`
	if err := os.WriteFile(file, []byte(config), 0o600); err != nil {
		t.Fatal(err)
	}
	f := func(args, want string) {
		t.Helper()
		cmd, out := NewLoginCommand(), new(strings.Builder)
		cmd.SetArgs(append(strings.Fields(args), "--state-dir", dir))
		cmd.SetIn(strings.NewReader("correct horse"))
		cmd.SetOut(out)
		cmd.SetErr(out)
		err := cmd.ExecuteContext(t.Context())
		if got := strings.Join(strings.Fields(out.String()), " "); err != nil || !strings.Contains(got, want) {
			t.Errorf("login %s: got %q, %v, want %q", args, got, err, want)
		}
	}
	const anna = "login anna, with the right reveal (granted by http.roles.reveal); role: triage"
	f("add anna -c "+file, anna)
	f("list", "the rights shown follow this command's configuration")

	cfg, err := app.LoadConfig(file, func(c *app.Config) { c.StateDir = dir })
	if err != nil {
		t.Fatal(err)
	}
	a, err := app.New(cfg, app.All, app.Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	stop, err := a.Background(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = stop() }()
	f("add anna", anna)
	f("add ben --reveal", "with the right reveal (granted by --reveal); role: read")
	f("add ben", "without the right reveal; role: read")
	f("add shop --reveal", "without the right reveal; role: portal")
	f("add eve --reveal", "with the right reveal (granted by --reveal); role: none")
	f("list", "anna yes triage http.roles.reveal")
	f("list", "not in force: eve: it has no role")
}
