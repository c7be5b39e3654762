package download

// Offer is a public feed of C2 servers.
type Offer struct {
	Name     string // also that of the feed in the configuration
	Summary  string // in sentences, as Terms
	Terms    string
	TermsURL string
	KeyURL   string // where to get a key; "" if the feed needs none
	URL      string // with {key} if it needs one
	File     string // a name for the download
}

// Offers are the feeds that cost nothing to try, the recommended one first.
var Offers = []Offer{{
	Name:     "threatfox",
	Summary:  "abuse.ch's C2 servers of the last six months, with port, family and confidence.",
	Terms:    "The Auth-Key is free. Commercial use may require a paid subscription, which Spamhaus manages.",
	TermsURL: "https://threatfox.abuse.ch/export/",
	KeyURL:   "https://auth.abuse.ch/",
	URL:      "https://threatfox-api.abuse.ch/v2/files/exports/{key}/full.csv.zip",
	File:     "threatfox.csv.zip",
}, {
	Name:     "maltrail",
	Summary:  "Indicators from public reports, with family. Entries have no dates and stay for years.",
	Terms:    "Free for internal defensive use. Use in a commercial service needs written permission.",
	TermsURL: "https://github.com/stamparm/trails",
	URL:      "https://github.com/stamparm/trails/releases/latest/download/trails.csv.gz",
	File:     "maltrail.csv.gz",
}}
