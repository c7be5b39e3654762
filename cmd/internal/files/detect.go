// Package files holds the commands that read captures, flow logs and edge lists without an
// appliance: decode, rank and detect.
package files

import (
	"errors"
	"fmt"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/detector/epoch"
)

// dateOrders are the values of --dates.
var dateOrders = map[string]flowfile.DateOrder{"": flowfile.DatesUnknown, "day-first": flowfile.DayFirst, "month-first": flowfile.MonthFirst}

// NewDetectCommand returns flowhound detect.
func NewDetectCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "detect FILE...",
		Short: "find infected hosts in pcap, Zeek, nfdump, Argus and other flow files",
		Long: `Analyses flow files with the same detections as the appliance. It first lists the infected
hosts and the watch list, with each host's bot score (1 to 100) and findings. It then lists
the groups of hosts, highest confidence first, with the indicators for (+) and against (-)
a botnet. A table of statistics follows, in which KIND is one of:

` + words.KindsText() + `  beat         one host that beacons to one server, often benign; at most 20 are shown

INTERVAL is the beacon interval. SIGNIFICANCE (field gain) measures how unlikely a group is
by chance, not how harmful it is. The probability of such a group is at most e^-gain.

The format is detected from the content. Files may be compressed (gzip, xz, zstd, bzip2, zip).

  pcap, pcapng     export packets (NetFlow, IPFIX, sFlow), or the traffic itself
  raw exports      concatenated export packets, with their templates
  Zeek             conn.log, tab-separated or JSON; other Zeek logs are skipped
  nfcapd           the files of nfdump 1.7, or a directory with all of them below it
  nfdump           -o csv, -o json or -o ndjson, also with -q; UGR'16
  Argus            ra -c, and binetflow as in CTU-13
  Suricata         the flow events of eve.json
  others           goflow2, pmacct, SiLK's rwcut, flow-export -f2 of flow-tools, Akvorado,
                   ipfixcol2, AWS VPC logs, CICFlowMeter
  any CSV or JSON  with field names such as timestamp, src_ip, dst_ip, src_port, dst_port,
                   protocol, packets, bytes, tcp_flags
  edge list        "src dst" on each line, numbers or addresses; must be the only file

Beside nfcapd's files, checksums, copies and unfinished files are skipped. Of NfSen's
profiles-data, other profiles are read only where "live" has no file. Extract a tar archive first.

The flows of all files are merged into one graph in time order. There is no learning period.
Invalid lines are skipped and reported with their line number. If the files label their
bots, the output ends with the detection accuracy.

Weaknesses of the input come first, on standard error: missing counters, TCP flags or ICMP
types, one direction only, an unstated sampling rate and spoofed sources. Each warning says
what is lost and how to fix it.

--config applies an appliance's slice and its collector's customers, feeds, seeds, harmless,
ignore, keep_loopback, keep_visits, transition, dedup, v5_raw_sampling, exporters and
subscribers. It needs no state directory, keys or certificates. --c2, --reports, --seeds, --exempt
and --subscribers add to the configuration. The other flags replace their key. As in the appliance,
flows from a router that is not in collector.exporters are dropped. Flows that name no router
are kept, and belong to the only entry if there is just one.

--subscribers makes a subscriber one host over all its addresses. The output shows it by the
address of its evidence flow, with its name; JSON and CSV have the fields "subscriber" and
"session". The name is RADIUS's User-Name or DHCP's hardware address, unless --config chooses
another. Flows that two holders fit are dropped. nfdump, pmacct and others print local times
without a zone: give it with --timezone, or only static lines are applied. A directory such as
FreeRADIUS's radacct, or a pattern in quotes, stands for all detail files in it, in time order.

--reports compares the findings with the reports of Shadowserver or a CERT. The scoreboard counts
the hosts that only the reports have, those that only FlowHound finds, and both. It says how many
hours before their first row FlowHound found these. A day of many flows is counted by its
final infected list. Longer files are analysed 24 times, which takes much longer.

--sampling gives the rate for routers' flows that state none, as in nfdump's output. Counts
that are already multiplied by the rate are not multiplied again. A note on standard error
says which reading was taken.

--output html writes a self-contained report with a chart of all groups, and a picture and
host list for each group. Related groups are shown together. Two groups are related if they
share half of the smaller group's hosts, or if they behave alike.

--output csv prints one row per host of a group. Its column "thing" is the number of the
first related group.

--output json prints the groups with all their members, the hosts, and the complete lists
"infected", "watch" and "weaknesses". It also works with --edges.

--edges rates every host of an edge list. It prints these tab-separated columns, highest
gain first:

  id  gain  client_rank  server_rank  cluster  suspect

The gain is the significance of the host's strongest group. Ranks are multiples of the
average. The cluster is the group's number in the list of groups, or 0 for none.`,
		Example: `  flowhound detect conn.log.gz
  flowhound detect /var/cache/nfdump/2026/12/17
  ra -r argus.out -n -u -Zb -c, -s +dur +sbytes +spkts | flowhound detect -
  flowhound detect capture20110818-2.binetflow --output json | jq .labels
  flowhound detect conn.log --output html > groups.html
  flowhound detect conn.log --customers 100.64.0.0/10,2001:db8::/32
  flowhound detect export.pcap --config /etc/flowhound/flowhound.yaml
  nfdump -R /var/cache/nfdump -o json | flowhound detect - --sampling 1000 --customers prefixes.txt
  flowhound detect conn.log --c2 feodo.csv --exempt spam=192.0.2.25
  flowhound detect export.pcap --subscribers detail-20260114.gz --subscribers lines.csv
  flowhound detect export.pcap --subscribers 'radacct/*/detail-2026011[345]*'
  flowhound detect flows.json --customers prefixes.txt --reports event4_sinkhole.csv
  flowhound detect conn.log --families known.txt
  flowhound detect --edges links.txt --top 20`,
	}
	f := addGraphFlags(cmd)
	top := cmd.Flags().Int("top", 0, "print only the first `N` hosts, or groups in the table; 0 means all")
	families := cmd.Flags().String("families", "", "`file` of bots with a known malware family, \"address family\" on each line; lists the hosts that behave like them")
	dates := cmd.Flags().String("dates", "", "how to read dates such as 01/02/2024: `day-first|month-first`")
	zone := cmd.Flags().String("timezone", "", "`zone` of the flows' times that state none, such as Europe/Berlin, UTC, Local or +05:30; accounting and leases need it")
	customers := cmd.Flags().StringArray("customers", nil, "your subscribers' `prefixes`, separated by commas or one per line, or a file of them, such as the output of flowhound customers: drops inbound probes, as collector.customers does")
	configFile := cmd.Flags().StringP("config", "c", "", "apply the settings of an appliance's configuration `file` (YAML)")
	sampling := cmd.Flags().Int("sampling", 0, "the routers sample 1 in `N` packets, where the files state no rate; 1 means unsampled")
	cmd.Flags().StringArrayVar(&f.c2, "c2", nil, "`file` of C2 servers, read like a feed with the role c2; flags the hosts that connect to them; may be repeated")
	cmd.Flags().StringArrayVar(&f.reports, "reports", nil, "`file` or folder of abuse reports, read like a feed with the role infected; adds the scoreboard; may be repeated")
	cmd.Flags().StringArrayVar(&f.subscribers, "subscribers", nil, "`file` that says who held which address: FreeRADIUS's detail file or a directory of them, leases of Kea or ISC dhcpd, or a CSV table of static lines, port blocks or sessions; may be repeated")
	exempt := cmd.Flags().StringArray("exempt", nil, "`kind=prefixes`: hosts to exempt from one kind of finding, as in spam=192.0.2.25,192.0.2.26 or spam=subscriber:alice; may be repeated")
	cmd.Flags().DurationVar(&f.slice, "slice", 0, "`length` of a slice, as in the configuration (default 5m; 10s for files that cover less than 15 minutes)")
	transitionRules := addTransitionFlags(cmd)
	output := cli.AddOutputFlag(cmd, cli.CSV, html)
	cmd.Flags().Float64("threshold", 0, "")
	_ = cmd.Flags().MarkDeprecated("threshold", "groups need no threshold, and it has no effect") // it is there
	cmd.RunE = func(cmd *cobra.Command, files []string) error {
		edges := cmd.Flags().Changed("edges")
		var known bool
		if f.dates, known = dateOrders[*dates]; !known {
			return fmt.Errorf("--dates %q: want day-first or month-first", *dates)
		}
		if err := f.setZone(*zone); err != nil {
			return err
		}
		if err := f.setCustomers(*customers); err != nil {
			return err
		}
		if err := f.setExempt(*exempt); err != nil {
			return err
		}
		if cmd.Flags().Changed("sampling") && (*sampling < 1 || *sampling > decode.MaxRate) {
			return fmt.Errorf("--sampling %d: want 1 to %d, such as 1000 for 1:1000", *sampling, decode.MaxRate)
		}
		f.sampling = uint32(*sampling)
		if cmd.Flags().Changed("config") {
			if err := f.applyConfig(cmd, *configFile); err != nil {
				return err
			}
		}
		switch {
		case *top < 0:
			return fmt.Errorf("--top %d: want 0 or more", *top)
		case f.slice != 0 && f.slice < time.Second:
			return fmt.Errorf("--slice %v: want at least 1s", f.slice)
		case edges == (len(files) > 0):
			return errors.New("detect: want files, or --edges FILE")
		case edges && f.checkEdgeList() != nil:
			return f.checkEdgeList()
		case edges && *families != "":
			return errors.New("--families: an edge list has no data on host behaviour")
		}
		var g *loadedGraph
		var damaged, err error
		if f.transition, err = transitionRules(f.collector().Transition); err != nil {
			return err
		}
		if edges {
			g, err = f.load(cmd)
		} else {
			var known members
			if *families != "" {
				if known, err = readMembers(*families); err != nil {
					return err
				}
			}
			g, damaged, err = f.loadFiles(cmd, files, known)
		}
		if err != nil {
			return err
		}
		defer g.scoreboard.close()
		if damaged != nil && g.view.Len() == 0 {
			return damaged
		}
		printWeaknesses(cmd.ErrOrStderr(), g.weaknesses)
		cfg := epoch.DefaultConfig()
		cfg.MaxSuspects = g.view.Len()
		progress := cli.Follow(cmd.ErrOrStderr(), "finding groups", nil)
		e, err := epoch.Compute(g.takeWindow(), cfg, time.Now)
		progress.Done()
		if err != nil {
			return err
		}
		g.cases = allowlisted(e, f.collector().Harmless, &g.names.holders)
		g.takeEvidence(e)
		progress = cli.Follow(cmd.ErrOrStderr(), "comparing with the reports", nil)
		err = g.scoreboard.finish(e, g.cases, &g.names.holders)
		progress.Done()
		if err != nil {
			return err
		}
		if g.ids != nil && len(e.Groups) > 0 {
			fmt.Fprintln(cmd.ErrOrStderr(), noPorts)
		}
		switch {
		case *output == html:
			err = printPage(cmd.OutOrStdout(), g, e, *top)
		case *output == cli.CSV:
			err = listGroupMembers(g, e, *top).Print(cmd.OutOrStdout(), *output)
		case edges || *output == cli.JSON:
			err = printDetected(cmd.OutOrStdout(), g, e, *top, *output)
		default:
			err = listGroups(g, e, *top).Print(cmd.OutOrStdout(), *output)
		}
		return errors.Join(err, damaged)
	}
	return cmd
}

// noPorts says how sure the groups of an edge list can be.
const noPorts = "An edge list has no ports, so benign hosts that use the same servers can form a group. Flow records give better results."
