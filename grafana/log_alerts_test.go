package grafana_test

import (
	"bytes"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/peer"
)

// A log that did not hold the window, and one of three boxes that lacks the log: both
// alerts fire and end.
func TestLogAlerts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs four appliances, about 45 s")
	}
	peer.Need(t, "promtool")
	aged := forgetful(t)
	s := newScrapes(t, map[string]*appliance{"aged": aged})
	s.settle(aged)
	s.goOn(61) // an hour, and the minute in which it is seen
	s.alerted("aged", "WindowIncomplete")

	boxes := startBoxes(t)
	copies := func(n float64) {
		t.Helper()
		boxes[0].wait(t, fmt.Sprint(n, " copies of the log"), func(sum func(string) float64) bool { return sum("flowhound_log_copies") == n })
	}
	copies(3)
	s.targets["box1"] = boxes[0]
	newRouter(t, "127.0.0.1", boxes[0]).export(clients(100))
	boxes[2].stop()
	copies(2)
	s.settle(boxes[0])
	s.alerted("box1", "LogCopyMissing")

	boxes[2].restart(t)
	copies(3)
	aged.wait(t, "the window to be whole", func(sum func(string) float64) bool { return sum("flowhound_detector_window_incomplete") == 0 })
	s.settle(boxes[0])
	s.want(`ALERTS{alertstate="firing"}`, 0)
	s.check()
}

// A graph without room for its window says so, also after a restart, until it has room.
func TestWindowShort(t *testing.T) {
	if testing.Short() {
		t.Skip("runs an appliance, about 10 s")
	}
	peer.Need(t, "promtool")
	const config = "slice: 1s\nwindow: %s\ncollector: {listen: [LISTEN], flush: 200ms, grace: 0s, exporters: [{name: core, from: [127.0.0.1]}]}\ndetector: {snapshot_slices: 1, max_links: %d}\n"
	a := startAppliance(t, "run", fmt.Sprintf(config, "10m", 100))
	newRouter(t, "127.0.0.1", a).export(clients(2000))
	a.await(t, "flowhound_detector_window_limited", 0)
	// Contacts of a slice that is in no snapshot yet would be replayed into the larger graph.
	a.await(t, "flowhound_detector_epochs_total", a.metrics()["flowhound_detector_epochs_total"]+2)
	a.configure(t, fmt.Sprintf(config, "10m", 100_000))
	a.stop()
	a.restart(t)
	a.await(t, "flowhound_detector_window_limited", 0)
	s := newScrapes(t, map[string]*appliance{"small": a})
	s.take(11)
	s.goOn(61)
	s.want(`group(ALERTS{alertname="FlowHoundWindowShort", alertstate="firing"})`, 1, "")
	s.want(`ALERTS{alertname="FlowHoundWindowIncomplete"}`, 0)

	a.configure(t, fmt.Sprintf(config, "2s", 100_000)) // the loss leaves the window
	a.stop()
	a.restart(t)
	a.wait(t, "the window to be whole", func(sum func(string) float64) bool {
		return sum("flowhound_detector_window_seconds") == 2 && sum("flowhound_detector_window_incomplete") == 0 &&
			sum("flowhound_detector_window_held_seconds") == sum("flowhound_detector_window_seconds")
	})
	s.take(2)
	s.want(`ALERTS{alertname="FlowHoundWindowShort"}`, 0)
	s.check()
}

// A disk that changed one byte of the log: the appliance starts and works, and says what
// it lost.
func TestLogDamaged(t *testing.T) {
	if testing.Short() {
		t.Skip("runs an appliance, about 10 s")
	}
	peer.Need(t, "promtool")
	a := startAppliance(t, "run", "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], flush: 200ms, grace: 0s}\n")
	newRouter(t, "127.0.0.1", a).export(clients(2000))
	a.await(t, "flowhound_detector_hosts", 0)
	a.stop()
	if err := os.RemoveAll(filepath.Join(a.dir, "snapshots")); err != nil {
		t.Fatal(err)
	}
	file := filepath.Join(a.dir, "log/jetstream/$G/streams/FLOWHOUND/msgs/1.blk")
	b, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	// A subject is under the server's checksum. The length of a message's headers is not: with that
	// changed, only the detector notices, and skips the one message.
	half := b[len(b)/2:]
	half[bytes.Index(half, []byte("flowhound."))] ^= 1
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	a.restart(t)
	a.await(t, "flowhound_log_lost_messages", 0)
	// Until its last message, /readyz tells of the replay, which may have ranked an epoch by then.
	tellsOfTheLoss := func() []string {
		resp, err := http.Get("http://" + a.http + "/readyz")
		if err != nil {
			t.Fatal(err)
		}
		defer resp.Body.Close()
		if text, err := io.ReadAll(resp.Body); err != nil || !strings.Contains(string(text), "messages were lost") {
			return []string{string(text)}
		}
		return nil
	}
	if said := eventually(t, 2*time.Minute, tellsOfTheLoss); said != nil {
		t.Errorf("/readyz says %q", said)
	}
	s := newScrapes(t, map[string]*appliance{"damaged": a})
	s.take(11)
	s.alerted("damaged", "LogDamaged")
	s.check()
}

// forgetful returns an appliance that has lost its snapshots and most of its log.
func forgetful(t *testing.T) *appliance {
	t.Helper()
	a := startAppliance(t, "run", `
slice: 1s
window: 30s
collector: {listen: [LISTEN], flush: 200ms, grace: 0s}
detector: {patience: 2s, snapshot_slices: 1}
`)
	r := newRouter(t, "127.0.0.1", a)
	r.export(clients(100))
	a.await(t, "flowhound_detector_hosts", 0)
	a.stop()
	if err := os.RemoveAll(filepath.Join(a.dir, "snapshots")); err != nil {
		t.Fatal(err)
	}
	a.expire(t)
	a.restart(t)
	a.await(t, "flowhound_detector_window_incomplete", 0)
	r.export(clients(100))
	return a
}

// settle takes scrapes of eleven minutes, between which an appliance ranks.
func (s *scrapes) settle(a *appliance) {
	s.t.Helper()
	s.take(1)
	a.await(s.t, "flowhound_detector_epochs_total", a.metrics()["flowhound_detector_epochs_total"])
	s.take(10)
}

// startBoxes starts three appliances that keep one log together.
func startBoxes(t *testing.T) (boxes [3]*appliance) {
	t.Helper()
	var listen, cluster [3]string
	for i := range boxes {
		for _, to := range []*string{&listen[i], &cluster[i]} {
			*to = strings.Replace(peer.FreeTCP(t), "127.0.0.1", fmt.Sprint("127.0.0.", i+1), 1)
		}
	}
	for i := range boxes {
		boxes[i] = newAppliance(t, "run", fmt.Sprintf(`
slice: 1s
window: 10m
collector: {name: box%d, listen: [LISTEN], flush: 200ms, grace: 0s}
detector: {patience: 2s}
log: {listen: %q, cluster: [%s]}
`, i+1, listen[i], strings.Join(cluster[:], ", ")))
		if i > 0 {
			boxes[0].invite(t, boxes[i], identity.ID{Role: identity.Detector, Name: fmt.Sprint("box", i+1)}, identity.Life)
		}
		boxes[i].start(t)
	}
	for _, b := range boxes {
		b.await(t, "flowhound_detector_epochs_total", 0)
	}
	return boxes
}
