package testbench

import (
	"context"
	"errors"
	"io/fs"
	"maps"
	"net"
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// The demonstration finds the botnet on a real appliance, and says how far it is.
func TestDemoFindsTheBotnet(t *testing.T) {
	peer.Slow(t, "runs the demo")
	var lines strings.Builder
	c := DefaultDemoConfig()
	c.Hosts, c.Progress = 12_000, &lines
	r, err := RunDemo(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := r.Appliance.Stop(); err != nil {
			t.Error(err)
		}
		if _, err := os.Stat(r.Appliance.StateDir); !errors.Is(err, fs.ErrNotExist) {
			t.Errorf("%s is left: %v", r.Appliance.StateDir, err)
		}
	}()
	if !r.Found || r.TPR < .99 || r.Bots != 120 || r.Hosts != 12_000 {
		t.Errorf("TPR %v, %d bots, %d hosts, found %v: want the 120 bots of 12000", r.TPR, r.Bots, r.Hosts, r.Found)
	}
	for _, c := range r.Cases {
		isSwarm := c.FileSharing && c.Level == finding.Harmless
		if !isSwarm && c.Bots < c.Hosts {
			t.Errorf("case %d is %q with %d bots of %d hosts, want only bots, or harmless file sharing", c.Number, c.Level, c.Bots, c.Hosts)
		}
	}
	all := func(n int) Share { return Share{Hosts: n, Infected: n} }
	if c := r.Customers; !maps.Equal(c.Singles, map[string]Share{"scan": all(11), "spam": all(2), "c2": all(3)}) ||
		c.Botnet.Hosts == 0 || c.Botnet != all(c.Botnet.Hosts) || c.Benign.Hosts < 500 || c.Benign.Infected+c.Outside > 0 {
		t.Errorf("got %+v, want all infected customers on the list, and nobody else", c)
	}
	if r.Unlisted == nil || r.Unlisted.Case == 0 || r.Customers.Quiet.Infected > 0 || r.Customers.Quiet.Watch < 20 {
		t.Errorf("got %+v with the quiet bots %+v, want a case of the unlisted server, and its bots watched", r.Unlisted, r.Customers.Quiet)
	}
	for _, w := range []string{"25 %", "50 %", "75 %", "100 %", "waiting for the analysis"} {
		if strings.Count(lines.String(), w) != 1 {
			t.Errorf("progress lacks %q or repeats it:\n%s", w, lines.String())
		}
	}
}

// interrupter keeps the progress of a demonstration, and ends it after a quarter of the flows.
type interrupter struct {
	peer.Said
	cancel context.CancelFunc
}

func (i *interrupter) Write(p []byte) (int, error) {
	if strings.Contains(string(p), "(25 %)") {
		i.cancel()
	}
	return i.Said.Write(p)
}

// A demonstration that is interrupted does not first send the rest.
func TestDemoStopsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	progress := &interrupter{cancel: cancel}
	c := DefaultDemoConfig()
	c.Hosts, c.Progress = 12_000, progress
	if _, err := RunDemo(ctx, c); !errors.Is(err, context.Canceled) {
		t.Errorf("got %v, want the context's end", err)
	}
	if strings.Contains(progress.String(), "(50 %)") {
		t.Errorf("it went on after a quarter:\n%s", progress.String())
	}
}

// At an ISP's edge only links that touch a subscriber are seen. The subscribers'
// bots are found all the same, in one case with the others that they talk to.
func TestDemoAtTheEdge(t *testing.T) {
	peer.Slow(t, "runs the demo")
	c := DefaultDemoConfig()
	// So few bots are found for sure only if they know many others.
	c.Hosts, c.Share, c.View, c.Botnet = 12_000, .05, Edge, "kademlia20"
	began := time.Now()
	r, err := RunDemo(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = r.Appliance.Stop() }()
	n, err := c.network()
	if err != nil {
		t.Fatal(err)
	}
	whole, err := traffic.Generate(n, c.Seed)
	if err != nil {
		t.Fatal(err)
	}
	table, err := subscribers.NewReader(filepath.Join(r.Appliance.StateDir, "subscribers")).Read(r.Appliance.keys.Keys)
	if err != nil {
		t.Fatal(err)
	}
	if h := table.AttributeAddress(customersOf(whole)[0], began); h.Proof != flow.Proven {
		t.Errorf("the first customer: got %+v, want a confirmed name", h)
	}
	links, bots := 0, 0
	src, dst := whole.Links()
	for i := range src {
		if whole.Subscriber(src[i]) || whole.Subscriber(dst[i]) {
			links++
		}
	}
	for _, b := range whole.Bots {
		if whole.Subscriber(b) {
			bots++
		}
	}
	if !r.Found || r.Links != links || r.Bots != bots || r.Cases[0].Bots <= bots {
		t.Errorf("found %v, %d links, %d bots, cases %v: want %d links, %d bots", r.Found, r.Links, r.Bots, r.Cases, links, bots)
	}
}

// receiver decodes what routers send to it.
type receiver struct {
	conn *net.UDPConn

	mu       sync.Mutex // guards all below
	received uint64
	hosts    map[flow.Addr]bool
	versions map[uint8]int
	router   map[[2]flow.Addr]netip.AddrPort // that sent a link
}

func newReceiver(t *testing.T) *receiver {
	t.Helper()
	conn, err := net.ListenUDP("udp4", &net.UDPAddr{IP: net.IPv4(127, 0, 0, 1)})
	if err != nil {
		t.Fatal(err)
	}
	if err := conn.SetReadBuffer(4 << 20); err != nil {
		t.Fatal(err)
	}
	r := &receiver{conn: conn, hosts: map[flow.Addr]bool{}, versions: map[uint8]int{}, router: map[[2]flow.Addr]netip.AddrPort{}}
	done := make(chan struct{})
	go func() {
		defer close(done)
		r.receive()
	}()
	t.Cleanup(func() {
		_ = conn.Close()
		<-done
	})
	return r
}

func (r *receiver) receive() {
	d := decode.New(decode.Config{})
	buf := make([]byte, 1<<16)
	var records []flow.Record
	for {
		n, from, err := r.conn.ReadFromUDPAddrPort(buf)
		if err != nil {
			return
		}
		records = d.Decode(records[:0], from.Addr().Unmap(), buf[:n], time.Now().UnixMilli())
		r.mu.Lock()
		for _, f := range records {
			r.received++
			r.versions[f.Version]++
			r.hosts[f.Src], r.hosts[f.Dst] = true, true
			r.router[[2]flow.Addr{f.Src, f.Dst}] = from
		}
		r.mu.Unlock()
	}
}

func (r *receiver) count() uint64 {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.received
}

// Traffic arrives from three routers, each of which sees both directions of its
// flows; a third of the records come by each protocol.
func TestTrafficArrives(t *testing.T) {
	to := newReceiver(t)
	c := DefaultTrafficConfig()
	c.Target, c.Hosts, c.Background, c.Botnet, c.Share = to.conn.LocalAddr().(*net.UDPAddr).AddrPort(), 5000, "nop2p", "chord", .01
	c.Rounds, c.Rate = 2, 4000
	r, err := Traffic(t.Context(), c)
	if err != nil {
		t.Fatal(err)
	}
	if err := AwaitProgress(t.Context(), to.count, r.Flows, time.Minute); err != nil {
		t.Fatal(err)
	}
	if r.Flows == 0 || to.count() != r.Flows || r.Bots != 50 || len(r.BotAddresses) != 50 {
		t.Errorf("sent %+v, received %d", r, to.count())
	}
	to.mu.Lock()
	for _, a := range r.BotAddresses {
		if !to.hosts[flow.AddrFrom(a)] {
			t.Errorf("bot %v: no flow received", a)
		}
	}
	for _, v := range []uint8{5, 9, 10} {
		if share := float64(to.versions[v]) / float64(r.Flows); share < .2 {
			t.Errorf("version %d: %.2f of the records, want about a third", v, share)
		}
	}
	for link, router := range to.router {
		if back, ok := to.router[[2]flow.Addr{link[1], link[0]}]; ok && back != router {
			t.Fatalf("the two directions of a flow come from %v and %v", router, back)
		}
	}
	to.mu.Unlock()

	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	go func() {
		defer cancel()
		_ = AwaitProgress(ctx, to.count, r.Flows+1, time.Minute) // it fails only if ctx has ended
	}()
	c.Rounds, c.Rate = 0, 100
	if r, err := Traffic(ctx, c); err != nil || r.Flows == 0 {
		t.Errorf("endless traffic until the context's end: %+v, %v", r, err)
	}
}
