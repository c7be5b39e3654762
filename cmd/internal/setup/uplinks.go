package setup

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/internal/config"
)

// uplinkPatience is how long setup waits for the 100 inbound connections that reveal an uplink.
const uplinkPatience = 15 * time.Second

// later leaves a router's uplinks open, whereas none says that it has none.
const later = "later"

var uplinksFlag = flag{"uplinks", "a router's interfaces towards the Internet, as `ROUTER=INDEX,...`; can be repeated"}

var uplinksTopic = topic{
	name:    "uplinks",
	summary: "the routers' interfaces towards the Internet",
	flags:   []flag{uplinksFlag},
	isOpen:  func(s *session) bool { return len(s.proposedUplinks()) > 0 },
	ask:     (*session).askUplinks,
}

// proposedUplinks returns the collector's proposals, by the index of the router in the draft. An entry
// for several routers gets none, because an interface's number means something else on each.
func (s *session) proposedUplinks() map[int][]uint32 {
	routers := s.draft.config().Collector.Exporters
	proposals := map[int][]uint32{}
	senders := map[int]int{}
	for _, e := range s.exporters() {
		i := routerIndex(routers, e.Name)
		if i < 0 || routers[i].Uplinks != nil {
			continue
		}
		senders[i]++
		proposals[i] = e.ProposedUplinks
		if senders[i] > 1 || len(e.ProposedUplinks) == 0 {
			delete(proposals, i)
		}
	}
	return proposals
}

// awaitUplinks reports whether a proposal comes within a short time.
func (s *session) awaitUplinks() bool {
	open := 0
	for _, r := range s.node.cfg.Collector.Exporters {
		if r.Uplinks == nil {
			open++
		}
	}
	if open == 0 || !s.hasFlows() {
		return false
	}
	s.say("Looking for the routers' uplinks, for up to %v …", uplinkPatience)
	deadline := time.Now().Add(uplinkPatience)
	for len(s.proposedUplinks()) < open && time.Now().Before(deadline) {
		time.Sleep(time.Second)
	}
	if len(s.proposedUplinks()) == 0 {
		s.say("None stands out yet. flowhound status will tell you when one does.")
		return false
	}
	return true
}

func (s *session) askUplinks() {
	routers := s.draft.config().Collector.Exporters
	if len(routers) == 0 {
		s.fail(errors.New("uplinks belong to routers: list those first"))
	}
	if !s.isInteractive() {
		s.fail(s.setUplinksFromFlag(routers))
		return
	}
	s.explain("Uplinks. A packet that enters on an uplink with a customer's address is spoofed, and FlowHound then ignores it. " +
		"Never name an interface on which your customers' own packets arrive.")
	proposals := s.proposedUplinks()
	for i, r := range routers {
		if len(s.named) > 0 || proposals[i] != nil {
			s.askUplinksOf(i, r, proposals[i])
		}
	}
}

func (s *session) askUplinksOf(i int, router exporters.Config, proposal []uint32) {
	if proposal != nil {
		s.list(fmt.Sprintf("%s gets traffic from the Internet on SNMP index %s", router.Name, joinUplinks(proposal)))
		if s.confirm("Are these its uplinks?", false) {
			s.setUplinks(i, proposal)
			return
		}
	}
	check := func(answer string) error {
		_, err := parseUplinks(answer)
		return err
	}
	answer := s.ask(question{prompt: "SNMP indexes of the uplinks of " + router.Name + ", or none", fallback: joinUplinks(router.Uplinks), check: check})
	uplinks, _ := parseUplinks(answer)
	s.setUplinks(i, uplinks)
}

func (s *session) setUplinksFromFlag(routers []exporters.Config) error {
	for _, item := range strings.Fields(s.answers[uplinksFlag]) {
		name, list, _ := strings.Cut(item, "=")
		i := routerIndex(routers, name)
		if i < 0 {
			return fmt.Errorf("--uplinks %q: want ROUTER=INDEX,... with the name or address of a listed router", item)
		}
		uplinks, err := parseUplinks(list)
		if err != nil {
			return fmt.Errorf("--uplinks %q: %w", item, err)
		}
		s.setUplinks(i, uplinks)
	}
	return nil
}

func (s *session) setUplinks(router int, uplinks []uint32) {
	if uplinks != nil {
		s.draft.set(at(at(routersKey, router), "uplinks"), uplinks)
	}
}

var errUplinks = errors.New("want numbers such as 512,513, or none")

func parseUplinks(answer string) (uplinks []uint32, err error) {
	switch answer {
	case later:
		return nil, nil
	case none:
		return []uint32{}, nil
	}
	for _, word := range words(answer) {
		index, err := strconv.ParseUint(word, 10, 32)
		if err != nil || index == 0 {
			return nil, errUplinks
		}
		uplinks = append(uplinks, uint32(index))
	}
	if uplinks == nil {
		return nil, errUplinks
	}
	return slices.Compact(uplinks), nil
}

// joinUplinks is the reverse of [parseUplinks].
func joinUplinks(uplinks []uint32) string {
	if uplinks == nil {
		return later
	}
	return cmp.Or(strings.Trim(config.Inline(uplinks), "[]"), none)
}
