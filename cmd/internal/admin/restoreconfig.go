package admin

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/internal/config"
)

// archivedConfig is the configuration of a backup, for a restore to a node that has none.
type archivedConfig struct {
	archive  string
	machine  backup.Machine // as the defaults have it
	warnings io.Writer
	text     []byte // nil if the backup has none either
}

// fits is [backup.Machine.Fits]. It refuses a configuration that would look for the state elsewhere: the
// appliance would start with new keys, no tickets and no pause.
func (a *archivedConfig) fits(dir string) (err error) {
	a.text, err = os.ReadFile(filepath.Join(dir, defaults.ConfigName))
	if errors.Is(err, fs.ErrNotExist) {
		if err := a.machine.Fits(dir); err != nil { // the appliance may have one that the command was not given
			fmt.Fprintln(a.warnings, "warning: without --config the defaults apply, and", err)
		}
		return nil
	}
	if err != nil {
		return err
	}
	cfg, err := app.ParseConfig(defaults.ConfigName, a.text, a.machine.Dir)
	if err == nil && placesOf(cfg.Machine()) != placesOf(a.machine) {
		err = errors.New("it keeps the state, the keys or the contact log elsewhere")
	}
	if err != nil {
		extract := checklist.Extract(a.archive, defaults.ConfigName, "restored.yaml")
		return fmt.Errorf("the backup's configuration: %w\nExtract it, and restore again with --config restored.yaml:\n  %s", err, extract)
	}
	return nil
}

func placesOf(m backup.Machine) [4]string {
	return [4]string{filepath.Clean(m.Dir), m.Keys, m.Subscribers, m.Log.URL}
}

// install puts it in place under the package. Any other node finds it in the restored state directory.
func (a *archivedConfig) install(w io.Writer) error {
	file := a.machine.ConfigElsewhere
	if a.text == nil || file == "" {
		return nil
	}
	if err := config.Save(file, a.text, 0o644); err != nil {
		return fmt.Errorf("the state is restored, but not the configuration: %w", err)
	}
	_, err := fmt.Fprintf(w, "restored the configuration to %s; the previous one is in %[1]s.bak\n", file)
	return err
}
