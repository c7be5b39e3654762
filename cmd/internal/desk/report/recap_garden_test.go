package report

import (
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/api"
)

const overdue = "alice@isp.example"

// newOverdueScanner returns an ISP with a garden, and a subscriber whose warning time is over.
func newOverdueScanner(t *testing.T) *isp {
	n := newISP(t)
	delete(n.cfg.Outputs, "late")
	n.makeGarden("garden")
	n.online(overdue, 0, 360, "198.51.100.1/32")
	n.list.Epoch.End = n.at(359)
	n.status.WindowSeconds = 86400
	n.finds(overdue, "198.51.100.1", 1, 355)
	n.settle()
	n.changeGarden(func(g *notice.Garden) { g.Warnings[0].Delivered = n.at(0) })
	return n
}

func (n *isp) changeGarden(change func(*notice.Garden)) {
	_, err := n.deps.Store.update(func(st *state) error {
		change(st.Customers[n.list.Hosts[0].Pseudonym].Garden)
		return nil
	})
	n.must(err)
}

// wall polls as a service that has told the detector.
func (n *isp) wall() {
	s := n.restored()
	s.mayWall = true
	s.mustTellWalled = false
	n.must(s.poll(n.t.Context()))
	for _, c := range s.couriers {
		n.drain(c)
	}
}

// endTrial gives the notices and the garden new destinations.
func (n *isp) endTrial() {
	delete(n.cfg.Outputs, "garden")
	n.makeGarden("bng")
	n.redirect("prompt")
	n.settle()
}

func TestQueuedWallOfATrialWallsNobody(t *testing.T) {
	n := newOverdueScanner(t)
	n.wall()
	n.want("garden", "walled 198.51.100.1")
	said := n.listenToLog()
	n.endTrial()
	n.wall()
	n.want("bng")
	if !strings.Contains(said.String(), "former garden") {
		t.Errorf("got the log %q, want the line that may stay walled", said)
	}
}

// The notice is still queued, as behind a garden that is down. So the new destination needs no recap.
func TestQueuedNoticeOfATrialWarnsAgain(t *testing.T) {
	n := newOverdueScanner(t)
	_, err := n.deps.Store.update(func(st *state) error {
		st.Queue = []queued{{Seq: st.Seq, Event: *st.Customers[n.list.Hosts[0].Pseudonym].Current().Last}}
		return nil
	})
	n.must(err)
	n.redirect("desk")
	n.wall()
	n.want("desk", "infected 198.51.100.1")
	n.want("garden")
}

func TestReturnAfterATrialIsWarned(t *testing.T) {
	n := newOverdueScanner(t)
	n.list.Cleanups = []api.Cleanup{{Pseudonym: n.list.Hosts[0].Pseudonym, Time: n.at(356)}}
	n.settle()
	n.changeGarden(func(g *notice.Garden) { g.ProbationEnd = n.at(357) })
	n.endTrial()
	n.finds(overdue, "198.51.100.1", 1, 358)
	n.wall()
	n.want("prompt", "returned 198.51.100.1")
	n.want("bng")
}

func TestGardenAtANewURLFreesItsLines(t *testing.T) {
	for _, name := range []string{"garden", "renamed"} {
		n := newOverdueScanner(t)
		bng := n.listen(func(http.ResponseWriter, int) {})
		garden := n.cfg.Outputs["desk"]
		garden.Garden = &output.Garden{Warning: time.Hour}
		delete(n.cfg.Outputs, "desk")
		n.cfg.Outputs["garden"] = garden
		n.wall()
		delete(n.cfg.Outputs, "garden")
		garden.URL += "/v2"
		n.cfg.Outputs[name] = garden
		n.redirect("siem")
		n.settle()
		if got := len(bng.requests()); got != 2 {
			t.Errorf("%s: got %d requests, want walled and released", name, got)
		}
	}
}

func TestMailTellsOfTheGarden(t *testing.T) {
	n := newOverdueScanner(t)
	desk := n.mailTo()
	n.settle()
	for _, want := range []string{"Subscriber: " + overdue, "unless they have it already", "walled garden", " 1 hour "} {
		if body := desk.Mails()[0].Body; !strings.Contains(body, want) {
			t.Errorf("got\n%s\nwant %q", body, want)
		}
	}
}
