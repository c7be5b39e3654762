package subscriber

import (
	"slices"
	"time"
)

// Situations has all bots and benign programs, and what is right for each. docs/design.md says how
// to add one.
var Situations = slices.Concat([]Kind{
	// Bots with drawn rates.
	{Name: "scanner", Right: Infected, Finding: "scan", Daily: true, play: scanner},
	{Name: "mirai", Right: Infected, Finding: "scan", Daily: true, Lasts: time.Minute, play: mirai},
	{Name: "ping-sweep", Right: Infected, Finding: "scan", Daily: true, play: pingSweep},
	{Name: "spammer", Right: Infected, Finding: "spam", Daily: true, play: spammer},
	{Name: "guess-many", Right: Infected, Finding: "brute-force", Daily: true, play: guessMany},
	{Name: "guess-one", Right: Infected, Finding: "brute-force", Daily: true, play: guessOne},
	{Name: "syn-flood", Right: Infected, Finding: "flood", Daily: true, Lasts: 10 * time.Second, play: synFlood},
	{Name: "ack-flood", Right: Infected, Finding: "flood", Daily: true, Lasts: time.Minute, play: ackFlood},
	{Name: "udp-flood", Right: Infected, Finding: "flood", Daily: true, play: udpFlood},
	{Name: "udp-flood-ports", Right: Infected, Finding: "flood", Daily: true, Lasts: time.Minute, play: udpFloodPorts},
	{Name: "icmp-flood", Right: Infected, Finding: "flood", Daily: true, play: icmpFlood},
	{Name: "c2-beacon", Right: Infected, Finding: "c2", Daily: true, play: c2Beacon},
	// A connection that began before the window may not show which end is the client.
	{Name: "c2-held", Right: Suspected, Finding: "c2", Daily: true, play: c2Held},
	{Name: "c2-dead", Right: Infected, Finding: "c2", Daily: true, play: c2Dead},
	{Name: "p2p", Right: Infected, Finding: "overlay", Together: 60, Daily: true, play: p2pBot},

	// Benign subscribers with drawn rates.
	{Name: "household", Daily: true, play: household},
	{Name: "mail-relay", Daily: true, play: mailRelay},
	{Name: "resolver", Daily: true, play: resolver},
	{Name: "bittorrent", Daily: true, play: bitTorrent},
	{Name: "vpn-upload", Daily: true, play: vpnUpload},
	{Name: "video-upload", Daily: true, play: videoUpload},
	{Name: "download", Daily: true, play: download},
	{Name: "crawler", Daily: true, play: crawler},
	{Name: "cgnat", Daily: true, play: cgnat},
	{Name: "backscatter", Daily: true, play: backscatter},
	{Name: "scanned-by-c2", Daily: true, play: scannedByC2},
	{Name: "monitoring", Daily: true, play: monitoring},
	{Name: "admin-ssh", Daily: true, play: adminSSH},
	{Name: "game-browser", Daily: true, play: gameBrowser},
	{Name: "upload", Daily: true, play: upload},
	{Name: "scanned", Daily: true, play: scanned},
	{Name: "latency-test", Daily: true, play: latencyTest},
	{Name: "ssh-script", Daily: true, play: sshScript},

	// Programs with many peers, and scans.
	{Name: "stale-peers", play: stalePeers},
	{Name: "dead-federation", play: deadFederation},
	{Name: "tor-relay", play: torRelay},
	{Name: "relay-pool", Together: 20, play: relayPool},
	{Name: "vpn-pings", play: vpnPings},
	{Name: "delivery-optimization", play: swarm(7680, 150, .75)},
	{Name: "matrix", play: swarm(8448, 2500, .2)},
	{Name: "mastodon", play: swarm(443, 5000, .12)},
	{Name: "ethereum", play: swarm(30303, 1500, .5)},
	{Name: "ipfs", play: swarm(4001, 1500, .5)},
	{Name: "monero", play: swarm(18080, 800, .7)},
	{Name: "soulseek", play: swarm(2234, 900, .5)},
	{Name: "chia", play: swarm(8444, 1000, .8)},
	{Name: "emule", play: swarm(4662, 900, .4)},
	{Name: "scan-23", Right: Infected, Finding: "scan", play: fastScan(23, 2000, 50)},
	{Name: "scan-443", Right: Infected, Finding: "scan", play: fastScan(443, 2000, 20)},
	{Name: "scan-8444", Right: Infected, Finding: "scan", play: fastScan(8444, 5000, 50)},
	{Name: "scan-9001", Right: Infected, Finding: "scan", play: fastScan(9001, 20_000, 200)},
	{Name: "broken-path", Together: 12, play: brokenPath},
	{Name: "vendor-gone", Together: 5, play: vendorGone},
	{Name: "slow-worm", Right: Infected, Finding: "scan", play: slowWorm},

	// Local networks.
	{Name: "printer-search", play: printerSearch},
	{Name: "upnp", Right: Unlisted, Together: 18, play: upnp},
	{Name: "netbios", Right: Unlisted, Together: 60, play: netBIOS},
	{Name: "swept", Right: Unlisted, Together: 20, play: swept},
	{Name: "private-worm", Right: Infected, Finding: "scan", play: privateWorm},

	// Mail.
	{Name: "office-mail", play: officeMail},
	{Name: "mail-behind-filter", play: mailBehindFilter(300, 70, 600)},
	{Name: "busy-mail-behind-filter", play: mailBehindFilter(1500, 300, 2500)},
	{Name: "mail-retries", play: mailRetries},
	{Name: "slow-spam", Right: Infected, Finding: "spam", play: slowSpam},
	{Name: "spam-with-inbox", Right: Infected, Finding: "spam", play: spamWithInbox},
	{Name: "spam-behind-cgnat", Right: Suspected, Finding: "spam", play: spamBehindCGNAT},

	// Logins.
	{Name: "ansible", play: ansible},
	{Name: "guess-ssh", Right: Infected, Finding: "brute-force", play: guessSSH},

	// Streams and floods.
	{Name: "call-centre", play: callCentre},
	{Name: "one-way-calls", play: oneWayCalls},
	{Name: "camera", play: camera},
	{Name: "contribution-feeds", Together: 4, play: contributionFeed},
	{Name: "answered-streams", Together: 6, play: answeredStream},
	{Name: "vpn-backups", Together: 5, play: vpnBackup},
	{Name: "iperf-udp", play: iperfUDP},
	{Name: "iperf-parallel", play: iperfParallel},
	{Name: "game-stream", play: gameStream},
	{Name: "udp-flood-27015", Right: Infected, Finding: "flood", play: gameServerFlood},
	{Name: "syn-flood-80", Right: Infected, Finding: "flood", play: webServerFlood},
	{Name: "udp-flood-full", Right: Infected, Finding: "flood", play: fullPacketFlood},
	{Name: "joint-flood", Right: Infected, Finding: "flood", Together: 6, play: jointFlood},
	{Name: "push-flood", Right: Infected, Finding: "flood", play: pushFlood},
	{Name: "gre-flood", Right: Infected, Finding: "flood", play: greFlood},
	{Name: "https-flood", Right: Infected, Finding: "flood", play: httpsFlood},
	{Name: "water-torture", Right: Suspected, Finding: "flood", play: waterTorture},
	{Name: "udp-carpet", Right: Infected, Finding: "flood", play: carpet(1024, 6, 20_000, udp, 0, packets{size: 650})},
	{Name: "syn-carpet", Right: Infected, Finding: "flood", play: carpet(256, 12, 20_000, tcp, 80, packets{size: 44, flags: syn})},
	{Name: "gre-tunnel", Right: Unlisted, play: greTunnel},
	{Name: "port-mirror", play: portMirror},
	{Name: "load-balancer", Right: Unlisted, play: loadBalancer},
	{Name: "bulk-import", play: bulkImport},
	{Name: "dns-forwarder", play: forwarder},
	{Name: "radio-relay", play: radioRelay},
	{Name: "block-relay", play: blockRelay},
	{Name: "udp-flood-series", Right: Infected, Finding: "flood", play: hourly(90, loneFlood(udp, 1428))},
	{Name: "gre-flood-series", Right: Infected, Finding: "flood", play: hourly(90, loneFlood(gre, 1400))},
	{Name: "cloud-uploads", play: hourly(90, cloudUpload)},
	{Name: "capacity-tests", play: hourly(10, capacityTest)},
	{Name: "file-deliveries", play: hourly(5*minute, fileDelivery)},
	{Name: "vpn-hops", play: hourly(5*minute, vpnHop)},
	{Name: "mesh-copies", play: hourly(90, meshCopy)},
	{Name: "gateway-calls", play: gatewayCalls},
	{Name: "carpet-reflector", play: carpetReflector},

	// Clients of one service.
	{Name: "random-visits", Right: Unlisted, Together: 20, play: randomVisits},
	{Name: "retry-loop", play: retryLoop},
	{Name: "retry-storm", Together: 3, play: retryStorm},
	{Name: "cloud-outage", Together: 30, play: cloudOutage},
	{Name: "broker-outage", Together: 30, play: brokerOutage},

	// Pools of servers.
	{Name: "smart-plugs", Right: Unlisted, Together: 40, play: smartPlug},
	{Name: "gamers", Right: Unlisted, Together: 22, play: gamer},
	{Name: "remote-desktops", Right: Unlisted, Together: 5, play: remoteDesktop},
	{Name: "campus-pcs", Right: Unlisted, Together: 18, play: campusPC},

	// Open services that others abuse.
	{Name: "dns-reflector", Right: Watched, Finding: "reflector", play: reflector{port: 53, replies: 1, size: 1500, fragments: 2}.play},
	{Name: "ntp-reflector", Right: Watched, Finding: "reflector", play: reflector{port: 123, replies: 100, size: 468}.play},
	{Name: "ssdp-reflector", Right: Watched, Finding: "reflector", play: reflector{port: 1900, replies: 10, size: 330}.play},
	{Name: "ssdp-reflector-other-port", Right: Watched, Finding: "reflector", play: reflector{port: 1900, replies: 10, size: 330, otherPort: true}.play},
	{Name: "cldap-reflector", Right: Watched, Finding: "reflector", play: reflector{port: 389, replies: 1, size: 1500, fragments: 1}.play},
	{Name: "memcached-reflector", Right: Watched, Finding: "reflector", play: reflector{port: 11211, replies: 500, size: 1428}.play},
	{Name: "discovery-reflectors", Together: 6, play: discoveryReflector},

	// Programs from public reports of false accusations.
	{Name: "tailscale", play: tailscale},
	{Name: "zerotier", play: zeroTier},
	{Name: "overlay-polling", play: overlayPolling},
	{Name: "dht-crawler", play: dhtCrawler},
	{Name: "turn-server", play: turnServer},
	{Name: "vpn-server", play: vpnServer},
	{Name: "ntp-pool-server", play: ntpPoolServer},
	{Name: "ntp-behind-nat", play: ntpBehindNAT},
	{Name: "site-mirror", play: siteMirror},
	{Name: "address-verifier", play: addressVerifier},
	{Name: "dmarc-reports", play: dmarcReports},
	{Name: "mail-forwarder", play: mailForwarder},
	{Name: "sftp-client", play: sftpClient},
	{Name: "key-scan", play: keyScan},
	{Name: "mail-checks", play: mailChecks},

	// Programs from public complaints about abuse notices, blocks and false alarms.
	{Name: "teredo", play: teredo},
	{Name: "cdn-speed-test", play: cdnSpeedTest},
	{Name: "electrumx", play: electrumX},
	{Name: "hole-punching", play: holePunching},
	{Name: "solana-validator", play: solanaValidator},
	{Name: "kcp-proxy", play: kcpProxy},
	{Name: "tls-audit", play: tlsAudit},
	{Name: "mailing-list", play: mailingList},
	{Name: "newsletter", play: newsletter},
	{Name: "sshfs-reconnect", play: sshfsReconnect},
	{Name: "imap-polling", play: imapPolling},
	{Name: "censorship-probe", Misjudged: "it does connect to a listed C2 server, on the listed port", play: censorshipProbe},
	{Name: "listed-time-server", play: listedTimeServer},
	{Name: "metrics-agent", Together: 12, play: metricsAgent},
	{Name: "honeypot", play: honeypot},
}, Rounds)

// Checkers are programs that check a list, and bots that also get many answers. They have a network of their
// own, because their records would double those of [Situations].
var Checkers = []Kind{
	{Name: "proxy-list", play: listCheck{port: 443, servers: 1500, live: .25, perSecond: 16, answer: tlsCheck, rounds: 2}.play},
	{Name: "stale-proxy-list", play: listCheck{port: 8080, servers: 4000, live: .05, perSecond: 20, answer: plainCheck, rounds: 2}.play},
	{Name: "socks-list", play: listCheck{port: 1080, servers: 3000, live: .06, perSecond: 3, answer: tlsCheck, rounds: 2}.play},
	{Name: "playlist", play: listCheck{port: 80, servers: 2000, live: .1, perSecond: 5, answer: pageCheck}.play},
	{Name: "link-checker", play: listCheck{port: 443, servers: 2000, live: .15, perSecond: .5, answer: pageCheck}.play},
	{Name: "node-seeder", play: listCheck{port: 8333, servers: 8000, live: .08, perSecond: 1.5, answer: plainCheck}.play},
	{Name: "resolver-benchmark", play: listCheck{port: 53, servers: 4800, live: .3, perSecond: 2.2, answer: datagrams(udp, 5, 62, 5, 110, 4)}.play},
	{Name: "old-game-list", play: listCheck{port: 27015, servers: 5000, live: .07, perSecond: 50, answer: datagrams(udp, 2, 55, 2, 150, .1)}.play},
	{Name: "ssh-tasks", play: sshTasks},

	{Name: "dense-web-worm", Right: Infected, Finding: "scan", play: listCheck{port: 80, servers: 2000, live: .15, perSecond: 5, answer: banner}.play},
	{Name: "dense-smb-worm", Right: Infected, Finding: "scan", play: listCheck{port: 445, servers: 2000, live: .15, perSecond: 5, answer: plainCheck}.play},
	{Name: "web-scan", Right: Infected, Finding: "scan", play: listCheck{port: 443, servers: 5000, live: .015, perSecond: 3, answer: tlsCheck}.play},
	{Name: "web-scan-in-household", Right: Infected, Finding: "scan", play: webScanInHousehold},
	{Name: "guess-stale-list", Right: Infected, Finding: "brute-force", play: listCheck{port: 22, servers: 900, live: .33, perSecond: 1, answer: failedSSH}.play},
}

// Rounds are the situations of bots that walk a list, and of benign programs that also work in rounds.
var Rounds = []Kind{
	{Name: "server-list", Right: Suspected, Finding: "fan", Together: 3, play: serverList},
	{Name: "fading-server-list", Right: Suspected, Finding: "fan", play: fadingServerList},
	{Name: "servers-in-turn", Right: Suspected, Finding: "fan", play: inTurn(201, 443, 449, 443, 449)},
	{Name: "scheduled-servers-in-turn", Right: Suspected, Finding: "fan", play: inTurn(15*minute, 443, 444, 443)},
	{Name: "web-servers-in-turn", Right: Suspected, Finding: "fan", play: inTurn(192, 443, 443, 443, 443)},
	{Name: "peer-list", Right: Suspected, Finding: "fan", play: peerList},

	{Name: "uptime-monitor", play: poller(5*minute+1, .002, checkIn(), selfHosted...)},
	{Name: "fast-monitor", play: poller(45, .1, checkIn(), selfHosted...)},
	{Name: "port-checks", play: poller(200, .05, session(0, 0, 0, .1), selfHosted...)},
	{Name: "status-pages", play: poller(200, .05, session(400, 70_000, 1, 1), selfHosted...)},
	{Name: "dashboard", play: dashboard},
	{Name: "proxy-checks", play: proxyChecks},
	{Name: "load-balanced-api", Right: Unlisted, play: inTurn(2*minute+4, 443, 443, 443, 443)},
	{Name: "lossy-poller", Right: Unlisted, play: lossyPoller},
	{Name: "live-ticker", Right: Unlisted, play: liveTicker},
	{Name: "mail-accounts", Right: Unlisted, play: poller(400, .05, checkIn(), 993, 993, 995)},
	{Name: "iot-heartbeat", play: onOnePort(10*minute, .1, checkIn(), 3, 9543)},
	{Name: "iot-two-servers", play: poller(200, .05, checkIn(), 443, 9543)},
	{Name: "seeder", play: seeder},
	{Name: "dht-node", Right: Unlisted, play: dhtNode},
	{Name: "mesh-keepalives", Right: Unlisted, play: peerPoller(130, .05, peerMessage(), 15)},
	{Name: "sip-options", Right: Unlisted, play: peerPoller(15*minute, .002, peerMessage(), 30)},
	{Name: "ntp-client", Right: Unlisted, play: onOnePort(1024, .05, datagrams(udp, 1, 76, 1, 76, .1), 12, 123)},
	{Name: "camera-rendezvous", Right: Unlisted, play: onOnePort(700, .05, peerMessage(), 12, 32_100)},
	{Name: "mesh-sync", play: peerPoller(700, .05, datagrams(udp, 40, 100, 80, 1300, 2), 12)},
}

// Bots are the daily kinds of single infected subscribers.
var Bots = dailySingles(true)

// Benign are the daily kinds of single subscribers who are not infected, and look like a bot in some way.
var Benign = dailySingles(false)

// P2PBot is a kind of bot that only a group of its kind gives away.
var P2PBot, _ = Named("p2p")

func dailySingles(bots bool) (kinds []Kind) {
	for _, k := range Situations {
		if k.Daily && k.Subscribers() == 1 && k.IsBot() == bots {
			kinds = append(kinds, k)
		}
	}
	return kinds
}
