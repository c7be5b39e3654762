package checklist

import (
	"fmt"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
)

const customersTopic = "customers"

// Shares of the flow records that have no customer at either end.
const (
	manyWithoutCustomer = 0.2 // as in flowhound exporters
	allWithoutCustomer  = 0.95
)

func (l *list) checkCustomers() {
	e := entry{title: "Set the customer prefixes", command: l.Node.Command("setup customers")}
	const effect = "Without collector.customers, outside hosts count as infected too, so nobody can be notified."
	c, d := l.Collector, l.Detector
	switch {
	case c == nil:
		if d != nil && d.Overview.Epoch.Hosts > 0 && !d.Overview.CustomersKnown {
			l.setup(customersTopic, entry{title: e.title, text: effect + " Set it on each collector."})
		}
	case !l.hasFlows():
	case c.CustomerPrefixes == 0:
		e.text = effect
		if d != nil && d.Overview.Epoch.Hosts == 0 {
			e.text += " Prefixes are proposed after the next analysis, at " + NextAnalysis(l.Now, time.Duration(d.SliceSeconds*float64(time.Second)), l.Settings.Collector) + "."
		}
		l.setup(customersTopic, e)
	case c.NoCustomer >= allWithoutCustomer:
		e.title = "Correct the customer prefixes"
		e.text = fmt.Sprintf("collector.customers does not match the traffic: %.0f %% of the flows have no customer at either end.", 100*c.NoCustomer)
		l.fault(customersTopic, e)
	case c.NoCustomer >= manyWithoutCustomer:
		e.title = "Complete the customer prefixes"
		e.text = fmt.Sprintf("%.0f %% of the flows have no customer at either end. Add what collector.customers lacks, or stop exporting transit traffic.", 100*c.NoCustomer)
		l.setup(customersTopic, e)
	}
}

// checkSetup lists what production needs beside flows and prefixes.
func (l *list) checkSetup() {
	s := l.Settings
	if l.hasFlows() {
		l.checkRouters()
	}
	if l.Collector == nil || l.Detector == nil { // the console and the desk may be on another node
		return
	}
	hasRunSetup := s.Sends || s.Downloads
	if isTrial := !hasRunSetup && !s.HasOutputs && l.Collector.CustomerPrefixes == 0; isTrial {
		l.setup("setup", entry{
			title: "Prepare for production", command: l.Node.Command("setup"),
			text: "A few questions set up the login, subscribers' names, feeds and your desk.",
		})
		return
	}
	if l.Web.IsOpen {
		l.setup("login", entry{title: "Create a login", text: "The console asks for no password, and so shows no subscriber.", command: l.Node.Command("setup login")})
	}
	// Who has run setup was asked, and has declined.
	if !s.Collector.Subscribers.Configured() && !hasRunSetup && !l.has(accountingTopic) {
		l.setup(accountingTopic, entry{
			title: "Add a source of subscribers' names", command: l.Node.Command("setup accounting"),
			text: "Without RADIUS accounting, DHCP leases or static lines, a notice has only an address.",
		})
	}
	maySendElsewhere := len(l.Detector.Members) > 1 || !s.Sends && l.hasTickets()
	if !s.HasOutputs && !maySendElsewhere {
		l.setup(noticesTopic, entry{
			title: "Connect your desk", command: l.Node.Command("setup desk"),
			text: "report.outputs has no mailbox or ticket system, so no notice is sent.",
		})
	}
}

func (l *list) checkRouters() {
	var unlisted int // they are not named, because one may be a subscriber
	var uplinks []string
	for _, s := range l.Collector.Senders {
		switch {
		case s.Records == 0:
		case !s.Configured:
			unlisted++
		case len(s.ProposedUplinks) > 0:
			uplinks = append(uplinks, fmt.Sprint(s.Name, " ", s.ProposedUplinks))
		case !l.has(customersTopic):
			l.checkUplinks(s)
		}
	}
	if unlisted > 0 {
		l.setup("routers", entry{
			title: "Confirm your routers", command: l.Node.Command("setup routers"),
			text: "Flows come from " + finding.Plural(unlisted, "sender") + ". While collector.exporters is empty, anybody can send forged ones.",
		})
	}
	// The proposal rests on the prefixes.
	if len(uplinks) > 0 && !l.has(customersTopic) {
		l.setup("uplinks", entry{
			title: "Confirm the uplinks", command: l.Node.Command("setup uplinks"),
			text: "These interfaces seem to lead to the Internet: " + some(uplinks) + ". Until they are listed, spoofed packets could frame a customer.",
		})
	}
}
