package edge

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
	"github.com/flowhound/flowhound/testbench/process"
)

// The files of an operator, in one directory.
const (
	flowsFolder    = "flows"
	customersFile  = "prefixes.txt"
	accountingFile = "detail"
	reportFile     = "event4_sinkhole.csv"
)

// writeFiles writes what an operator has of a scenario, and returns the number of flow records. It
// releases the traffic.
func (s *Scenario) writeFiles(ctx context.Context, dir string) (records uint64, err error) {
	flows := filepath.Join(dir, flowsFolder)
	if err := os.MkdirAll(dir, 0o700); err != nil {
		return 0, err
	}
	if err := os.Mkdir(flows, 0o700); err != nil { // no flows of an earlier run may count
		return 0, err
	}
	texts := map[string][]byte{customersFile: s.customers(), accountingFile: s.accounting(), reportFile: s.sinkholeReport()}
	for name, text := range texts {
		if err := os.WriteFile(filepath.Join(dir, name), text, 0o600); err != nil {
			return 0, err
		}
	}
	at, err := process.FreeAddress()
	if err != nil {
		return 0, err
	}
	// LZ4, a new file as often as it can, and the rate, which nfcapd 1.7.1 does not read from these packets.
	nfcapd, err := peer.StartNfcapd(ctx, at, flows, "-y", "-t", "2", "-s", strconv.Itoa(s.config.Sampling))
	if err != nil {
		return 0, err
	}
	records, err = s.export(ctx, nfcapd.Send)
	return records, errors.Join(err, nfcapd.Stop())
}

// export sends the traffic as NetFlow v9, and returns the number of flow records.
func (s *Scenario) export(ctx context.Context, send func(packet []byte) error) (records uint64, err error) {
	router, err := exporter.New(exporter.Config{
		Protocol: exporter.NetFlow9,
		Sampling: uint32(s.config.Sampling),
		BootMS:   s.span.FromMS - time.Hour.Milliseconds(),
		MTU:      9000,
	})
	if err != nil {
		return 0, err
	}
	for nowMS, step := range s.steps() {
		for i := range step {
			if err := router.Add(&step[i], nowMS, send); err != nil {
				return 0, err
			}
		}
		if err := errors.Join(router.Flush(nowMS, send), ctx.Err()); err != nil {
			return 0, err
		}
	}
	return router.Sent().Records, nil
}

// subscribers yields the address of each subscriber with its number.
func (s *Scenario) subscribers(yield func(uint32, netip.Addr) bool) {
	for h := uint32(0); s.network.Subscriber(h); h++ {
		if !yield(h, s.network.Addr(h)) {
			return
		}
	}
}

func (s *Scenario) customers() []byte {
	var b bytes.Buffer
	for _, prefix := range s.network.Prefixes() {
		fmt.Fprintln(&b, prefix)
	}
	return b.Bytes()
}

// accounting returns a detail file of FreeRADIUS, in which each subscriber has one session for all traffic.
func (s *Scenario) accounting() []byte {
	const record = "%s\n\tAcct-Status-Type = %s\n\tUser-Name = \"user%d\"\n\tAcct-Session-Id = \"%08X\"\n" +
		"\tNAS-IP-Address = 192.0.2.1\n\tFramed-IP-Address = %s\n\tTimestamp = %d\n\n"
	var b bytes.Buffer
	write := func(status string, at time.Time) {
		for h, address := range s.subscribers {
			fmt.Fprintf(&b, record, at.UTC().Format(time.ANSIC), status, h, h, address, at.Unix())
		}
	}
	write("Start", time.UnixMilli(s.span.FromMS).Add(-time.Hour))
	write("Stop", time.UnixMilli(s.span.ToMS).Add(time.Hour))
	return b.Bytes()
}

// sinkholeReport returns a report of Shadowserver, which has every second bot in the middle of the traffic.
func (s *Scenario) sinkholeReport() []byte {
	middle := time.UnixMilli((s.span.FromMS + s.span.ToMS) / 2).UTC()
	var b bytes.Buffer
	b.WriteString("timestamp,protocol,src_ip,src_port,dst_ip,dst_port,infection\n")
	for h, address := range s.subscribers {
		if h%2 == 0 && s.labels.IsBot(address) {
			fmt.Fprintf(&b, "%s,tcp,%s,40000,192.0.2.80,80,zeroaccess\n", middle.Format(time.DateTime), address)
		}
	}
	return b.Bytes()
}
