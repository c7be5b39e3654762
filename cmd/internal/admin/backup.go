package admin

import (
	"bufio"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/cli"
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
The archive contains the keys and is not encrypted, so protect it like the key file.`,
		Example: "  flowhound backup /var/backups/flowhound.tar\n  flowhound backup - | gpg --encrypt -r noc@isp.example > flowhound.tar.gpg",
		Args:    cli.WantOne("the file to write, or - for standard output"),
	}
	load := addStateFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		cfg, err := load(nil)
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
Your own files stay in place. A configuration that does not fit the backup is refused.
If log.url is set, the contact log is restored to that server, which must not have one yet.`,
		Example: "  flowhound restore --check flowhound.tar\n  flowhound restore --replace flowhound.tar",
		Args:    cli.WantOne("the file that flowhound backup wrote"),
	}
	load := addStateFlags(cmd)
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
		cfg, err := load(nil)
		if err != nil {
			return err
		}
		machine := cfg.Machine()
		if !cmd.Flags().Changed("config") {
			machine.Fits = onlyWarn(cmd.ErrOrStderr(), machine.Fits)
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
		tellRecords(cmd.OutOrStdout(), done)
		return nil
	}
	return cmd
}

// onlyWarn makes a warning of what fits refuses: the appliance may have a configuration that the
// command was not given.
func onlyWarn(w io.Writer, fits func(dir string) error) func(dir string) error {
	return func(dir string) error {
		if err := fits(dir); err != nil {
			fmt.Fprintln(w, "warning: without --config the defaults apply, and", err)
		}
		return nil
	}
}

func tellBackup(w io.Writer, did string, m *backup.Manifest) {
	fmt.Fprintf(w, "%s the backup of %s, %.1f MB: %s\n", did, cli.Minute(m.Time), float64(m.Bytes)/1e6, m.Contents())
	for _, warning := range m.Warnings {
		fmt.Fprintln(w, "warning:", warning)
	}
}
