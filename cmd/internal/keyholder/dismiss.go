package keyholder

import (
	"errors"
	"fmt"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const dismissalsPath = "/api/v1/dismissals"

// NewDismissCommand returns flowhound dismiss.
func NewDismissCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "dismiss ADDRESS|NAME|PSEUDONYM",
		Short: "clear one customer of one kind of finding, such as a mail relay of spam",
		Long: `Stops findings of one kind from counting against one customer, at once and for --days. Other
kinds still count. If nothing else convicts a customer who was notified, flowhound report
sends a retraction. --undo lets the findings count again, and --list shows all dismissals.

A pseudonym needs no key. An address or a subscriber's name needs the key file, and is not
sent to the appliance. An address also stands for the subscriber who holds it now, which is
logged in the audit file. A subscriber's dismissal follows it to its next address.

To clear all hosts of a case, use flowhound judge. To clear a host for good, use
collector.harmless.exempt.`,
		Example: `  flowhound dismiss 100.64.1.1 --kind spam --reason "mail relay, ticket 4711" --days 365
  flowhound dismiss alice@isp.example --kind scan --undo
  flowhound dismiss --list`,
	}
	c := &dismissCall{cmd: cmd, key: AddKeyFlag(cmd), ask: query.AddServerFlag(cmd)}
	c.audit = addAuditFlag(cmd, c.key)
	c.table = addTableFlag(cmd, c.key)
	cmd.Flags().StringVar(&c.dismissal.Kind, "kind", "", "the `kind` of finding, such as spam (required)")
	cmd.Flags().StringVar(&c.dismissal.Reason, "reason", "", "`why` the finding is wrong (required); must not contain addresses or subscribers' names")
	cmd.Flags().IntVar(&c.dismissal.Days, "days", api.DefaultDismissalDays, "let the findings count again after `N` days, at most 365")
	cmd.Flags().BoolVar(&c.dismissal.Undo, "undo", false, "end the dismissal of that kind")
	list := cmd.Flags().Bool("list", false, "list the dismissals in force")
	output := cli.AddOutputFlag(cmd, cli.CSV)
	_ = cmd.RegisterFlagCompletionFunc("kind", cobra.FixedCompletions(score.Kinds(), cobra.ShellCompDirectiveNoFileComp))
	cmd.MarkFlagsMutuallyExclusive("list", "kind")
	for _, name := range []string{"reason", "days"} {
		cmd.MarkFlagsMutuallyExclusive("list", "undo", name)
	}
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		c.output = *output
		c.client = c.ask()
		switch {
		case *list && len(args) == 0:
			return c.list()
		case *list || len(args) != 1:
			return errors.New("dismiss: want one address, subscriber's name or pseudonym, or --list alone")
		}
		if err := c.run(args[0]); err != nil {
			return fmt.Errorf("dismiss: %w", err)
		}
		return nil
	}
	return cmd
}

// dismissCall is one call of dismiss.
type dismissCall struct {
	cmd   *cobra.Command
	key   *string
	audit func() string
	table tableFile
	ask   func() *query.Client

	client    *query.Client
	output    cli.Format
	dismissal wire.Dismissal // without its host
}

// dismissee is one pseudonym of the customer that was named, and what the appliance knows of it.
type dismissee struct {
	holder.Match
	host api.Host
}

// run changes the dismissal of each pseudonym of a customer that has the kind. A subscriber's findings
// may be with its address, if the accounting came late.
func (c *dismissCall) run(customer string) error {
	if err := c.check(); err != nil {
		return err
	}
	known, err := c.resolve(customer)
	if err != nil {
		return err
	}
	if err := c.checkReason(); err != nil {
		return err
	}
	if c.dismissal.Kind == "" {
		return fmt.Errorf("--kind is required: %s", sayKinds(known))
	}
	var changed []dismissee
	var refusals error
	for _, d := range known {
		err := c.send(d.Pseudonym)
		if query.IsMissing(err) {
			refusals = errors.Join(refusals, fmt.Errorf("%s: %w", d.Pseudonym, err))
			continue
		}
		if err != nil {
			return err
		}
		if err := c.describe(&d); err != nil {
			return err
		}
		changed = append(changed, d)
	}
	if len(changed) == 0 {
		return refusals
	}
	return c.printChanged(changed)
}

// check refuses what the appliance would, for that must not even receive an address.
func (c *dismissCall) check() error {
	if c.dismissal.Kind == "" {
		return nil // run says which kinds the customer has
	}
	if err := c.dismissal.Validate(); err != nil {
		return fmt.Errorf("--%w", err)
	}
	return nil
}

// resolve returns those pseudonyms of a customer that the appliance knows.
func (c *dismissCall) resolve(customer string) ([]dismissee, error) {
	if _, _, err := flow.ParsePseudonym(customer); err == nil {
		return c.known([]holder.Match{{Pseudonym: customer}})
	}
	keys, err := OpenKeys(*c.key)
	if err != nil {
		return nil, err
	}
	defer keys.Wipe()
	table, err := c.table.read(keys.Keys)
	if err != nil {
		return nil, err
	}
	found, err := holder.Register{Keys: keys.Keys, Table: table, Now: time.Now()}.Find(customer)
	switch {
	case err != nil:
		return nil, err
	case found.Several:
		return nil, errors.New("the prefix has several hosts: name one of them, or its subscriber; flowhound lookup shows which have findings")
	case found.Doubt() != "":
		return nil, errors.New(found.Doubt())
	case slices.ContainsFunc(found.Matches, c.isInReason):
		return nil, errors.New("--reason has the subscriber's name, which the appliance must not store: use a ticket number instead")
	}
	known, err := c.known(found.Matches)
	if err != nil {
		return nil, err
	}
	return known, c.noteHolders(keys.Keys, known, found.Translated)
}

// isInReason reports whether a word of the reason is the name of the match, however ordinary that word is.
func (c *dismissCall) isInReason(m holder.Match) bool {
	return m.Subscriber != "" && slices.ContainsFunc(strings.Fields(c.dismissal.Reason), func(word string) bool {
		return strings.EqualFold(strings.TrimFunc(word, unicode.IsPunct), m.Subscriber)
	})
}

// known returns the matches that the appliance knows, and an error if it knows none.
func (c *dismissCall) known(matches []holder.Match) (known []dismissee, err error) {
	for _, m := range matches {
		d := dismissee{Match: m}
		switch err := c.describe(&d); {
		case err == nil:
			known = append(known, d)
		case !query.IsMissing(err):
			return nil, err
		}
	}
	if len(known) == 0 {
		return nil, errors.New("the appliance has no traffic, finding or dismissal of this customer")
	}
	return known, nil
}

// noteHolders leaves an audit line for each holder that the caller learns of an address or a port.
func (c *dismissCall) noteHolders(keys *pseudonym.Keys, known []dismissee, isTranslated bool) error {
	r := CommandRequest(c.cmd)
	for _, d := range known {
		isHolder := d.Subscriber != "" && d.Host.IsValid()
		if isHolder || isTranslated {
			r.Pseudonyms = append(r.Pseudonyms, d.Pseudonym)
		}
	}
	if len(r.Pseudonyms) == 0 {
		return nil
	}
	_, err := pseudonym.Reveal(keys, c.audit(), r)
	return err
}

// describe asks the appliance how a host stands now.
func (c *dismissCall) describe(d *dismissee) error {
	d.host = api.Host{}
	return c.client.Get(c.cmd.Context(), "/api/v1/hosts/"+url.PathEscape(d.Pseudonym)+"?peers=0", &d.host)
}

func (c *dismissCall) send(pseudonym string) error {
	var answer api.Dismissals
	d := c.dismissal
	if d.Undo {
		return c.client.Delete(c.cmd.Context(), dismissalsPath+"/"+url.PathEscape(pseudonym)+"/"+d.Kind, &answer)
	}
	asked := api.DismissalRequest{Pseudonym: pseudonym, Kind: d.Kind, Reason: d.Reason, Days: &d.Days, By: cli.UserName()}
	return c.client.Post(c.cmd.Context(), dismissalsPath, asked, &answer)
}

// sayKinds names the kinds of a customer's findings and dismissals.
func sayKinds(known []dismissee) string {
	var kinds []string
	for _, d := range known {
		for _, p := range d.host.Findings {
			if p.Kind != score.Rank {
				kinds = append(kinds, p.Kind)
			}
		}
		for _, old := range d.host.Dismissals {
			kinds = append(kinds, old.Kind+" (dismissed)")
		}
	}
	if len(kinds) == 0 {
		return "this customer has no finding now"
	}
	slices.Sort(kinds)
	return "this customer has " + strings.Join(slices.Compact(kinds), ", ")
}
