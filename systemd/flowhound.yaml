# FlowHound's configuration, /etc/flowhound/flowhound.yaml. Every setting here
# is a default or an example. `flowhound check --all` prints all keys with their meaning,
# and `flowhound check FILE` validates this file.
#
# After you change exporters, customers, feeds, allowlist rules (harmless), roles or report.automatic:
#   systemctl reload flowhound
# After any other change:
#   systemctl restart flowhound

http:
  # Anyone who can reach this port can read all pseudonyms, and set verdicts and seeds.
  listen: 127.0.0.1:8470

collector:
  # List your routers. While the list is empty, flows from any source are accepted.
  exporters: []
  #  - {name: edge-ams1, from: [192.0.2.1], uplinks: [512, 513]}
  #  - {name: edge-fra1, from: [192.0.2.2, 2001:db8::2], sampling: {default: 100}}

  # Your subscribers' prefixes. Without them, inbound scans fill the graph and the
  # contact log, and cases cannot distinguish customers from outside hosts.
  # `flowhound customers` suggests prefixes from the traffic.
  # customers: [198.51.100.0/24, 100.64.0.0/10, 2001:db8::/32]

  # Threat feeds. A c2 feed flags the customers that connect to its servers. An infected
  # feed flags only the listed host itself. flowhound-feeds.timer updates the feeds that have a url.
  # feeds:
  #   honeypot: {path: /etc/flowhound/honeypot.txt, role: infected}
  #   threatfox:
  #     path: /var/cache/flowhound/threatfox.csv.zip
  #     role: c2
  #     url: "https://threatfox-api.abuse.ch/v2/files/exports/{key}/full.csv.zip"
  #     key_file: /run/credentials/flowhound-feeds.service/abuse-ch

detector:
  # The maximum number of suspects (members of cases) at a time.
  max_suspects: 10000

report:
  # flowhound-report.service, off by default, sends infected and cleaned customers to your tools.
  # Above this many new notices per hour, it holds the notices and raises an alert.
  max_per_hour: 100
  # outputs:
  #   siem: {format: ecs, file: /var/log/flowhound/customers.jsonl}
  #   tickets: {format: flowhound, url: "https://desk.isp.example/hooks/flowhound"}
