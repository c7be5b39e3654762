package app

import (
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"net/url"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/detector"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/federation/log"
)

// DefaultHTTPAddress is where the appliance serves HTTP unless told otherwise.
const DefaultHTTPAddress = defaults.HTTPAddress

// templateFileName is the template file's name within the state directory.
const templateFileName = "templates"

// subscribersFileName is that of the table of subscribers in the state directory.
const subscribersFileName = "subscribers"

// Quiet is a log level above error: an appliance inside another program.
const Quiet = slog.LevelError + 4

// Config is the whole appliance's configuration: the root of the YAML file.
type Config struct {
	// StateDir is the directory for persistent state: keys, contact log, snapshots and events. If
	// it is empty, FlowHound uses $STATE_DIRECTORY (set by systemd) or else
	// $XDG_STATE_HOME/flowhound. Without either, it uses /var/lib/flowhound for root and
	// ~/.local/state/flowhound for other users. Any other path in this file may start with
	// `$STATE_DIR/`, which stands for this directory. Default: empty.
	StateDir string `yaml:"state_dir" env:"FLOWHOUND_STATE_DIR"`
	// Services lists what the appliance does in its own process: `report` sends the notices, and
	// `feeds` downloads the feeds. `flowhound setup` lists both. What is not listed is left to
	// `flowhound report` and `flowhound feeds update`. Default: empty.
	Services []string `yaml:"services"`
	// Slice is the analysis interval: the detector analyses the traffic at the end of each slice.
	// You cannot change it for an existing state directory. Default: 5m.
	Slice time.Duration `yaml:"slice"`
	// Window is how far back the detector looks. It must be a whole number of slices. Default:
	// 24h.
	Window time.Duration `yaml:"window"`
	// ASNDatabase is the path of a MaxMind DB file of autonomous systems, such as GeoLite2-ASN.mmdb or
	// the ASN database of DB-IP or IPinfo. With it, the revealed address of an outside host comes with
	// its AS number and owner. An updated file applies immediately. Default: empty.
	ASNDatabase string `yaml:"asn_database"`
	// HTTP configures the server for the metrics, the API and the console.
	HTTP HTTPConfig `yaml:"http"`
	// Logging configures the program log.
	Logging LoggingConfig `yaml:"logging"`
	// Profiling configures continuous profiling with Pyroscope.
	Profiling ProfilingConfig `yaml:"profiling"`
	// Collector receives and decodes flow exports, and replaces IP addresses with pseudonyms.
	Collector collector.Config `yaml:"collector"`
	// Detector keeps the host graph and analyses it.
	Detector detector.Config `yaml:"detector"`
	// Log configures the contact log, the durable queue between collectors and detectors.
	Log LogConfig `yaml:"log"`
	// Report configures the notices about infected customers for a ticket system or SIEM. The
	// appliance sends them if `services` lists `report`, and otherwise `flowhound report` does.
	Report report.Config `yaml:"report"`

	// Warnings say what of the file is out of date.
	Warnings []string `yaml:"-"`
	// File is the absolute path from which [LoadConfig] read it, "" for none.
	File string `yaml:"-"`

	stateDirFlag string // overrides StateDir once the file is validated
}

// HTTPConfig is the HTTP port.
type HTTPConfig struct {
	// Listen is the host:port of the HTTP server. On an address other than loopback, the console
	// and the API need `web_config`. Without it, only /metrics, /healthz and /readyz are served.
	// Anyone with access to the API can read all pseudonyms. Unless you set `roles`, they can also
	// set verdicts and upload lists of infected hosts. Default: 127.0.0.1:8470.
	Listen string `yaml:"listen" env:"FLOWHOUND_HTTP_LISTEN"`
	// WebConfig is the path of a file that configures TLS, client certificates and passwords, in
	// the Prometheus web configuration format. Changes to the file apply immediately. If it has no
	// passwords, those of `flowhound login` apply. Set it to "none" to turn authentication off when
	// a proxy or firewall controls access. Default: empty.
	WebConfig string `yaml:"web_config"`
	// Hosts lists additional host names that clients may use for this server, such as the name of
	// a reverse proxy. Without authentication, the server answers only requests for localhost, an
	// IP address or one of these names. This prevents DNS rebinding attacks. Default: empty.
	Hosts []string `yaml:"hosts"`
	// Roles assigns permissions to the logins. If `read`, `triage` and `admin` are
	// empty, every login has the role `admin`. Otherwise, a login without a role can access only
	// /healthz and /readyz. A role from `flowhound login add --role` overrides these lists.
	Roles RolesConfig `yaml:"roles"`
}

// LoggingConfig is the program's own log.
type LoggingConfig struct {
	// Level is debug, info, warn or error. Default: info.
	Level slog.Level `yaml:"level" env:"FLOWHOUND_LOG_LEVEL"`
	// Format is text or json. Default: text.
	Format string `yaml:"format"`
}

// LogConfig is the part of the log's settings that an operator chooses.
type LogConfig struct {
	// URL lists the NATS servers that hold the contact log, separated by commas. They can be other
	// FlowHound nodes or your own NATS servers. A remote collector buffers contacts on its own disk
	// (the spool) while the servers are unreachable. If `url` is empty, a node uses the address in
	// its invitation, or else its own embedded server. Default: empty.
	URL string `yaml:"url" env:"FLOWHOUND_LOG_URL"`
	// Listen is the host:port on which the embedded NATS server accepts TLS connections from other
	// nodes. Each of these nodes needs an invitation from `flowhound invite`. Empty turns the
	// listener off. Default: empty.
	Listen string `yaml:"listen"`
	// MaxBytes is the maximum disk space for the contact log, in bytes, at least 1 GiB. The oldest
	// messages are deleted first. On a remote collector, it limits the size of the spool. A larger
	// spool covers a longer outage. Checkpoints may take the same space again, and at least 16 GiB.
	// Default: 21474836480 (20 GiB).
	MaxBytes int64 `yaml:"max_bytes"`
	// Sync calls fsync after every write to the contact log, so that acknowledged data survives a
	// power loss. If you run your own NATS server, set `sync_interval: always` on that server
	// instead. FlowHound reminds you at startup, unless `sync` is false. Default: true.
	Sync bool `yaml:"sync"`
	// Replicas is the number of copies of the contact log on your own NATS cluster, 1 to 5. More
	// than 1 needs `url`. To replicate the log across three FlowHound nodes, use `cluster` instead.
	// Default: 1.
	Replicas int `yaml:"replicas"`
	// Cluster lists the three nodes that replicate the contact log for high availability. Each
	// entry is the host:port on which a node accepts connections from the other two. Use the same
	// list on all three. A node's own entry must have the same host as its `listen` address. List
	// the node with the existing log first. Leave the list empty for a single node. Default: empty.
	Cluster []string `yaml:"cluster"`
}

// DefaultConfig returns the defaults that Config documents.
func DefaultConfig() Config {
	defaults := log.DefaultConfig()
	c := Config{
		HTTP:      HTTPConfig{Listen: DefaultHTTPAddress},
		Logging:   LoggingConfig{Level: slog.LevelInfo, Format: "text"},
		Collector: collector.DefaultConfig(),
		Detector:  detector.DefaultConfig(),
		Log:       LogConfig{MaxBytes: defaults.MaxBytes, Sync: defaults.SyncAlways, Replicas: defaults.Replicas},
		Report:    report.DefaultConfig(),
	}
	c.Slice, c.Window = c.Detector.Slice, c.Detector.Window
	return c
}

// settle finds the paths that were left empty and passes the settings on that
// several components share.
func (c *Config) settle() {
	if c.StateDir == "" {
		c.StateDir = DefaultStateDir()
	}
	if c.Collector.Keys.File == "" {
		c.Collector.Keys.File = KeyFileIn(c.StateDir)
	}
	c.Collector.Slice, c.Collector.Window = c.Slice, c.Window
	c.Detector.Slice, c.Detector.Window = c.Slice, c.Window
	c.shareMemory()
	if c.Collector.Templates.File == "" {
		c.Collector.Templates.File = filepath.Join(c.StateDir, templateFileName)
	}
	if c.Collector.Subscribers.File == "" {
		c.Collector.Subscribers.File = filepath.Join(c.StateDir, subscribersFileName)
	}
}

// Validate reports what no component could report alone.
func (c Config) Validate() error {
	c.settle()
	if c.StateDir == "" {
		return errors.New("state_dir: empty, and neither $STATE_DIRECTORY nor a home directory is known")
	}
	if err := c.checkServices(); err != nil {
		return err
	}
	if err := c.HTTP.check(); err != nil {
		return err
	}
	for _, u := range strings.Split(c.Log.URL, ",") {
		if parsed, err := url.Parse(strings.TrimSpace(u)); c.Log.URL != "" && (err != nil || parsed.Host == "" || parsed.Scheme == "") {
			return errors.New("log.url: want nats://host:4222 or tls://host:4222, separated by commas") // it may hold a password
		}
	}
	if c.Logging.Format != "text" && c.Logging.Format != "json" {
		return fmt.Errorf("logging.format %q: want text or json", c.Logging.Format)
	}
	if err := c.Profiling.Validate(); err != nil {
		return err
	}
	if err := c.Detector.Validate(); err != nil {
		return err
	}
	if err := c.Collector.Validate(); err != nil {
		return err
	}
	for _, kind := range slices.Sorted(maps.Keys(c.Collector.Harmless.Exempt)) {
		if err := all.CheckExemption(kind); err != nil {
			return fmt.Errorf("collector.harmless.exempt: %w", err)
		}
	}
	if err := c.log().Validate(); err != nil {
		return err
	}
	return nil
}

// log returns the log's configuration. Contacts are kept for the window and
// until the snapshot after next, so that a graph can be rebuilt from the log.
func (c Config) log() log.Config {
	f := log.Config{
		Dir: c.StateDir, URL: c.Log.URL, Listen: c.Log.Listen, MaxBytes: c.Log.MaxBytes,
		SyncAlways: c.Log.Sync, Replicas: c.Log.Replicas, Cluster: c.Log.Cluster,
	}
	snapshots := time.Duration(c.Detector.SnapshotSlices+1) * c.Slice // between two, with the one in hand
	f.MaxAge = max(c.Window+2*snapshots, time.Hour)
	return f
}

// spool returns the configuration of a collector's own log, from which a
// forwarder moves everything into the one that log describes. What is older
// than the window no longer counts anywhere, so that it need not wait longer.
func (c Config) spool() log.Config {
	f := c.log()
	f.URL, f.Replicas, f.Cluster = "", 1, nil
	f.MaxAge = max(c.Window, time.Hour)
	return f
}

func validPort(port string) bool {
	_, err := strconv.ParseUint(port, 10, 16)
	return err == nil
}

// DefaultStateDir returns the state directory that this process would use, "" if none is known.
func DefaultStateDir() string { return defaults.StateDir() }

// KeyFileIn returns the key file of a state directory, unless the configuration
// names another.
func KeyFileIn(stateDir string) string { return defaults.KeyFileIn(stateDir) }

// DefaultKeyFile returns the key file that commands use unless they are given another.
func DefaultKeyFile() string { return defaults.KeyFile() }
