package detector

import (
	"encoding/json"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Bots that only call a server are a case when their server is new: in the third slice in
// which they call. Devices that called theirs in the first week are none. Once one case has
// a family's name, the other says that it behaves like it.
func TestNewStar(t *testing.T) {
	if testing.Short() {
		t.Skip("ranks nine days of beacons")
	}
	cfg := testConfig()
	cfg.Slice, cfg.Window = 12*time.Hour, 48*time.Hour
	const appears = 15 // slice of the new server, after a week of 14
	l, rng := newMemLog(), rand.New(rand.NewPCG(9, 9))
	c, d := newFakeCollector(l, "pop-a"), boot(t, l, t.TempDir(), cfg)
	const length = 12 * 3600
	call := func(s flow.Slice, from, to uint32, pause float64) {
		for at := rng.Float64() * pause; at < length; at += pause * (1 + .03*rng.NormFloat64()) {
			ms := int64(s)*length*1000 + int64(at*1000)
			k := flow.Contact{
				Local: host(from), Remote: host(to), Slice: s, FirstMS: ms, LastMS: ms, Proto: 6, Port: 8080,
				Out: flow.Counters{Flows: 1, Packets: 3, Bytes: 300}, Bits: flow.BitOut | flow.BitIn | flow.BitAnswered,
			}
			for _, half := range []flow.Contact{k, k.Flip()} {
				c.batches = append(c.batches, wire.Message{Key: wire.BatchKey(half.Local.Shard), Payload: wire.AppendBatch(nil, half.Local.Shard, []flow.Contact{half})})
			}
		}
	}
	var list api.Cases
	for i := range flow.Slice(appears + 3) {
		s := firstSlice + i
		for x := range uint32(60) {
			call(s, 300+x, 200, 4000)
			if i >= appears && x < 12 {
				call(s, 120+x, 201, 1200)
				call(s, 140+x, 202, 1200)
			}
		}
		c.end(s)
		l.close(s)
		wait(t, "the epoch", func() bool { e := d.newest.Load(); return e != nil && e.Slice == s })
		_, body := ask(d, "GET", "/api/v1/cases", "")
		if err := json.Unmarshal([]byte(body), &list); err != nil {
			t.Fatal(err)
		}
		if i < appears+2 && len(list.Cases) > 0 {
			t.Fatalf("slice %d: got case %+v, want none", i, list.Cases[0])
		}
	}
	if len(list.Cases) != 2 || list.Open != 2 {
		t.Fatalf("got cases %+v, want two", list.Cases)
	}
	for _, x := range list.Cases {
		if x.Kind != "star" || x.Hosts != 13 || x.PeriodSeconds < 1100 || x.PeriodSeconds > 1300 || x.Jitter > .06 {
			t.Errorf("got %+v, want a star of 13 hosts that call every 1200 s ± 3 %%", x)
		}
	}
	_, body := ask(d, "GET", "/api/v1/cases/1", "")
	for _, want := range []string{"12 hosts beacon to one server every 20 min ± ", "the server has no other peers", "in the learning period", "without a common beacon interval"} {
		if !strings.Contains(body, want) {
			t.Errorf("case 1: got %s, want %q", body, want)
		}
	}
	if _, body := ask(d, "POST", "/api/v1/cases/1/verdict", `{"is": "botnet", "family": "Pushdo"}`); !strings.Contains(body, `"family":"pushdo"`) {
		t.Errorf("case 1, judged: got %s", body)
	}
	if _, body := ask(d, "GET", "/api/v1/cases/2", ""); !strings.Contains(body, "behaves like case 1 of family pushdo: ") || !strings.Contains(body, `"state":"open"`) {
		t.Errorf("case 2: got %s", body)
	}
	h := explained(t, d, host(120).Pseudonym.Text(0))
	if len(h.Beats) != 1 || !h.Beats[0].Calls || !strings.HasPrefix(h.Beats[0].Says, "every 20 min ± ") || h.Case == 0 {
		t.Errorf("a caller: got %+v", h)
	}
}
