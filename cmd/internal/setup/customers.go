package setup

import (
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/cover"
)

var customersFlag = flag{"customers", "all your customers' `prefixes`"}

var customersTopic = topic{
	name:    "customers",
	summary: "your customers' prefixes",
	flags:   []flag{customersFlag},
	isOpen:  func(s *session) bool { return len(s.node.cfg.Collector.Customers) == 0 && s.hasFlows() },
	ask:     (*session).askCustomers,
}

func (s *session) askCustomers() {
	current := s.node.cfg.Collector.Customers
	s.explain("Customers. Only hosts in your prefixes get a notice. List your whole allocation if you can, but no transit customer.")
	wanted := s.proposeCustomers(current)
	if wanted == nil {
		wanted = s.askPrefixes(question{flag: customersFlag, prompt: "All your customers' prefixes", fallback: joinPrefixes(current)})
	}
	s.draft.setPrefixes("collector.customers", current, wanted)
}

// proposeCustomers returns the current prefixes and those that the traffic suggests, if a person confirms them.
func (s *session) proposeCustomers(current []config.Prefix) []config.Prefix {
	if !s.isInteractive() {
		return nil
	}
	proposal, err := s.analyseTraffic()
	if err != nil {
		s.say("There is no proposal: %v. Type the prefixes, or run setup again later.", err)
		return nil
	}
	proposed := slices.Clone(current)
	for _, p := range current {
		s.list(fmt.Sprintf("%-22s is listed", p))
	}
	for _, p := range proposal.Prefixes {
		covers := func(c config.Prefix) bool { return c.Bits() <= p.Prefix.Bits() && c.Overlaps(p.Prefix) }
		if !slices.ContainsFunc(current, covers) {
			s.list(fmt.Sprintf("%-22s takes part in %.0f %% of the connections", p.Prefix, 100*p.Share))
			proposed = append(proposed, config.Prefix{Prefix: p.Prefix})
		}
	}
	if proposal.NoCustomer >= query.ManyWithoutCustomer {
		s.say("%.0f %% of the connections fit no proposal: prefixes are missing, or you carry transit traffic.", 100*proposal.NoCustomer)
	}
	if !s.confirm("Is this list right and complete?", false) {
		return nil
	}
	return proposed
}

func (s *session) analyseTraffic() (cover.Proposal, error) {
	client := s.node.client(s.cmd.Context())
	if client == nil || !s.hasFlows() {
		return cover.Proposal{}, errors.New("no flows have arrived")
	}
	files := s.node.cfg.Machine()
	proposal, err := keyholder.ProposeCustomers(s.cmd, client, files.Keys, s.node.auditFile(), files.Subscribers)
	switch {
	case err != nil:
		return proposal, err
	case proposal.Links == 0:
		next := checklist.NextAnalysis(time.Now(), s.node.cfg.Slice, s.node.cfg.Collector)
		return proposal, fmt.Errorf("the next analysis of the flows is at %s", next)
	case len(proposal.Prefixes) == 0:
		return proposal, errors.New("no prefix stands out in the traffic so far")
	}
	return proposal, nil
}
