package app

import (
	"os"
	"path/filepath"
	"testing"
)

func TestConsoleURL(t *testing.T) {
	f := func(console, server, listen, webConfig, want string) {
		t.Helper()
		cfg := Config{HTTP: HTTPConfig{Listen: listen}}
		cfg.Report.Console = console
		cfg.Report.Server = server
		if webConfig != "" {
			cfg.HTTP.WebConfig = filepath.Join(t.TempDir(), "web.yml")
			if err := os.WriteFile(cfg.HTTP.WebConfig, []byte(webConfig), 0o600); err != nil {
				t.Fatal(err)
			}
		}
		if got := consoleURL(cfg); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	hostname, _ := os.Hostname()
	f("", "", "127.0.0.1:8470", "", "http://127.0.0.1:8470")
	f("", "", "[::1]:8470", "basic_auth_users: {}", "http://[::1]:8470")
	f("", "", ":8470", "tls_server_config: {cert_file: a, key_file: b}", "https://"+hostname+":8470")
	f("", "report:secret@detector:8470", ":8470", "", "http://detector:8470")
	f("https://noc.isp.example/flowhound/", "detector:8470", ":8470", "", "https://noc.isp.example/flowhound")
}
