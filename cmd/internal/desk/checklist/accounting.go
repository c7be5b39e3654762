package checklist

import (
	"fmt"
	"maps"
	"math"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers/radius"
)

const accountingTopic = "accounting"

func (l *list) checkAccounting() {
	c := l.Collector
	if c == nil {
		return
	}
	l.checkMistakes()
	l.checkAccountingPort()
	if !l.has(accountingTopic) {
		l.checkAccountingArrives()
	}
	if c.TableProblem != "" {
		l.fault(accountingTopic, entry{title: "Repair the source of subscribers", text: sentence(c.TableProblem)})
		return
	}
	if !l.has(accountingTopic) && !l.has(customersTopic) {
		l.checkCoverage()
	}
}

// checkMistakes names only senders that are listed or have the secret, and so are no subscribers.
func (l *list) checkMistakes() {
	senders := map[radius.Cause][]string{}
	awaitsNewSecret := slices.ContainsFunc(l.Files, func(f File) bool { return f.NeedsRestart })
	for _, m := range l.Collector.Mistakes {
		if m.Cause == radius.OtherSecret && awaitsNewSecret { // that file has its entry
			continue
		}
		name := m.Sender.String()
		if idle := l.Now.Sub(m.Last); idle > 2*time.Minute {
			name += " (last " + span(idle.Seconds()) + " ago)"
		}
		senders[m.Cause] = append(senders[m.Cause], name)
	}
	for _, cause := range slices.Sorted(maps.Keys(senders)) {
		if e, isOurs := l.describeMistake(cause, some(senders[cause])); isOurs {
			l.fault(accountingTopic, e)
		}
	}
}

func (l *list) describeMistake(cause radius.Cause, from string) (e entry, isOurs bool) {
	settings := l.Settings.Collector.Subscribers.RADIUS
	switch cause {
	case radius.OtherSecret:
		e.title = "Correct the RADIUS secret"
		e.text = "Accounting from " + from + " is refused: wrong shared secret. Give the sender the secret in " + settings.SecretFile + ", or enter the sender's secret."
		e.command = l.Node.Command("setup accounting")
	case radius.NotListed:
		e.title = "List the sender of accounting"
		e.text = "Accounting from " + from + " has the right secret, but is refused: the sender is not in collector.subscribers.radius.from."
		e.command = l.Node.Command("setup accounting")
	case radius.AccessRequests:
		e.title = "Send accounting, not authentication"
		e.text = "Access-Requests arrive from " + from + ". Configure FlowHound there as an accounting server only: it authenticates nobody."
	case radius.Unreadable:
		e.title = "Correct the accounting records"
		e.text = "The packets from " + from + " are malformed. Send RADIUS Accounting-Requests with Acct-Status-Type and Acct-Session-Id."
	case radius.NoName:
		e.title = "Add the subscriber's name to the accounting"
		e.text = "The records from " + from + " have no " + settings.Name + ", so they name nobody. Send that attribute, or choose another in collector.subscribers.radius.name."
	case radius.NoAddress:
		e.title = "Add the subscriber's address to the accounting"
		e.text = "The records from " + from + " have no address, so they match no flow. Send Framed-IP-Address, and Framed-IPv6-Prefix or Delegated-IPv6-Prefix."
	default:
		return e, false
	}
	return e, true
}

// checkAccountingPort finds accounting that is sent to a port for flows.
func (l *list) checkAccountingPort() {
	c := l.Collector
	var names []string
	for _, r := range c.Refusals {
		isOver := l.Now.Sub(r.Last) > lately || c.LastRecordOf[r.Address].After(r.Last)
		isAwaited := c.LastRecord.IsZero() && r.Packets > strayPackets
		if r.IsAccounting && !isOver && (l.isOurs(r.Address) || isAwaited) {
			names = append(names, l.nameOf(r.Address))
		}
	}
	if len(names) == 0 {
		return
	}
	e := entry{title: "Send accounting to the right port", text: "RADIUS accounting from " + some(names) + " arrives at a port for flows. "}
	if c.AccountingPort == 0 {
		e.text += "It needs a port of its own."
		e.command = l.Node.Command("setup accounting")
	} else {
		e.text += fmt.Sprintf("Send it to UDP %d.", c.AccountingPort)
	}
	l.fault(accountingTopic, e)
}

func (l *list) checkAccountingArrives() {
	c := l.Collector
	if hasNeverCome := c.AccountingPort != 0 && c.LastRecord.IsZero(); !hasNeverCome {
		if c.Silence != "" {
			l.fault(accountingTopic, entry{title: "Restore the accounting", text: sentence(c.Silence)})
		}
		return
	}
	var from []string
	for _, prefix := range l.Settings.Collector.Subscribers.RADIUS.From {
		text, _ := prefix.MarshalText()
		from = append(from, string(text))
	}
	const format = "No RADIUS accounting has arrived since the start. Send it from %s to this machine (UDP %d), with interim updates, and open the firewall for it."
	e := entry{title: "Send accounting", text: fmt.Sprintf(format, some(from), c.AccountingPort)}
	if slices.ContainsFunc(c.Mistakes, func(m radius.Mistake) bool { return m.Cause == radius.Stranger }) {
		e.text += " Some was refused, because its sender is not in collector.subscribers.radius.from and has another secret."
		e.command = l.Node.Command("setup accounting")
	}
	l.add(l.levelOfWaiting(), accountingTopic, e)
}

func (l *list) checkCoverage() {
	var names []string
	for _, s := range l.Collector.Senders {
		if s.HasFewSubscribers() {
			names = append(names, fmt.Sprintf("%s (%.0f %%)", l.nameOfRouter(s), math.Floor(100**s.SubscriberCoverage)))
		}
	}
	if len(names) > 0 {
		l.setup(accountingTopic, entry{
			title: "Complete the subscribers", page: "routers",
			text: "Few customer flows of " + some(names) + " have a known subscriber. That is normal until every session has had an interim update. " +
				"If it lasts, check that every BNG sends accounting, and list fixed addresses in collector.subscribers.lines.",
		})
	}
}
