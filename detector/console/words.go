package console

import (
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
)

// word is one that a page explains where it stands, and docs/glossary.md too.
type word struct {
	Name, Text string
	Kind       finding.Kind // if it is the name of one: the page's scripts read it, too
}

// ID is that of its explanation on the page.
func (w word) ID() string {
	return "help-" + strings.NewReplacer(" ", "-", "?", "", "'", "").Replace(strings.ToLower(w.Name))
}

// words are all that the pages explain.
var words = slices.Concat(terms, kindWords())

var terms = []word{
	{Name: "Case", Text: "A set of hosts that gets one alert and one verdict. The hosts either share a finding, such as a scan of TCP 23, or form a group, such as a P2P network or a shared beacon. A group keeps its case number as long as half of its hosts remain."},
	{Name: "Confidence", Text: "How likely a case is to be a botnet. “Likely a botnet” means that each host has a finding such as a port scan, or that the indicators clearly point to a botnet. Examples are a known C2 server, or small flows on an unusual port. “May be a botnet” means that the indicators lean towards a botnet. “Unclear” means that they are balanced. “Probably harmless” means that the traffic looks benign, such as file sharing. A case with a single bot is “likely infected” or “may be infected”."},
	{Name: "Description", Text: "A summary of what the hosts of a case do."},
	{Name: "Hosts", Text: "The members of a case, both customers and outside hosts. A known subscriber is one host, with all its addresses. Any other IP address is a host of its own."},
	{Name: "Size history", Text: "The number of hosts in a case over the last 24 hours. The newest value is on the right."},
	{Name: "Trend", Text: "How a case is developing, regardless of its verdict. A new case is at most an hour old. A growing or shrinking case has changed in size by more than 10 % within a day. A case is gone when it has not been detected for an hour, or as soon as its feed entry is removed."},
	{Name: "Feed matches", Text: "Hosts that a threat feed or honeypot names as infected or as a C2 server. A case without feed matches can still be a botnet, because feeds do not know new botnets."},
	{Name: "Since", Text: "When a case was first detected."},
	{Name: "Verdict", Text: "An operator's decision on a case: botnet, harmless or later. A verdict closes the case and ends its alert."},
	{Name: "Dismissal", Text: "An operator's decision that one kind of finding is wrong for one customer, such as spam for a mail relay. The finding does not count until the dismissal expires or is undone. Other customers of the same case are not affected."},
	{Name: "Cleanup", Text: "The record that a customer has cleaned its devices at a time. The ticket ends, and earlier evidence and reports stop counting. Unlike a dismissal, a cleanup retracts nothing, and newer evidence opens a new ticket. A cleanup is verified once the bot's traffic has stopped while the line was in use."},
	{Name: "Last active", Text: "When the hosts of a confirmed botnet last contacted each other. “Active now” means within the last hour, or within two beacon intervals if that is longer."},
	{Name: "New hosts", Text: "Hosts that joined a case in the last 24 hours, both customers and outside hosts."},
	{Name: "Window", Text: "The period of traffic that FlowHound analyses. By default it is the last 24 hours of collected traffic, and it advances every five minutes."},
	{Name: "Peers", Text: "The hosts that a host exchanges traffic with. In a case, only other members are counted. P2P bots exchange little data with many peers, while file sharers exchange a lot of data with few peers."},
	{Name: "First contact", Text: "The earliest known contact between a host and another member of its case. Contacts from before the host joined the case may be missing."},
	{Name: "Last contact", Text: "When a host last sent traffic to another member of its case. This is the time of the host's evidence flow. Without an evidence flow, the time is rounded up to five minutes and cannot identify a subscriber. To identify a subscriber, always use the evidence flow that flowhound reveal prints."},
	{Name: "Significance", Text: "A measure of how unlikely a group is to arise by chance, called gain in the API and metrics. The probability is at most e^−significance. A significant group is not necessarily malicious."},
	{Name: "Beacon", Text: "Repeated connections from one host to another at a regular interval. Bots beacon to their C2 server, but many benign programs also beacon."},
	{Name: "Pseudonym", Text: "An identifier that replaces an IP address, or a known subscriber, inside FlowHound. A subscriber keeps its pseudonym when its address changes. Only an operator with the pseudonymisation key can convert a pseudonym back to the address and the subscriber's name."},
	{Name: "Client rank", Text: "A PageRank value that is high for a host that connects to many popular servers. The console and flowhound explain show it for each host. A high client rank is not evidence of an infection."},
	{Name: "Server rank", Text: "A PageRank value that is high for a host that many clients connect to. The console and flowhound explain show it for each host. A high server rank is not evidence of an infection."},
	{Name: "Bot score", Text: "A number from 0 to 100 that combines all evidence about a customer. A score of 50 or more puts the customer on the infected list. The score orders customers by strength of evidence, and is not a probability."},
	{Name: "State", Text: "A customer is active, idle, quiet or on the watch list. Active customers are infected, with evidence from the last hour or an entry in a threat feed. Idle customers are infected, with older evidence. Quiet customers left the infected list in the last 7 days, because their evidence expired. An infected customer is also marked new for its first 24 hours on the list."},
	{Name: "Findings", Text: "The evidence about a customer, strongest first. Each finding is one observation, such as a port scan, spam or a connection to a C2 server. A finding that is too weak to justify a notice is called a hint."},
	{Name: "First seen", Text: "The time of the earliest evidence about a customer. The time is reset 7 days after the customer leaves the infected list."},
	{Name: "Last seen", Text: "The time of the most recent evidence about a customer. The time stops advancing once the device is cleaned. An entry in a threat feed has no such time. To identify a subscriber, use the time of the evidence flow instead."},
	{Name: "Ticket", Text: "What flowhound report has done about a customer. A notice can wait for review or for accounting, be held by the hourly limit, or be queued for an output. After the notice, the ticket stays open until the customer is quiet or has cleaned up, or the notice is retracted. A customer without an evidence flow gets no notice."},
	{Name: "Sampling", Text: "A rate of 1:100 means that the router samples one packet in 100. Busy P2P botnets are found at 1:1000 with a window of one day, and at 1:4096 with a window of one week. Low-traffic bots and bots inside BitTorrent's DHT are missed at these rates."},
	{Name: "Directions", Text: "Whether the collector also receives the replies to a router's flows, from any router. The percentage is the share of TCP flows seen in both directions. Outbound flows (from customers) are enough for most findings. Inbound flows alone are not."},
	{Name: "Known subscribers", Text: "The share of the flows sent by customers in the last 5 to 10 minutes whose subscriber is known from RADIUS accounting, DHCP leases or static lines. In the other flows, each address counts as a customer. This is also called the coverage."},
	{Name: "Lost", Text: "Flow records that a router sent but the collector never received, based on sequence numbers."},
	{Name: "Dropped", Text: "Parts of a router's export packets that arrived but could not be decoded."},
	{Name: "Clock skew", Text: "The difference between a router's clock and the collector's clock. Over UDP, FlowHound corrects flow times for a skew of up to 25 hours. If it cannot, it holds the notices that depend on these times."},
}

// kindWords are the names of the kinds of groups.
func kindWords() (words []word) {
	capital := func(text string) string { return strings.ToUpper(text[:1]) + text[1:] }
	for _, k := range all.Kinds() {
		words = append(words, word{capital(k.Name), strings.TrimSpace(capital(k.Is) + ". " + k.More), k})
	}
	return words
}
