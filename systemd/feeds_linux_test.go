package systemd

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// The timer's unit downloads a feed with a key from the machine's own web server, and the appliance,
// whose user it shares, reads it. A failed download fails the unit and keeps the file.
func TestFeedsUnit(t *testing.T) {
	peer.Need(t, "curl")
	peer.Need(t, "python3")
	source := t.TempDir()
	o := operator{boot(t, source), manual(t)}
	if err := os.CopyFS(filepath.Join(source, "systemd"), os.DirFS(".")); err != nil {
		t.Fatal(err)
	}
	buildProgram(t, filepath.Join(source, "bin"))
	t.Cleanup(func() {
		if t.Failed() {
			out, _ := o.try("journalctl --no-pager -o cat -u 'flowhound*'")
			t.Logf("log of the units:\n%s", out)
		}
	})
	o.run(o.block("systemctl enable --now flowhound\n"))
	o.run(`mkdir -p /run/www/s3cr3t && echo 203.0.113.5:443 >/run/www/s3cr3t/c2 &&
		(umask 077 && echo s3cr3t >/etc/flowhound/abuse-ch.key) &&
		echo 'collector: {feeds: {own: {path: /var/cache/flowhound/own, role: c2, url: "http://127.0.0.1:8480/{key}/c2",' \
			'key_file: /run/credentials/flowhound-feeds.service/abuse-ch}}}' >/etc/flowhound/flowhound.yaml &&
		systemd-run --unit www python3 -m http.server -b 127.0.0.1 -d /run/www 8480`)
	o.await("curl -s 127.0.0.1:8480/s3cr3t/c2", "203.0.113.5")
	o.run("mount --make-shared /run") // as on a real machine: else no unit sees its credentials
	o.run(o.block("LoadCredential=abuse-ch"))
	o.run(o.printed("systemctl start flowhound-feeds"))
	o.await("curl -s 127.0.0.1:8470/api/v1/seeds", `"role":"c2"`)

	// The appliance reads what root downloads by hand, and the unit replaces it.
	o.run(`echo 203.0.113.6:443 >>/run/www/s3cr3t/c2 && umask 077 &&
		sed 's,/run/credentials/[^}]*,/etc/flowhound/abuse-ch.key,' /etc/flowhound/flowhound.yaml >/tmp/root.yaml &&
		flowhound feeds update --config /tmp/root.yaml && grep 203.0.113.6 /var/cache/flowhound/own`)
	o.run("systemctl reload flowhound")
	o.run("echo 203.0.113.7:443 >>/run/www/s3cr3t/c2 && systemctl start flowhound-feeds && grep 203.0.113.7 /var/cache/flowhound/own")

	o.run("systemctl stop www")
	if _, err := o.try("systemctl start flowhound-feeds"); err == nil {
		o.t.Error("a failed download does not fail the unit")
	}
	o.run("grep 203.0.113.5 /var/cache/flowhound/own")
	o.run(o.printed("systemctl enable --now flowhound-feeds.timer"))
}
