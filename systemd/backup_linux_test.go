package systemd

import "strings"

// restoreSetup brings a configuration and its secret back without --config, and checks them for the service.
func (o operator) restoreSetup() {
	o.t.Helper()
	const (
		secrets  = "/var/lib/flowhound/secrets"
		check    = "flowhound check " + configFile + " 2>&1"
		settings = `{services: [feeds], collector: {subscribers: {radius: {listen: ":1813", from: [127.0.0.1], secret_file: $STATE_DIR/secrets/radius}}}}`
	)
	o.run("systemctl daemon-reload && cp " + configFile + " /tmp/before.yaml && echo '" + settings + "' >" + configFile)
	o.run("umask 077 && mkdir " + secrets + " && echo word >" + secrets + "/radius")
	o.await(check, "its owner cannot read "+secrets)
	o.run("flowhound backup /tmp/setup.tar && systemctl stop 'flowhound*'")
	o.run("rm -r " + secrets + " && cp /tmp/before.yaml " + configFile)

	o.run("flowhound restore --replace /tmp/setup.tar")
	o.run("systemctl start flowhound-ipfix.socket")
	if said := o.run(check); strings.Contains(said, "warning") || !strings.Contains(said, secrets) {
		o.t.Errorf("check: got %s, want the restored configuration without a warning", said)
	}
	o.run("systemctl start flowhound && cp /tmp/before.yaml " + configFile)
}
