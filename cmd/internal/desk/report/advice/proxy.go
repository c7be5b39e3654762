package advice

import (
	"cmp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/score"
)

// Only a name tells that malware is a proxy. Its traffic does not: a stealer uploads too.

// proxyFamilies are words in the names of malware that relays traffic for strangers, as reports and feeds have them.
// They are not in the file of texts, so that a translation knows the families of later releases.
var proxyFamilies = []string{
	"badbox", "badbox2", "ipidea", "kimwolf", "popa", "proxylib", "vo1d", "vo1d2", // on Android
	"bunitu", "ghostsocks", "proxyback", "socks5systemz", "socks5 systemz", // on Windows
	"5socks", "anyproxy", "avrecon", "ngioweb", "nsocks", "socksescort", "themoon", // on routers
	"proxyware", "residential proxy", "socks5 proxy",
}

// proxyTexts are what a file says of proxy malware. Where one is missing, the text for any malware is taken.
type proxyTexts struct {
	Opening     string            `yaml:"opening"`
	Activities  []activity        `yaml:"activities"`
	Explanation string            `yaml:"explanation"`
	Steps       map[string]string `yaml:"steps"` // the name of a list, by that of the list which it replaces
}

// proxyName returns the name which shows that a finding is of proxy malware, "" if none does.
func proxyName(p score.Part) string {
	if isProxyFamily(p.Family) {
		return p.Family
	}
	// The person's word holds against the feeds, unless it is a label of their own, such as "tv-boxes".
	if _, isOtherFamily := builtInFile().deviceOf(Infection{Family: p.Family}); isOtherFamily {
		return ""
	}
	if isProxyFamily(p.FeedFamily) {
		return p.FeedFamily
	}
	if p.FeedFamily != "" {
		return ""
	}
	// A list of bare addresses is often named after its malware.
	for _, name := range slices.Concat(p.Feeds, []string{nameOfKnownBots(p)}) {
		if mentions(name, proxyFamilies) {
			return name
		}
	}
	return ""
}

// isProxyFamily also takes the plain word, which in the name of a feed may mean the log of a web proxy.
func isProxyFamily(family string) bool {
	return mentions(family, proxyFamilies) || mentions(family, []string{"proxy"})
}

// nameOfKnownBots returns their family or else their feed, which is the last word of "listed by inbox for vo1d".
func nameOfKnownBots(p score.Part) string {
	return p.CampaignSource[strings.LastIndex(p.CampaignSource, " ")+1:]
}

// relays reports whether any finding of a device is of proxy malware.
func (in Infection) relays() bool { return in.IsProxy || in.hasProxyFinding }

// proxyActivityOf returns what a device that relays has done, followed by the explanation.
func (f *file) proxyActivityOf(in Infection) string {
	text := f.activityOf(in.Kind)
	if in.IsProxy {
		text = cmp.Or(textOfKind(f.Proxy.Activities, in.Kind), text)
	}
	if f.Proxy.Explanation == "" {
		return text
	}
	return text + " " + f.Proxy.Explanation
}
