package radius

import (
	"log/slog"
	"strings"
	"testing"
)

func TestListenNamesTheWrongSetting(t *testing.T) {
	taken := serve(t, testConfig(t), nil).Addr().String()
	for name, c := range map[string]struct {
		change     func(*Config)
		key, cause string
	}{
		"a port alone":       {func(c *Config) { c.Listen = "1813" }, "listen", "want host:port or :port"},
		"a port in use":      {func(c *Config) { c.Listen = taken }, "listen", "address already in use"},
		"no sender":          {func(c *Config) { c.From = nil }, "from", "empty"},
		"an unknown name":    {func(c *Config) { c.Name = "Username" }, "name", "want User-Name"},
		"no secret file":     {func(c *Config) { c.SecretFile = "" }, "secret_file", "empty"},
		"a missing file":     {func(c *Config) { c.SecretFile += ".missing" }, "secret_file", "no such file"},
		"an empty file":      {func(c *Config) { writeFile(t, c.SecretFile, "\n") }, "secret_file", "on one line"},
		"a file with others": {func(c *Config) { writeFile(t, c.SecretFile, secret+"\nmore\n") }, "secret_file", "on one line"},
	} {
		t.Run(name, func(t *testing.T) {
			config := testConfig(t)
			c.change(&config)
			s, err := Listen(config, slog.New(slog.DiscardHandler))
			if err == nil {
				_ = s.Close()
				t.Fatal("got no error")
			}
			if got := err.Error(); !strings.HasPrefix(got, c.key+": ") || !strings.Contains(got, c.cause) || strings.Contains(got, secret) {
				t.Errorf("got %q, want the key %s and %q, without the secret", got, c.key, c.cause)
			}
		})
	}
}

func TestSecretAsEditorsSaveIt(t *testing.T) {
	c := testConfig(t)
	for _, content := range []string{secret, secret + "\n\n", "\ufeff" + secret + "\r\n"} {
		writeFile(t, c.SecretFile, content)
		if got, err := c.Secret(); err != nil || string(got) != secret {
			t.Errorf("%q: got %q (%v), want %q", content, got, err, secret)
		}
	}
}
