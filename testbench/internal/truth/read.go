package truth

import (
	"errors"
	"fmt"
	"io"
	"net/netip"
	"os"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/textfile"
)

// Table is the name of the label file about all captures of a directory.
const Table = "truth.tsv"

// Read reads a [Table], and returns the truth about each capture by the capture's file name.
//
// The file has tab-separated columns, of which its first line names file, address and label. Each other
// line labels an address with a family or with [Harmless], or a network with Harmless.
func Read(path string) (map[string]*Truth, error) {
	lines, err := readLines(path)
	if err != nil {
		return nil, err
	}
	split, err := columnsOf(lines)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	lines[0] = "" // the header labels nobody
	captures := map[string]*Truth{}
	for i, line := range lines {
		if strings.TrimSpace(line) == "" {
			continue
		}
		if err := addLine(captures, split, line); err != nil {
			return nil, fmt.Errorf("%s:%d: %w", path, i+1, err)
		}
	}
	return captures, nil
}

// readLines returns the lines of a text file, however a spreadsheet or Windows saved it.
func readLines(path string) ([]string, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer in.Close()
	saved, err := io.ReadAll(textfile.Text(in))
	text := strings.ReplaceAll(string(saved), "\r\n", "\n")
	return strings.Split(strings.TrimRight(text, "\n"), "\n"), err
}

// fields are the parts of a line in a label file.
type fields struct{ capture, hosts, label string }

// splitter returns the fields of a line that is not blank.
type splitter func(line string) (*fields, error)

// columnsOf returns the splitter for the lines of a [Table].
func columnsOf(lines []string) (splitter, error) {
	header := strings.Split(lines[0], "\t")
	file := slices.Index(header, "file")
	address := slices.Index(header, "address")
	label := slices.Index(header, "label")
	if min(file, address, label) < 0 || len(lines) == 1 {
		return nil, errors.New("want the columns file, address and label, and a line for each host")
	}
	return func(line string) (*fields, error) {
		columns := strings.Split(line, "\t")
		if len(columns) <= max(file, address, label) {
			return nil, fmt.Errorf("%d columns, want %d", len(columns), len(header))
		}
		return &fields{columns[file], strings.TrimSpace(columns[address]), strings.TrimSpace(columns[label])}, nil
	}, nil
}

func addLine(captures map[string]*Truth, split splitter, line string) error {
	f, err := split(line)
	if err != nil {
		return err
	}
	if f.label == "" {
		return errors.New("the label is empty: want a family, or harmless")
	}
	hosts, err := parseHosts(f.hosts)
	isNetworkOfBots := !hosts.IsSingleIP() && Named(f.label).Class == Bot
	if err != nil || isNetworkOfBots {
		return fmt.Errorf("address %q: want an address, or a network that is harmless", f.hosts)
	}
	if captures[f.capture] == nil {
		captures[f.capture] = New()
	}
	captures[f.capture].Add(hosts, Named(f.label))
	return nil
}

// parseHosts parses an address or a network.
func parseHosts(text string) (netip.Prefix, error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return netip.PrefixFrom(a, a.BitLen()), nil
	}
	return netip.ParsePrefix(text)
}

// ReadFlows calls each for the flow records of a capture.
func ReadFlows(path string, each func(*flow.Record)) error {
	in, err := os.Open(path)
	if err != nil {
		return err
	}
	defer in.Close()
	f, err := flowfile.New(in, path)
	if err != nil {
		return err
	}
	return f.Read(func(records []flow.Record) error {
		for i := range records {
			each(&records[i])
		}
		return nil
	})
}
