package app

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/download"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/kea"
)

// fileUse is a key of the configuration that names files.
type fileUse struct {
	key    string
	reads  []string     // paths, of which some may be empty
	writes string       // a path, or empty
	topic  string       // of flowhound setup, if that makes the files
	open   func() error // as the appliance does; nil if the appliance does without them
}

// try returns what is wrong with the files, also for a unit unless that is nil.
func (u fileUse) try(unit *sandbox) error {
	if unit != nil {
		if err := unit.admit(u); err != nil {
			return u.blame(err)
		}
		if slices.ContainsFunc(u.paths(), unit.seesOther) {
			return nil
		}
	}
	if u.open == nil {
		return nil
	}
	err := u.open()
	if err == nil || isOfHiddenCredential(err) {
		return nil
	}
	if errors.Is(err, fs.ErrNotExist) && u.topic != "" && u.writes == "" {
		err = fmt.Errorf("%w: run flowhound setup %s", err, u.topic)
	}
	return u.blame(err)
}

func (u fileUse) paths() []string {
	all := append([]string{u.writes}, u.reads...)
	return slices.DeleteFunc(all, func(path string) bool { return path == "" })
}

// blame starts an error with the whole key, in place of the end of it that a reader has put there.
func (u fileUse) blame(err error) error {
	text := strings.ReplaceAll(err.Error(), "\n", "; ")
	first, rest, _ := strings.Cut(text, " ")
	if strings.HasSuffix("."+u.key, "."+strings.TrimSuffix(first, ":")) {
		text = rest
	}
	return fmt.Errorf("%s: %s", u.key, text)
}

// isOfHiddenCredential reports whether an error is about a credential of a unit to which this
// process does not belong. The errors of exporter-toolkit are only text.
func isOfHiddenCredential(err error) bool {
	_, inside, isCredential := strings.Cut(err.Error(), credentialsDir)
	if !isCredential {
		return false
	}
	unit, _, _ := strings.Cut(inside, "/")
	return os.Getenv("CREDENTIALS_DIRECTORY") != credentialsDir+unit
}

// fileUses lists the files that the appliance and its services need.
func (c Config) fileUses() []fileUse {
	sessions, kafka := c.Collector.Sessions, c.Collector.Kafka
	uses := []fileUse{
		{key: "state_dir", writes: c.StateDir},
		{key: "asn_database", reads: []string{c.ASNDatabase}},
		{key: "collector.keys.file", reads: []string{c.Collector.Keys.File}, open: c.checkKeys},
		c.webUse(),
	}
	if len(sessions.Listen) > 0 {
		files := []string{sessions.TLS.Certificate, sessions.TLS.Key, sessions.TLS.ClientCA}
		uses = append(uses, fileUse{key: "collector.sessions.tls", reads: files, open: sessions.TLS.Check})
	}
	if len(kafka.Brokers) > 0 {
		files := []string{kafka.TLS.CA, kafka.TLS.Certificate, kafka.TLS.Key, kafka.SASL.PasswordFile}
		uses = append(uses, fileUse{key: "collector.kafka", reads: files, open: kafka.CheckFiles})
	}
	return slices.Concat(uses, c.subscriberUses(), c.feedUses(), c.senderUses())
}

func (c Config) webUse() fileUse {
	file := c.HTTP.webConfigFile()
	content, err := c.HTTP.readWebConfig(c.StateDir)
	use := fileUse{key: "http.web_config", topic: "console", open: func() error { return err }}
	if file == "" {
		use.key = "http.roles"
	}
	tls := &content.TLSConfig
	tls.SetDirectory(filepath.Dir(file))
	use.reads = []string{file, tls.TLSCertPath, tls.TLSKeyPath, tls.ClientCAs}
	return use
}

func (c Config) subscriberUses() []fileUse {
	const section = "collector.subscribers."
	s := c.Collector.Subscribers
	lines, radius := collector.Subscribers{Lines: s.Lines}, collector.Subscribers{RADIUS: s.RADIUS}
	uses := []fileUse{
		{key: section + "lines", reads: []string{s.Lines}, open: lines.CheckFiles},
		{key: section + "kea.files", reads: s.Kea.Files, open: func() error { return readLeases(s.Kea) }},
	}
	if s.RADIUS.Listen != "" {
		uses = append(uses, fileUse{key: section + "radius.secret_file", reads: []string{s.RADIUS.SecretFile}, topic: "accounting", open: radius.CheckFiles})
	}
	return uses
}

func readLeases(cfg kea.Config) error {
	leases := kea.NewFollower(cfg)
	defer leases.Close()
	return leases.Poll(time.Now(), func(subscribers.Update) {})
}

func (c Config) feedUses() (uses []fileUse) {
	feeds := c.Collector.Seeds.With(c.Collector.Feeds)
	for _, name := range slices.Sorted(maps.Keys(feeds)) {
		feed, key := feeds[name], "collector.feeds."+name
		if _, isFeed := c.Collector.Feeds[name]; !isFeed {
			key = "collector.seeds." + name
		}
		if isYetToCome := feed.IsDownloaded() && isMissing(feed.Path); !isYetToCome {
			uses = append(uses, fileUse{key: key, reads: []string{feed.Path}, open: func() error { return c.readFeed(name, feed) }})
		}
		if feed.IsDownloaded() && c.Runs(FeedsService) {
			uses = append(uses, fileUse{key: key + ".path", writes: feed.Path}, fileUse{
				key:   key + ".key_file",
				reads: []string{feed.KeyFile},
				topic: cmp.Or(feed.Source, "feed"),
				open:  func() error { return download.CheckKeyFile(feed) },
			})
		}
	}
	return uses
}

func (c Config) readFeed(name string, feed seeds.Feed) error {
	alone := c.Collector
	alone.Seeds, alone.Feeds = nil, seeds.Feeds{name: feed}
	return alone.LoadFeeds(time.Now(), seeds.Loaded{}, func(error) {}).Err
}

func (c Config) senderUses() []fileUse {
	if !c.Runs(ReportService) {
		return nil
	}
	readTexts := func() error {
		_, err := c.Report.LoadTexts()
		return err
	}
	uses := []fileUse{{key: "report.texts", reads: []string{c.Report.Texts}, open: readTexts}}
	for _, name := range slices.Sorted(maps.Keys(c.Report.Outputs)) {
		out := c.Report.Outputs[name]
		uses = append(uses, fileUse{
			key:    "report.outputs." + name,
			reads:  []string{out.SecretFile, out.HTTPConfig, out.PasswordFile, out.CAFile},
			writes: cmp.Or(out.File, out.Directory),
			topic:  "desk",
			open:   func() error { return c.openOutput(out) },
		})
	}
	return uses
}

// openOutput reads the secrets of an output, and looks for its folder. It connects to no server.
func (c Config) openOutput(out output.Config) error {
	if _, err := output.New(out); err != nil {
		return err
	}
	folder := out.Directory
	if out.File != "" && isMissing(out.File) {
		folder = filepath.Dir(out.File)
	}
	isMadeAtStart := folder == absolute(c.StateDir) || slices.Contains(unitFolders, folder)
	if folder == "" || isMadeAtStart {
		return nil
	}
	return checkWritable(folder)
}
