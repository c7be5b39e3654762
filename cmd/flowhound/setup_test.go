package main

import (
	"fmt"
	"net/netip"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// downloadsOver returns connections of customers in 198.51.100.0/24, whose replies enter on an interface.
func downloadsOver(uplink uint32) (records []flow.Record) {
	now := time.Now().UnixMilli()
	for i := range 1000 {
		out := flow.Record{
			Src: flow.AddrFrom(netip.AddrFrom4([4]byte{198, 51, 100, byte(1 + i%200)})), SrcPort: uint16(40000 + i),
			Dst: flow.AddrFrom(netip.AddrFrom4([4]byte{byte(20 + i%71), byte(i), 0, 1})), DstPort: 443,
			Proto: 6, TCPFlags: 0x1b, Packets: 20, Bytes: 9000, StartMS: now - 500, EndMS: now, Sampling: 1, InIf: 7,
		}
		in := out
		in.Src, in.SrcPort, in.Dst, in.DstPort, in.InIf = out.Dst, out.DstPort, out.Src, out.SrcPort, uplink
		records = append(records, out, in)
	}
	return records
}

func TestRunNamesTheNextStep(t *testing.T) {
	cfg := app.DefaultConfig()
	cfg.StateDir = "/srv/trial"
	var said strings.Builder
	if err := nextStep(&said, cfg).Start(t.Context()); err != nil || !strings.Contains(said.String(), "flowhound setup --state-dir /srv/trial\n") {
		t.Errorf("got %q, %v, want the command that sets this node up", &said, err)
	}
}

// Only a person's yes turns a proposal into a setting.
func TestSetupProposesFromFlows(t *testing.T) {
	t.Parallel()
	a := startConfigured(t, t.TempDir(), func(config string) string { return config + "services: []\n" })
	file := a.configFile()
	sendUntil := func(source, path, want string) {
		a.await(want, hangTimeout, func() bool {
			a.send(t.Context(), source, slices.Values(downloadsOver(512)))
			return strings.Contains(string(a.get(path)), want)
		})
	}
	converse := func(topics ...string) (*peer.Typist, *exec.Cmd) {
		p := peer.NewTypist(t)
		cmd := exec.CommandContext(t.Context(), "flowhound", append([]string{"setup", "-c", file}, topics...)...)
		cmd.Stdin, cmd.Stdout, cmd.Stderr = p.Terminal, p.Terminal, p.Terminal
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		return p, cmd
	}
	wantSettings := func(cmd *exec.Cmd, want string) {
		t.Helper()
		exit := cmd.Wait()
		cfg, err := app.LoadConfig(file, nil)
		got := fmt.Sprint(cfg.Collector.Customers)
		for _, e := range cfg.Collector.Exporters {
			got += fmt.Sprint(" ", e.Name, e.Uplinks)
		}
		if exit != nil || err != nil || got != want {
			text, _ := os.ReadFile(file)
			t.Fatalf("got %s, %v, %v, want %s\n%s", got, exit, err, want, text)
		}
	}
	sendUntil("127.0.0.2", "/api/v1/exporters", "127.0.0.2")
	a.await("a proposal", hangTimeout, func() bool {
		_, said := invoke(t, "customers", "-c", file)
		return strings.Contains(said, "198.51.100.0/24")
	})

	if status, said := invoke(t, "setup", "-c", file, "--feed", "none"); status != 0 {
		t.Fatal(said)
	}
	p, cmd := converse("routers", "customers")
	for _, prompt := range []string{"your router?", "routers to add", "right and complete?", "All your customers"} {
		p.Answer(prompt, "")
	}
	wantSettings(cmd, "[]")

	p, cmd = converse("customers")
	p.Answer("right and complete?", "y")
	p.Answer("Make these changes?", "")
	wantSettings(cmd, "[198.51.100.0/24]")

	sendUntil("127.0.0.2", "/api/v1/exporters", "proposed_uplinks") // so the appliance has reloaded
	p, cmd = converse("routers", "uplinks")
	p.Await("sends IPFIX")
	p.Answer("your router?", "y")
	p.Answer("its uplinks?", "y")
	p.Answer("Make these changes?", "")
	wantSettings(cmd, "[198.51.100.0/24] 127.0.0.2[512]")

	sendUntil("127.0.0.3", "/api/v1/exporters/refused", "127.0.0.3")
	p, cmd = converse("routers")
	p.Await("refused packets")
	p.Answer("your router?", "y")
	p.Answer("Make these changes?", "")
	wantSettings(cmd, "[198.51.100.0/24] 127.0.0.2[512] 127.0.0.3[]")
}
