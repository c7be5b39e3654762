package query

import (
	"context"
	"fmt"
	"net/url"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/again"
)

// NewMembersCommand returns flowhound members.
func NewMembersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "members",
		Short: "list the detector nodes that share the host graph, or drain one",
		Long: `Lists the detector nodes of the ring, as seen by the node that you query.

  SHARDS   how many of the 256 shards the node owns
  HOSTS    the hosts in those shards
  SLICE    the latest slice that the node has analysed
  HEARD    when the node was last seen
  REACHES  how many nodes it can reach

Missing nodes are shown below the table, with advice. The ring forgets a missing node
after a day.

With --drain NAME, the other nodes take over the shards of node NAME at the end of the
slice. The command returns when the node owns no shards. You can then stop the node
without interrupting detection. It rejoins the ring when you start it again.`,
		Example: "  flowhound members --drain node2",
		Args:    cobra.NoArgs,
	}
	ask := AddServerFlag(cmd)
	output := cli.AddOutputFlag(cmd, cli.CSV)
	drain := cmd.Flags().String("drain", "", "move the shards of the detector `NAME` to the other nodes, and wait until that is done")
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *drain != "" {
			if err := drainMember(cmd.Context(), ask(), *drain); err != nil {
				return err
			}
		}
		return printAnswer(cmd, ask(), "/api/v1/members", *output, listMembers)
	}
	return cmd
}

// drainMember returns when a member owns nothing.
func drainMember(ctx context.Context, c *Client, name string) error {
	var m api.Member
	if err := c.Post(ctx, "/api/v1/members/"+url.PathEscape(name)+"/drain", struct{}{}, &m); err != nil {
		return err
	}
	owns := func(m api.Member) bool { return m.Name == name && m.Shards > 0 }
	for all := (api.Members{Members: []api.Member{m}}); slices.ContainsFunc(all.Members, owns); {
		if err := again.Sleep(ctx, time.Second); err != nil {
			return err
		}
		all = api.Members{}
		if err := c.Get(ctx, "/api/v1/members", &all); err != nil {
			return err
		}
	}
	return nil
}

func listMembers(a *api.Members) cli.Listing {
	list := cli.Listing{Columns: []string{"name", "address", "shards", "hosts", "slice", "heard", "reaches"}}
	for _, m := range a.Members {
		if !m.Missed.IsZero() {
			list.Outro += fmt.Sprintf("%s has been missing since %s UTC: %s\n", m.Name, m.Missed.UTC().Format(time.DateTime), m.Why)
		}
		heard := any("silent")
		if !m.Heard.IsZero() {
			heard = m.Heard
		}
		list.Rows = append(list.Rows, []any{m.Name, m.Address, m.Shards, m.Hosts, uint32(m.Slice), heard, len(m.Reaches)})
	}
	if len(a.Members) == 0 {
		list.Outro = "this detector is not in a ring: set detector.listen to let other detectors share its host graph\n"
	}
	return list
}
