package systemd

import (
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// The package flowhound-kernel installs as the manual says, its service loads every
// program as the user that it has, and a removal leaves nothing running.
func TestKernelPackage(t *testing.T) {
	found, err := filepath.Glob("../bin/kernel-packages/*.deb")
	if err != nil || len(found) != 1 {
		t.Skip("no package to install: make kernel-packages builds it")
	}
	source, err := filepath.Abs("..")
	if err != nil {
		t.Fatal(err)
	}
	o := operator{boot(t, source), manual(t)}
	o.run(o.printed("apt install ./bin/kernel-packages/flowhound-kernel_*.deb") + " -y")
	if out, err := o.try(o.printed("systemctl enable --now flowhound-kernel")); err != nil {
		journal := o.run("journalctl --no-pager -o cat -u flowhound-kernel")
		if strings.Contains(journal, "operation not permitted") {
			t.Skipf("this machine does not let us load BPF programs:\n%s", journal)
		}
		t.Fatalf("%v\n%s%s", err, out, journal)
	}
	metrics := o.run("curl -sf 127.0.0.1:9435/metrics")
	if n := len(regexp.MustCompile(`(?m)^ebpf_exporter_ebpf_program_attached.* 1$`).FindAllString(metrics, -1)); n != 6 {
		t.Errorf("got %d programs that are attached, want 6:\n%s", n, metrics)
	}
	o.run("apt remove -y flowhound-kernel")
	if out, err := o.try("systemctl is-active flowhound-kernel.service flowhound-kernel.socket"); err == nil {
		t.Errorf("after the removal: got\n%s", out)
	}
}
