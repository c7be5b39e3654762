package admin

import (
	"cmp"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/pseudonym"
)

// NewLoginCommand returns flowhound login.
func NewLoginCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "login",
		Short: "add, list and remove the console's logins",
		Long: `Manages the passwords for the console and the API, in the file ` + login.FileName + ` of the state
directory. Changes apply at once. From the first login on, the console and the API ask for
one. Commands and flowhound report need none if they can read the state directory.

A login has the role admin, unless you add it with --role, or assign roles in http.roles.`,
		Example: "  flowhound login add anna --reveal",
	}
	cmd.AddCommand(newLoginAddCommand(), newLoginListCommand(), newLoginRemoveCommand())
	return cmd
}

func newLoginAddCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "add NAME",
		Short: "add a login, or replace its password and its right",
		Long: `Adds a login, or replaces the one with that name. The command asks for the password on a
terminal, and otherwise reads it from the first line of standard input.

A role from --role overrides http.roles, and stays when the login gets a new password. To drop
it, remove the login. The role support finds a caller, sees the name, and records the cleanup.`,
		Example: "  flowhound login add anna --reveal\n  flowhound login add sam --role support\n  flowhound login add prometheus --role read < password.txt",
		Args:    cli.WantOne("the login's name"),
	}
	open := addLoginFlags(cmd)
	reveal := cmd.Flags().Bool("reveal", false, "let the login search and see addresses and subscribers' names; each use is audited")
	role := cmd.Flags().String("role", "", "restrict the login to a `role`: support, portal, read or triage")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		name := args[0]
		if err := cmp.Or(login.CheckName(name), login.CheckRole(*role)); err != nil {
			return err
		}
		store, err := open()
		if err != nil {
			return err
		}
		password, err := readPassword(cmd, name)
		if err != nil {
			return err
		}
		added, err := login.New(password, *reveal)
		if err != nil {
			return err
		}
		added.Role = *role
		return store.add(name, added)
	}
	return cmd
}

func newLoginRemoveCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "remove NAME",
		Short: "remove a login",
		Long: `Removes a login. Without the last one, the console admits nobody. To turn logins off, delete
` + login.FileName + ` in the state directory.`,
		Args: cli.WantOne("the login's name"),
	}
	open := addLoginFlags(cmd)
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		store, err := open()
		if err != nil {
			return err
		}
		return store.remove(args[0])
	}
	return cmd
}

func newLoginListCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "list",
		Short: "list the logins",
		Long:  "Lists the logins of the state directory, with their roles and the right reveal.",
		Args:  cobra.NoArgs,
	}
	open := addLoginFlags(cmd)
	cmd.RunE = func(*cobra.Command, []string) error {
		store, err := open()
		if err != nil {
			return err
		}
		return store.list()
	}
	return cmd
}

// loginStore is the state directory that a command of flowhound login works on.
type loginStore struct {
	cmd     *cobra.Command
	dir     string
	keyFile string // which a detector lacks
	roles   app.RolesConfig
}

// addLoginFlags returns what finds the state directory. It creates none: a login in the wrong
// directory would protect nothing.
func addLoginFlags(cmd *cobra.Command) func() (loginStore, error) {
	load := addStateFlags(cmd)
	return func() (loginStore, error) {
		cfg, err := load(nil)
		if err != nil {
			return loginStore{}, err
		}
		dir := cmp.Or(cfg.StateDir, filepath.Dir(defaults.KeyFile()))
		if _, err := os.ReadDir(dir); err != nil {
			return loginStore{}, fmt.Errorf("state directory: %w; start FlowHound first, and run this as its user or as root, with -c if you set state_dir", err)
		}
		return loginStore{cmd, dir, cmp.Or(cfg.Collector.Keys.File, app.KeyFileIn(dir)), cfg.HTTP.Roles}, nil
	}
}

func (s loginStore) add(name string, added login.Login) error {
	if added.Role != "" && s.usable(name, added).ByCertificate {
		return fmt.Errorf("a first password would lock out those who log in by client certificate: list the certificate's name in http.roles.%s instead", added.Role)
	}
	verb := "added"
	mayHaveAdmin := false
	err := login.Update(s.dir, func(table login.Table) error {
		if _, exists := table[name]; exists {
			verb = "replaced"
		}
		table.Set(name, added)
		added = table[name]
		mayHaveAdmin = table.MayHaveAdmin()
		return nil
	})
	if err != nil {
		return err
	}
	usable := s.usable(name, added)
	right := "without the right reveal"
	if by := revealGrantedBy(added, usable); by != "" {
		right = fmt.Sprintf("with the right reveal (granted by %s)", by)
	}
	s.announce(fmt.Sprintf("%s login %s, %s; role: %s", verb, name, right, usable.Role))
	if usable.WhyNot != "" {
		fmt.Fprintln(s.cmd.ErrOrStderr(), "warning: the login is not in force:", usable.WhyNot)
	} else if !mayHaveAdmin {
		fmt.Fprintln(s.cmd.ErrOrStderr(), "warning: the console asks everybody for a login, and none is an admin: add yours with flowhound login add NAME --reveal")
	}
	return nil
}

func (s loginStore) list() error {
	table, err := login.Read(s.dir)
	if err != nil {
		return err
	}
	list := cli.Listing{Columns: []string{"login", "reveal", "role", "reveal_by"}}
	unusable := map[string][]string{} // names by reason
	for _, name := range slices.Sorted(maps.Keys(table)) {
		usable := s.usable(name, table[name])
		by := revealGrantedBy(table[name], usable)
		list.Rows = append(list.Rows, []any{name, by != "", usable.Role, by})
		if usable.WhyNot != "" {
			unusable[usable.WhyNot] = append(unusable[usable.WhyNot], name)
		}
	}
	for _, why := range slices.Sorted(maps.Keys(unusable)) {
		fmt.Fprintf(s.cmd.ErrOrStderr(), "warning: not in force: %s: %s\n", strings.Join(unusable[why], ", "), why)
	}
	if len(table) == 0 {
		list.Outro = fmt.Sprintf("no logins in %s\n", s.dir)
	}
	return list.Print(s.cmd.OutOrStdout(), cli.Table)
}

func (s loginStore) remove(name string) error {
	var left int
	err := login.Update(s.dir, func(table login.Table) error {
		if _, exists := table[name]; !exists {
			return fmt.Errorf("no login %q in %s", name, s.dir)
		}
		delete(table, name)
		left = len(table)
		return nil
	})
	if err != nil {
		return err
	}
	s.announce("removed login " + name)
	if left == 0 {
		fmt.Fprintf(s.cmd.OutOrStdout(), "nobody can log in now: add a login, or delete %s to turn logins off\n", filepath.Join(s.dir, login.FileName))
	}
	return nil
}

// announce prints a change, and writes it to the audit file of a node with keys.
func (s loginStore) announce(change string) {
	fmt.Fprintln(s.cmd.OutOrStdout(), change)
	if _, err := os.Stat(s.keyFile); err != nil {
		return
	}
	r := pseudonym.Request{Time: time.Now(), User: cli.UserName(), Case: "login", Reason: s.cmd.CommandPath()}
	if err := pseudonym.Note(filepath.Join(filepath.Dir(s.keyFile), "audit.jsonl"), r, change); err != nil {
		fmt.Fprintln(s.cmd.ErrOrStderr(), "warning:", err)
	}
}

// usable asks the running appliance, whose configuration this command may not have been given.
func (s loginStore) usable(name string, stored login.Login) login.Usable {
	var usable login.Usable
	usable.Role, usable.Reveal = s.roles.Grants(name) // unless the appliance tells them
	err := fmt.Errorf("no appliance is running in %s", s.dir)
	if local, found := login.FindLocal(s.cmd.Context(), s.dir); found {
		err = query.NewClient(local.Address, "").Beside(s.dir).Get(s.cmd.Context(), login.UsablePath+name, &usable)
	}
	if err != nil {
		usable.WhyNot = fmt.Sprintf("%v; the rights shown follow this command's configuration (-c)", err)
	}
	usable.Role = cmp.Or(stored.Role, usable.Role)
	return usable
}

// revealGrantedBy says what gives a login the right reveal, "" if it does not have it.
func revealGrantedBy(stored login.Login, usable login.Usable) string {
	if usable.Role == login.PortalRole {
		return ""
	}
	if usable.Role == login.SupportRole {
		return "its role, for its callers"
	}
	var grants []string
	if stored.Reveal {
		grants = append(grants, "--reveal")
	}
	if usable.Reveal {
		grants = append(grants, "http.roles.reveal")
	}
	return strings.Join(grants, " and ")
}
