package abuse

import (
	"slices"
	"strings"
)

// IDEA is specified in idea.cesnet.cz. An event has its sources and its targets in two arrays.

// ideaClaims has the categories whose source may be a bot.
var ideaClaims = map[string]Claim{
	"Intrusion.Botnet": Infected,
	"Attempt.Login":    Attacks, "Attempt.Exploit": Attacks, "Recon.Scanning": Attacks, "Abusive.Spam": Attacks,
}

// ideaBotTypes are the types of a source that is no server.
var ideaBotTypes = []string{"Botnet", "Spam", "OriginSpam"}

func isIDEA(object map[string]any) bool { return object["Format"] == "IDEA0" }

// ideaEvents returns an event for each address of each source.
func ideaEvents(object map[string]any) (events []Event) {
	common := Event{Claim: Harmless, Time: first(object["EventTime"], object["DetectTime"])}
	categories := texts(object["Category"])
	for _, category := range categories {
		if claim, known := ideaClaims[category]; known {
			common.Claim = claim
			common.Type = category
		}
	}
	common.IsDoubted = slices.Contains(categories, "Test") || first(object["Confidence"]) != "1" && IsLow(first(object["Confidence"]))
	if common.Type == "" {
		common.Type = first(object["Category"])
	}
	sources, _ := object["Source"].([]any)
	for _, item := range sources {
		source, _ := item.(map[string]any)
		e := common.ofIDEASource(source)
		addresses := slices.Concat(texts(source["IP4"]), texts(source["IP6"]))
		if ports := texts(source["Port"]); len(ports) == 1 && len(addresses) == 1 {
			e.Port = ports[0]
		}
		for _, e.Address = range addresses {
			events = append(events, e)
		}
	}
	return events
}

// ofIDEASource returns the event with what one of its sources says of itself.
func (e Event) ofIDEASource(source map[string]any) Event {
	types := texts(source["Type"])
	isServer := slices.ContainsFunc(types, func(t string) bool { return !slices.Contains(ideaBotTypes, t) })
	mayBeC2 := e.Claim == Infected && len(types) == 0 // the category has both ends of a botnet's connection
	if isServer || mayBeC2 {
		e.Claim = Harmless
	}
	e.Protocol = strings.Join(texts(source["Proto"]), " ")
	e.IsDoubted = e.IsDoubted || IsSet(first(source["Spoofed"]))
	return e
}
