package testbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/netip"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/campaigns"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// The bots of the move also mine at a public pool, and their C2 server moves to nextServer.
var (
	publicPool = netip.MustParseAddrPort("203.0.113.33:3333")
	nextServer = netip.MustParseAddrPort("203.0.113.99:5976")
)

const moveCustomers, cleanMiners = 400, 8

// Move is what one verdict made of a botnet whose C2 server moved.
type Move struct {
	From netip.AddrPort `json:"from"`
	To   netip.AddrPort `json:"to"`
	Pool netip.AddrPort `json:"pool"`
	// PoolLeftOut is why the case did not propose the pool, "" if it did.
	PoolLeftOut string `json:"pool_left_out"`
	// Event is what the case's history says of the move, "" if the new server was not listed.
	Event string `json:"event"`
	// Of the Bots, Followed are on the infected list by a flow to the new server. Of the Miners, Accused are on it.
	Bots     int `json:"bots"`
	Followed int `json:"followed"`
	Miners   int `json:"miners"`
	Accused  int `json:"accused"`
}

// mover plays a small network slice by slice.
type mover struct {
	*Appliance
	bots, miners []netip.Addr
	server       netip.AddrPort
}

// RunMove starts an appliance, confirms the case of a C2 server, and lets that server move.
func RunMove(ctx context.Context, progress io.Writer) (move *Move, err error) {
	a, err := StartAppliance(ctx, progress, ApplianceConfig{
		Slice: time.Second, Flush: 100 * time.Millisecond, Customers: []netip.Prefix{subscriber.Network},
		Configure: func(c *app.Config) { c.Window = time.Hour },
	})
	if err != nil {
		return nil, err
	}
	defer func() { err = errors.Join(err, a.Stop()) }()
	m := &mover{Appliance: a, server: unlistedServer}
	for i := range campaignBots + cleanMiners {
		m.miners = append(m.miners, subscriber.Address(i))
	}
	m.bots, m.miners = m.miners[:campaignBots], m.miners[campaignBots:]
	_, _ = fmt.Fprintln(progress, "a second, small appliance gets a verdict, and then its C2 server moves")
	return m.run(ctx)
}

func (m *mover) run(ctx context.Context) (*Move, error) {
	move := &Move{From: unlistedServer, To: nextServer, Pool: publicPool, Bots: len(m.bots), Miners: len(m.miners)}
	var scans []flow.Record
	campaigns.Plant(m.bots, campaignScanners, unlistedServer, func(r *flow.Record) {
		if r.DstPort == 23 {
			scans = append(scans, *r)
		}
	})
	if err := m.play(ctx, scans); err != nil {
		return nil, err
	}
	if isFound, err := m.playUntil(ctx, func() bool { return m.caseOf(m.server) != nil }); !isFound {
		return move, err
	}
	x := m.caseOf(m.server)
	for _, p := range x.Proposals() {
		if p.Port == publicPool.Port() {
			move.PoolLeftOut = p.LeftOut
		}
	}
	if err := m.confirm(ctx, x.Number); err != nil {
		return nil, err
	}
	areConvicted := func() bool { return m.convicted(m.bots) == len(m.bots) }
	if ok, err := m.playUntil(ctx, areConvicted); !ok {
		return move, err
	}
	m.server = nextServer
	if _, err := m.playUntil(ctx, areConvicted); err != nil {
		return nil, err
	}
	move.Followed = m.convicted(m.bots)
	m.server = publicPool
	move.Accused = m.convicted(m.miners)
	for _, e := range m.Detector().Cases().Find(x.Number).History {
		if e.What == cases.Moved {
			move.Event = e.Reason
		}
	}
	return move, nil
}

// playUntil plays one slice after the other until a condition holds, or for too long.
func (m *mover) playUntil(ctx context.Context, isDone func() bool) (bool, error) {
	const mostSlices = 60
	for range mostSlices {
		if err := m.play(ctx, nil); err != nil {
			return false, err
		}
		if isDone() {
			return true, nil
		}
	}
	return false, nil
}

// play sends some records with the keepalives of all customers, and waits for their epoch.
func (m *mover) play(ctx context.Context, records []flow.Record) error {
	for i := range moveCustomers {
		broker := netip.AddrFrom4([4]byte{198, 51, 100, byte(i % 200)})
		records = appendKeepalive(records, subscriber.Address(i), netip.AddrPortFrom(broker, 8883))
	}
	for _, bot := range m.bots {
		records = appendKeepalive(records, bot, m.server)
	}
	for _, miner := range slices.Concat(m.bots, m.miners) {
		records = appendKeepalive(records, miner, publicPool)
	}
	now := time.Now().UnixMilli()
	for i := range records {
		records[i].StartMS, records[i].EndMS = now, now
	}
	_, err := deliver(ctx, m.Appliance, slices.Values(records), 1, io.Discard)
	return err
}

func appendKeepalive(records []flow.Record, client netip.Addr, server netip.AddrPort) []flow.Record {
	const tcp, clientPort = 6, 61_000
	sent := flow.Record{
		Src: flow.AddrFrom(client), Dst: flow.AddrFrom(server.Addr()), SrcPort: clientPort, DstPort: server.Port(),
		Proto: tcp, TCPFlags: flow.TCPAck | flow.TCPPsh, Packets: 6, Bytes: 600, Version: 10,
	}
	reply := sent
	reply.Src, reply.Dst = sent.Dst, sent.Src
	reply.SrcPort, reply.DstPort = sent.DstPort, sent.SrcPort
	return append(records, sent, reply)
}

// caseOf returns the case that proposes a server, nil if none does.
func (m *mover) caseOf(server netip.AddrPort) *cases.Case {
	name := m.pseudonym(server.Addr())
	for _, x := range m.Found() {
		if slices.ContainsFunc(x.Proposed(), func(e cases.Endpoint) bool { return e.Host.Pseudonym.Text(e.Generation) == name }) {
			return x.Case
		}
	}
	return nil
}

// convicted counts the customers that are on the infected list by a flow to the present server.
func (m *mover) convicted(customers []netip.Addr) (n int) {
	server, lists := m.pseudonym(m.server.Addr()), m.Detector().Scores()
	for _, a := range customers {
		for _, p := range lists.Of(m.permuter.Host(flow.AddrFrom(a)).Pseudonym).Parts {
			if p.Convicts() && p.Server == server {
				n++
			}
		}
	}
	return n
}

// confirm gives the verdict botnet, as flowhound judge does.
func (m *mover) confirm(ctx context.Context, number uint32) error {
	url := fmt.Sprintf("http://%s/api/v1/cases/%d/verdict", m.HTTPAddress(), number)
	request, err := http.NewRequestWithContext(ctx, http.MethodPost, url, strings.NewReader(`{"is": "botnet", "family": "mirai"}`))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	answer, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	if answer.StatusCode != http.StatusOK {
		return fmt.Errorf("verdict on case %d: %s", number, answer.Status)
	}
	return nil
}
