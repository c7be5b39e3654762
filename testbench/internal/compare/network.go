package compare

import (
	"bufio"
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Network is the traffic of one operator, with what is known of its customers. It has a Capture, Traffic or both.
type Network struct {
	Name      string
	Customers []netip.Prefix
	C2        []netip.AddrPort // the operator's feed; port 0 means any
	Known     []netip.Addr     // the bots that the operator knows of
	// Truth has the name by which the report shows each host. A customer without a label counts as benign,
	// and is shown by its address.
	Truth *truth.Truth

	Capture string // the path of a flow file
	// Traffic emits what a router exports in a view, in any order of time.
	Traffic func(v subscriber.View, emit func(*flow.Record))
}

// IsCustomer reports whether a host is in one of the customers' prefixes.
func (n Network) IsCustomer(host netip.Addr) bool {
	return slices.ContainsFunc(n.Customers, func(p netip.Prefix) bool { return p.Contains(host) })
}

// writeSettings writes what the operator knows into a folder, and returns the flags that give it to detect.
func (n Network) writeSettings(dir string) (flags []string, err error) {
	settings := []struct{ flag, text string }{
		{"customers", lines(n.Customers)},
		{"c2", strings.ReplaceAll(lines(n.C2), ":0\n", "\n")},
		{"seeds", lines(n.Known)},
	}
	for _, s := range settings {
		if s.text == "" {
			continue
		}
		path := filepath.Join(dir, s.flag+".txt")
		if err := os.WriteFile(path, []byte(s.text), 0o600); err != nil {
			return nil, err
		}
		flags = append(flags, "--"+s.flag, path)
	}
	return flags, nil
}

func lines[T fmt.Stringer](items []T) string {
	var text strings.Builder
	for _, item := range items {
		fmt.Fprintln(&text, item)
	}
	return text.String()
}

// flowFile is a network in one export.
type flowFile struct{ export, path string }

// writeExports writes the traffic in each view into a folder. It returns these files, after the capture.
func (n Network) writeExports(dir string) (files []flowFile, err error) {
	if n.Capture != "" {
		files = append(files, flowFile{asCaptured, n.Capture})
	}
	if n.Traffic == nil {
		return files, nil
	}
	var records []flow.Record
	for i, v := range views {
		records = records[:0]
		n.Traffic(v, func(r *flow.Record) { records = append(records, *r) })
		if len(records) == 0 { // no packet was sampled, and detect refuses an empty file
			continue
		}
		path := filepath.Join(dir, fmt.Sprint(i, ".ipfix"))
		if err := writeIPFIX(path, records, v.Sampling); err != nil {
			return nil, err
		}
		files = append(files, flowFile{v.String(), path})
	}
	return files, nil
}

// writeIPFIX sorts one or more records by their end, and writes the messages in which a router exports them.
func writeIPFIX(path string, records []flow.Record, sampling uint32) (err error) {
	encoder, err := exporter.New(exporter.Config{Protocol: exporter.IPFIX, Sampling: sampling})
	if err != nil {
		return err
	}
	file, err := os.Create(path)
	if err != nil {
		return err
	}
	out := bufio.NewWriterSize(file, 1<<16)
	defer func() { err = errors.Join(err, out.Flush(), file.Close()) }()
	write := func(message []byte) error {
		_, err := out.Write(message)
		return err
	}
	slices.SortFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) })
	var nowMS int64
	for i := range records {
		r := &records[i]
		if r.EndMS > nowMS { // a router holds no record back until a message is full
			if err := encoder.Flush(nowMS, write); err != nil {
				return err
			}
			nowMS = r.EndMS - r.EndMS%1000 + 1000
		}
		if err := encoder.Add(r, nowMS, write); err != nil {
			return err
		}
	}
	return encoder.Flush(nowMS, write)
}
