package collector

import (
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/metric"
)

func TestConfig(t *testing.T) {
	cfg := DefaultConfig()
	if err := cfg.Validate(); err != nil {
		t.Fatal(err)
	}
	err := config.Parse("test.yml", []byte(`
name: ams-1
flush: 5s
keys: {ipv6_prefix: 56}
ignore: [192.0.2.53, 2001:db8::/32]
exporters:
  - {name: edge-1, from: [192.0.2.1, 198.51.100.0/24], sampling: {default: 1000, force: true}}
`), &cfg)
	if err != nil {
		t.Fatal(err)
	}
	e := cfg.Exporters[0]
	if cfg.Name != "ams-1" || cfg.Flush != 5*time.Second || cfg.Keys.IPv6Prefix != 56 || cfg.Keys.Realm != "default" ||
		e.From[0].String() != "192.0.2.1/32" || e.Sampling != (exporters.Sampling{Default: 1000, Force: true}) || len(cfg.Ignore) != 2 {
		t.Errorf("got %+v", cfg)
	}
	f := func(want string, change func(*Config)) {
		t.Helper()
		c := DefaultConfig()
		change(&c)
		if err := c.Validate(); err == nil || !strings.HasPrefix(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
	f("name: ", func(c *Config) { c.Name = "Ams" })
	f("flush: ", func(c *Config) { c.Flush = 0 })
	f("slice: ", func(c *Config) { c.Slice = 0 })
	f("contacts: ", func(c *Config) { c.Contacts = 1 })
	f("keys.ipv6_prefix: ", func(c *Config) { c.Keys.IPv6Prefix = 129 })
	f("exporters[0].from: ", func(c *Config) { c.Exporters = []exporters.Config{{Name: "a"}} })
	f("exporters[0].name: ", func(c *Config) { c.Exporters = []exporters.Config{{Name: "unnamed"}} })
	f("exporters[1].from: ", func(c *Config) {
		c.Exporters = []exporters.Config{anExporter("a", "10.0.0.0/8"), anExporter("b", "10.0.0.0/8")}
	})
}

// Sizes follow from the memory: enough of it gives those of a large network, and
// whatever there is, all tables and queues together stay within it. A size that
// the configuration names stays.
func TestSizesFollowMemory(t *testing.T) {
	for _, workers := range []int{1, 2, 8, 64} {
		for memory := uint64(256 << 20); memory <= 1<<36; memory = memory / 2 * 3 {
			c := DefaultConfig()
			c.Workers, c.Memory = workers, memory
			s := c.sized()
			slots := uint64(s.Contacts) * uint64(workers)
			if need := slots*contactBytes + uint64(s.Queue)*queuedBytes; need > memory {
				t.Errorf("%d workers, %d bytes: %d slots and a queue of %d take %d bytes", workers, memory, s.Contacts, s.Queue, need)
			}
			if s.Contacts > mostContacts || s.Queue > mostQueue || s.Validate() != nil {
				t.Errorf("%d workers, %d bytes: %d slots and a queue of %d: %v", workers, memory, s.Contacts, s.Queue, s.Validate())
			}
		}
	}
	c := DefaultConfig()
	if s := c.sized(); s.Contacts != 524288 || s.ContactsIPv6 != 65536 || s.Queue != 4194304 {
		t.Errorf("enough memory: got %d, %d and %d", s.Contacts, s.ContactsIPv6, s.Queue)
	}
	c.Memory, c.Contacts, c.ContactsIPv6, c.Queue = 1, 4096, 512, 7
	if s := c.sized(); s.Contacts != 4096 || s.ContactsIPv6 != 512 || s.Queue != 7 {
		t.Errorf("configured: got %d, %d and %d", s.Contacts, s.ContactsIPv6, s.Queue)
	}
}

// Every setting is documented, with its default where it has one.
func TestSettingsAreDocumented(t *testing.T) {
	cfg := DefaultConfig()
	fields := config.Fields(&cfg)
	if err := config.Describe(fields, "github.com/flowhound/flowhound", ".."); err != nil {
		t.Fatal(err)
	}
	for _, bad := range config.Check(&cfg, fields) {
		t.Error(bad)
	}
	for _, f := range fields {
		element := strings.HasPrefix(f.Path, "exporters[].") && !strings.Contains(f.Path, "sampling.")
		if !f.Section && !element && !strings.Contains(f.Doc, "Default: ") {
			t.Errorf("%s: no default in %q", f.Path, f.Doc)
		}
	}
}

func TestMetricsFollowTheRules(t *testing.T) {
	r := newRig(t, setup{})
	metrics, err := metric.Describe(r.registry)
	if err != nil {
		t.Fatal(err)
	}
	if len(metrics) < 20 {
		t.Errorf("%d metrics, want at least 20", len(metrics))
	}
	for _, bad := range metric.Check(metrics) {
		t.Error(bad)
	}
}
