package checklist

import (
	"fmt"
	"maps"
	"net"
	"slices"

	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/internal/problem"
)

const flowsTopic = "flows"

func (l *list) checkFlows() {
	if l.Collector == nil {
		return
	}
	l.checkSockets()
	l.checkFlowPort()
	l.checkUnreadable()
	l.checkUnlisted()
	l.checkSilent()
	l.checkExports()
	if l.hasFlows() || l.has(flowsTopic) {
		return
	}
	level := problem.Setup
	if hadFlows := l.Detector != nil && l.Detector.Hosts > 0; hadFlows {
		if len(l.Detector.Collectors) > 1 { // the routers export to other nodes
			return
		}
		level = l.levelOfWaiting()
	}
	l.add(level, flowsTopic, entry{title: "Send flows", text: "No flows have arrived since the start. " + l.howToExport(), page: "routers"})
}

func (l *list) checkSockets() {
	if err := l.Collector.SocketErr; err != nil {
		l.fault(flowsTopic, entry{
			title: "Free the port for flows", command: l.Node.Restart(),
			text: "At the start: " + sentence(err.Error()) + " Stop the program that has it (ss -ulpn names it), and restart FlowHound.",
		})
	}
}

func (l *list) howToExport() string {
	var ports []string
	for _, address := range l.Collector.Listening {
		ports = append(ports, portOf(address))
	}
	if len(ports) == 0 {
		return "Check the sources of collector.sessions or collector.kafka."
	}
	return "Export NetFlow, IPFIX or sFlow to this machine (UDP " + some(ports) + "), and open the firewall for it."
}

// portOf leaves the host out of host:port, unless only that address is listened on.
func portOf(address string) string {
	host, port, _ := net.SplitHostPort(address)
	if host == "" || net.ParseIP(host).IsUnspecified() {
		return port
	}
	return address
}

// checkFlowPort finds routers that export to the port of accounting.
func (l *list) checkFlowPort() {
	var names []string
	level := problem.Setup
	for _, m := range l.Collector.Mistakes {
		isOver := l.Now.Sub(m.Last) > lately || l.hasExportedSince(m.Sender, m.Last)
		switch {
		case m.Cause != radius.FlowExport, isOver:
		case l.isOurs(m.Sender):
			names = append(names, m.Sender.String())
			level = problem.Fault
		case !l.hasFlows():
			names = append(names, "a sender that is not configured")
		}
	}
	if len(names) > 0 {
		text := fmt.Sprintf("Flows from %s arrive at UDP %d, which is the port for RADIUS accounting. ", some(names), l.Collector.AccountingPort)
		l.add(level, flowsTopic, entry{title: "Export flows to the right port", text: text + l.howToExport()})
	}
}

// checkUnreadable finds routers of which no packet can be decoded.
func (l *list) checkUnreadable() {
	var names []string
	level := problem.Setup
	for _, r := range l.Collector.Refusals {
		isOver := l.Now.Sub(r.Last) > lately || l.hasExportedSince(r.Address, r.Last)
		name := l.nameOf(r.Address) + " (" + r.Reason + ")"
		switch {
		case r.Reason == exporters.NotConfigured, r.IsAccounting, isOver:
		case l.isOurs(r.Address):
			names = append(names, name)
			level = problem.Fault
		case !l.hasFlows():
			names = append(names, name)
		}
	}
	if len(names) > 0 {
		text := "The packets from " + some(names) + " cannot be read as NetFlow v5 or v9, IPFIX or sFlow v5. " + l.howToExport()
		l.add(level, flowsTopic, entry{title: "Correct the export protocol", text: text, page: "routers"})
	}
}

func (l *list) checkUnlisted() {
	var names []string
	level := problem.Setup
	for _, r := range l.Collector.Refusals {
		if r.Reason != exporters.NotConfigured || !r.IsExport || l.Now.Sub(r.Last) > lately {
			continue
		}
		names = append(names, l.nameOf(r.Address))
		if r.Packets > strayPackets {
			level = problem.Fault
		}
	}
	if len(names) > 0 {
		l.add(level, flowsTopic, entry{
			title:   "List the router whose flows are refused",
			text:    "Flows from " + some(names) + " are refused, because the sender is not in collector.exporters. Add it if it is your router, or else block it.",
			command: l.Node.Command("setup routers"), page: "routers",
		})
	}
}

// isRouter tells an operator's router from a stranger, while every sender is admitted.
func isRouter(s exporters.Sender) bool { return s.Configured || s.Packets > strayPackets }

func (l *list) checkSilent() {
	var names []string
	for _, s := range l.Collector.Senders {
		if s.Silent && isRouter(s) {
			names = append(names, l.nameOfRouter(s)+" ("+s.Problem+")")
		}
	}
	if len(names) == 0 {
		return
	}
	text := "No flows arrive from " + some(names)
	isCause := func(p problem.Problem) bool { return p.Topic == flowsTopic && p.Level == problem.Fault }
	if i := slices.IndexFunc(l.Problems, isCause); i >= 0 {
		l.Problems[i].Text += " " + text + ", perhaps for this reason."
		return
	}
	e := entry{title: "Restore the flow export", page: "routers"}
	e.text = text + ". The export is off, goes to another address or port, or is blocked. " + l.howToExport()
	if othersSend := len(names) < len(l.Collector.Senders); othersSend && len(l.Settings.Collector.Exporters) > 1 {
		e.text += " Remove a router that is gone or has a new address."
		e.command = l.Node.Command("setup routers")
	}
	l.add(l.levelOfWaiting(), flowsTopic, e)
}

// checkExports reports what is wrong with the packets that are accepted. Routers with the same fault share an entry.
func (l *list) checkExports() {
	names := map[string][]string{}
	for _, s := range l.Collector.Senders {
		isStray := !isRouter(s) && len(l.Collector.Senders) > 1
		// systemd queues the packets during a restart.
		isOwnBacklog := s.TimeFault == clock.Queued.String() && l.levelOfWaiting() == problem.Setup
		if text := faultOfExport(s); text != "" && !isStray && !isOwnBacklog {
			names[text] = append(names[text], l.nameOfRouter(s))
		}
	}
	const mostEntries = 5 // the page has all
	texts := slices.Sorted(maps.Keys(names))
	level := problem.Setup
	if slices.ContainsFunc(l.Collector.Senders, isRouter) {
		level = problem.Fault
	}
	for _, text := range texts[:min(mostEntries, len(texts))] {
		l.add(level, flowsTopic, entry{title: "Correct the export of " + some(names[text]), text: text, page: "routers"})
	}
}

func faultOfExport(s exporters.Sender) string {
	switch {
	case s.Silent:
		return ""
	case s.Held > 0 && s.Rate == 0:
		return "Flow records arrive without their template, and cannot be read. Set the router's template refresh to 60 s."
	case s.Problem != "":
		return sentence(s.Problem) + " " + s.Advice
	}
	return s.Advice
}
