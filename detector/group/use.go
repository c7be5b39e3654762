package group

// Use says what the flows show of how its clients use a server. It is the reason to propose the server, or not to.
type Use uint8

// The uses. Their numbers are stored.
const (
	UseNotJudged Use = iota // a verdict lists the server, or release 0.7.0 has found it
	UseUnknown              // the flows show too little
	UseOnce                 // as of a victim or a loader
	UseDownloads            // as of a site that proxies scrape
	UseReturns              // as of a C2 server that is polled
	UseStays                // the clients stay connected
	UseUploads              // as of a proxy's gateway
	uses
)

// String returns the name of the use in the API, "" for [UseNotJudged].
func (u Use) String() string {
	if u >= uses {
		u = UseUnknown
	}
	return [uses]string{"", "unknown", "once", "downloads", "returns", "stays", "uploads"}[u]
}

// IsEvidence reports whether a use shows that bots are controlled by the server, or work for it.
func (u Use) IsEvidence() bool { return u == UseReturns || u == UseStays || u == UseUploads }

// HasEvidence reports whether a server may be proposed for a verdict. A sinkhole has its reporter's word.
func (s Server) HasEvidence() bool {
	return s.Use.IsEvidence() || s.Class == Sinkhole || s.Use == UseNotJudged
}
