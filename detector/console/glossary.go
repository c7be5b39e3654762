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
	{Name: "Abuse report", Text: "A third party's record that one of your addresses behaved like a bot at a given time. Reports come from Shadowserver or a CERT, for example. See [Abuse reports](manual/inbox.md)."},
	{Name: "Accounting", Text: "The RADIUS records in which a BNG says when a session starts, goes on and stops, and which addresses it has. FlowHound learns from them [which subscriber had an address](manual/subscribers.md)."},
	{Name: "Allowlist rule", Text: "A rule in `collector.harmless` that marks matching groups as benign, so that they raise no alert."},
	{Name: "Analysis", Text: "See *Epoch*."},
	{Name: "Appliance", Text: "A running FlowHound, as started by `flowhound run`."},
	{Name: "Attribution", Text: "How sure it is that a subscriber sent a flow. It is `confirmed` if records prove that the subscriber had the address then, and `unconfirmed` while that proof is missing. A `disputed` flow may be somebody else's, and gets no notice."},
	{Name: "Audit file", Text: "The file that records who revealed or looked up an address or a subscriber, and when."},
	{Name: "Baseline", Text: "The servers that hosts normally beacon to. FlowHound learns the baseline during its first week, the learning period."},
	{Name: "BNG", Text: "Broadband network gateway: the router that ends your subscribers' sessions, and sends their accounting."},
	{Name: "Bot", Text: "A device that runs malware and takes orders from a botnet."},
	{Name: "Burst", Text: "Many packets that one host sends to one address without a long pause."},
	{Name: "C2 server", Text: "A command-and-control server, from which bots take their orders."},
	{Name: "Candidate", Text: "A server of a `shared-servers` case that may be the C2 server. The other [classes](manual/cases.md#shared-servers) are `sinkhole`, `bots-only` (hardly anybody but the known bots uses it) and `shared` (other customers use it too)."},
	{Name: "CGNAT", Text: "Carrier-grade NAT, behind which several subscribers share one public address. See *Port block*."},
	{Name: "Checkpoint", Text: "A copy of a detector's shards or cases in the contact log, from which any node of the ring can resume."},
	{Name: "Claim", Text: "A customer's statement that it has cleaned its devices. See *Cleanup*."},
	{Name: "Collector", Text: "The role that receives flow exports, replaces addresses with pseudonyms, and writes contacts to the contact log."},
	{Name: "Common service", Text: "A service that most hosts use, such as web, mail, DNS or NTP."},
	{Name: "Confirmed case", Text: "A case with the verdict botnet."},
	{Name: "Confirmed server", Text: "A server of a `shared-servers` case that the verdict botnet names as a C2 server. The confirmation expires after 30 days by default. The flag `--list` and the fields `listed_by` and `listed_until` refer to it."},
	{Name: "Contact", Text: "The flows between two hosts within one flush, summed into one record. A contact never spans two slices."},
	{Name: "Contact log", Text: "The durable queue that carries contacts from collectors to detectors. Configuration keys and metrics call this queue `log`. The messages that the process prints are the program log."},
	{Name: "Convict", Text: "To put a customer on the infected list. Evidence convicts if its weight is 50 or more."},
	{Name: "Coverage", Text: "See *Known subscribers*."},
	{Name: "Customer", Text: "A host in your own network: a known subscriber, an address or IPv6 prefix within `collector.customers`, or a host behind a known CGNAT port block. See also *Subscriber*."},
	{Name: "Dead address", Text: "An address that a customer tried, and that answered nobody within the window."},
	{Name: "Detector", Text: "The role that reads the contact log, keeps the graph, and produces findings, cases and bot scores."},
	{Name: "Epoch", Text: "The analysis of the whole window at the end of each slice, by default every five minutes. The console calls it the analysis."},
	{Name: "Event", Text: "A message of `flowhound report` about an incident: `infected`, `still_infected`, `quiet`, `returned` or `retracted`."},
	{Name: "Evidence flow", Text: "The most recent flow that a host itself sent as part of a finding or case. Use the time and source port of this flow to identify the subscriber in RADIUS, DHCP or CGNAT logs. See [Evidence flows](manual/infected.md#evidence-flows)."},
	{Name: "Exemption", Text: "An entry in `collector.harmless.exempt` that turns off one kind of finding for a host, a prefix or a subscriber."},
	{Name: "Exporter", Text: "A router or flow meter that sends NetFlow, IPFIX or sFlow. An unconfigured exporter is one that is not in `collector.exporters`."},
	{Name: "Family", Text: "The name of a malware, such as Mirai. It comes from a threat feed or from your verdict."},
	{Name: "Fan-out beacon", Text: "See `fan`."},
	{Name: "Flush", Text: "One batch of contacts that a collector writes to the contact log, by default every 10 seconds."},
	{Name: "Folding", Text: "Counting a visit for its customer and its server, instead of storing it as a link."},
	{Name: "Fork", Text: "A jump of an exporter's sequence numbers back to an earlier series. The cause is spoofed packets, or two exporters behind one source IP. `flowhound exporters` counts forks."},
	{Name: "Gain", Text: "The field name for *Significance*."},
	{Name: "Graph", Text: "The detector's in-memory record of which hosts exchanged traffic within the window."},
	{Name: "Group", Text: "Hosts that FlowHound finds by analysing who talks to whom, such as a P2P group or a shared beacon. A group can become a case."},
	{Name: "Hidden bot", Text: "A bot that only talks to its C2 server, and neither scans nor attacks. It is found through a threat feed, an abuse report, or known bots that use the same server."},
	{Name: "Hint", Text: "Evidence with a weight below 50, which benign programs also cause. Hints alone put a customer on the watch list, never on the infected list."},
	{Name: "Holder", Text: "The subscriber that had an address at a given time. Behind a CGNAT, it is the one that had the port. A *Key holder* is something else."},
	{Name: "Inbox", Text: "A folder from which FlowHound reads abuse reports."},
	{Name: "Incident", Text: "One infection of one customer, from its first notice until the event `quiet` or `retracted`. All its events have the same `incident` ID. The console shows it in the customer's ticket."},
	{Name: "Indicator", Text: "An observation for or against a case being a botnet. The indicators determine the confidence. The API and metrics call indicators `signs`."},
	{Name: "Infected list", Text: "The customers with a bot score of 50 or more. The evidence is strong enough to notify the subscriber."},
	{Name: "Key generation", Text: "One version of the pseudonymisation key. Each key rotation adds a generation."},
	{Name: "Key holder", Text: "An operator with access to the pseudonymisation key. Only a key holder can convert between pseudonyms and addresses."},
	{Name: "Kind", Text: "The type of a case or finding, such as `scan` or `overlay`."},
	{Name: "Known bot", Text: "A host that is already known to be infected: a listed customer, a customer in a confirmed case, or a customer with a finding that convicts. FlowHound searches for more bots among the customers that share servers or peers with known bots."},
	{Name: "Known C2 server", Text: "A server that a threat feed or a verdict names as a C2 server."},
	{Name: "Lead", Text: "A `shared-servers` case with too few known bots to rule out chance. It raises no alert, and puts nobody on the watch list."},
	{Name: "League", Text: "An optional cooperation in which several network operators search for botnets together. See [League](league.md)."},
	{Name: "Lease", Text: "A DHCP server's record that a client has an address until a given time."},
	{Name: "Link", Text: "A pair of hosts with traffic between them, in one or both directions, within the window. Where a count has one link for each direction, the text says so."},
	{Name: "Listed", Text: "Said of a bot or customer that a threat feed or an abuse report names as infected. It does not mean “on the infected list”."},
	{Name: "Login", Text: "A user name with a password for the console and the API. Its role (`read`, `triage` or `admin`) says what it may change. Seeing addresses and names takes the separate right `reveal`."},
	{Name: "Node", Text: "One machine that runs FlowHound as a collector, a detector or both."},
	{Name: "Notice", Text: "A message that tells a subscriber or a ticket system about an infection. `flowhound report` sends notices."},
	{Name: "Other client", Text: "A customer in a `shared-servers` case that is not a known bot. It may be a hidden bot. JSON and CSV output give it the role `quiet client`."},
	{Name: "Output", Text: "A destination of the events of `flowhound report`, such as a webhook or a file."},
	{Name: "Outside host", Text: "Any host that is not a customer."},
	{Name: "P2P group", Text: "See `overlay`."},
	{Name: "Port block", Text: "A range of ports on a public address that a CGNAT assigns to one subscriber."},
	{Name: "Probe", Text: "A packet that only tests whether a host or port responds, as in the Internet's background scanning."},
	{Name: "Quiet", Text: "Said of a customer or ticket whose bot is no longer seen. A customer becomes quiet when its evidence leaves the window. A ticket ends with the event `quiet` after a [wait without new evidence, or a cleanup](manual/cleanup.md)."},
	{Name: "Rare server", Text: "A server with [few peers](thresholds.md#findings) in your flows."},
	{Name: "Real session", Text: "An answered connection that carries [more than a banner or a failed login](thresholds.md#findings)."},
	{Name: "Retraction", Text: "The event `retracted`, which takes back a notice because all its evidence was withdrawn, for example by a dismissal or the verdict harmless."},
	{Name: "Returned", Text: "Said of a customer with new evidence after its ticket ended as quiet or cleaned. This opens a new incident."},
	{Name: "Reveal", Text: "To convert a pseudonym back to the address and the subscriber's name. The audit file records each use."},
	{Name: "Review queue", Text: "The findings whose kind is not in `report.automatic`. Their notices wait until a person sends them or confirms the case."},
	{Name: "Ring", Text: "The detector nodes that share one graph. Each node holds some of the shards."},
	{Name: "Score", Text: "In `flowhound suspects` and `flowhound explain`, the field `score` is the former name of `gain`. It is not the *Bot score*."},
	{Name: "Scoreboard", Text: "The table that compares the findings of FlowHound with [abuse reports](manual/inbox.md#the-scoreboard), and counts how tickets ended."},
	{Name: "Seed", Text: "The name for a feed match in configuration keys, flags and API routes."},
	{Name: "Session", Text: "One connection of a subscriber to a BNG, from the Start to the Stop in its accounting."},
	{Name: "Set aside", Text: "Said of a feed entry that FlowHound [doubts](manual/feeds.md#protection-against-false-positives), so that it convicts nobody."},
	{Name: "Shard", Text: "One of the 256 partitions of the graph."},
	{Name: "Shared beacon", Text: "See `star`."},
	{Name: "Sinkhole", Text: "A server that researchers run in place of a botnet's C2 server. They report the bots that connect to it."},
	{Name: "Skipped row", Text: "A row of an abuse report that accuses nobody, because its type shows no infection or its address is exempt. For example, the type `scan` means that the reporter scanned the address and found an open service."},
	{Name: "Slice", Text: "Five minutes of traffic, by default. The window advances one slice at a time."},
	{Name: "Snapshot", Text: "A copy of the detector's state on disk. After a restart, the detector loads the snapshot and replays the newer part of the contact log."},
	{Name: "Spool", Text: "The disk buffer in which a remote collector keeps contacts until it can forward them to the detector."},
	{Name: "Static line", Text: "A subscriber with a fixed address or prefix, from `collector.subscribers.lines`."},
	{Name: "Subscriber", Text: "The account that used a customer address at a given time. If FlowHound receives your RADIUS accounting or DHCP leases, a subscriber is one customer over all its addresses. Otherwise, look up the address, port and time in your logs."},
	{Name: "Suspect", Text: "A feed match, or a member of a case other than its victim. `flowhound suspects` shows these hosts."},
	{Name: "Tenure", Text: "The period in which one subscriber had an address. It is a field name in the API."},
	{Name: "Thinning", Text: "Keeping only a sample of the targets of a large scan, and counting the others."},
	{Name: "Threat feed", Text: "A list of the addresses of C2 servers or infected hosts, also called indicators of compromise (IOCs). See [Threat feeds](manual/feeds.md)."},
	{Name: "Unknown C2 server", Text: "A C2 server that neither a feed nor a verdict names yet. A `shared-servers` case proposes such servers."},
	{Name: "Unusual port", Text: "A port from 1024 upwards that no widely used program has."},
	{Name: "Uplink", Text: "A router's interface towards the Internet, on which no customer's packets arrive."},
	{Name: "Visit", Text: "A customer's answered connection to an outside web server. The collector folds ordinary visits into counts, so they are no links. See [Web visits](manual/customers.md#web-visits)."},
	{Name: "Walled garden", Text: "A restricted network into which an ISP moves an infected subscriber. See [Walled garden](manual/garden.md)."},
	{Name: "Watch list", Text: "The customers with hints only, and a bot score from 1 to 49. The watch list raises no alert, although a case that contains these customers can."},
	{Name: "Weakness", Text: "Something that a router's export lacks, such as TCP flags or one direction, so that some bots are missed."},
	{Name: "Weight", Text: "The strength of one piece of evidence, from 1 to 99. The bot score combines a customer's [weights](thresholds.md#bot-score)."},
	{Name: "XARF", Text: "A JSON format for abuse reports."},
}
