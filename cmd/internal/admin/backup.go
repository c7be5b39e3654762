package admin

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/internal/escape"
)

// NewBackupCommand returns flowhound backup.
func NewBackupCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "back up keys, cases, verdicts, seeds, graph and audit file to one archive",
		Long: `Writes this node's state to a tar archive. The appliance may be running or stopped.
The backup contains everything that was acknowledged before the command started.
Run it as root or as the owner of the state directory.

FILE is replaced only when the backup is complete. Use - for standard output.
The archive contains the keys and secrets and is not encrypted, so protect it like the
key file. It also has the configuration that flowhound setup wrote, but no downloads.`,
		Example: "  flowhound backup /var/backups/flowhound.tar\n  flowhound backup - | gpg --encrypt -r noc@isp.example > flowhound.tar.gpg",
		Args:    cli.WantOne("the file to write, or - for standard output"),
	}
	load := addNodeFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		cfg, err := load()
		if err != nil {
			return err
		}
		var made *backup.Manifest
		write := func(w io.Writer) (err error) {
			made, err = backup.Write(cmd.Context(), w, cfg.Machine(), keyholder.CommandRequest(cmd))
			return err
		}
		switch {
		case args[0] != "-":
			err = backup.WriteFile(args[0], cfg.Machine().Dir, write)
		case cli.IsTerminal(cmd.OutOrStdout()):
			err = errors.New("standard output is a terminal: give a file name, or use a pipe")
		default:
			err = write(cmd.OutOrStdout())
		}
		if err != nil {
			return fmt.Errorf("backup: %w", err)
		}
		tellBackup(cmd.ErrOrStderr(), "wrote", made)
		if isUnread := made.HasConfig() && cfg.File == ""; isUnread && !made.Stopped {
			fmt.Fprintln(cmd.ErrOrStderr(), "warning: your own files that the configuration names are missing: pass it with --config")
		}
		fmt.Fprintln(cmd.ErrOrStderr(), "the archive holds this node's keys and secrets and is not encrypted: keep it private")
		return nil
	}
	return cmd
}

// NewRestoreCommand returns flowhound restore.
func NewRestoreCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "restore the state directory from a backup",
		Long: `Verifies a backup and restores the state directory from it. Stop the appliance first.
Nothing is deleted: --replace moves the existing state to a directory replaced-TIME.
It keeps the newer records of tickets and blackhole routes, which a restore does not undo.
Logins, secrets and your own files stay in place. A configuration that does not fit the
backup is refused. The restored appliance sends no notice until flowhound report resume.
If log.url is set, the contact log is restored to that server, which must not have one yet.`,
		Example: "  flowhound restore --check flowhound.tar\n  systemctl stop 'flowhound*' && flowhound restore --replace flowhound.tar",
		Args:    cli.WantOne("the file that flowhound backup wrote"),
	}
	load := addNodeFlags(cmd)
	check := cmd.Flags().Bool("check", false, "only verify the backup")
	replace := cmd.Flags().Bool("replace", false, "move the existing state aside")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		f, err := os.Open(args[0])
		if err != nil {
			return fmt.Errorf("restore: %w", err)
		}
		defer f.Close()
		if *check {
			whole, err := backup.Check(cmd.Context(), bufio.NewReader(f))
			if err != nil {
				return fmt.Errorf("%s: %w", args[0], err)
			}
			tellBackup(cmd.OutOrStdout(), "checked", whole)
			return nil
		}
		if _, err := f.Seek(0, io.SeekStart); err != nil {
			return fmt.Errorf("restore %s: want a regular file, not a pipe, because the backup is verified before it is restored", args[0])
		}
		cfg, err := load()
		if err != nil {
			return err
		}
		machine := cfg.Machine()
		archived := &archivedConfig{archive: args[0], machine: machine, warnings: cmd.ErrOrStderr()}
		if cfg.File == "" {
			machine.Fits = archived.fits
		}
		done, err := backup.Restore(cmd.Context(), f, machine, *replace, recordReaders, keyholder.CommandRequest(cmd))
		if errors.Is(err, backup.ErrNotEmpty) {
			err = fmt.Errorf("%w; --replace moves its contents aside", err)
		}
		if err != nil {
			return fmt.Errorf("restore %s: %w", args[0], err)
		}
		tellBackup(cmd.OutOrStdout(), "restored to "+machine.Dir, done.Manifest)
		if done.Replaced != "" {
			fmt.Fprintf(cmd.OutOrStdout(), "the previous state, with its keys and audit file, is in %s\n", done.Replaced)
		}
		if len(done.Left) > 0 {
			fmt.Fprintln(cmd.OutOrStdout(), "left your own files in place:", escape.Line(strings.Join(done.Left, ", ")))
		}
		if err := archived.install(cmd.OutOrStdout()); err != nil {
			return err
		}
		sendsItself := cfg.Runs(app.ReportService) || done.HasConfig()
		tellRecords(cmd.OutOrStdout(), done, sendsItself)
		tellSetup(cmd.OutOrStdout(), done, args[0], cmp.Or(machine.ConfigElsewhere, filepath.Join(machine.Dir, defaults.ConfigName)))
		if sendsItself {
			fmt.Fprintf(cmd.OutOrStdout(), pausedNotices, cli.AsCaller(cfg.Node().Command("report resume")))
		}
		return nil
	}
	return cmd
}

// addNodeFlags is addStateFlags for commands that must work although the file that they find is invalid.
func addNodeFlags(cmd *cobra.Command) func() (app.Config, error) {
	load := addStateFlags(cmd)
	return func() (app.Config, error) {
		cfg, err := load(nil)
		if err == nil || cmd.Flags().Changed("config") {
			return cfg, err
		}
		fmt.Fprintln(cmd.ErrOrStderr(), "warning: going on without the configuration:", escape.Lines(err.Error()))
		return app.LoadConfig("", func(c *app.Config) { c.StateDir = cmp.Or(cmd.Flag("state-dir").Value.String(), c.StateDir) })
	}
}

func tellBackup(w io.Writer, did string, m *backup.Manifest) {
	fmt.Fprintf(w, "%s the backup of %s, %.1f MB: %s\n", did, cli.Minute(m.Time), float64(m.Bytes)/1e6, m.Contents())
	for _, warning := range m.Warnings {
		fmt.Fprintln(w, "warning:", warning)
	}
}
