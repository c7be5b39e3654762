package query

import (
	"bufio"
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/parquet-go/parquet-go"
	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// ExportedLink is a row of links.parquet.
type ExportedLink struct {
	From      string `json:"from" parquet:"from,dict,zstd"`
	To        string `json:"to" parquet:"to,dict,zstd"`
	Port      uint16 `json:"port" parquet:"port,zstd"`
	Proto     uint8  `json:"proto" parquet:"proto,zstd"`
	Flows     uint32 `json:"flows" parquet:"flows,zstd"`
	Bytes     uint64 `json:"bytes" parquet:"bytes,zstd"`
	LastSlice uint32 `json:"last_slice" parquet:"last_slice,zstd"`
	Answered  bool   `json:"answered" parquet:"answered,zstd"`
}

// ExportedHost is a row of hosts.parquet.
type ExportedHost struct {
	Pseudonym  string  `json:"pseudonym" parquet:"pseudonym,zstd"`
	ClientRank float64 `json:"client_rank" parquet:"client_rank,zstd"`
	ServerRank float64 `json:"server_rank" parquet:"server_rank,zstd"`
	Score      float64 `json:"score" parquet:"score,zstd"`
	BotScore   uint8   `json:"bot_score" parquet:"bot_score,zstd"`
	Gain       float64 `json:"gain" parquet:"gain,zstd"` // Score is its former name
}

// exportedHosts returns the rows of hosts.parquet.
func exportedHosts(ctx context.Context, c *Client) iter.Seq2[ExportedHost, error] {
	return func(yield func(ExportedHost, error) bool) {
		for h, err := range Lines[ExportedHost](ctx, c, "/api/v1/scores") {
			h.Gain = h.Score // an older release has only that name
			if !yield(h, err) {
				return
			}
		}
	}
}

// ExportedCase is a row of cases.parquet.
type ExportedCase struct {
	Number  uint32    `parquet:"number"`
	Kind    string    `parquet:"kind"`
	Life    string    `parquet:"life"`
	State   string    `parquet:"state"`
	Gain    float64   `parquet:"gain"`
	Seeds   uint32    `parquet:"seeds"`
	Since   time.Time `parquet:"since,timestamp(millisecond)"`
	Seen    time.Time `parquet:"seen,timestamp(millisecond)"`
	Members []string  `parquet:"members,list,zstd"` // pseudonyms
}

// NewExportCommand returns flowhound export.
func NewExportCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "export DIRECTORY",
		Short: "export the links, hosts and cases of the current window as Parquet",
		Long: `Exports the data of the running appliance to three Parquet files, for DuckDB, Spark and
similar tools. Hosts are pseudonymised in all files.

  links.parquet  from, to, port, proto, flows, bytes, last_slice, answered;
                 flows and bytes are the sum of both directions
  hosts.parquet  pseudonym, client_rank, server_rank, bot_score (50 or more means
                 infected), gain (the significance of the host's strongest group),
                 score (a deprecated name of gain)
  cases.parquet  number, kind, life, state, gain, seeds, since, seen, members

Each file replaces that of the previous export only when it is complete.`,
		Example: "  flowhound export /var/tmp/window",
		Args:    cli.WantOne("one directory"),
	}
	ask := AddServerFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		dir, ctx, c := args[0], cmd.Context(), ask()
		if err := os.MkdirAll(dir, 0o700); err != nil {
			return err
		}
		if err := export(cmd.OutOrStdout(), dir, "links", Watched(cmd, "writing links", Lines[ExportedLink](ctx, c, "/api/v1/links"))); err != nil {
			return err
		}
		if err := export(cmd.OutOrStdout(), dir, "hosts", Watched(cmd, "writing hosts", exportedHosts(ctx, c))); err != nil {
			return err
		}
		return export(cmd.OutOrStdout(), dir, "cases", Watched(cmd, "writing cases", exportedCases(ctx, c)))
	}
	return cmd
}

// A row group is in memory until it is whole. Programs read the groups of a file in
// parallel; this is DuckDB's own size.
const rowGroup = 122_880

// export writes rows into a file of a directory. After an error the old file stays.
func export[T any](out io.Writer, dir, name string, rows iter.Seq2[T, error]) error {
	path, n := filepath.Join(dir, name+".parquet"), 0
	err := atomicfile.Write(path, func(w io.Writer) error {
		file := parquet.NewGenericWriter[T](w, parquet.MaxRowsPerRowGroup(rowGroup))
		some := make([]T, 0, 1024)
		for row, err := range rows {
			if err != nil {
				return err
			}
			if some = append(some, row); len(some) == cap(some) {
				if _, err := file.Write(some); err != nil {
					return err
				}
				some = some[:0]
			}
			n++
		}
		_, err := file.Write(some)
		return errors.Join(err, file.Close())
	})
	if err != nil {
		return fmt.Errorf("export %s: %w", name, err)
	}
	fmt.Fprintf(out, "%s: %d %s\n", path, n, name)
	return nil
}

// Watched yields rows and shows meanwhile that the command works.
func Watched[T any](cmd *cobra.Command, what string, rows iter.Seq2[T, error]) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		progress := cli.Watch(cmd.ErrOrStderr(), what, nil)
		defer progress.Done()
		rows(yield)
	}
}

// Lines yields what the appliance streams as JSON Lines. Rows that another detector
// did not tell are an error.
func Lines[T any](ctx context.Context, c *Client, path string) iter.Seq2[T, error] {
	return func(yield func(T, error) bool) {
		var none T
		answer, err := c.Open(ctx, http.MethodGet, path, nil)
		if err != nil {
			yield(none, err)
			return
		}
		defer answer.Close()
		for in := bufio.NewReaderSize(answer, 64<<10); ; {
			line, err := in.ReadSlice('\n')
			if err == io.EOF && len(line) == 0 {
				return
			}
			var row T
			if err == nil {
				err = readLine(line, &row)
			}
			if !yield(row, err) || err != nil {
				return
			}
		}
	}
}

// readLine reads a row, or the last line of a stream that is not whole.
func readLine(line []byte, row any) error {
	if !bytes.HasPrefix(line, []byte(`{"missing":`)) {
		return json.Unmarshal(line, row)
	}
	var missing api.Missing
	if err := json.Unmarshal(line, &missing); err != nil {
		return err
	}
	return fmt.Errorf("no answer for this slice from detector %s; try again", strings.Join(missing.Members, ", "))
}

// exportedCases yields the cases, the gone ones too. One that is forgotten meanwhile is
// left out.
func exportedCases(ctx context.Context, c *Client) iter.Seq2[ExportedCase, error] {
	return func(yield func(ExportedCase, error) bool) {
		var all api.Cases
		if err := c.Get(ctx, "/api/v1/cases?top=1000000", &all); err != nil {
			yield(ExportedCase{}, err)
			return
		}
		for _, listed := range all.Cases {
			var x api.CaseDetails
			err := c.Get(ctx, fmt.Sprintf("/api/v1/cases/%d?top=1000000", listed.Number), &x)
			var no *refusal
			if errors.As(err, &no) && no.status == http.StatusNotFound {
				continue
			}
			if !yield(newExportedCase(&x), err) || err != nil {
				return
			}
		}
	}
}

func newExportedCase(x *api.CaseDetails) ExportedCase {
	row := ExportedCase{
		Number: x.Number, Kind: x.Kind, Life: string(x.Life), State: x.State, Gain: x.Gain, Seeds: uint32(x.Seeds),
		Since: x.Since, Seen: x.Seen, Members: make([]string, len(x.Members)),
	}
	for i, m := range x.Members {
		row.Members[i] = m.Pseudonym
	}
	return row
}
