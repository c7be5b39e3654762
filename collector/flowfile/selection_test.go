package flowfile_test

import (
	"archive/tar"
	"compress/gzip"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/flowfile"
	"github.com/flowhound/flowhound/internal/filetree"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// nfcapdFileOf returns a file of nfcapd with some flows.
func nfcapdFileOf(t *testing.T, flows int) string {
	t.Helper()
	_, packets := exported(t, exporter.NetFlow9, 1, flows)
	paths, _ := filepath.Glob(filepath.Join(collect(t, packets), "nfcapd.*"))
	var whole []byte
	for _, path := range paths { // two at the end of an interval
		content, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		whole = append(whole, content...)
	}
	return string(whole)
}

// readSelected returns the number of flows in some arguments, the notes and the error, in one line.
func readSelected(t *testing.T, arguments []string) string {
	t.Helper()
	selection := flowfile.Select(arguments)
	open := func(path string) (*flowfile.File, error) {
		if filetree.IsDir(path) {
			return selection.Tree(path)
		}
		content, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		return flowfile.New(strings.NewReader(string(content)), path)
	}
	flows := 0
	var failed error
	for _, path := range selection.Paths {
		file, err := open(path)
		if err == nil {
			err = file.Read(func(records []flow.Record) error {
				flows += len(records)
				return nil
			})
		}
		failed = errors.Join(failed, err)
	}
	return fmt.Sprint(flows, " flows, ", failed, selection.Notes)
}

func TestSelection(t *testing.T) {
	ten, three := nfcapdFileOf(t, 10), nfcapdFileOf(t, 3)
	var packed strings.Builder
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, ten)
	w.Close()
	type files = map[string]string
	f := func(name string, tree files, want string, commandLines ...string) {
		t.Run(name, func(t *testing.T) {
			t.Chdir(t.TempDir())
			for path, content := range tree {
				if err := errors.Join(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(content), 0o600)); err != nil {
					t.Fatal(err)
				}
			}
			for _, line := range commandLines {
				var arguments []string
				for pattern := range strings.FieldsSeq(line) {
					matches, _ := filepath.Glob(pattern)
					arguments = append(arguments, matches...)
				}
				if got := readSelected(t, arguments); !strings.HasPrefix(got, want) {
					t.Errorf("%s: got %s, want %s", line, got, want)
				}
			}
		})
	}
	f("strays", files{
		"d/nfcapd.1": ten, "d/nfcapd.1.md5": "d41d8cd98f00b204e9800998ecf8427e  nfcapd.1\n", "d/.nfstat": "first=1\n",
		"d/nfcapd.current.7": three[:50], "d/done": "", "README": "flows\n", "today/nfcapd.current.7": three,
	}, "10 flows, <nil>", ".", "*", "d/*", "d/nfcapd.*", "d d", "d/nfcapd.1 .")
	f("copies", files{"nfcapd.1": ten, "nfcapd.1.gz": packed.String()[:30], "nfcapd.1~": ten, "old/nfcapd.1.gz": packed.String()},
		"10 flows, <nil> [nfcapd.1.gz and 2 more: a copy", ".", "*")
	f("a copy of a damaged file", files{"nfcapd.1": ten[:len(ten)-9], "nfcapd.1.gz": packed.String()}, "10 flows, <nil> [nfcapd.1: a copy", ".", "*")
	f("a renamed copy", files{"nfcapd.1": ten, "saved": ten}, "10 flows, <nil> [saved: a copy", ".", "*")
	many := nfcapdFileOf(t, 20)
	f("merged", files{"nfcapd.1": many, "nfcapd.2": three, "day": many + three},
		"26 flows, <nil> [nfcapd.1: a copy of another file's flows: skipped day: not named nfcapd.TIME", ".", "*")
	f("all renamed", files{"monday": ten, "tuesday": three}, "13 flows, <nil> []", ".", "*")
	f("other flows in a packed file", files{"nfcapd.1": three, "nfcapd.1.gz": packed.String()}, "13 flows, <nil> []", ".", "*")
	f("two routers", files{"a/nfcapd.1": three, "b/nfcapd.1.gz": packed.String()}, "13 flows, <nil> []", ".", "*", "*/*")
	f("two routers by suffix", files{"nfcapd.1": three, "nfcapd.1.edge": ten}, "13 flows, <nil> []", ".", "*")
	f("overwritten", files{"nfcapd.1": ten, "nfcapd.2": "text"}, "10 flows, nfcapd.2", ".", "*")
	f("another format", files{"nfcapd.1": ten, "a.csv": "timestamp,src_ip,dst_ip\n1798070400,192.0.2.1,192.0.2.2\n"}, "11 flows, <nil> []", "*")
	f("a wrong header", files{"nfcapd.1": ten, "a.csv": "timestamp,from_where,dst_ip\n1798070400,192.0.2.1,192.0.2.2\n"}, "10 flows, a.csv:1:", "*")
	f("named on purpose", files{"d/nfcapd.1": ten, "a.csv": "text", "other": ""}, "10 flows, a.csv", "d a.csv")
	f("unfinished alone", files{"nfcapd.current.7": ten}, "10 flows, <nil> []", "*")
	nfsen := files{"profiles-data/live/edge/nfcapd.1": ten, "profiles-data/group/web/in/nfcapd.1": three}
	f("NfSen", nfsen, "10 flows, <nil> [profiles-data/group/web/in/nfcapd.1: skipped, as NfSen's", ".", "*", "*/*")
	f("one profile", nfsen, "3 flows, <nil> []", "profiles-data/group")
	f("expired in live", files{"profiles-data/live/edge/nfcapd.2": ten, "profiles-data/archive/edge/nfcapd.1": three}, "13 flows, <nil> []", ".", "*/*")
	f("not NfSen", files{"live/edge/nfcapd.1": ten, "lab/edge/nfcapd.1": three}, "13 flows, <nil> []", ".")

	var archive strings.Builder
	if err := tar.NewWriter(&archive).WriteHeader(&tar.Header{Name: "nfcapd.1", Size: int64(len(ten))}); err != nil {
		t.Fatal(err)
	}
	f("tar", files{"day.tar": archive.String() + ten}, "0 flows, day.tar: unknown format: a tar archive: extract it", "*")
	f("tar beside files", files{"nfcapd.2": three, "day.tar": archive.String() + ten}, "3 flows, day.tar: unknown format: a tar archive", "*")
	f("binary", files{"a.out": "\x7fELF\x00\n{\"\x01"}, "0 flows, a.out: unknown format: binary data", "*")
}

// It may stand for a day on a disk that is not mounted.
func TestBrokenLinkIsAnError(t *testing.T) {
	t.Chdir(t.TempDir())
	if err := errors.Join(os.WriteFile("nfcapd.1", []byte(nfcapdFileOf(t, 3)), 0o600), os.Symlink("nowhere", "18")); err != nil {
		t.Fatal(err)
	}
	for _, arguments := range [][]string{{"."}, {"18", "nfcapd.1"}} {
		if got := readSelected(t, arguments); !strings.Contains(got, "18: no such file") {
			t.Errorf("%s: got %s, want an error about the link", arguments, got)
		}
	}
}
