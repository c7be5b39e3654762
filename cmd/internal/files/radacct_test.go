package files

import (
	"compress/gzip"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"
)

func gzipped(text string) string {
	var packed strings.Builder
	w := gzip.NewWriter(&packed)
	fmt.Fprint(w, text)
	w.Close()
	return packed.String()
}

// writeTree writes files into a new directory. The content "-> TARGET" makes a symbolic link.
func writeTree(t *testing.T, files map[string]string) string {
	t.Helper()
	dir := t.TempDir()
	for name, content := range files {
		path := filepath.Join(dir, name)
		err := os.MkdirAll(filepath.Dir(path), 0o700)
		if target, isLink := strings.CutPrefix(content, "-> "); isLink {
			err = errors.Join(err, os.Symlink(target, path))
		} else {
			err = errors.Join(err, os.WriteFile(path, []byte(content), 0o600))
		}
		if err != nil {
			t.Fatal(err)
		}
	}
	return dir
}

const pooledAddresses, pooledHours = 5, 72

func pooled(i int) string { return fmt.Sprint("198.19.1.", 1+i) }

// movingPool returns the accounting of three NASes that pass addresses on every five hours, and lose every
// second Stop: as one file, and by NAS and day.
func movingPool() (whole string, tree map[string]string) {
	tree = map[string]string{}
	write := func(status string, address, turn, at int) {
		nas := fmt.Sprint("192.0.2.", 1+(address+turn)%3)
		id := fmt.Sprint(address, "-", turn)
		record := strings.Replace(accounting(status, "user"+id, id, at, framed(pooled(address))), "192.0.2.1", nas, 1)
		whole += record
		tree[fmt.Sprint(nas, "/detail.", 3-at/(24*hour))] += record // logrotate's lowest number is the newest
	}
	for h := range pooledHours {
		for address := range pooledAddresses {
			at, turn := h*hour+60*address, h/5
			if h%5 != 0 {
				write("Interim-Update", address, turn, at)
				continue
			}
			if turn%2 == 1 {
				write("Stop", address, turn-1, at)
			}
			write("Start", address, turn, at)
		}
	}
	return whole, tree
}

// poolHolders returns who held the pool's addresses every ten minutes, and the notes.
func poolHolders(t *testing.T, paths ...string) (holders []string, notes string) {
	t.Helper()
	var said strings.Builder
	held, _, err := (&graphFlags{subscribers: paths}).readSubscribers(&said)
	if err != nil {
		t.Fatal(err)
	}
	for at := 0; at < pooledHours*hour; at += 600 {
		for address := range pooledAddresses {
			a := held.table.AttributeAddress(netip.MustParseAddr(pooled(address)), time.Unix(int64(midnight+at), 0))
			holders = append(holders, fmt.Sprintln(at, address, a.Name, a.Proof, a.From, a.Until))
		}
	}
	return holders, said.String()
}

func TestRadacctEqualsOneFile(t *testing.T) {
	whole, tree := movingPool()
	want, _ := poolHolders(t, writeFile(t, "detail", whole))
	names := slices.Sorted(maps.Keys(tree))
	maps.Copy(tree, map[string]string{
		"192.0.2.1/detail.3":         gzipped(tree["192.0.2.1/detail.3"]),
		"192.0.2.2/detail.2.gz":      gzipped(tree["192.0.2.2/detail.2"]),
		"192.0.2.1/detail":           "",
		"192.0.2.1/auth-detail":      "Thu Dec 24 00:00:00 2026\n\tPacket-Type = Access-Request\n",
		"192.0.2.1/pre-proxy-detail": strings.ReplaceAll(whole, `"user`, `"rewritten`),
		"plan.csv":                   pooled(0) + ",somebody\n",
		"old.tar":                    strings.Repeat("\x00", 257) + "ustar" + whole,
		"README":                     "accounting\n",
		"bng1":                       "-> 192.0.2.1",
		"loop":                       "-> .",
		"192.0.2.1/detail.3.md5":     "d41d8cd98f00b204e9800998ecf8427e  detail.3\n",
	})
	t.Chdir(writeTree(t, tree))
	f := func(name, wantNotes string, paths ...string) {
		t.Run(name, func(t *testing.T) {
			got, notes := poolHolders(t, paths...)
			if notes != wantNotes {
				t.Errorf("got the notes %q, want %q", notes, wantNotes)
			}
			for i := range want {
				if got[i] != want[i] {
					t.Fatalf("got %swant %s", got[i], want[i])
				}
			}
		})
	}
	const skipped = ": not a detail file with accounting: skipped\n"
	f("tree", "192.0.2.1/detail.3.md5 and 3 more"+skipped, ".")
	f("directories", "192.0.2.1/detail.3.md5"+skipped, "192.0.2.3", "192.0.2.1", "192.0.2.2")
	f("pattern", "", "*/*detail*[^5]")
	f("files", "", names...)
	slices.Reverse(names)
	f("files in reverse", "", names...)
}

func TestRadacctFaults(t *testing.T) {
	f := func(name, want string, files map[string]string) {
		t.Run(name, func(t *testing.T) {
			t.Chdir(writeTree(t, files))
			var said strings.Builder
			if _, _, err := (&graphFlags{subscribers: []string{"."}}).readSubscribers(&said); err != nil {
				fmt.Fprintln(&said, err)
			}
			if got := said.String(); !strings.Contains(got, want) || strings.Count(got, "\n") != 1 {
				t.Errorf("got %q, want one line with %q", got, want)
			}
		})
	}
	good := session("alice", "s1", 0, hour, framed(pooled(0)))
	nameless := strings.ReplaceAll(good, "User-Name", "Filter-Id")
	f("cut off", "is used); 2 files have bad records", map[string]string{"a/detail": good + good[:70], "b/detail": good[:70]})
	f("a NAS without names", "2 of 4 records have no name", map[string]string{"a/detail": good, "b/detail": nameless})
	f("no names", "--subscribers: b/detail: no record has the attribute", map[string]string{"b/detail": nameless})
	f("damaged", "--subscribers: b/detail.gz: ", map[string]string{"a/detail": good, "b/detail.gz": gzipped(good)[:15]})
	long := strings.Repeat(good, 3000)
	packed := gzipped(long)
	f("damaged at the end", "--subscribers: a/detail.gz: ", map[string]string{"a/detail.gz": packed[:len(packed)-20], "b/detail": long})
	f("an archive", "--subscribers: b/detail.tar: a tar archive", map[string]string{"a/detail": good, "b/detail.tar": strings.Repeat("\x00", 257) + "ustar" + long})
	f("after copytruncate", "--subscribers: b/detail: binary data", map[string]string{"a/detail": good, "b/detail": strings.Repeat("\x00", 70_000) + good})
	f("other records first", "--subscribers: b/detail: no accounting record in", map[string]string{
		"a/detail": good, "b/detail": strings.Repeat("Thu Dec 24 00:00:00 2026\n\tPacket-Type = Access-Request\n\n", 2000) + good,
	})
	f("a NAS that is not mounted", "b: no such file", map[string]string{"a/detail": good, "b": "-> nowhere"})
	f("no accounting", "--subscribers: .: no detail file", map[string]string{"leases.csv": keaHeader})
}

// The shell gives --subscribers only the first match. A list by a part of the accounting names former holders.
func TestPatternWithoutQuotesPrintsNoList(t *testing.T) {
	good := session("alice", "s1", 0, hour, framed(pooled(0)))
	t.Chdir(writeTree(t, map[string]string{"flows.csv": flowHeader + probes(pooled(0), 0, 2), "a/detail": good, "b/detail": good}))
	for _, matches := range [][]string{{"a", "b"}, {"a/detail", "b/detail"}} {
		printed, said, code := runDetect(t, append([]string{"flows.csv", "--subscribers"}, matches...)...)
		if printed != "" || code != 1 || !strings.Contains(said, "a pattern in quotes") {
			t.Errorf("%s: got %q, %q and exit status %d, want only an error about the quotes", matches, printed, said, code)
		}
	}
}
