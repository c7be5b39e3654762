package files

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"runtime"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/roster"
)

// probes returns a port scan of 120 targets an hour.
func probes(scanner string, fromHour, toHour int) string {
	var rows strings.Builder
	for at := fromHour * hour; at < toHour*hour; at += 30 {
		fmt.Fprintf(&rows, "%d,%s,%s,2100,23,6,1,40,2\n", midnight+at, scanner, targetAt(at))
	}
	return rows.String()
}

func targetAt(second int) string { return fmt.Sprintf("45.%d.%d.7", second%251, second%241) }

// browsing returns a visit each ten minutes, which gives the files their length.
func browsing(hours int) (rows string) {
	for n := range 6 * hours {
		rows += call(600*n, "198.19.9.9", fmt.Sprint("23.0.0.", 1+n%200), 30000+n, 443)
	}
	return rows
}

// overlay returns the traffic of a P2P botnet of 60 customers, with 198.19.2.251, and the games of 1,000 others.
func overlay(fromHour, toHour int) string {
	rng := rand.New(rand.NewPCG(1, 2))
	var rows strings.Builder
	exchange := func(at int, client, server string, port, packets int) {
		fmt.Fprintf(&rows, "%d,%s,%s,40000,%d,17,%d,%d,0\n", midnight+at, client, server, port, packets, 44*packets)
		fmt.Fprintf(&rows, "%d,%s,%s,%d,40000,17,%d,%d,0\n", midnight+at, server, client, port, packets, 200*packets)
	}
	for bot := range 60 {
		for _, peer := range rng.Perm(60)[:8] {
			for at := fromHour*hour + rng.IntN(hour); at < toHour*hour; at += hour {
				exchange(at, fmt.Sprintf("198.19.%d.251", 2+bot), fmt.Sprintf("198.19.%d.251", 2+peer), 16464, 1)
			}
		}
	}
	for range 5000 {
		c, s := rng.IntN(1000), rng.IntN(3000)
		exchange(rng.IntN(toHour*hour), fmt.Sprintf("198.19.%d.%d", 10+c/250, 1+c%250), fmt.Sprintf("23.%d.%d.1", s%250, s/250), 3000+s, 20)
	}
	return rows.String()
}

// reported returns the arguments of detect for some flows, and a report of port 2100 of an address at 7:00.
func reported(t *testing.T, address, flows, detail string) []string {
	t.Helper()
	seen := time.Unix(midnight+7*hour, 0).UTC().Format(time.DateTime)
	report := fmt.Sprintf("timestamp,protocol,src_ip,src_port,infection\n%s,tcp,%s,2100,mirai\n", seen, address)
	args := []string{writeFile(t, "flows.csv", flowHeader+flows), "--customers", customers, "--reports", writeFile(t, "sinkhole.csv", report)}
	if detail != "" {
		args = append(args, "--subscribers", writeFile(t, "detail", detail))
	}
	return args
}

func tallyOf(t *testing.T, args []string) roster.Tally {
	t.Helper()
	got, _, _ := detectJSON(t, args...)
	return got.Scoreboard.Rows[0]
}

// asManyFlows makes detect treat the files of a test as it does large ones.
func asManyFlows(t *testing.T) {
	usual := manyFlows
	manyFlows = 0
	t.Cleanup(func() { manyFlows = usual })
}

// crowd returns the visits of 200 customers, from 198.19.1.1 on, to one web site.
func crowd(site string) (rows string) {
	for customer := range 200 {
		for n := range 3 {
			rows += call(customer+700*n, fmt.Sprint("198.19.1.", 1+customer), site, 30000+n, 443)
		}
	}
	return rows
}

// The replay of a few hosts dates a bot as that of the whole network does.
func TestBothReplaysDateABotAlike(t *testing.T) {
	f := func(name, address, flows, detail string, flags ...string) {
		t.Run(name, func(t *testing.T) {
			args := append(reported(t, address, flows+browsing(8), detail), flags...)
			want := tallyOf(t, args)
			if want.Both != 1 || *want.HoursEarlier < 2 {
				t.Fatalf("the whole network: got %+v, want one bot in both, and hours earlier", want)
			}
			asManyFlows(t)
			if got := tallyOf(t, args); !reflect.DeepEqual(got, want) {
				t.Errorf("got %+v and %s hours earlier, want %+v and %s", got, got.SayHoursEarlier(), want, want.SayHoursEarlier())
			}
		})
	}
	block := func(first int) []string {
		return []string{"IP-Port-Range-Ext-IPv4-Addr = 198.19.1.4", fmt.Sprint("IP-Port-Range-Range-Start = ", first), fmt.Sprint("IP-Port-Range-Range-End = ", first+2047)}
	}
	f("an address", "198.19.1.1", probes("198.19.1.1", 1, 8), "")
	f("IPv6", "2001:db8:1::5", strings.NewReplacer(",45.", ",3fff:", ".7,", "::7,", ".", ":").Replace(probes("2001:db8:1::5", 1, 8)), "")
	f("a new address", "198.19.1.2", probes("198.19.1.1", 1, 5)+probes("198.19.1.2", 6, 8),
		session("anna", "a1", 0, 5*hour+600, framed("198.19.1.1"))+session("anna", "a2", 5*hour+900, 9*hour, framed("198.19.1.2")))
	f("behind a CGNAT", "198.19.1.4", probes("198.19.1.4", 1, 8),
		session("anna", "a1", 0, 9*hour, block(2048)...)+session("ben", "b1", 0, 9*hour, block(4096)...))
	f("in a P2P botnet", "198.19.2.251", overlay(1, 8), "")
	f("after a visit to a listed web site", "198.19.1.1", crowd("203.0.113.40")+probes("198.19.1.1", 3, 8), "", "--c2", writeFile(t, "c2.txt", homeC2))
}

// The targets of a scan answer later. An appliance would have found the scanner before that.
func TestScoreboardCountsWhoWasFoundMeanwhile(t *testing.T) {
	f := func(hoursLater int) {
		flows := probes("198.19.1.1", 1, 4) + browsing(8)
		for at := hour; at < 4*hour; at += 30 {
			flows += call(hoursLater*hour+at, "198.19.1.1", targetAt(at), 2200, 23)
		}
		got, _, _ := detectJSON(t, reported(t, "198.19.9.9", flows, "")...)
		if all := got.Scoreboard.Rows[0]; all.FoundOnly != 1 || accountsOf(got) != "198.19.9.9//" {
			t.Errorf("%d hours later: got %+v and the infected %s, want the scanner found, and only the reported host listed", hoursLater, all, accountsOf(got))
		}
	}
	f(10)
	asManyFlows(t)
	f(48)
}

// The replay of one subscriber also has the other holders of its address, and nothing else that would clear them.
func TestDatingChangesNoCount(t *testing.T) {
	asManyFlows(t)
	flows := probes("198.19.1.1", 0, 3) + probes("198.19.1.1", 5, 8)
	for at := 0; at < 3*hour; at += 30 {
		flows += call(4*hour+at, "198.19.1.2", targetAt(at), 2200, 23)
	}
	detail := session("ben", "b1", -600, 3*hour+600, framed("198.19.1.1")) + session("ben", "b2", 3*hour+900, 9*hour, framed("198.19.1.2")) +
		session("anna", "a1", 4*hour, 9*hour, framed("198.19.1.1"))
	got, _, _ := detectJSON(t, reported(t, "198.19.1.1", flows, detail)...)
	if all := got.Scoreboard.Rows[0]; all.Both != 1 || all.FoundOnly != 0 || len(got.Infected) != 1 {
		t.Errorf("got %+v and the infected %s, want only anna", all, accountsOf(got))
	}
}

func TestCoresChangeNoScoreboard(t *testing.T) {
	asManyFlows(t)
	flows := overlay(1, 8) + probes("198.19.2.251", 2, 8) + browsing(8)
	args := reported(t, "198.19.2.251", flows, session("anna", "a1", 0, 9*hour, framed("198.19.2.251")))
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1))
	one, want, _ := detectJSON(t, args...)
	if all := one.Scoreboard.Rows[0]; all.Both != 1 {
		t.Fatalf("got %+v, want anna found and reported", all)
	}
	for _, cores := range []int{2, 7} {
		runtime.GOMAXPROCS(cores)
		if _, got, _ := detectJSON(t, args...); got != want {
			t.Errorf("%d cores: got %d bytes that differ from the %d of one", cores, len(got), len(want))
		}
	}
}
