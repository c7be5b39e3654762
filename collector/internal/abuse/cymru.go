package abuse

import (
	"cmp"
	"regexp"
	"slices"
	"strings"
)

// Team Cymru's reports are tables of a CERT, with ports, protocol and family in a column of notes.

// cymruClaims has the categories that the [vocabulary] does not explain.
var cymruClaims = claimsOf(map[Claim]string{
	Infected: `conficker`,
	Harmless: `ddosreport fastflux malwareurl routers spreaders`,
})

// notePair is a name and its value in Team Cymru's notes: "family: tinba; port: 4379", or "mwtype tinba srcport 4379".
var notePair = regexp.MustCompile(`(?i)\b(?:(family|infection|port|dest_port|dest_addr|protocol|` +
	`destination_port_numbers|honeypot_port|darknet_port|ports_scanned): ?|(mwtype|srcport|dstport|dstaddr|destaddr):? )([\w.:-]+)`)

// noteKeys has the fields of those names that are no field themselves.
var noteKeys = map[string]string{
	"destinationportnumbers": "dstport", "honeypotport": "dstport", "darknetport": "dstport", "portsscanned": "dstport",
}

// withNotes returns the record with the pairs in its notes as further fields. Notes in prose give none.
func (r Record) withNotes() Record {
	r = slices.Clip(r)
	category := r.get("category", "report")
	if category != "" && cymruClaims[KeyOf(category)] == Infected {
		r = append(r, Field{Key: "malware", Value: category})
	}
	notes := r.get(noteNames...)
	if notes == "" {
		return r
	}
	pairs := notePair.FindAllStringSubmatch(notes, -1)
	if len(pairs) == 0 && category == "bruteforce" { // the notes name the service
		return append(r, Field{Key: "protocolapplication", Value: weakestProtocol(strings.Split(notes, ";"))})
	}
	isProse := len(pairs) == 0 || !strings.HasPrefix(notes, pairs[0][0])
	if isProse && !r.has("optionalinformation") {
		return r
	}
	hasType := r.get(typeNames...) != ""
	for _, pair := range pairs {
		if isOrdinaryWord := pair[1] != ""; !isOrdinaryWord || hasType { // else it may be prose: "Infection: cleared"
			key := KeyOf(pair[1] + pair[2])
			r = append(r, Field{Key: cmp.Or(noteKeys[key], key), Value: pair[3]})
		}
	}
	return r
}
