// Package reflector finds customers whose open UDP service is abused for a reflection attack. The attacker
// forges small requests from the victim's address, and the service sends the victim large replies. Such a
// customer is not infected, so the finding only puts it on the watch list.
package reflector

import (
	"strconv"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds abused DNS, NTP, SSDP, CLDAP and memcached servers.
var Rule = finding.Rule{Name: "reflector", Title: "Reflector", Check: check, Needs: &finding.Needs{Sent: finding.AnyBurst(isAmplified)}}

// leastReplies to one address are more than a client asks for in one go.
const leastReplies = 1000

const weight = 40

func isAmplified(b *graph.Burst) bool {
	return flow.AmplifierName(b.Amplifier) != "" && finding.SurePackets(b) >= leastReplies
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	for _, sent := range w.Activity.Sent(x) {
		for i := range sent.Bursts {
			b := sent.Bursts[i]
			if !isAmplified(&b) {
				continue
			}
			b.Port = 0 // the victim's port is forged too
			packets, text := finding.SayBurst(&b, "amplified "+flow.AmplifierName(b.Amplifier))
			if packets > hit.Count {
				text += "; close UDP " + strconv.Itoa(int(b.Amplifier)) + " to the Internet"
				hit = finding.Hit{Text: text, Count: packets, Last: b.Slice, Flow: b.Flow, Weight: weight}
			}
		}
	}
	return hit
}
