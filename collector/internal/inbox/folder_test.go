package inbox

import (
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

const settle = 10 * time.Second

// watched is a folder that is read again and again.
type watched struct {
	Reader
	t        *testing.T
	path     string
	folder   *Folder
	warnings []string
}

func watch(t *testing.T) *watched {
	w := &watched{t: t, path: t.TempDir()}
	w.Reader = Reader{Now: time.Date(2026, 3, 2, 12, 0, 0, 0, time.UTC), Settle: settle, Discredited: new(Discredited)}
	w.Warn = func(err error) { w.warnings = append(w.warnings, err.Error()) }
	w.after(0, "")
	return w
}

func (w *watched) must(errs ...error) {
	w.t.Helper()
	for _, err := range errs {
		if err != nil {
			w.t.Fatal(err)
		}
	}
}

func (w *watched) at(name string) string { return filepath.Join(w.path, name) }

func (w *watched) write(name, text string) {
	w.t.Helper()
	path := w.at(name)
	w.must(os.MkdirAll(filepath.Dir(path), 0o700), os.WriteFile(path, []byte(text), 0o600), os.Chtimes(path, w.Now, w.Now))
}

// after reads the folder after some time, and compares the last bytes of the accused addresses and the unread files.
func (w *watched) after(pause time.Duration, want string) {
	w.t.Helper()
	w.Now = w.Now.Add(pause)
	folder, err := w.Read(w.t.Context(), w.path, w.folder)
	w.must(err)
	w.folder = folder
	var got []string
	for _, row := range folder.Accused() {
		got = append(got, fmt.Sprint(row.Addr.As4()[3]))
	}
	for _, file := range w.reported().Feeds[0].Unread {
		got = append(got, "unread:"+file.File)
	}
	if strings.Join(got, " ") != want {
		w.t.Errorf("%v: got %q, want %q; warnings %q", w.Now, got, want, w.warnings)
	}
}

func hostOf(a flow.Addr) (h flow.Host) {
	address := a.NetIP().As16()
	copy(h.Pseudonym[:], address[:])
	return h
}

func (w *watched) reported() Reported {
	network := Network{Customers: []netip.Prefix{netip.MustParsePrefix("192.0.2.0/24")}, Names: w.Names}
	reports := NewReports(network, []Feed{{Name: "cert", Folder: w.folder}})
	w.must(reports.Name(w.Now))
	return reports.Reported(hostOf, 1)
}

// bots returns a report of some hosts of 192.0.2.0/24.
func bots(hosts ...int) string {
	text := "timestamp,malware,ip\n"
	for _, host := range hosts {
		text += fmt.Sprintf("2026-03-02 10:00:00,mirai,192.0.2.%d\n", host)
	}
	return text
}

func TestFileIsReadOnceItIsWritten(t *testing.T) {
	w := watch(t)
	w.write("a.csv", bots(1))
	w.after(time.Second, "")
	w.write("a.csv", bots(1, 2))
	w.after(settle, "1 2")
	before := w.folder
	if w.after(time.Minute, "1 2"); !w.folder.Same(before) {
		t.Error("got news without a change")
	}
}

func TestGrowingFileIsReadUpToItsLastWholeLine(t *testing.T) {
	w := watch(t)
	for i := range growsAfter + 1 {
		w.Now = w.Now.Add(settle)
		w.write("a.csv", bots(1)+"2026-03-02 10:00:00,mirai,192.0.2.234"+strings.Repeat(" ", i))
		w.after(0, map[bool]string{true: "1"}[i == growsAfter])
	}
	w.after(settle, "1 234")
}

func TestDownloadOntoAFileWithdrawsNothing(t *testing.T) {
	w := watch(t)
	w.write("a.csv", bots(1, 2))
	w.after(settle, "1 2")
	w.write("a.csv", "")
	w.after(time.Hour, "1 2 unread:a.csv")
	w.write("a.csv", bots(1))
	w.after(settle, "1 2")
	w.after(rewriteLasts*settle, "1") // so the operator has removed the last row
	w.write("a.csv", bots(3))
	w.after(settle, "3")
	w.write("a.csv", "Dear colleagues\n")
	w.after(rewriteLasts*settle, "unread:a.csv")
}

// A link to nothing is a read error that root gets too.
func TestReadErrorWithdrawsNothing(t *testing.T) {
	w := watch(t)
	w.write("a.csv", bots(1))
	w.write("sub/b.csv", bots(2))
	w.after(settle, "1 2")
	away := t.TempDir()
	for _, name := range []string{"a.csv", "sub"} {
		w.must(os.Rename(w.at(name), filepath.Join(away, "hidden-"+name)), os.Symlink(filepath.Join(away, name), w.at(name)))
	}
	for range 3 {
		w.after(time.Hour, "1 2 unread:sub unread:a.csv")
	}
	if len(w.warnings) != 2 {
		t.Errorf("got the warnings %q, want one for each", w.warnings)
	}
	for _, name := range []string{"a.csv", "sub"} {
		w.must(os.Rename(filepath.Join(away, "hidden-"+name), filepath.Join(away, name)))
	}
	w.must(os.Symlink(w.path, filepath.Join(away, "sub", "loop")))
	w.after(settle, "1 2")
}

func TestReadErrorAfterARestartWithdrawsNothing(t *testing.T) {
	w := watch(t)
	w.write("a.csv", bots(1))
	w.after(settle, "1")
	before := w.reported().Hosts
	w.must(os.Remove(w.at("a.csv")), os.Symlink("nothing", w.at("a.csv")))
	w.folder = nil
	w.after(settle, "unread:a.csv")
	reported := w.reported()
	if before = reported.Keep(before, w.Now); len(reported.Hosts) != 1 {
		t.Errorf("got %+v, want the host from before", reported.Hosts)
	}
	w.must(os.Remove(w.at("a.csv")))
	w.after(settle, "")
	reported = w.reported()
	if before = reported.Keep(before, w.Now); len(reported.Hosts)+len(before) != 0 {
		t.Errorf("got %+v, want nobody once all files are read", reported.Hosts)
	}
}

func TestMaildir(t *testing.T) {
	w := watch(t)
	mail := func(host int) string { return "From: desk@example.org\nContent-Type: text/csv\n\n" + bots(host) }
	w.write("new/1", mail(1))
	w.write("tmp/2", mail(2))
	w.write(".Trash/cur/3", mail(3))
	w.write("dovecot.index", "\x00")
	w.after(settle, "1")
	w.must(os.Remove(w.at("new/1"))) // it moves to a folder that was listed already
	w.after(settle, "1")
	w.after(settle, "")
}

func TestFileFromTheFutureIsDiscreditedForGood(t *testing.T) {
	w := watch(t)
	report := bots(1) + "2026-03-02 13:30:00,mirai,192.0.2.2\n"
	w.write("a.csv", report)
	w.after(settle, "unread:a.csv")

	// Without any memory, the time of the file tells.
	remembered := w.Discredited
	w.folder, w.Discredited = nil, nil
	w.after(3*time.Hour, "unread:a.csv")

	w.Discredited = remembered
	w.write("a.csv", report+"2026-03-02 14:00:00,mirai,192.0.2.3\n")
	w.after(settle, "unread:a.csv")

	w.Zone = abuse.ZoneNamed("+02:00")
	w.after(settle, "1 2 3")
}

func TestNameOfAFileStaysInTheCollector(t *testing.T) {
	w := watch(t)
	w.Names = func(text string) bool { return text == "anna.example" }
	for _, name := range []string{"a/Re anna.example 3.txt", "b/192.0.2.1.txt", "c/ben@isp.example/1.txt", "d/complaint.txt"} {
		w.write(name, "Dear colleagues\n")
	}
	w.after(settle, "unread:a/(name withheld) unread:b/(name withheld) unread:c/(name withheld)/1.txt unread:d/complaint.txt")
	if said := fmt.Sprint(w.warnings); len(w.warnings) != 4 || strings.Contains(said, "example") || strings.Contains(said, "192.0") {
		t.Errorf("got the warnings %s, want four without a name", said)
	}
}

func TestReportsFitIntoAMessage(t *testing.T) {
	reports := NewReports(Network{}, []Feed{{Name: "cert"}})
	long := strings.Repeat("x", wire.MaxName-5)
	for i := range wire.MaxReports + wire.MaxLabels {
		x := &row{}
		x.Addr = netip.AddrFrom4([4]byte{100, 64 + byte(i>>16), byte(i >> 8), byte(i)})
		x.Time, x.Reporter, x.Type = 1, long, long
		x.Details = &reportfile.Details{Destination: netip.MustParseAddr("192.0.2.80")}
		x.Family = fmt.Sprint(long, i%(wire.MaxLabels+1))
		reports.feeds[0].rows = append(reports.feeds[0].rows, followed{row: x})
	}
	got := reports.Reported(hostOf, 1)
	got.Collector = "pop"
	m := got.Message()
	if err := wire.Check(m); err != nil || len(m.Payload) > 7<<20 || got.Feeds[0].NoRoom != wire.MaxLabels {
		t.Errorf("got %d bytes, %+v, %v; want %d rows without room", len(m.Payload), got.Feeds, err, wire.MaxLabels)
	}
}
