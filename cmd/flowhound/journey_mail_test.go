package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// mail returns the first mail about a case. It comes from the appliance's metrics, by a
// Prometheus with the shipped configuration and rules and an Alertmanager with the manual's.
func (j *journey) mail() peer.Mail {
	j.t.Helper()
	dir, alertmanager := j.t.TempDir(), peer.FreeTCP(j.t)
	smtp, mails := peer.Mailbox(j.t)
	_, example, _ := strings.Cut(j.read("../../docs/manual/alerts.md"), "```yaml\n# alertmanager.yml\n")
	example, _, _ = strings.Cut(example, "```")
	j.write(filepath.Join(dir, "alertmanager.yml"), example, map[string]string{
		"mail.isp.example:25": smtp + "\n        require_tls: false", "repeat_interval:": "group_wait: 0s\n  repeat_interval:"})
	j.write(filepath.Join(dir, "prometheus.yml"), j.read("../../grafana/prometheus.yml"), map[string]string{
		"15s": "1s", "# alerting:": "alerting:", "127.0.0.1:9093": alertmanager, "127.0.0.1:8470": j.app.HTTPAddress()})
	j.write(filepath.Join(dir, "alerts.yml"), j.read("../../grafana/alerts.yml"), nil)

	defer j.run(dir, "prometheus-alertmanager", "--config.file=alertmanager.yml", "--storage.path=silences",
		"--web.listen-address="+alertmanager, "--cluster.listen-address=")()
	// An alert that came before Alertmanager listened is sent again soon.
	defer j.run(dir, "prometheus", "--config.file=prometheus.yml", "--storage.tsdb.path=series",
		"--web.listen-address=127.0.0.1:0", "--rules.alert.resend-delay=1s")()
	for patience := time.After(2 * time.Minute); ; {
		select {
		case m := <-mails:
			if strings.HasPrefix(m.Subject, "Case ") {
				return m
			}
		case <-patience:
			j.t.Fatalf("no mail about a case\n%s", j.log.String())
		}
	}
}

func (j *journey) read(file string) string {
	j.t.Helper()
	text, err := os.ReadFile(file)
	if err != nil {
		j.t.Fatal(err)
	}
	return string(text)
}

// write writes a configuration with some changes, each of which must find its place.
func (j *journey) write(file, text string, changes map[string]string) {
	j.t.Helper()
	var pairs []string
	for old, now := range changes {
		if !strings.Contains(text, old) {
			j.t.Fatalf("%s has no %q", filepath.Base(file), old)
		}
		pairs = append(pairs, old, now)
	}
	if err := os.WriteFile(file, []byte(strings.NewReplacer(pairs...).Replace(text)), 0o600); err != nil {
		j.t.Fatal(err)
	}
}

// run starts a program in a directory, and returns what ends it.
func (j *journey) run(dir, program string, args ...string) (stop func()) {
	j.t.Helper()
	cmd := exec.Command(peer.Need(j.t, program), args...)
	cmd.Dir, cmd.Stdout, cmd.Stderr = dir, &j.log, &j.log
	if err := cmd.Start(); err != nil {
		j.t.Fatal(err)
	}
	return func() {
		_ = cmd.Process.Kill()
		_ = cmd.Wait()
	}
}
