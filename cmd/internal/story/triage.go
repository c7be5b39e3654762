package story

import (
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
)

// triage is the round of an operator who is never wrong, and who does only what the queues ask for: a
// verdict on each open case that alerts, and then one release of the tickets that wait in confirmed cases.
// With follow, the operator also returns to confirmed cases that have unreviewed servers.
func (w *world) triage(c *call) error {
	follows := c.flag("follow")
	if _, err := c.rest(); err != nil {
		return err
	}
	cfg, err := w.appliance.load()
	if err != nil {
		return err
	}
	all, err := w.readCases()
	if err != nil {
		return err
	}
	for _, x := range all {
		alerts := x.State == cases.Open && x.Alarm() != finding.Harmless
		needsVerdict := alerts && !slices.Contains(cfg.Report.Automatic, x.Kind)
		hasNewServers := x.State == cases.Botnet && x.UnreviewedServers > 0
		switch {
		case follows && x.IsCampaign() && (needsVerdict || hasNewServers), needsVerdict && x.IsConfirmed():
			err = w.reviewServers(x)
		case needsVerdict:
			err = w.judge(x)
		}
		if err != nil {
			return err
		}
	}
	return w.release()
}

// judge confirms a case if most of its servers are malware's, without those that it does not propose. In one without
// servers, most hosts must be bots.
func (w *world) judge(x api.CaseDetails) error {
	r, now := w.register(), time.Now()
	var servers, hosts []string // the family of each, "" for a benign one
	infections := w.infections()
	for _, m := range x.Members {
		switch m.ActsAs {
		case finding.Server:
			isProposed := func(s api.CaseServer) bool { return s.Pseudonym == m.Pseudonym && s.Proposed }
			if !x.IsCampaign() || slices.ContainsFunc(x.Servers, isProposed) {
				servers = append(servers, w.malwareAt(r.address(m.Pseudonym)))
			}
		case finding.Victim:
		default:
			hosts = append(hosts, infections[w.network.lines[r.name(m.Pseudonym)]].familyAt(now))
		}
	}
	family := majority(hosts)
	if len(servers) > 0 {
		family = majority(servers)
	}
	return w.giveVerdict(x, family)
}

// giveVerdict judges a case a botnet of a family, or harmless without one. That is one decision.
func (w *world) giveVerdict(x api.CaseDetails, family string, flags ...string) error {
	verdict := []string{cases.Harmless, "--reason", "mistake"}
	if family != "" {
		verdict = []string{cases.Botnet, "--family", family}
	}
	verdict = append(verdict, flags...)
	var said strings.Builder
	if w.run(&said, append([]string{"judge", strconv.Itoa(int(x.Number))}, verdict...)...) != 0 {
		return errors.New(said.String())
	}
	w.decisions++
	w.printf("case %d, %s: %s", x.Number, x.Kind, strings.TrimSpace(verdict[0]+" "+family))
	return nil
}

// majority returns what more than half of the values are, "" if nothing is.
func majority(values []string) string {
	counts := map[string]int{}
	for _, v := range values {
		counts[v]++
		if 2*counts[v] > len(values) {
			return v
		}
	}
	return ""
}

// malwareAt returns the family that has used a server, "" if none has.
func (w *world) malwareAt(server netip.Addr) string {
	for _, a := range w.traffic.activities {
		if a.malware != "" && a.server.Addr() == server {
			return a.malware
		}
	}
	return ""
}

// release sends the tickets of customers who joined a confirmed case after its verdict.
func (w *world) release() error {
	var queue api.Tickets
	if err := w.ask(&queue, "tickets?state=%s&top=%d", api.TicketReview, wholeList); err != nil {
		return err
	}
	var request api.SendAllRequest
	var names []string
	r := w.register()
	for _, t := range queue.Tickets {
		confirmed := slices.DeleteFunc(t.Findings, func(p score.Part) bool { return !p.Confirmed || p.Reviewed })
		if len(confirmed) == 0 {
			continue
		}
		ticket := api.TicketToSend{Pseudonym: t.Pseudonym}
		ticket.Kinds = strings.Split(kindsOf(confirmed), "+")
		request.Tickets = append(request.Tickets, ticket)
		names = append(names, r.name(t.Pseudonym))
	}
	if len(names) == 0 {
		return nil
	}
	if err := client().Post(w.ctx, "/api/v1/tickets/send", request, new(api.SendResults)); err != nil {
		return fmt.Errorf("release the tickets: %w", err)
	}
	w.decisions++
	w.printf("released: %s", fold(names))
	return nil
}
