package keyholder

import (
	"cmp"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
)

// xarfOutput is the format of reports that abuse desks read by machine.
const xarfOutput cli.Format = "xarf"

// approximate is said in and about the reports of a group that has no evidence flows.
const approximate = "the time is approximate, and the host may have sent nothing then: do not identify a subscriber by it alone"

// printReports prints a report for each bot among the hosts that are wanted, one a line.
func (r *revealCall) printReports(w io.Writer, hosts []revealedHost) error {
	c, old := r.of, predatesFlows(r.of)
	if old {
		fmt.Fprintf(r.cmd.ErrOrStderr(), "warning: case %d has no evidence flows, as is usual for cases from an earlier release; in each report %s\n", c.Number, approximate)
	}
	server := slices.IndexFunc(hosts, func(h revealedHost) bool { return h.Role != "" && all.KindOf(c.Kind).Centre.Role == finding.Server })
	var incidents []xarf.Incident
	for i, h := range hosts {
		isServer := i == server || c.IsCampaign() && h.Role == api.AsServer
		if isServer || !r.reportable(h.Pseudonym, h.Flow, &h.identity) {
			continue
		}
		f := xarf.Finding{Kind: c.Kind, Text: evidenceOf(c, &h), Family: cmp.Or(c.Family, h.FeedFamily), Flow: h.Flow, Public: h.Public}
		if old {
			f.Flow, f.Text = approximateFlow(c, &h), f.Text+"; "+approximate
		}
		in := xarf.Incident{Host: h.host, Findings: []xarf.Finding{f}}
		// Who left before the server joined called another one.
		if server >= 0 && (h.Until.IsZero() || !h.Until.Before(hosts[server].Since)) {
			in.Server = hosts[server].host
			in.ServerPort = h.Port
		}
		if own := slices.IndexFunc(hosts, func(s revealedHost) bool { return s.Pseudonym == h.server }); own >= 0 && h.Flow != nil {
			in.Server = hosts[own].host
			in.ServerPort = h.Flow.DstPort
		}
		incidents = append(incidents, in)
	}
	return r.report(w, incidents)
}

// reportable reports whether the table of subscribers lets a host be reported, and says why if not.
func (r *revealCall) reportable(name string, f *flow.Evidence, id *identity) bool {
	switch {
	case id.Attribution == holder.Disputed:
		r.warnings = append(r.warnings, "no report for "+name+": its evidence flow may be another subscriber's")
	case !id.subscriber.IsZero() && f == nil:
		r.warnings = append(r.warnings, "no report for "+name+": "+xarf.ErrNoFlow.Error())
	default:
		return true
	}
	return false
}

// report prints the reports of incidents, and says which hosts have none.
func (r *revealCall) report(w io.Writer, incidents []xarf.Incident) error {
	for _, in := range incidents {
		in.ID, in.Reporter = xarf.NewID(), r.from
		report, err := xarf.New(in)
		if err != nil {
			fmt.Fprintf(r.cmd.ErrOrStderr(), "warning: no report for %s: %v\n", xarf.Name(in.Host), err)
		} else if err := cli.PrintJSONLine(w, report); err != nil {
			return err
		}
	}
	return nil
}

// predatesFlows reports whether a case is a group of which no host has an evidence flow: one that an
// earlier release stored or answers.
func predatesFlows(c *api.CaseDetails) bool {
	hasFlow := func(m api.CaseMember) bool { return m.Flow.IsUsable() }
	return c.Key == "" && !c.IsCampaign() && !slices.ContainsFunc(c.Members, hasFlow) && !slices.ContainsFunc(c.Former, hasFlow)
}

// approximateFlow returns what an earlier release knew instead of an evidence flow. Without a last
// contact it has no time, and makes no report.
func approximateFlow(c *api.CaseDetails, h *revealedHost) *flow.Evidence {
	f := &flow.Evidence{Time: h.LastContact, Proto: h.Proto, SrcPort: h.OwnPort}
	if f.Proto == 0 && len(c.Ports) > 0 {
		f.Proto = c.Ports[0].Proto
	}
	return f
}

// evidenceOf says what the host did, then what speaks for a botnet, and why its group is one.
func evidenceOf(c *api.CaseDetails, h *revealedHost) string {
	var facts []string
	switch {
	case h.Finding != "":
		return h.Finding // the rest is about the other hosts
	case c.Key != "": // its hosts need have no contact with each other
	case !h.LastContact.IsZero():
		on := "" // of who left the window the service is forgotten
		if h.Proto > 0 {
			on = "on " + words.Service(h.Proto, h.Port) + " "
		}
		facts = append(facts, fmt.Sprintf("last contact with other hosts of the group %suntil %s", on, h.LastContact.UTC().Format(time.RFC3339)))
	}
	if says := all.KindOf(c.Kind).Report.Says; says != "" {
		facts = append(facts, says)
	}
	for _, s := range c.Signs {
		if s.For {
			facts = append(facts, s.Text)
		}
	}
	return strings.Join(append(facts, c.Evidence...), "; ")
}
