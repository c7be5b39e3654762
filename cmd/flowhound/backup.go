package main

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

func newBackupCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "backup FILE",
		Short: "write keys, cases, verdicts, seeds, graph and audit file into one archive",
		Long: `Writes the state of this machine into a tar archive, while the appliance runs or not.
It has everything that was acknowledged before the command began. Run it as root or as
the owner of the state directory. FILE is replaced only by a whole backup; - is
standard output. The archive has the keys and is not encrypted: guard it like them.`,
		Example: "  flowhound backup /var/backups/flowhound.tar\n  flowhound backup - | gpg --encrypt -r noc@isp.example > flowhound.tar.gpg",
		Args:    wantOne("the file to write, or - for standard output"),
	}
	load := addStateFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		cfg, err := load(nil)
		if err != nil {
			return err
		}
		var made *backup.Manifest
		write := func(w io.Writer) (err error) {
			made, err = backup.Write(cmd.Context(), w, cfg.Machine(), commandRequest(cmd))
			return err
		}
		switch {
		case args[0] != "-":
			err = writeBackup(args[0], cfg.Machine().Dir, write)
		case cli.IsTerminal(cmd.OutOrStdout()):
			err = errors.New("standard output is a terminal: name a file, or a pipe")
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

// writeBackup replaces the file at path once write has succeeded. Unlike the files of a state
// directory it stays the caller's, whoever owns its folder: it has the keys.
func writeBackup(path, stateDir string, write func(io.Writer) error) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is no regular file: name one, or - for standard output", path)
	}
	folder, _ := os.Stat(filepath.Dir(path))
	if state, err := os.Stat(stateDir); err == nil && folder != nil && os.SameFile(folder, state) {
		return fmt.Errorf("%s is in the state directory: name a file on another disk", path)
	}
	removeLeftovers(path)
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*"+atomicfile.TempSuffix)
	if err != nil {
		return fmt.Errorf("%s: %w", path, cmp.Or(errors.Unwrap(err), err))
	}
	defer os.Remove(f.Name())
	defer f.Close()
	_ = syscall.Flock(int(f.Fd()), syscall.LOCK_EX) // where there are no locks, nothing is removed either
	if err = write(f); err == nil {
		err = f.Sync()
	}
	if failed := new(fs.PathError); errors.As(err, &failed) && failed.Path == f.Name() {
		return fmt.Errorf("%s: %w", path, failed.Err)
	}
	if err != nil {
		return err
	}
	return atomicfile.Rename(f.Name(), path)
}

// removeLeftovers removes the temporary files of backups to path that were killed. Each can be
// as large as the log, and have the keys. A backup that runs holds a lock on its own.
func removeLeftovers(path string) {
	entries, _ := os.ReadDir(filepath.Dir(path)) // the backup reports a folder that is of no use
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), filepath.Base(path)+".")
		number, temporary := strings.CutSuffix(rest, atomicfile.TempSuffix)
		if _, err := strconv.ParseUint(number, 10, 64); err != nil || !ours || !temporary || !e.Type().IsRegular() {
			continue
		}
		f, err := os.OpenFile(filepath.Join(filepath.Dir(path), e.Name()), os.O_RDWR|syscall.O_NOFOLLOW, 0)
		if err != nil {
			continue
		}
		if syscall.Flock(int(f.Fd()), syscall.LOCK_EX|syscall.LOCK_NB) == nil {
			_ = os.Remove(f.Name())
		}
		_ = f.Close()
	}
}

func newRestoreCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "restore FILE",
		Short: "make the state directory from a backup",
		Long: `Checks a backup and makes the state directory from it. The appliance must be stopped.
Nothing is deleted: --replace moves a state that is there into a directory replaced-TIME.
If the configuration has log.url, the log goes to that server, which must have none.`,
		Example: "  flowhound restore --check flowhound.tar\n  flowhound restore --replace flowhound.tar",
		Args:    wantOne("the file that flowhound backup wrote"),
	}
	load := addStateFlags(cmd)
	check := cmd.Flags().Bool("check", false, "only find out whether the backup is whole")
	replace := cmd.Flags().Bool("replace", false, "move the state that is there aside")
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
			return fmt.Errorf("restore %s: it is checked before it is used, so it must be a file and no pipe", args[0])
		}
		cfg, err := load(nil)
		if err != nil {
			return err
		}
		done, err := backup.Restore(cmd.Context(), f, cfg.Machine(), *replace, commandRequest(cmd))
		if errors.Is(err, backup.ErrNotEmpty) {
			err = fmt.Errorf("%w; --replace moves what it has aside", err)
		}
		if err != nil {
			return fmt.Errorf("restore %s: %w", args[0], err)
		}
		tellBackup(cmd.OutOrStdout(), "restored to "+cfg.Machine().Dir, done.Manifest)
		if done.Replaced != "" {
			fmt.Fprintf(cmd.OutOrStdout(), "the state from before, with its keys and audit file, is in %s\n", done.Replaced)
		}
		return nil
	}
	return cmd
}

// commandRequest returns what the audit file says of a command that is its own reason.
func commandRequest(cmd *cobra.Command) pseudonym.Request {
	return pseudonym.Request{Time: time.Now(), User: userName(), Case: cmd.Name(), Reason: cmd.CommandPath()}
}

func tellBackup(w io.Writer, did string, m *backup.Manifest) {
	fmt.Fprintf(w, "%s the backup of %s, %.1f MB: %s\n", did, cli.Minute(m.Time), float64(m.Bytes)/1e6, m.Contents())
	for _, warning := range m.Warnings {
		fmt.Fprintln(w, "warning:", warning)
	}
}
