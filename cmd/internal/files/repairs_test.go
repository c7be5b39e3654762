package files

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
)

// storedFlow is a record of nfcapd. Times are Unix seconds, counters packets and bytes.
type storedFlow struct {
	at, received     uint64
	src, dst, router uint32
	ports            [2]uint16
	proto, flags     uint8
	in, out          [2]uint64
}

// storedHour returns an hour in which customers 1 to 3 scan and 20 is flooded, after a change to each flow.
func storedHour(change func(*storedFlow)) (flows []storedFlow) {
	const customer, server, anywhere, router = 0x64400000, 0xcb007100, 0xc6120000, 0xc0000201
	rng := rand.New(rand.NewPCG(1, 2))
	add := func(at uint64, f storedFlow) {
		f.at, f.received, f.router = midnight+at, midnight+at+20, router
		change(&f)
		flows = append(flows, f)
	}
	port := func() uint16 { return uint16(32768 + rng.IntN(27000)) }
	for i := range uint32(400) {
		at, a, b, p := rng.Uint64N(hour), customer+1+i%40, server+1+rng.Uint32N(19), port()
		add(at, storedFlow{src: a, dst: b, ports: [2]uint16{p, 443}, proto: 6, flags: 27, in: [2]uint64{9, 900 + rng.Uint64N(600)}})
		add(at, storedFlow{src: b, dst: a, ports: [2]uint16{443, p}, proto: 6, flags: 27, in: [2]uint64{12, 9000 + rng.Uint64N(6000)}})
	}
	for i := range uint32(1800) {
		other := anywhere + rng.Uint32N(1<<17)
		add(rng.Uint64N(hour), storedFlow{src: customer + 1 + i%3, dst: other, ports: [2]uint16{port(), 23}, proto: 6, flags: 2, in: [2]uint64{1, 40}})
		add(1000+rng.Uint64N(300), storedFlow{src: other + 1, dst: customer + 20, ports: [2]uint16{123, port()}, proto: 17, in: [2]uint64{400, 400 * 468}})
	}
	return flows
}

// nfcapdFile returns a file of nfdump 1.7 with one block.
func nfcapdFile(flows []storedFlow) string {
	pack := func(values ...any) (b []byte) {
		for _, v := range values {
			b, _ = binary.Append(b, binary.LittleEndian, v)
		}
		return b
	}
	part := func(kind uint16, values ...any) []byte {
		body := pack(values...)
		return pack(kind, uint16(4+len(body)), body)
	}
	var block []byte
	for _, f := range flows {
		generic := part(1, f.at*1000, f.at*1000, f.received*1000, f.in, f.ports, f.proto, f.flags, uint16(0))
		block = append(block, part(11, []byte{4, 7: 9}, generic, part(2, f.src, f.dst), part(5, uint64(1), f.out), part(12, f.router))...)
	}
	header := []byte{0x0c, 0xa5, 2, 36: 1, 39: 0}
	return string(pack(header, uint32(len(flows)), uint32(len(block)), uint32(3), block))
}

// threeHolders returns accounting in which each scanner's address has a holder before, in and after the hour.
func threeHolders() (detail string) {
	for i := 1; i <= 3; i++ {
		hold := func(who string, from, until int) {
			name := fmt.Sprint(who, i)
			detail += session(name, name, from, until, framed(fmt.Sprint("100.64.0.", i)))
		}
		hold("before", -100*hour, -400)
		hold("holder", -300, 3900)
		hold("after", 4000, 4*hour)
	}
	return detail
}

func TestStoredFlowsAreRepaired(t *testing.T) {
	detail := writeFile(t, "detail", threeHolders())
	f := func(name, want, says string, change func(*storedFlow)) {
		t.Run(name, func(t *testing.T) {
			args := []string{"--customers", "100.64.0.0/10", "--subscribers", detail}
			for some := range slices.Chunk(storedHour(change), 500) {
				args = append(args, writeFile(t, fmt.Sprint("nfcapd.", len(args)), nfcapdFile(some)))
			}
			got, _, said := detectJSON(t, args...)
			var names []string
			for _, h := range got.Infected {
				names = append(names, h.Subscriber+" "+string(h.Attribution))
			}
			slices.Sort(names)
			wantNames := []string{fmt.Sprintf(want, 1), fmt.Sprintf(want, 2), fmt.Sprintf(want, 3)}
			if !slices.Equal(names, wantNames) || strings.Count(said, says) != 1 {
				t.Errorf("got %q and %s\nwant %q, and once %q", names, said, wantNames, says)
			}
		})
	}
	const right = "holder%d confirmed"
	f("ahead", right, "router 192.0.2.1: its clock is 2.0 h ahead", func(f *storedFlow) { f.at += 2 * hour })
	f("two routers", right, "router 192.0.2.2: its clock is 3.0 h behind", func(f *storedFlow) {
		f.at += 2 * hour
		if f.src == 0x64400002 || f.dst == 0x64400002 {
			f.router++
			f.at -= 5 * hour
		}
	})
	f("never set", "holder%d ", "years behind", func(f *storedFlow) { f.at -= midnight - 100 })
	f("days behind", "before%d unconfirmed", "a replay cannot be told", func(f *storedFlow) { f.at -= 72 * hour })
	f("replayed after a year", right, "a replay cannot be told", func(f *storedFlow) { f.received += 8760 * hour })
	f("minutes behind", right, "its clock is 30 min behind", func(f *storedFlow) { f.at -= hour / 2 })
	// No record tells the next two from a clock that is off by another time. The wrong names must not be confirmed.
	f("ahead, and all are late", "after%d unconfirmed", "its clock is 5.0 min ahead", func(f *storedFlow) {
		f.received = midnight + 4050 + f.at%140
		f.at = f.received + 300
	})
	f("all are late", "after%d unconfirmed", "wrong if all flows were delayed", func(f *storedFlow) {
		f.at = midnight + 3000 + f.at%600
		f.received = f.at + hour/2
	})
	f("a few minutes behind", "before%d unconfirmed", "cannot be told from a slow clock", func(f *storedFlow) {
		f.received = midnight - 290 + f.at%100
		f.at = f.received - 300
	})
	f("the collector's clock is wrong", "before%d unconfirmed", "router 192.0.2.2: no router agrees", func(f *storedFlow) {
		f.router += uint32(f.ports[0] % 2)
		f.received -= 2 * hour
	})
	f("no receipt", right, "its clock is not checked", func(f *storedFlow) { f.received = 0 })
	f("no times", "holder%d ", "dated by their receipt", func(f *storedFlow) { f.at = 0 })
	f("OUT repeats IN", right, "repeat the IN counters", func(f *storedFlow) { f.out, f.flags = f.in, 0 })
	f("OUT alone", right, "OUT counters alone", func(f *storedFlow) { f.in, f.out, f.flags = f.out, f.in, 0 })
}

// A flow without times may have been the former holder's. Only a static line has no such holder.
func TestNameWithoutEvidenceFlowIsUnconfirmed(t *testing.T) {
	flows := writeFile(t, "nfcapd.1", nfcapdFile(storedHour(func(f *storedFlow) { f.at = 0 })))
	f := func(subscribers, want string) {
		t.Helper()
		got, _, _ := runDetect(t, flows, "--customers", "100.64.0.0/10", "--subscribers", writeFile(t, "holders", subscribers))
		if !strings.Contains(got, want) {
			t.Errorf("got %s, want %q in it", got, want)
		}
	}
	f(threeHolders(), "100.64.0.1 (holder1, unconfirmed) ")
	f("100.64.0.1,anna\n", "100.64.0.1 (anna) ")
}

func TestReportedNameNeedsNoEvidenceFlow(t *testing.T) {
	detail := session("anna", "a1", 0, 9*hour, framed("198.19.9.9"))
	if got, _, _ := runDetect(t, reported(t, "198.19.9.9", browsing(8), detail)...); !strings.Contains(got, "198.19.9.9 (anna) ") {
		t.Errorf("got %s, want anna without a doubt", got)
	}
}

func TestScoreboardOfFlowsWithoutTimes(t *testing.T) {
	flows := writeFile(t, "nfcapd.1", nfcapdFile(storedHour(func(f *storedFlow) { f.at = 0 })))
	at := time.Unix(midnight+3000, 0).UTC().Format(time.DateTime)
	report := writeFile(t, "report.csv", fmt.Sprintf("ip,timestamp,malware\n100.64.0.1,%s,mirai\n100.64.0.2,%[1]s,mirai\n", at))
	got, _, _ := detectJSON(t, flows, "--customers", "100.64.0.0/10", "--subscribers", writeFile(t, "detail", threeHolders()), "--reports", report)
	if board := strings.Join(strings.Fields(got.Scoreboard.String()), " "); !strings.Contains(board, "all 0 1 2") {
		t.Errorf("got %s, want none reported only, one found only and two of both", board)
	}
}

func TestClockOfACaptureIsNoted(t *testing.T) {
	f := func(laterMS int64, says string) {
		t.Helper()
		e := quirks{}.export(hourOfBots())
		for i := range e {
			e[i].ReceivedMS += laterMS
		}
		if _, _, said := detectJSON(t, append(hourFlags(t), e.captured(t))...); strings.Count(said, says) != 1 {
			t.Errorf("received %d ms later: got %s, want %q once", laterMS, said, says)
		}
	}
	f(-2*hour*1000, "its clock is 2.0 h ahead")
	f(72*hour*1000, "a replay cannot be told")
}

func TestBacklogInACaptureIsNoWrongClock(t *testing.T) {
	e := quirks{}.export(hourOfBots())
	stalledMS := e[len(e)/2].ReceivedMS
	for i := len(e) / 2; i < len(e); i++ {
		e[i].ReceivedMS = max(e[i].ReceivedMS, stalledMS+180_000+(e[i].ReceivedMS-stalledMS)/10)
	}
	if _, _, said := detectJSON(t, append(hourFlags(t), e.captured(t))...); strings.Contains(said, "its clock is") {
		t.Errorf("got %s, want no note on the clock", said)
	}
}

func TestRoutersOutvoteTheClockOfACapture(t *testing.T) {
	f := func(secondAheadMS int64, want holder.Verdict) {
		t.Helper()
		e := quirks{aheadMS: 2 * hour * 1000}.export(hourOfBots())
		second := quirks{aheadMS: secondAheadMS}.export(hourOfBots()[:400])
		got, _, said := detectJSON(t, append(hourFlags(t), e.captured(t), second.capturedFrom(t, loopback+1))...)
		if len(got.Infected) != 3 || got.Infected[0].Attribution != want {
			t.Errorf("a second router that is %d ms ahead: got %+v and %s, want three that are %s", secondAheadMS, got.Infected, said, want)
		}
	}
	f(2*hour*1000, holder.Unconfirmed)
	f(0, holder.Confirmed)
}
