package campaigns

import (
	"fmt"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

func check(t *testing.T, n *Network, v subscriber.View, length time.Duration) {
	t.Helper()
	r, err := n.Measure(v, length)
	if err != nil {
		t.Fatal(err)
	}
	if slices.Contains(r.Found, false) || r.Convicted > 0 || len(r.FalseAlerts) > 0 {
		t.Errorf("got %+v, want all campaigns found, nobody convicted and no false alert", r)
	}
}

// Of 600 households, 30 use one server, and 10 of these scan.
func TestOneServer(t *testing.T) {
	for _, style := range []Style{Held, Periodic, Irregular, Busy} {
		for _, port := range []uint16{23, 443, 5555} {
			t.Run(fmt.Sprint(style.Name, " on ", port), func(t *testing.T) {
				if testing.Short() && (style != Irregular || port != 443) {
					t.Skip("a long computation")
				}
				c := Campaign{Bots: 30, Servers: 1, Each: 1, Ports: []uint16{port}, Style: style, Known: 10, Scans: true}
				check(t, New(1, 600, []Campaign{c}), subscriber.View{Sampling: 1}, 6*time.Hour)
			})
		}
	}
}

func TestStandardCampaigns(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	for _, row := range Rows {
		t.Run(row.View.String(), func(t *testing.T) { check(t, New(1, row.Customers, Standard), row.View, row.Length) })
	}
}

// Sampling shows some links only by a reply, so the overlay of the same hosts has more links than the campaign.
func TestSampledRepliesHideNoCampaign(t *testing.T) {
	c := Campaign{Bots: 150, Servers: 12, Each: 6, Ports: []uint16{4143, 7080}, Style: Irregular, Known: 15}
	check(t, New(1, 2000, []Campaign{c}), subscriber.View{Sampling: 1000}, 24*time.Hour)
}

// Each botnet has more clients than a web site needs to have its sampled visits folded.
func TestSampledWebServers(t *testing.T) {
	downloads := Style{Name: "downloads", pause: Busy.pause, packets: 100, replyBytes: browsing.replyBytes}
	for _, style := range []Style{Irregular, downloads} {
		t.Run(style.Name, func(t *testing.T) {
			if testing.Short() && style != Irregular {
				t.Skip("a long computation")
			}
			c := Campaign{Bots: 480, Servers: 1, Each: 1, Ports: []uint16{443}, Style: style, Known: 20}
			check(t, New(1, 5000, []Campaign{c}), subscriber.View{Sampling: 1000}, 24*time.Hour)
		})
	}
}

// The bots of one botnet attack the same victims. These are no C2 servers.
func TestVictimsAreNoServers(t *testing.T) {
	for _, name := range []string{"udp-flood", "spammer", "guess-many"} {
		t.Run(name, func(t *testing.T) {
			const bots, length = 5, time.Hour
			kind, _ := subscriber.Named(name)
			view := subscriber.View{Sampling: 1, Outbound: name == "udp-flood"} // a reply is not expected
			traffic := func(emit func(*flow.Record)) {
				New(1, 600, nil).export(view, length, emit)
				victims := map[flow.Addr]bool{}
				router := subscriber.NewRouter(view, 1, func(r *flow.Record) {
					// A list of hundreds would be no campaign anyway, so the other victims differ by bot.
					const commonVictims = 10
					if subscriber.Network.Contains(r.Src.NetIP()) {
						ownVictim(&r.Dst, r.Src, victims, commonVictims)
						if view.Outbound { // from one port, they would be reflectors
							r.SrcPort = 40_000 + uint16(r.Src[len(r.Src)-1])
						}
					} else {
						ownVictim(&r.Src, r.Dst, victims, commonVictims)
					}
					emit(r)
				})
				for i := range bots {
					kind.Act(router, subscriber.Address(i), begin, begin.Add(length), 1)
				}
			}
			replayed, err := replay.Run(replay.Config{Customers: []netip.Prefix{subscriber.Network}}, replay.Emitted(traffic))
			if err != nil {
				t.Fatal(err)
			}
			said, err := truth.Analyse(replayed.Window, truth.Replayed)
			if err != nil {
				t.Fatal(err)
			}
			if said.List(subscriber.Address(0)) != score.Infected {
				t.Fatalf("got %q, want the attack to convict", said.Findings(subscriber.Address(0)))
			}
			for _, c := range said.Cases {
				if c.Summary.Kind == shared.Servers {
					t.Errorf("got a case: %s", c.Summary.Says)
				}
			}
		})
	}
}

// ownVictim changes a victim's address by that of the bot, unless it is among the first ones.
func ownVictim(victim *flow.Addr, bot flow.Addr, common map[flow.Addr]bool, most int) {
	if len(common) < most {
		common[*victim] = true
	}
	if !common[*victim] {
		victim[13] ^= bot[15]
	}
}
