# The contents of the deb and the rpm. systemd/packages/build puts the files under
# bin/packages/root and sets the variables.
name: flowhound
arch: ${GOARCH}
version: ${PACKAGE_VERSION}
version_schema: none
release: "1"
section: net
priority: optional
maintainer: The FlowHound authors <flowhound@localhost>
homepage: https://github.com/flowhound/flowhound
license: Apache-2.0
description: |
  finds infected customers and botnets in NetFlow, IPFIX and sFlow
  FlowHound receives the flow exports of an ISP's routers and pseudonymises
  every address. Every five minutes it looks for port scans, spam, brute force,
  DDoS floods, connections to known C2 servers and peer-to-peer botnets. It
  lists the infected customers, each with the evidence.
contents:
  - {src: bin/packages/root/usr, dst: /usr, type: tree}
  - {src: bin/packages/root/etc/flowhound/flowhound.yaml, dst: /etc/flowhound/flowhound.yaml, type: config|noreplace}
  - {src: bin/packages/_flowhound, dst: /usr/share/zsh/vendor-completions/_flowhound, packager: deb}
  - {src: bin/packages/_flowhound, dst: /usr/share/zsh/site-functions/_flowhound, packager: rpm}
# The root certificates are for HTTPS feeds and webhooks. The commands also work without systemd.
recommends: [systemd]
overrides:
  deb:
    depends: [ca-certificates, init-system-helpers (>= 1.54~)]
    scripts: {postinstall: systemd/packages/deb/postinst, preremove: systemd/packages/deb/prerm, postremove: systemd/packages/deb/postrm}
  rpm:
    depends: [ca-certificates, /bin/sh]
    scripts: {postinstall: systemd/packages/rpm/post, preremove: systemd/packages/rpm/preun, postremove: systemd/packages/rpm/postun}
rpm:
  summary: finds infected customers and botnets in NetFlow, IPFIX and sFlow
  buildhost: localhost
