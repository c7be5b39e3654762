package systemd

import "github.com/flowhound/flowhound/internal/peer"

const (
	subscribersConfig = `collector:
  subscribers:
    radius: {listen: ":1813", from: [127.0.0.1], secret_file: /run/credentials/flowhound.service/radius}
    kea: {files: [/var/lib/kea/kea-leases4.csv]}
`
	radiusDropIn = `(umask 077 && head -c 24 /dev/urandom | base64 >/etc/flowhound/radius.secret)
mkdir -p /etc/systemd/system/flowhound.service.d
printf '[Service]\nLoadCredential=radius:/etc/flowhound/radius.secret\n' >/etc/systemd/system/flowhound.service.d/radius.conf
systemctl daemon-reload && systemctl restart flowhound
`
	keaDropIn = `mkdir -p /etc/systemd/system/flowhound.service.d
printf '[Service]\nSupplementaryGroups=_kea\n' >/etc/systemd/system/flowhound.service.d/kea.conf
systemctl daemon-reload && systemctl restart flowhound
`
	// keaLease writes a lease file that only Kea's user and group can read.
	keaLease = `install -d -m 750 -o _kea -g _kea /var/lib/kea && install -m 640 -o _kea -g _kea /dev/stdin /var/lib/kea/kea-leases4.csv <<END
address,hwaddr,client_id,valid_lifetime,expire,subnet_id,fqdn_fwd,fqdn_rev,hostname,state,user_context
198.51.100.20,02:00:00:00:00:a1,,3600,$(($(date +%s) + 3500)),1,0,0,,0,
END`
	accountingStart = `echo 'Acct-Status-Type = Start, Acct-Session-Id = "1", User-Name = alice, Framed-IP-Address = 198.51.100.21' |
		radclient -t 30 -S /etc/flowhound/radius.secret 127.0.0.1:1813 acct`
)

// learnSubscribers lets the service, in its sandbox, read a secret that is root's and leases that are Kea's.
func (o operator) learnSubscribers() {
	o.t.Helper()
	peer.Need(o.t, "radclient")
	peer.Need(o.t, "kea-dhcp4") // its package has the user _kea
	const metrics = "curl -s 127.0.0.1:8470/metrics | grep ^flowhound_collector_"
	o.run("mount --make-shared /run") // as on a real machine
	o.run(keaLease)
	o.run("cp /etc/flowhound/flowhound.yaml /tmp && echo '" + subscribersConfig + "' >/etc/flowhound/flowhound.yaml")

	o.run(o.printed(radiusDropIn))
	o.run(accountingStart)
	o.await(metrics, "flowhound_collector_leases 1\n")
	o.await("journalctl --no-pager -u flowhound", "permission denied")
	const check = "flowhound check " + configFile + " 2>&1"
	o.await(check, "may not read /var/lib/kea/kea-leases4.csv")
	o.run(o.printed(keaDropIn))
	o.await(check, "The configuration is valid")
	o.await(metrics, "flowhound_collector_leases 2\n")
	o.run("systemctl reload flowhound")
	o.run("rm -r /etc/systemd/system/flowhound.service.d && cp /tmp/flowhound.yaml /etc/flowhound/")
}
