package main

import (
	"encoding/json"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/peer"
)

// warningsOfCheck returns standard error of flowhound check, which must succeed and print JSON.
func warningsOfCheck(t *testing.T, config string) string {
	t.Helper()
	var stdout, stderr strings.Builder
	status := cli.Run(t.Context(), newRoot(), []string{"check", "--output", "json", config}, nil, &stdout, &stderr)
	if status != 0 || !json.Valid([]byte(stdout.String())) {
		t.Fatalf("check: got status %d and %q, %q", status, &stdout, &stderr)
	}
	return stderr.String()
}

// putFiles writes files below dir.
func putFiles(t *testing.T, dir string, files map[string]string) {
	t.Helper()
	for name, content := range files {
		path := filepath.Join(dir, name)
		if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
}

// mistake is a configuration with its state directory, which has keys and the files "secret" and "empty".
type mistake struct {
	name  string
	yaml  string // follows the tests' settings, within the section collector
	http  string // further keys of the section http
	files map[string]string
	key   string // with which the warning starts
	cause string
}

func (m mistake) write(t *testing.T) (config string) {
	dir := t.TempDir()
	if _, err := pseudonym.CreateKeyFile(filepath.Join(dir, "keys"), "default", 64); err != nil {
		t.Fatal(err)
	}
	putFiles(t, dir, map[string]string{"secret": "two words\n", "empty": ""})
	putFiles(t, dir, m.files)
	config, _, _ = writeConfig(t, dir)
	text := strings.Replace(textOf(config), "http: {", "http: {"+m.http, 1) + m.yaml
	putFiles(t, "", map[string]string{config: strings.ReplaceAll(text, "@", "$STATE_DIR/")})
	return config
}

func (m mistake) wantWarning(t *testing.T, config string) {
	t.Helper()
	said := warningsOfCheck(t, config)
	if !strings.Contains(said, " "+m.key) || !strings.Contains(said, m.cause) || strings.Count(said, "warning:") != 1 {
		t.Errorf("got %q, want one warning with %q and %q", said, m.key, m.cause)
	}
	if _, said := invoke(t, "check", config); strings.Contains(said, "configuration is valid") || strings.Contains(said, "two words") {
		t.Errorf("got %q, want neither the all-clear nor a secret", said)
	}
}

func TestCheckWarnsOfWhatRunRefuses(t *testing.T) {
	t.Parallel()
	peer.Slow(t, "twenty processes")
	tcp, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	defer tcp.Close()
	udp, err := net.ListenPacket("udp", ":0")
	if err != nil {
		t.Fatal(err)
	}
	defer udp.Close()
	_, udpPort, _ := net.SplitHostPort(udp.LocalAddr().String())
	radius := func(listen, secret string) string {
		return "  subscribers: {radius: {listen: '" + listen + "', from: [127.0.0.1], secret_file: @" + secret + "}}"
	}
	const free, secretKey, radiusKey = "127.0.0.1:0", "collector.subscribers.radius.secret_file", "collector.subscribers.radius.listen"
	taken, twice := tcp.Addr().String(), peer.FreeTCP(t)
	for _, m := range []mistake{
		{name: "missing secret", yaml: radius(free, "gone"), key: secretKey, cause: "gone: no such file"},
		{name: "empty secret", yaml: radius(free, "empty"), key: secretKey, cause: "empty: want the shared secret"},
		{name: "missing lines", yaml: "  subscribers: {lines: @gone}", key: "collector.subscribers.lines", cause: "gone: no such file"},
		{name: "bad certificate", yaml: "  sessions: {listen: ['" + free + "'], tls: {certificate: @empty, key: @secret}}", key: "collector.sessions.tls", cause: "PEM"},
		{name: "bad CA of Kafka", yaml: "  kafka: {brokers: ['" + taken + "'], tls: {ca: @empty}}", key: "collector.kafka", cause: "empty: no certificate"},
		{name: "missing password of Kafka", yaml: "  kafka: {brokers: ['" + taken + "'], sasl: {mechanism: plain, user: u, password_file: @gone}}", key: "collector.kafka", cause: "gone: no such file"},
		{name: "missing web file", http: "web_config: @gone, ", key: "http.web_config", cause: "gone: no such file"},
		{name: "missing web certificate", http: "web_config: @web, ", files: map[string]string{"web": "tls_server_config: {cert_file: gone, key_file: secret}"}, key: "http.web_config", cause: "gone: no such file"},
		{name: "roles without logins", http: "roles: {read: [anna]}, ", key: "http.roles", cause: "need authentication"},
		{name: "unfinished restore", files: map[string]string{"restoring/keys": ""}, key: "state_dir", cause: "has not finished"},
		{name: "other slice", files: map[string]string{"layout.json": `{"version":1,"slice_ms":2000}`}, key: "slice", cause: "2"},
		{name: "other realm", yaml: "  keys: {realm: other}", key: "collector.keys", cause: `"other"`},
		{name: "unknown generation", yaml: "  keys: {generation: 7}", key: "collector.keys.file", cause: "generation 7"},
		{name: "damaged keys", files: map[string]string{"keys": "x"}, key: "collector.keys.file", cause: "key file"},
		{name: "damaged identity", files: map[string]string{"identity.pem": "x"}, key: "state_dir", cause: "identity.pem"},
		{name: "UDP port in use", yaml: radius("127.0.0.1:"+udpPort, "secret"), key: radiusKey, cause: "already in use"},
		{name: "TCP port in use", yaml: "  sessions: {listen: ['" + taken + "']}", key: "collector.sessions.listen", cause: "already in use"},
		{name: "port used twice", yaml: "  sessions: {listen: ['" + twice + "']}\ndetector: {name: a, listen: '" + twice + "'}", key: "detector.listen", cause: "already in use"},
		{name: "foreign address", yaml: radius("203.0.113.77:0", "secret"), key: radiusKey, cause: "203.0.113.77"},
	} {
		t.Run(m.name, func(t *testing.T) {
			config := m.write(t)
			m.wantWarning(t, config)
			refused(t, "run", config, m.cause)
		})
	}
	t.Run("state directory below a file", func(t *testing.T) {
		config, _, _ := writeConfig(t, filepath.Join(mistake{}.write(t), "state"))
		mistake{key: "state_dir", cause: "not a directory"}.wantWarning(t, config)
		refused(t, "run", config, "not a directory")
	})
}

// The appliance starts with these mistakes, but a part of it does no work.
func TestCheckWarnsOfIdleParts(t *testing.T) {
	t.Parallel()
	const outputs = "report:\n  listen: ''\n  outputs:\n    desk: "
	const sender = "  customers: [10.0.0.0/8]\nservices: [report]\n" + outputs
	const file = "{format: flowhound, file: @tickets}\n"
	const wall = outputs + file + "    wall:\n      format: flowhound\n      file: @walled\n      garden:"
	for _, m := range []mistake{
		{name: "missing leases", yaml: "  subscribers: {kea: {files: [@gone]}}", key: "collector.subscribers.kea.files", cause: "gone: no such file"},
		{name: "missing feed", yaml: "  feeds: {c2: {role: c2, path: @gone}}", key: "collector.feeds.c2", cause: "gone: no such file"},
		{name: "bad key of a feed", yaml: "  feeds: {c2: {role: c2, path: @gone, url: 'https://feed.example/{key}', key_file: @secret}}\nservices: [feeds]", key: "collector.feeds.c2.key_file", cause: "secret: want"},
		{name: "empty key of Shadowserver", yaml: "  feeds: {s: {role: infected, source: shadowserver, path: @gone, key_file: @empty}}\nservices: [feeds]", key: "collector.feeds.s.key_file", cause: "empty: want"},
		{name: "bad secret of a webhook", yaml: sender + "{format: flowhound, url: 'https://desk.example', secret_file: @secret}", key: "report.outputs.desk", cause: "secret: want whsec_"},
		{name: "missing folder", yaml: sender + "{format: flowhound, file: @gone/tickets}", key: "report.outputs.desk", cause: "gone: no such file"},
		{name: "damaged tickets", yaml: sender + file, files: map[string]string{"report/state.json": "x"}, key: "state_dir", cause: "state.json"},
		{name: "no customers", yaml: "services: [report]\n" + outputs + file, key: "collector.customers", cause: "no notice"},
		{name: "bare garden", yaml: wall + "\n", key: "report.outputs.wall.garden", cause: "ignored"},
		{name: "garden without subscribers", yaml: wall + " {warning: 1h}", key: "report.outputs.wall.garden", cause: "no source"},
	} {
		t.Run(m.name, func(t *testing.T) { m.wantWarning(t, m.write(t)) })
	}
}

func TestCheckRaisesNoFalseAlarm(t *testing.T) {
	t.Parallel()
	for name, yaml := range map[string]string{
		"feed to download": "  feeds: {c2: {role: c2, path: @downloads/c2, url: 'https://feed.example/c2'}}\nservices: [feeds]",
		"credential":       "  subscribers: {radius: {listen: '127.0.0.1:0', from: [127.0.0.1], secret_file: /run/credentials/none.service/radius}}",
		"separate sender":  "report: {outputs: {desk: {format: flowhound, url: 'https://desk.example', secret_file: @gone}}}",
	} {
		if said := warningsOfCheck(t, mistake{yaml: yaml}.write(t)); said != "" {
			t.Errorf("%s: got %q", name, said)
		}
	}
	dir := filepath.Join(t.TempDir(), "new", "state")
	config, _, _ := writeConfig(t, dir)
	said := warningsOfCheck(t, config)
	if _, err := os.Stat(filepath.Dir(dir)); said != "" || err == nil {
		t.Errorf("before the first start: got %q and %v, want no warning and no directory", said, err)
	}

	a := startAppliance(t, dir)
	config = a.cmd.Args[len(a.cmd.Args)-1]
	if said := warningsOfCheck(t, config); said != "" {
		t.Errorf("while the appliance runs: got %q", said)
	}
	putFiles(t, "", map[string]string{config: strings.Replace(textOf(config), dir, t.TempDir(), 1)})
	if said := warningsOfCheck(t, config); strings.Count(said, "already in use") != 2 {
		t.Errorf("another node with the same ports: got %q, want both in use", said)
	}
}

// Rows that cannot be used keep no appliance from starting, so both checks only warn of them.
func TestCheckListsSkippedRows(t *testing.T) {
	dir := t.TempDir()
	config, table := filepath.Join(dir, "flowhound.yaml"), filepath.Join(dir, "lines.csv")
	for path, content := range map[string]string{
		config: fmt.Sprintf("state_dir: %q\ncollector: {subscribers: {lines: %q}}\n", dir, table),
		table:  "name,ip,contract end\nbakery,198.51.100.8,\ndoe,198.51.100.20,2020-06-30\n",
	} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	for _, args := range [][]string{{"check", config}, {"check", "--reload", config}} {
		if status, said := invoke(t, args...); status != 0 || !strings.Contains(said, "column 3 has dates that have passed") {
			t.Errorf("%s: got %d %.300q", args, status, said)
		}
	}
}
