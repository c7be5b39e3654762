package abuse

import (
	"regexp"
	"slices"
	"strings"
)

// n6 is documented in github.com/CERT-Polska/n6. Its events are read as the tables of CERTs are, after this file has
// put what n6 says in its own way into their fields.

// n6Claims has the categories.
var n6Claims = claimsOf(map[Claim]string{
	Infected: `bots`,
	Attacks:  `scanning server-exploit spam`,
	Harmless: `amplifier backdoor cnc deface dns-query dos-attacker dos-victim exposed flow flow-anomaly fraud leak malurl
		malware-action other phish proxy sandbox-url scam spam-url tor vulnerable webinject`,
})

// n6Details has the parts of the CSV's column details, such as "tcp from port 4379 to x.x.113.1:80". Each may be
// missing. The names are those of the JSON.
var n6Details = regexp.MustCompile(`^(?P<proto>tcp|udp|icmp)? ?(?:from port (?P<sport>\d+))? ?(?:to (?:port |[\dx.]+:)(?P<dport>\d+))?`)

// n6ListChanges are the types of the stream's events about blacklists. Their time is that of the change.
var n6ListChanges = strings.Fields(`bl-new bl-update bl-change bl-delist bl-expire`)

// withN6Fields returns a record of n6 in the words of other CERTs, and any other record as it is.
func (r Record) withN6Fields() Record {
	isCSV := r.has("details")
	isJSON := r.has("threatname") // see [inherited]
	if !isCSV && !isJSON || !r.has("category") {
		return r
	}
	namesFamily := r.has("fqdn") && r.get("category") == "bots" // in another table, a name may be a customer's
	r = slices.Clone(r)
	for i := range r {
		switch f := &r[i]; {
		case f.Key == "category" && f.Value == "server-exploit": // the host is not the server
			f.Value = "exploit"
		case f.Key == "type" && slices.Contains(n6ListChanges, f.Value):
			f.Value = "blacklist"
		case f.Key == "origin" && f.Value == "sandbox": // a sample has contacted the host
			f.Key = "role"
		case f.Key == "name" && namesFamily:
			f.Key = "threatname"
		}
	}
	keys := n6Details.SubexpNames()
	for i, value := range n6Details.FindStringSubmatch(r.get("details")) {
		if i > 0 && value != "" {
			r = append(r, Field{Key: keys[i], Value: value})
		}
	}
	return r
}

// withoutSharedPort returns the fields of an event for the objects in its member address. If several of those are
// sources, the event's one source port may be that of any.
func withoutSharedPort(event Record, addresses []any) Record {
	sources := 0
	for _, item := range addresses {
		if address, _ := item.(map[string]any); address["dir"] != "dst" {
			sources++
		}
	}
	if sources <= 1 {
		return event
	}
	return slices.DeleteFunc(event, func(f Field) bool { return slices.Contains(sourcePortNames, f.Key) })
}
