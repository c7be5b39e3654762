package setup

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/config"
)

const routersKey = "collector.exporters"

var routersFlag = flag{"routers", "add the routers that export from these `addresses`; all others are refused"}

var routersTopic = topic{
	name:    "routers",
	summary: "who may send flows",
	flags:   []flag{routersFlag},
	isOpen:  func(s *session) bool { return len(s.unlistedRouters()) > 0 },
	ask:     (*session).askRouters,
}

// exporters returns what the appliance knows of the senders of flows, nil unless it runs.
func (s *session) exporters() (all []exporters.Status) {
	if client := s.node.client(s.cmd.Context()); client != nil {
		_ = client.Get(s.cmd.Context(), "/api/v1/exporters", &all) // a detector has none
	}
	return all
}

func (s *session) hasFlows() bool {
	return slices.ContainsFunc(s.exporters(), func(e exporters.Status) bool { return e.Records > 0 })
}

// unlistedRouters returns the senders of flows that the configuration lacks. Their names are addresses.
func (s *session) unlistedRouters() (unlisted []exporters.Status) {
	for _, e := range s.exporters() {
		_, err := netip.ParseAddr(e.Name)
		sendsFlows := err == nil && len(e.Versions) > 0
		if sendsFlows && routerIndex(s.node.cfg.Collector.Exporters, e.Name) < 0 {
			unlisted = append(unlisted, e)
		}
	}
	return unlisted
}

// routerIndex finds a router by its name or by an address. It returns -1 for none.
func routerIndex(routers []exporters.Config, name string) int {
	found, longest := -1, -1
	address, _ := netip.ParseAddr(name)
	for i, r := range routers {
		if r.Name == name {
			return i
		}
		for _, p := range r.From {
			if p.Contains(address) && p.Bits() > longest {
				found, longest = i, p.Bits()
			}
		}
	}
	return found
}

func (s *session) askRouters() {
	s.explain("Routers. Flows can be forged, so list only your own routers. Other senders are then refused; setup offers them when they appear.")
	added := s.proposeRouters()
	if added == nil {
		added = s.askPrefixes(question{flag: routersFlag, prompt: "Addresses of the routers to add"})
	}
	for _, p := range added {
		s.addRouter(p)
	}
	if len(s.named) > 0 {
		s.offerToRemoveSilent()
	}
}

// proposeRouters returns the unlisted senders if a person confirms them all.
func (s *session) proposeRouters() []config.Prefix {
	unlisted := s.unlistedRouters()
	if !s.isInteractive() || len(unlisted) == 0 {
		return nil
	}
	var addresses []string
	for _, e := range unlisted {
		state := e.Problem
		if state == "" {
			state = finding.Plural(int(e.Records), "flow")
		}
		s.list(fmt.Sprintf("%-18s sends %s, %s", e.Name, query.Protocols(e.Versions), state))
		addresses = append(addresses, e.Name)
	}
	if !s.confirm("Is each of them your router?", false) {
		return nil
	}
	confirmed, err := parsePrefixes(strings.Join(addresses, " "))
	s.fail(err)
	return confirmed
}

func (s *session) addRouter(from config.Prefix) {
	routers := s.draft.config().Collector.Exporters
	text := prefixText(from)
	hasPrefix := func(r exporters.Config) bool { return slices.Contains(r.From, from) }
	if routerIndex(routers, text) >= 0 || slices.ContainsFunc(routers, hasPrefix) {
		return
	}
	type router struct {
		Name string   `yaml:"name"`
		From []string `yaml:"from"`
	}
	name := strings.NewReplacer(":", "-", "/", "_").Replace(text)
	s.draft.set(at(routersKey, len(routers)), router{Name: name, From: []string{text}})
}

// offerToRemoveSilent mends a mistyped or former address. The last router stays, because an empty list admits everybody.
func (s *session) offerToRemoveSilent() {
	for _, e := range s.exporters() {
		routers := s.draft.config().Collector.Exporters
		i := routerIndex(routers, e.Name)
		isSilent := e.LastSeenSeconds == nil || strings.HasPrefix(e.Problem, "silent")
		mayGo := isSilent && i >= 0 && len(routers) > 1
		if mayGo && s.confirm(e.Name+": "+e.Problem+". Remove it?", false) {
			s.draft.remove(routersKey, i)
		}
	}
}
