package console

import (
	"slices"
	"strings"
)

const (
	glossaryHead = "# Glossary\n\nThe terms used in FlowHound's manual, commands, alerts and [console](manual/console.md).\n\n| Term | Meaning |\n|---|---|\n"
	glossaryFoot = "\n`make generate` writes this page from `words.go` and `glossary.go` in `detector/console`.\n"
)

// glossary returns docs/glossary.md: the words that the pages explain, and the project's other terms.
func glossary() string {
	entries := slices.Concat(terms, projectTerms, kindWords())
	slices.SortStableFunc(entries, func(a, b word) int {
		return strings.Compare(strings.ToLower(a.Name), strings.ToLower(b.Name))
	})
	var page strings.Builder
	page.WriteString(glossaryHead)
	for _, w := range entries {
		name := "**" + w.Name + "**"
		if w.Kind.Name != "" {
			name = "`" + w.Kind.Name + "` (kind)"
		}
		page.WriteString("| " + name + " | " + w.Text + " |\n")
	}
	page.WriteString(glossaryFoot)
	return page.String()
}

// projectTerms are the entries of docs/glossary.md that no page of the console explains.
var projectTerms = []word{
	{Name: "Allowlist rule", Text: "A rule in `collector.harmless` that marks matching groups as benign, so that they raise no alert."},
	{Name: "Baseline", Text: "The servers that hosts normally beacon to. FlowHound learns the baseline during its first week, the learning period."},
	{Name: "Burst", Text: "Many packets that one host sends to one address without a long pause."},
	{Name: "C2 server", Text: "A command-and-control server, from which bots take their orders."},
	{Name: "Checkpoint", Text: "A copy of a detector's shards or cases in the contact log, from which any node of the ring can resume."},
	{Name: "Collector", Text: "The role that receives flow exports, replaces addresses with pseudonyms, and writes contacts to the contact log."},
	{Name: "Common service", Text: "A service that most hosts use, such as web, mail, DNS or NTP."},
	{Name: "Contact", Text: "The flows between two hosts within one flush, summed into one record. A contact never spans two slices."},
	{Name: "Contact log", Text: "The durable queue that carries contacts from collectors to detectors. Configuration keys and metrics call this queue `log`. The messages that the process prints are the program log."},
	{Name: "Convict", Text: "To put a customer on the infected list. Evidence convicts if its weight is 50 or more."},
	{Name: "Customer", Text: "A host in your own network: a known subscriber, an address or IPv6 prefix within `collector.customers`, or a host behind a known CGNAT port block. See also *Subscriber*."},
	{Name: "Dead address", Text: "An address that a customer tried, and that answered nobody within the window."},
	{Name: "Detector", Text: "The role that reads the contact log, keeps the graph, and produces findings, cases and bot scores."},
	{Name: "Epoch", Text: "The analysis of the whole window at the end of each slice."},
	{Name: "Evidence flow", Text: "The most recent flow that a host itself sent as part of a finding or case. Use the time and source port of this flow to identify the subscriber in RADIUS, DHCP or CGNAT logs. See [Evidence flows](manual/infected.md#evidence-flows)."},
	{Name: "Exemption", Text: "An entry in `collector.harmless.exempt` that turns off one kind of finding for a host, a prefix or a subscriber."},
	{Name: "Exporter", Text: "A router or flow meter that sends NetFlow, IPFIX or sFlow. An unconfigured exporter is one that is not in `collector.exporters`."},
	{Name: "Family", Text: "The name of a malware, such as Mirai. It comes from a threat feed or from your verdict."},
	{Name: "Fan-out beacon", Text: "See `fan`."},
	{Name: "Flush", Text: "One batch of contacts that a collector writes to the contact log, by default every 10 seconds."},
	{Name: "Folding", Text: "Counting a visit for its customer and its server, instead of storing it as a link."},
	{Name: "Gain", Text: "The field name for *Significance*."},
	{Name: "Graph", Text: "The detector's in-memory record of which hosts exchanged traffic within the window."},
	{Name: "Group", Text: "Hosts that FlowHound finds by analysing who talks to whom, such as a P2P group or a shared beacon. A group can become a case."},
	{Name: "Hint", Text: "Evidence with a weight below 50, which benign programs also cause. Hints alone put a customer on the watch list, never on the infected list."},
	{Name: "Indicator", Text: "An observation for or against a case being a botnet. The indicators determine the confidence. The API and metrics call indicators `signs`."},
	{Name: "Infected list", Text: "The customers with a bot score of 50 or more. The evidence is strong enough to notify the subscriber."},
	{Name: "Key generation", Text: "One version of the pseudonymisation key. Each key rotation adds a generation."},
	{Name: "Key holder", Text: "An operator with access to the pseudonymisation key. Only a key holder can convert between pseudonyms and addresses."},
	{Name: "Kind", Text: "The type of a case or finding, such as `scan` or `overlay`."},
	{Name: "Known bot", Text: "A host that is already known to be infected: a listed host, a customer in a confirmed case, or a customer with a finding that convicts. FlowHound searches for more bots among the customers that share servers or peers with known bots."},
	{Name: "Lead", Text: "A `shared-servers` case with too few known bots to rule out chance. It raises no alert, and puts nobody on the watch list."},
	{Name: "League", Text: "An optional cooperation in which several network operators search for botnets together. See [League](league.md)."},
	{Name: "Link", Text: "A pair of hosts with traffic between them, in one or both directions, within the window. Where a count has one link for each direction, the text says so."},
	{Name: "Node", Text: "One machine that runs FlowHound as a collector, a detector or both."},
	{Name: "Notice", Text: "A message that tells a subscriber or a ticket system about an infection. `flowhound report` sends notices."},
	{Name: "Outside host", Text: "Any host that is not a customer."},
	{Name: "P2P group", Text: "See `overlay`."},
	{Name: "Port block", Text: "A range of ports on a public address that a CGNAT assigns to one subscriber."},
	{Name: "Probe", Text: "A packet that only tests whether a host or port responds, as in the Internet's background scanning."},
	{Name: "Rare server", Text: "A server with [few peers](thresholds.md#findings) in your flows."},
	{Name: "Real session", Text: "An answered connection that carries [more than a banner or a failed login](thresholds.md#findings)."},
	{Name: "Ring", Text: "The detector nodes that share one graph. Each node holds some of the shards."},
	{Name: "Score", Text: "In `flowhound suspects` and `flowhound explain`, the field `score` is the former name of `gain`. It is not the *Bot score*."},
	{Name: "Scoreboard", Text: "The table that compares the findings of FlowHound with [abuse reports](manual/inbox.md#the-scoreboard), and counts how tickets ended."},
	{Name: "Seed", Text: "The name for a listed host in configuration keys, flags and API routes."},
	{Name: "Set aside", Text: "Said of a feed entry that FlowHound [doubts](manual/feeds.md#protection-against-false-positives), so that it convicts nobody."},
	{Name: "Shard", Text: "One of the 256 partitions of the graph."},
	{Name: "Shared beacon", Text: "See `star`."},
	{Name: "Slice", Text: "Five minutes of traffic, by default. The window advances one slice at a time."},
	{Name: "Snapshot", Text: "A copy of the detector's state on disk. After a restart, the detector loads the snapshot and replays the newer part of the contact log."},
	{Name: "Spool", Text: "The disk buffer in which a remote collector keeps contacts until it can forward them to the detector."},
	{Name: "Subscriber", Text: "The account that used a customer address at a given time. If FlowHound receives your RADIUS accounting or DHCP leases, a subscriber is one customer over all its addresses. Otherwise, look up the address, port and time in your logs."},
	{Name: "Suspect", Text: "A listed host, or a member of a case other than its victim. `flowhound suspects` shows these hosts."},
	{Name: "Thinning", Text: "Keeping only a sample of the targets of a large scan, and counting the others."},
	{Name: "Threat feed", Text: "A list of the addresses of C2 servers or infected hosts, also called indicators of compromise (IOCs). See [Threat feeds](manual/feeds.md)."},
	{Name: "Unusual port", Text: "A port from 1024 upwards that no widely used program has."},
	{Name: "Uplink", Text: "A router's interface towards the Internet, on which no customer's packets arrive."},
	{Name: "Visit", Text: "A customer's answered connection to an outside web server. The collector folds ordinary visits into counts, so they are no links. See [Web visits](manual/customers.md#web-visits)."},
	{Name: "Watch list", Text: "The customers with hints only, and a bot score from 1 to 49. The watch list raises no alert, although a case that contains these customers can."},
	{Name: "Weakness", Text: "Something that a router's export lacks, such as TCP flags or one direction, so that some bots are missed."},
	{Name: "Weight", Text: "The strength of one piece of evidence, from 1 to 99. The bot score combines a customer's [weights](thresholds.md#bot-score)."},
}
