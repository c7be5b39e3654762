package seeds

import (
	"cmp"
	"errors"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/collector/seeds/feed"
	"github.com/flowhound/flowhound/federation/wire"
)

// Feed is the file of a threat feed, and what its hosts are listed as.
type Feed struct {
	// Path is the file that holds the feed, and is required. The file can contain addresses,
	// prefixes, URLs or Suricata rules. It can also be an export from IntelMQ, MISP, STIX 2,
	// Shadowserver, abuse.ch, Maltrail, CrowdSec, RouterOS, DShield or Cowrie. With the role `infected`, it
	// can be a folder in which abuse reports arrive. Default: empty.
	Path string `yaml:"path"`
	// Role is `c2`, `infected` or `shared`, and is required. With `c2`, FlowHound flags the customers
	// that connect to a host in the feed. With `infected`, it flags only the hosts in the feed. With
	// `shared`, the hosts are servers of many sites, such as a CDN, and other feeds cannot flag anybody
	// for them. Default: empty.
	Role wire.Role `yaml:"role"`
	// URL is the address from which the file is downloaded, by `services: [feeds]` or by
	// `flowhound feeds update`. With a `source`, it replaces the base URL of the API. Default: empty.
	URL string `yaml:"url"`
	// KeyFile is a file with your API key for the feed. The key replaces `{key}` in `url`. For
	// Shadowserver, the file has the key and then its secret. Default: empty.
	KeyFile string `yaml:"key_file"`
	// Timezone is the zone of the times in abuse reports that state none, such as `Europe/Amsterdam` or
	// `+02:00`. It needs the role `infected`. Shadowserver's times are always UTC. Empty means UTC. Default: empty.
	Timezone string `yaml:"timezone"`
	// Source is `shadowserver` to download Shadowserver's daily reports into the folder at `path`. It
	// needs the role `infected` and a `key_file`. Default: empty.
	Source string `yaml:"source"`
}

// KeyMark stands in a URL for a secret, which the configuration must not hold: others read it.
const KeyMark = "{key}"

// validateURL reports a URL that cannot be downloaded. The error does not quote it.
func (f Feed) validateURL() error {
	u, err := url.Parse(strings.ReplaceAll(f.URL, KeyMark, "key"))
	if f.URL != "" && (err != nil || u.Host == "" || u.Scheme != "https" && u.Scheme != "http") {
		return errors.New("url: want https://HOST/PATH or http://HOST/PATH")
	}
	return nil
}

// zone returns nil if the feed has no timezone, or one that is not known.
func (f Feed) zone() *time.Location {
	if f.Timezone == "Local" {
		return time.Local
	}
	return abuse.ZoneNamed(f.Timezone)
}

// Feeds are threat feeds by their names.
type Feeds map[string]Feed

// Validate reports a feed without a proper name, a path or a role, and a bad URL.
func (f Feeds) Validate() error {
	for _, name := range slices.Sorted(maps.Keys(f)) {
		switch x := f[name]; {
		case wire.CheckName(name) != nil:
			return fmt.Errorf("%q: want a name of 1 to %d characters of a-z, 0-9 and \"-\"", name, wire.MaxName)
		case x.Path == "":
			return fmt.Errorf("%q: want a path", name)
		case x.Role != wire.C2 && x.Role != wire.Infected && x.Role != wire.Shared:
			return fmt.Errorf("%q: role %q, want %s, %s or %s", name, x.Role, wire.C2, wire.Infected, wire.Shared)
		case x.Timezone != "" && x.Role != wire.Infected:
			return fmt.Errorf("%q: timezone: only abuse reports have one, and need the role %s", name, wire.Infected)
		case x.Timezone != "" && x.zone() == nil:
			return fmt.Errorf("%q: timezone %q: not a zone that this machine knows: want a name such as Europe/Berlin, or an offset such as +05:30", name, x.Timezone)
		}
		if err := cmp.Or(f[name].validateSource(), f[name].validateURL()); err != nil {
			return fmt.Errorf("%q: %w", name, err)
		}
	}
	return nil
}

// Paths are feeds without a role: the path of each file by the feed's name.
type Paths map[string]string

// Validate reports a name that cannot be one, or that one of the other feeds has.
func (p Paths) Validate(others Feeds) error {
	for _, name := range slices.Sorted(maps.Keys(p)) {
		if wire.CheckName(name) != nil || p[name] == "" {
			return fmt.Errorf("%q: want a file, and a name of 1 to %d characters of a-z, 0-9 and \"-\"", name, wire.MaxName)
		}
		if _, both := others[name]; both {
			return fmt.Errorf("%q: the name is also used in feeds", name)
		}
	}
	return nil
}

// With returns all feeds of p and of others.
func (p Paths) With(others Feeds) Feeds {
	all := Feeds{}
	for name, path := range p {
		all[name] = Feed{Path: path}
	}
	maps.Copy(all, others)
	return all
}

// Content returns what the file states now. It refuses an error page if the feed has a URL.
func (f Feed) Content(now time.Time) (feed.Feed, error) {
	read := feed.ReadFile
	switch f.Role {
	case "":
		read = feed.ReadHosts
	case wire.Shared:
		read = feed.ReadNetworks
	case wire.Infected:
		read = f.readAccused
	}
	content, err := read(f.Path, now)
	if isDownload := f.URL != ""; isDownload && content.ErrorPage != nil {
		return feed.Feed{}, content.ErrorPage
	}
	return content, err
}
