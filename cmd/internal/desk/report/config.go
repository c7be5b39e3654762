package report

import (
	"errors"
	"fmt"
	"maps"
	"net"
	"net/url"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// Config is the section of flowhound report.
type Config struct {
	// Outputs maps a name to each destination for events. See docs/manual/report.md#outputs.
	// Default: empty.
	Outputs map[string]output.Config `yaml:"outputs"`
	// Automatic lists the kinds of findings that are sent at once, such as `scan` or `c2`. The others
	// wait in the console's review queue, until a person sends the notice or confirms the case. An empty
	// list sends nothing without a review. Default: [all].
	Automatic []string `yaml:"automatic"`
	// Texts is the absolute path of a file that replaces the English texts for subscribers. See
	// docs/manual/texts.md. Default: empty.
	Texts string `yaml:"texts"`
	// Console is the URL at which your desk opens the console, for the link in each mail. Empty means
	// `server`, or else `http.listen`. Default: empty.
	Console string `yaml:"console"`
	// MaxPerHour is the maximum number of new incidents per hour. The return of a reported finding does
	// not count. Above this limit, notices are held until you run `flowhound report resume`. Default: 100.
	MaxPerHour int `yaml:"max_per_hour"`
	// RemindAfter is the time after which a customer who is still infected is reported again.
	// Default: 24h.
	RemindAfter time.Duration `yaml:"remind_after"`
	// QuietAfter is the least time without new evidence after which a customer is reported as `quiet`.
	// A bot that flows rarely show needs up to 14 times as long. Periods in which no flows arrived do
	// not count. Default: 24h.
	QuietAfter time.Duration `yaml:"quiet_after"`
	// ForgetAfter is how long a quiet customer is remembered. New evidence within this time is
	// reported as `returned`, not as a new infection. Default: 720h (30 days).
	ForgetAfter time.Duration `yaml:"forget_after"`
	// Interval is how often the service polls the infected list. Default: 1m.
	Interval time.Duration `yaml:"interval"`
	// Server is the host:port or URL of a detector's HTTP port. Empty means `http.listen`. Default:
	// empty.
	Server string `yaml:"server"`
	// HTTPConfig is the path of a file with the password and certificates for `server`, in the
	// format of `--http-config`. The login needs the role `read`, or `triage` with a garden. The appliance
	// on the same node needs no such file. Default: empty.
	HTTPConfig string `yaml:"http_config"`
	// Listen is the host:port on which the service serves its own /metrics. The metrics are only
	// counts, and need no login. Empty turns the listener off. Default: 127.0.0.1:8478.
	Listen string `yaml:"listen"`
}

// allKinds in Config.Automatic stands for every kind of finding.
const allKinds = "all"

// DefaultConfig returns the defaults that Config documents.
func DefaultConfig() Config {
	const day = 24 * time.Hour
	return Config{
		Automatic: []string{allKinds}, MaxPerHour: 100, RemindAfter: day, QuietAfter: day, ForgetAfter: 30 * day,
		Interval: time.Minute, Listen: "127.0.0.1:8478",
	}
}

// Validate reports a value that is out of range, and a bad output.
func (c Config) Validate() error {
	if c.MaxPerHour < 1 {
		return fmt.Errorf("max_per_hour %d: want 1 or more", c.MaxPerHour)
	}
	for _, kind := range c.Automatic {
		if kind != allKinds && !slices.Contains(score.Kinds(), kind) {
			return fmt.Errorf("automatic: kind %q: want %s, or one of %s", kind, allKinds, strings.Join(score.Kinds(), ", "))
		}
	}
	if c.Texts != "" && !filepath.IsAbs(c.Texts) {
		return fmt.Errorf("texts %q: want an absolute path", c.Texts)
	}
	if c.Console != "" && !isBaseURL(c.Console) {
		return errors.New("console: want a URL such as https://flowhound.isp.example:8470, without a login or a query")
	}
	times := map[string]time.Duration{"remind_after": c.RemindAfter, "quiet_after": c.QuietAfter, "forget_after": c.ForgetAfter, "interval": c.Interval}
	for _, key := range slices.Sorted(maps.Keys(times)) {
		if times[key] <= 0 {
			return fmt.Errorf("%s %v: want more than 0s", key, times[key])
		}
	}
	if _, _, err := net.SplitHostPort(c.Listen); err != nil && c.Listen != "" {
		return fmt.Errorf("listen %q: want host:port", c.Listen)
	}
	for _, name := range slices.Sorted(maps.Keys(c.Outputs)) {
		if wire.CheckName(name) != nil {
			return fmt.Errorf("outputs: %q: want a name of 1 to %d of a-z, 0-9 and \"-\"", name, wire.MaxName)
		}
		if err := c.Outputs[name].Validate(); err != nil {
			return fmt.Errorf("outputs: %q: %w", name, err)
		}
	}
	return c.checkGarden()
}

func isBaseURL(text string) bool {
	u, err := url.Parse(text)
	if err != nil || strings.ContainsAny(text, "?#@ ") {
		return false
	}
	return u.Hostname() != "" && (u.Scheme == "https" || u.Scheme == "http")
}

func (c Config) rules() notice.Rules {
	r := notice.Rules{RemindAfter: c.RemindAfter, QuietAfter: c.QuietAfter, ForgetAfter: c.ForgetAfter, MaxPerHour: c.MaxPerHour}
	for _, out := range c.Outputs {
		r.Selected = append(r.Selected, out.Kinds...)
		if out.Garden != nil {
			r.Garden = out.GardenRules()
			r.Selected = append(r.Selected, r.Garden.Kinds...) // each needs a notice before it can wall
		}
	}
	if !slices.Contains(c.Automatic, allKinds) {
		r.NeedsReview = func(kind string) bool { return !slices.Contains(c.Automatic, kind) }
	}
	return r
}
