package abuse

import (
	"maps"
	"slices"
	"strings"
)

// IDEA is specified in idea.cesnet.cz. An event has its sources and its targets in two arrays.

// ideaClaims has the categories of an event.
var ideaClaims = claimsOf(map[Claim]string{
	Infected: `Intrusion.Botnet`,
	Attacks:  `Attempt.Login Attempt.Exploit Recon.Scanning Abusive.Spam`,
	Serves:   `Malware Malware.Virus Malware.Worm Malware.Trojan Malware.Spyware Malware.Dialer Malware.Rootkit Malware.Ransomware`,
	Harmless: `Abusive Abusive.Harassment Abusive.Child Abusive.Sexual Abusive.Violence
		Recon Recon.Sniffing Recon.SocialEngineering Recon.Searching Attempt Attempt.NewSignature
		Intrusion Intrusion.AdminCompromise Intrusion.UserCompromise Intrusion.AppCompromise
		Availability Availability.DoS Availability.DDoS Availability.Sabotage Availability.Outage
		Information Information.UnauthorizedAccess Information.UnauthorizedModification
		Fraud Fraud.UnauthorizedUsage Fraud.Copyright Fraud.Masquerade Fraud.Phishing Fraud.Scam
		Vulnerable Vulnerable.Open Vulnerable.Config Other Test
		Anomaly Anomaly.Traffic Anomaly.Connection Anomaly.Protocol Anomaly.System Anomaly.Application Anomaly.Behaviour`,
})

// ideaSourceClaims has the types of a source. Those that begin with Origin say where its address was found.
var ideaSourceClaims = claimsOf(map[Claim]string{
	Infected: `Botnet`,
	Attacks:  `Spam`,
	Harmless: `CC Proxy Tor MITM Phishing Malware MalwareConf DGA FastFlux Backscatter Open Poisoned
		OriginMalware OriginSandbox OriginSpam OriginBlacklist`,
})

// ideaObject has its keys in lower case, since their case means nothing in IDEA.
type ideaObject map[string]any

func ideaObjectOf(object map[string]any) ideaObject {
	o := ideaObject{}
	for _, key := range slices.Sorted(maps.Keys(object)) {
		o[strings.ToLower(key)] = object[key]
	}
	return o
}

// objects returns those in an array.
func (o ideaObject) objects(key string) (all []ideaObject) {
	items, _ := o[key].([]any)
	for _, item := range items {
		if object, ok := item.(map[string]any); ok {
			all = append(all, ideaObjectOf(object))
		}
	}
	return all
}

func isIDEA(object map[string]any) bool {
	for key, value := range object {
		if strings.EqualFold(key, "format") && value == "IDEA0" {
			return true
		}
	}
	return false
}

// ideaEvents returns an event for each address of each source.
func ideaEvents(object map[string]any) (events []Event) {
	o := ideaObjectOf(object)
	common := o.classify()
	common.Time = first(o["eventtime"], o["detecttime"])
	common.Protocol = o.targetProtocol()
	suspects := 0
	for _, source := range o.objects("source") {
		e := common.ofIDEASource(source)
		addresses := slices.Concat(texts(source["ip4"]), texts(source["ip6"]))
		if ports := texts(source["port"]); len(ports) == 1 && len(addresses) == 1 {
			e.Port = ports[0]
		}
		for _, e.Address = range addresses {
			events = append(events, e)
		}
		if e.Claim >= Infected {
			suspects += len(addresses)
		}
	}
	if suspects == 0 { // then the time names nobody, and need not be exact
		return events
	}
	at, margin, isPeriod := o.time(suspects)
	for i := range events {
		events[i].Time, events[i].margin = at, margin
		if isPeriod { // the port is that of some moment in it
			events[i].Port = ""
		}
	}
	return events
}

// classify returns what the categories and the confidence of an event say of its sources.
func (o ideaObject) classify() (e Event) {
	categories := texts(o["category"])
	e.hasUnknownType = len(categories) == 0
	for _, category := range categories {
		claim, isKnown := ideaClaims[KeyOf(category)]
		if claim > e.Claim {
			e.Claim = claim
			e.Type = category
		}
		e.hasUnknownType = e.hasUnknownType || !isKnown
		e.IsDoubted = e.IsDoubted || KeyOf(category) == "test"
	}
	e.IsDoubted = e.IsDoubted || isLowFraction(first(o["confidence"]))
	return e
}

// targetProtocol returns the [weakestProtocol] of all targets. Detectors often state none at the source.
func (o ideaObject) targetProtocol() string {
	var stated []string
	for _, target := range o.objects("target") {
		stated = append(stated, texts(target["proto"])...)
	}
	return weakestProtocol(stated)
}

// ofIDEASource returns the event with what one of its sources says of itself.
func (e Event) ofIDEASource(source ideaObject) Event {
	var claims []Claim
	for _, tag := range texts(source["type"]) {
		claims = append(claims, ideaSourceClaims[KeyOf(tag)])
	}
	switch {
	case slices.Contains(claims, Harmless):
		e.Claim = Harmless
	case e.Claim == Harmless:
	case slices.Contains(claims, Unstated):
		e.hasUnknownType = true
	case e.Claim == Infected && len(claims) == 0: // the category has both ends of a botnet's connection
		e.Claim = Harmless
	case e.Claim == Serves && slices.Contains(claims, Infected): // the malware runs there
		e.Claim = Infected
	}
	e.Protocol = weakestProtocol(append(texts(source["proto"]), e.Protocol))
	for _, flag := range []string{"spoofed", "anonymised", "imprecise"} {
		e.IsDoubted = e.IsDoubted || IsSet(first(source[flag]))
	}
	return e
}
