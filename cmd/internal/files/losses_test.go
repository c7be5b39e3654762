package files

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// loggedFlow is one direction of a TCP connection.
type loggedFlow struct {
	second           int
	src, dst         string
	srcPort, dstPort int
	flags            uint8
	packets, bytes   int
}

// flowLog collects the flows of a perfect meter. Its customers are in 10.0.0.0/8.
type flowLog []loggedFlow

// connect adds a connection in which the server sends so many bytes.
func (log *flowLog) connect(second int, client, server string, port, bytes int) {
	const flags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
	clientPort := 50_000 + len(*log)%10_000
	acks := bytes / 2800
	*log = append(*log,
		loggedFlow{second, client, server, clientPort, port, flags, 9 + acks, 1111 + 52*acks},
		loggedFlow{second, server, client, port, clientPort, flags, max(7, bytes/1400), bytes},
	)
}

// browse adds so many customers who visit web sites.
func (log *flowLog) browse(customers int, rng *rand.Rand) {
	for range 10 * customers {
		n := rng.IntN(customers)
		log.connect(rng.IntN(1800), fmt.Sprintf("10.1.%d.%d", n/200, 1+n%200), fmt.Sprintf("23.0.%d.1", rng.IntN(200)), 443, 18_000)
	}
}

// loss is what an export lacks.
type loss struct{ counters, flags, inbound bool }

// csv returns the log as an export with a loss has it.
func (log flowLog) csv(lacks loss) string {
	var b strings.Builder
	row := func(always, counters, flags string) {
		b.WriteString(always)
		if !lacks.counters {
			b.WriteString(counters)
		}
		if !lacks.flags {
			b.WriteString(flags)
		}
		b.WriteString("\n")
	}
	row("timestamp,src_ip,dst_ip,src_port,dst_port,protocol", ",packets,bytes", ",tcp_flags")
	for _, f := range log {
		if !lacks.inbound || strings.HasPrefix(f.src, "10.") {
			always := fmt.Sprintf("%d,%s,%s,%d,%d,6", 1767225600+f.second, f.src, f.dst, f.srcPort, f.dstPort)
			row(always, fmt.Sprintf(",%d,%d", f.packets, f.bytes), fmt.Sprintf(",%d", f.flags))
		}
	}
	return b.String()
}

// infected returns the infected list of an export of the log.
func (log flowLog) infected(t *testing.T, lacks loss, options ...string) []string {
	t.Helper()
	args := []string{writeFile(t, "flows.csv", log.csv(lacks)), "--customers", "10.0.0.0/8"}
	got, _, _ := detectJSON(t, append(args, options...)...)
	return strings.Fields(infectedOf(got))
}

// wantNobodyJoins wants an infected list from the complete log, and no other customer on that of any poorer export.
func (log flowLog) wantNobodyJoins(t *testing.T, want []string, options ...string) {
	t.Helper()
	if got := log.infected(t, loss{}, options...); !slices.Equal(got, want) {
		t.Fatalf("complete export: got the infected list %q, want %q", got, want)
	}
	for bits := 1; bits < 8; bits++ {
		lacks := loss{counters: bits&1 != 0, flags: bits&2 != 0, inbound: bits&4 != 0}
		got := log.infected(t, lacks, options...)
		joined := slices.DeleteFunc(got, func(host string) bool { return slices.Contains(want, host) })
		if len(joined) > 0 {
			t.Errorf("export that lacks %+v: %q join the infected list, want nobody", lacks, joined)
		}
	}
}

// Somebody floods a listed server with forged sources. Each customer gets one SYN-ACK, and refuses it.
func TestLossesOfBackscatter(t *testing.T) {
	const server, bot = "203.0.113.40", "10.3.0.1"
	var log flowLog
	log.browse(10, rand.New(rand.NewPCG(1, 1)))
	for i := range 3 {
		customer := fmt.Sprintf("10.1.0.%d", 1+i)
		log = append(log,
			loggedFlow{100 + i, server, customer, 8080, 41_000 + i, flow.TCPSyn | flow.TCPAck, 1, 44},
			loggedFlow{100 + i, customer, server, 41_000 + i, 8080, flow.TCPRst, 1, 40},
		)
	}
	log.connect(200, bot, server, 8080, 900)
	feed := writeFile(t, "c2.txt", server+":8080\n")
	log.wantNobodyJoins(t, []string{bot}, "--c2", feed)

	if got := log.infected(t, loss{counters: true}, "--c2", feed); !slices.Equal(got, []string{bot}) {
		t.Errorf("flags without counters: got the infected list %q, want %s", got, bot)
	}
}

// 40 customers run a P2P program with large transfers, and a feed lists eight of them.
func TestLossesOfFileSharing(t *testing.T) {
	peer.Slow(t, "replays 25 files")
	const users = 40
	user := func(i int) string { return fmt.Sprintf("10.2.0.%d", 1+i) }
	var listed []string
	for i := range 8 {
		listed = append(listed, user(i))
	}
	// isBotnet says that the same links without transfers are one. Outside peers that never connect may be servers.
	f := func(name string, isBotnet bool, peersOf func(rng *rand.Rand, i int) []netip.AddrPort) {
		t.Run(name, func(t *testing.T) {
			play := func(transferBytes int) (log flowLog) {
				rng := rand.New(rand.NewPCG(1, 2))
				log.browse(400, rng)
				for i := range users {
					for _, to := range peersOf(rng, i) {
						bytes := 3001
						if rng.Float64() < 0.4 {
							bytes = transferBytes
						}
						log.connect(rng.IntN(1800), user(i), to.Addr().String(), int(to.Port()), bytes)
					}
				}
				return log
			}
			seeds := writeFile(t, "seeds.txt", strings.Join(listed, "\n"))
			play(20_000_000).wantNobodyJoins(t, listed, "--seeds", seeds)
			if !isBotnet {
				play(3001).wantNobodyJoins(t, listed, "--seeds", seeds)
				return
			}
			if got := play(3001).infected(t, loss{}, "--seeds", seeds); len(got) < users/2 {
				t.Errorf("without transfers: got the infected list %q, want most users: the transfers must decide", got)
			}
		})
	}
	f("among customers", true, func(rng *rand.Rand, i int) (peers []netip.AddrPort) {
		for _, step := range rng.Perm(users - 1)[:7] {
			peers = append(peers, netip.MustParseAddrPort(user((i+1+step)%users)+":44551"))
		}
		return peers
	})
	f("with outside peers", false, func(rng *rand.Rand, _ int) (peers []netip.AddrPort) {
		for _, n := range rng.Perm(600)[:60] {
			peers = append(peers, netip.MustParseAddrPort(fmt.Sprintf("151.%d.%d.9:%d", n/200, n%200, 10_000+7*n)))
		}
		return peers
	})
}
