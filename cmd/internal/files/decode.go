package files

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"sort"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
)

// NewDecodeCommand returns flowhound decode.
func NewDecodeCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "decode FILE...",
		Short: "decode captured NetFlow, IPFIX or sFlow packets to JSON Lines",
		Long: `Decodes NetFlow v5, v9, IPFIX and sFlow with the collector's decoder. The input is capture
files (pcap, pcapng) or raw export messages, and may be compressed. IP addresses are
printed in the clear, without pseudonymisation.

The output is one JSON object per flow record, with these fields: exporter, version, src,
dst, src_port, dst_port, proto, packets, bytes, start_ms, end_ms, tcp_flags, sampling.
A CGNAT port block event has these fields instead: exporter, nat (allocated or released),
inside, outside, first_port, last_port, port_step, proto, time_ms.
With --count, the command prints totals for each file, and the errors by reason.

Raw files do not identify their exporter, so all raw files in one directory share their
templates. Pass the files of one exporter together, in any order. Capture files do not
share templates, so join the parts of a split capture with mergecap. Fragmented datagrams
are reassembled if the capture has all fragments. The tcpdump filter below captures them.

As in the collector, a server behind NAT64 appears with its IPv4 address. A DS-Lite, lw4o6
or MAP customer appears with the IPv6 address.`,
		Example: `  tcpdump -w export.pcap 'udp port 2055 or ip[6:2] & 0x1fff != 0'
  flowhound decode export.pcap | head
  flowhound decode --count export.pcap
  ssh router tcpdump -U -w - udp port 2055 | flowhound decode -`,
		Args: func(_ *cobra.Command, args []string) error {
			if len(args) == 0 {
				return errors.New("decode: want files")
			}
			return nil
		},
	}
	count := cmd.Flags().Bool("count", false, "print counts per file instead of records")
	output := cli.AddOutputFlag(cmd)
	transitionRules := addTransitionFlags(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		rules, err := transitionRules(transition.Config{})
		if err != nil {
			return err
		}
		if *count {
			return decodeCount(cmd, args, *output)
		}
		var progress *cli.Progress
		if !cli.IsTerminal(cmd.OutOrStdout()) { // where the records show it
			progress = cli.Watch(cmd.ErrOrStderr(), "decoding", nil)
		}
		out := bufio.NewWriterSize(cmd.OutOrStdout(), 1<<16)
		var line []byte
		unresolved := 0
		counts, err := capture.Reader{Transition: rules}.DecodeFrom(cmd.InOrStdin(), args, func(exporter netip.Addr, records []flow.Record) error {
			unresolved += rules.Apply(records)
			for i := range records {
				line = append(capture.AppendJSON(line[:0], exporter, &records[i]), '\n')
				if _, err := out.Write(line); err != nil {
					return err
				}
			}
			return cmd.Context().Err()
		}, func(exporter netip.Addr, b flow.PortBlock) {
			line = append(capture.AppendPortsJSON(line[:0], exporter, b), '\n')
			_, _ = out.Write(line) // Flush tells of errors
		})
		if flushErr := out.Flush(); err == nil {
			err = flushErr
		}
		progress.Done()
		warnOfUnresolved(cmd, unresolved)
		for _, c := range counts {
			if c.Packets == 0 && len(c.Errors) == 0 {
				fmt.Fprintf(cmd.ErrOrStderr(), "%s: the file contains no export packets\n", c.File)
			}
			delete(c.Errors, capture.FileError) // err says more
			if len(c.Errors) > 0 {
				fmt.Fprintf(cmd.ErrOrStderr(), "%s: errors in %d packets read: %s\n", c.File, c.Packets, reasons(c.Errors))
			}
		}
		return err
	}
	return cmd
}

// decodeCount prints one JSON object per file, one a line, or a table.
func decodeCount(cmd *cobra.Command, files []string, output cli.Format) error {
	progress := cli.Watch(cmd.ErrOrStderr(), "decoding", nil)
	counts, err := capture.DecodeFrom(cmd.InOrStdin(), files, nil, nil)
	progress.Done()
	if output == cli.JSON {
		for _, c := range counts {
			if err := cli.PrintJSONLine(cmd.OutOrStdout(), c); err != nil {
				return err
			}
		}
		return err
	}
	list := cli.Listing{Columns: []string{"file", "packets", "records", "NAT events", "options", "templates", "errors"}}
	for _, c := range counts {
		list.Rows = append(list.Rows, []any{c.File, c.Packets, c.Records, c.NATEvents, c.Options, c.Templates, reasons(c.Errors)})
	}
	return cmp.Or(err, list.Print(cmd.OutOrStdout(), output))
}

// reasons writes counts by reason in alphabetical order, "-" for none.
func reasons(counts map[string]uint64) string {
	if len(counts) == 0 {
		return "-"
	}
	var parts []string
	for reason, n := range counts {
		parts = append(parts, reason+" "+strconv.FormatUint(n, 10))
	}
	sort.Strings(parts)
	return strings.Join(parts, ", ")
}
