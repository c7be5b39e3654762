package files

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// hourCustomers is the number of customers in [hourOfBots].
const hourCustomers = 40

// hourOfBots returns the hour after midnight. All customers browse, 1 and 2 scan Telnet, 3 scans a UDP
// port, and reflectors flood 20. The times are whole seconds, as in nfdump's CSV.
func hourOfBots() (flows []biflow) {
	r := rand.New(rand.NewPCG(1, 2))
	customer := func(n int) flow.Addr4 { return flow.Addr4{100, 64, 0, byte(n)} }
	anywhere := func() flow.Addr4 { return flow.Addr4{198, 18, byte(r.IntN(256)), byte(1 + r.IntN(254))} }
	port := func() int64 { return 32768 + r.Int64N(28000) }
	within := func(seconds int64) int64 { return (midnight + r.Int64N(seconds)) * 1000 }
	for i := range 10 * hourCustomers {
		site := flow.Addr4{203, 0, 113, byte(1 + r.IntN(20))}
		request := volume{9, 900 + r.Int64N(600)}
		page := volume{12, 9000 + r.Int64N(6000)}
		flows = append(flows, biflow{within(hour), customer(1 + i%hourCustomers), site, port(), 443, packet.TCP, 27, request, page})
	}
	for range 600 {
		flows = append(flows,
			biflow{within(hour), customer(1), anywhere(), port(), 23, packet.TCP, flow.TCPSyn, volume{1, 40}, volume{}},
			biflow{within(hour), customer(2), anywhere(), port(), 2323, packet.TCP, flow.TCPSyn, volume{2, 120}, volume{}},
			biflow{within(hour), customer(3), anywhere(), port(), 53413, packet.UDP, 0, volume{1, 151}, volume{}},
			biflow{within(300), anywhere(), customer(20), 123, port(), packet.UDP, 0, volume{400, 400 * 468}, volume{}})
	}
	return flows
}

// hourFlags returns detect's flags for [hourOfBots]. Each address has other holders before and after
// that hour, so that a wrong time gives a wrong name.
func hourFlags(t *testing.T) []string {
	t.Helper()
	var detail strings.Builder
	hold := func(who string, from, until int) {
		for n := 1; n <= hourCustomers; n++ {
			name := fmt.Sprint(who, n)
			detail.WriteString(session(name, name, from, until, framed(fmt.Sprint("100.64.0.", n))))
		}
	}
	hold("before", -4*hour, -400)
	hold("holder", -300, hour+300)
	hold("after", hour+400, 5*hour)
	return []string{"--customers", "100.64.0.0/10", "--subscribers", writeFile(t, "detail", detail.String()), "--timezone", "UTC"}
}

// byFormat has the exceptions for each format, written as in [exceptions].
type byFormat map[string]string

// Real captures have too few flows for a scan, and are too short to show a wrong clock.
func TestParityOfAnHour(t *testing.T) {
	peer.Need(t, "nfcapd")
	flows := hourOfBots()
	f := func(name string, router quirks, excepted byFormat) {
		t.Run(name, func(t *testing.T) {
			e := router.export(flows)
			checkHour(t, e.captured(t), e.stored(t), excepted)
		})
	}
	f("right clock", quirks{}, nil)
	f("clock ahead", quirks{aheadMS: 2 * hour * 1000}, nil)
	f("clock behind", quirks{aheadMS: -2 * hour * 1000}, nil)
	f("OUT repeats IN", quirks{out: outRepeatsIn}, nil)
	f("OUT alone", quirks{out: outAlone}, nil)
	// nfcapd stores these times 2³² ms early, and CSV cuts off the resulting fraction of a second.
	f("wrapped uptime", quirks{bootMS: (midnight - 60*24*hour) * 1000}, byFormat{"csv": "start:3200 end:3200"})
	// nfcapd drops the uptimes, and with them the duration.
	f("no usable times", quirks{isUntimed: true}, byFormat{"nfcapd": "start:3200", "json": "start:3200", "csv": "start:3200"})
	// A row of CSV may be two flows that nfdump -b has joined, so its source need not be the caller.
	f("biflows", quirks{out: outAnswers}, byFormat{"csv": "caller:800"})
}

// An old capture that is replayed into nfcapd keeps its own times.
func TestParityOfAReplay(t *testing.T) {
	peer.Need(t, "nfcapd")
	original := quirks{}.export(hourOfBots())
	f := func(name string, laterMS, speed int64) {
		t.Run(name, func(t *testing.T) {
			replayed := slices.Clone(original)
			for i, d := range original {
				elapsedMS := d.ReceivedMS - midnight*1000
				replayed[i].ReceivedMS = midnight*1000 + laterMS + elapsedMS/speed
			}
			checkHour(t, original.captured(t), replayed.stored(t), nil)
		})
	}
	f("at once on the same day", 2*hour*1000, 100_000)
	f("in a minute on the same day", 2*hour*1000, 60)
	f("at its own pace after a month", 30*24*hour*1000, 1)
}

// checkHour compares nfcapd's files of [hourOfBots], and nfdump's listings of them, with the capture.
func checkHour(t *testing.T, captured, stored string, excepted byFormat) {
	t.Helper()
	flags := hourFlags(t)
	wantFlows := flowsIn(t, captured)
	wantLists := listsOf(t, captured, flags)
	if got, want := infectedNames(wantLists), "holder1 holder2 holder3"; got != want {
		t.Fatalf("infected in the capture: got %q, want %q", got, want)
	}
	f := func(format, path string) {
		t.Run(format, func(t *testing.T) {
			d := compareFlows(flowsIn(t, path), wantFlows)
			d.compareLists(listsOf(t, path, flags), wantLists)
			d.check(t, strings.Fields(excepted[format]))
		})
	}
	f("nfcapd", stored)
	f("json", dumped(t, stored, "json"))
	f("csv", dumped(t, stored, "csv"))
}

func infectedNames(lists map[string]listEntry) string {
	var names []string
	for _, entry := range lists {
		if entry.list == "infected" {
			names = append(names, entry.Subscriber)
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}
