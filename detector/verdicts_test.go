package detector

import (
	"bytes"
	"io"
	"net/http"
	"os"
	"regexp"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/snapshot"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// A verdict survives a kill after the snapshot of its slice and before the checkpoint of the
// cases. So it does if the snapshot is one of fcf0ef1, which has no numbers of cases.
func TestVerdictOnlyInSnapshot(t *testing.T) {
	for _, former := range []bool{false, true} {
		l, dir, cfg := scenario(12), t.TempDir(), testConfig()
		cfg.SnapshotSlices = 1
		d := boot(t, l, dir, cfg)
		settled(t, d)
		if code, body := ask(d, http.MethodPost, "/api/v1/cases/1/verdict", `{"is": "botnet", "by": "anna"}`); code != http.StatusOK {
			t.Fatal(code, body)
		}
		l.SetFault(func(call int) memlog.Fault {
			if call > 2 { // after the two that append the Close
				return memlog.Refuses
			}
			return memlog.Works
		})
		l.close(firstSlice + 12)
		wait(t, "the slice to be ranked", func() bool { return d.rankedSlice() == firstSlice+12 })
		stop(t, d)
		l.SetFault(nil)
		if former {
			forgetCaseNumbers(t, newestSnapshot(t, dir))
		}
		d = boot(t, l, dir, cfg)
		settled(t, d)
		if got := d.Cases().Find(1).Verdict; got.Is != cases.Botnet || got.By != "anna" {
			t.Errorf("snapshot of fcf0ef1 %t: got %+v, want anna's verdict", former, got)
		}
	}
}

func forgetCaseNumbers(t *testing.T, path string) {
	t.Helper()
	b, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	header, g, err := snapshot.Read(bytes.NewReader(b), graph.DefaultConfig())
	if err != nil {
		t.Fatal(err)
	}
	without := regexp.MustCompile(`"Case":1,`).ReplaceAll(header, nil)
	if bytes.Equal(without, header) {
		t.Errorf("no number of a case in %s", header)
	}
	if err := atomicfile.Write(path, func(w io.Writer) error { return snapshot.Write(w, without, graph.NewSaver(g)) }); err != nil {
		t.Fatal(err)
	}
}
