package report

import (
	"encoding/json"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"net/netip"
	"sync/atomic"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// outbreak is a detector with many infected customers, and a new epoch whenever it is asked.
type outbreak struct {
	api.Detector
	lists  score.Lists
	epochs atomic.Uint64
}

func (o *outbreak) Epoch() (*epoch.Epoch, []epoch.Summary) {
	return new(epoch.Epoch), []epoch.Summary{{Seq: o.epochs.Add(1)}}
}

func (o *outbreak) Version() string      { return "" }
func (o *outbreak) Cases() *cases.Cases  { return cases.New(288) }
func (o *outbreak) Scores() *score.Lists { return &o.lists }
func (o *outbreak) Feeds() api.Feeds     { return api.Feeds{} }

// serveOutbreak lets the bench read n scanners from the real API, over HTTP.
func (b *bench) serveOutbreak(n int) {
	permuter, err := b.keys.Permuter(b.keys.Newest())
	b.must(err)
	sent := &flow.Evidence{Time: b.list.Epoch.End, Proto: 6, SrcPort: 51234, DstPort: 23}
	scan := score.Part{Kind: "scan", Text: "tried 8,048 addresses on TCP 23 that did not answer", Weight: 85, Case: 1, Time: sent.Time, Flow: sent}
	o := &outbreak{lists: score.Lists{CustomersKnown: true}}
	customers := netip.MustParsePrefix("100.64.0.0/10")
	address := customers.Addr()
	for range n {
		address = address.Next()
		host := permuter.Host(flow.AddrFrom(address))
		o.lists.Infected = append(o.lists.Infected, score.Entry{Host: host, Generation: b.keys.Newest(), Score: 85, Parts: []score.Part{scan}})
	}
	mux := http.NewServeMux()
	mux.Handle("/", api.New(o, nil, slog.New(slog.DiscardHandler)))
	mux.HandleFunc("/api/v1/status", func(w http.ResponseWriter, _ *http.Request) {
		_ = json.NewEncoder(w).Encode(map[string]any{"ready": true, "roles": map[string]any{"detector": b.status}})
	})
	server := httptest.NewServer(mux)
	b.t.Cleanup(server.Close)
	b.deps.Appliance = query.NewClient(server.URL, "")
	b.deps.Customers = []netip.Prefix{customers}
}

// A long list is read whole, however fast the epochs follow each other.
func TestLongList(t *testing.T) {
	if testing.Short() {
		t.Skip("polls a list of 200,000 customers")
	}
	const infected = 200_000
	b := newBench(t)
	b.serveOutbreak(infected)
	r, err := read(t.Context(), b.deps.Appliance)
	b.must(err)
	if got := len(r.list.Hosts); got != infected {
		t.Errorf("got %d hosts, want %d", got, infected)
	}
}
