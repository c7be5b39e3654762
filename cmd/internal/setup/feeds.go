package setup

import (
	"errors"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/download"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
)

const (
	feedsKey     = "collector.feeds"
	shadowserver = seeds.Shadowserver
)

var (
	feedFlag         = flag{"feed", "add the free C2 feed of this `name`: " + offerNames()}
	feedKeyFlag      = flag{"feed-key-file", "a `file` with your key for it"}
	shadowserverFlag = flag{"shadowserver-key-file", "a `file` with Shadowserver's API key and secret, one on each line"}
)

var feedTopic = topic{
	name:    "feed",
	summary: "a free feed of C2 servers, and its key",
	flags:   []flag{feedFlag, feedKeyFlag},
	isOpen:  func(s *session) bool { return s.lacksFeed(isC2) },
	ask:     (*session).askFeed,
}

var shadowserverTopic = topic{
	name:    shadowserver,
	summary: "the key and secret for Shadowserver's reports",
	flags:   []flag{shadowserverFlag},
	isOpen:  func(s *session) bool { return s.lacksFeed(isShadowserver) },
	ask:     (*session).askShadowserver,
}

func isC2(f seeds.Feed) bool { return f.Role == wire.C2 }

func isShadowserver(f seeds.Feed) bool { return f.Source == shadowserver }

// findFeed returns the name of the first feed of a kind, "" for none.
func (s *session) findFeed(isOfKind func(seeds.Feed) bool) string {
	feeds := s.node.cfg.Collector.Feeds
	for _, name := range slices.Sorted(maps.Keys(feeds)) {
		if isOfKind(feeds[name]) {
			return name
		}
	}
	return ""
}

// feedName is [session.findFeed] that returns a free name for none.
func (s *session) feedName(preferred string, isOfKind func(seeds.Feed) bool) string {
	if name := s.findFeed(isOfKind); name != "" {
		return name
	}
	collector := s.node.cfg.Collector
	for collector.Feeds[preferred].Path != "" || collector.Seeds[preferred] != "" {
		preferred += "-2"
	}
	return preferred
}

func (s *session) lacksFeed(isOfKind func(seeds.Feed) bool) bool {
	return s.isFirstRun() && s.findFeed(isOfKind) == "" && s.checkDownloader() == nil
}

func (s *session) checkDownloader() error {
	if !s.node.cfg.Runs(app.FeedsService) && s.node.uses(s.cmd.Context(), feedsTimer) {
		return fmt.Errorf("%s cannot read the files that setup writes: run systemctl disable --now %[1]s first", feedsTimer)
	}
	return nil
}

func offerNames() string {
	var names []string
	for _, o := range download.Offers {
		names = append(names, o.Name)
	}
	return strings.Join(names, ", ")
}

func (s *session) askFeed() {
	s.fail(s.checkDownloader())
	s.explain("C2 feed. A list of botnets' servers finds bots that do nothing else. Read its terms first: an ISP's use may count as commercial.")
	q := question{flag: feedFlag, prompt: "Feed to add, or whose key to change", check: checkOffer}
	if s.isInteractive() {
		q.fallback = none
		for _, o := range download.Offers {
			s.tellOffer(o)
		}
	}
	hasKey := func(f seeds.Feed) bool { return isC2(f) && f.KeyFile != "" }
	if name := s.findFeed(hasKey); checkOffer(name) == nil {
		q.fallback = name
	}
	answer := s.ask(q)
	for _, o := range download.Offers {
		if o.Name == answer {
			s.addOffer(o)
		}
	}
}

func checkOffer(answer string) error {
	if answer != none && !slices.Contains(words(offerNames()), answer) {
		return fmt.Errorf("want %s or none", offerNames())
	}
	return nil
}

func (s *session) tellOffer(o download.Offer) {
	s.bullet(fmt.Sprintf("%s: %s %s\n%s", o.Name, o.Summary, o.Terms, o.TermsURL))
}

func (s *session) addOffer(o download.Offer) {
	name := o.Name
	if s.node.cfg.Collector.Feeds[name].URL == "" { // else it is this feed, if only from a mirror
		name = s.feedName(o.Name, func(f seeds.Feed) bool { return f.URL == o.URL })
	}
	key := at(feedsKey, name)
	if !s.draft.after.Has(key) {
		s.draft.set(at(key, "role"), wire.C2)
		s.draft.set(at(key, "path"), downloadPath(o.File))
		s.draft.set(at(key, "url"), o.URL)
	}
	if !s.isInteractive() {
		s.tellOffer(o)
	}
	if o.KeyURL == "" {
		return
	}
	keyFile := s.node.cfg.Collector.Feeds[name].KeyFile
	askKey := func(error) {
		s.askSecret(secret{flag: feedKeyFlag, prompt: "Your key, from " + o.KeyURL, key: at(key, "key_file"), current: keyFile, name: o.Name})
	}
	s.askUntilItWorks(askKey, func() error { return s.testKey(name) })
}

func (s *session) askShadowserver() {
	s.fail(s.checkDownloader())
	s.explain("Shadowserver. Its free daily reports list the infected hosts in your network. Ask shadowserver.org for them, and for an API key.")
	name := s.feedName(shadowserver, isShadowserver)
	key := at(feedsKey, name)
	askKey := func(error) {
		pair := s.askShadowserverKey()
		if pair == "" {
			return
		}
		if !s.draft.after.Has(key) {
			s.draft.set(at(key, "role"), wire.Infected)
			s.draft.set(at(key, "source"), shadowserver)
			s.draft.set(at(key, "path"), downloadPath(name))
		}
		s.draft.set(at(key, "key_file"), s.draft.putSecret(shadowserver, strings.Join(strings.Fields(pair), " ")+"\n"))
	}
	s.askUntilItWorks(askKey, func() error { return s.testKey(name) })
}

// askShadowserverKey returns key and secret, or "" if the person skips them.
func (s *session) askShadowserverKey() string {
	if !s.isInteractive() {
		return s.ask(question{flag: shadowserverFlag, isSecret: true, check: checkPair})
	}
	key := strings.TrimSpace(s.ask(question{prompt: "API key (Enter skips)", isSecret: true}))
	if key == "" || key == none {
		return ""
	}
	if checkPair(key) == nil { // both were pasted
		return key
	}
	return key + " " + s.ask(question{prompt: "API secret", isSecret: true, check: checkSecret})
}

func checkPair(text string) error {
	if len(strings.Fields(text)) != 2 {
		return errors.New("want the key and the secret, separated by white space")
	}
	return nil
}

func downloadPath(name string) string {
	return path.Join(defaults.StateVariable, defaults.DownloadsName, name)
}

// testKey fails only if the server refuses a new key. The service may have a proxy that this shell lacks.
func (s *session) testKey(name string) error {
	if !s.draft.touches(at(feedsKey, name), s.draft.config().Collector.Feeds[name].KeyFile) {
		return nil
	}
	err := s.draft.try(func(cfg app.Config) error { return download.Probe(s.cmd.Context(), cfg.Collector.Feeds[name]) })
	switch {
	case errors.Is(err, download.ErrRefused):
		return fmt.Errorf("%s: %w", name, err)
	case err != nil:
		s.say("The key for %s is not tested: %v. flowhound status will show whether the downloads work.", name, err)
	default:
		s.say("The key for %s works.", name)
	}
	return nil
}
