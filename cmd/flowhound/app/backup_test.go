package app

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/identity"
)

// The backup of a cluster's node fits only a configuration with its name and with a cluster.
func TestBackupOfClusterNode(t *testing.T) {
	dir := t.TempDir()
	if err := identity.Found(dir, identity.ID{Role: identity.Detector, Name: "box1"}); err != nil {
		t.Fatal(err)
	}
	if err := os.Mkdir(filepath.Join(dir, "cluster"), 0o700); err != nil {
		t.Fatal(err)
	}
	f := func(name string, cluster []string, want string) {
		t.Helper()
		cfg := testConfig(t)
		cfg.Detector.Name, cfg.Log.Cluster = name, cluster
		if got := fmt.Sprint(cfg.Machine().Fits(dir)); !strings.Contains(got, want) {
			t.Errorf("name %q, cluster %q: got %s, want %s", name, cluster, got, want)
		}
	}
	three := []string{"192.0.2.1:6222", "192.0.2.2:6222", "192.0.2.3:6222"}
	f("", three, "<nil>")
	f("box1", three, "<nil>")
	f("box2", three, `detector.name is "box2"`)
	f("box1", nil, "log.cluster is empty")
}
