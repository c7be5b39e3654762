state_dir: /var/lib/flowhound
slice: 5m
window: 24h
http:
  listen: "127.0.0.1:8470"
  hosts: []
logging:
  level: INFO
  format: text
collector:
  name: local
  listen: [":2055", ":4739", ":6343"]
  sessions:
    listen: []
    tls:
      certificate: ""
      key: ""
      client_ca: ""
    max_sessions: 256
    idle_timeout: 10m
  kafka:
    brokers: []
    topic: flow-messages
    group: flowhound
    beginning: false
    tls:
      enabled: false
      ca: ""
      certificate: ""
      key: ""
    sasl:
      mechanism: ""
      user: ""
      password_file: ""
  workers: 0
  receive_buffer: 67108864
  exporters: []
  new_contacts: 4194304
  v5_raw_sampling: false
  vxlan: false
  keys:
    file: /var/lib/flowhound/keys
    realm: default
    ipv6_prefix: 64
    generation: 0
  dedup:
    mode: ingress
    timeout: 2m
    flows: 1048576
  templates:
    file: /var/lib/flowhound/templates
  seeds: ""
  flush: 10s
  grace: 30s
  contacts: 524288
  contacts_ipv6: 65536
  queue: 1048576
  far_filter: 33554432
  keep_loopback: false
  ignore: []
detector:
  patience: 1m
  damping: 0.5
  tolerance: 1e-09
  iterations: 0
  seed_lambda: 1
  verdict:
    threshold: 1.5
    min_core: 3
    max_suspects: 10000
    seed_ratio: 4
    seed_peers: 2
  top_k: 10
  full_every: 1
  snapshot_slices: 6
  events: events.jsonl
  max_links: 0
  max_out_degree: 1048576
log:
  url: ""
  listen: ""
  max_bytes: 21474836480
  sync: true
  replicas: 1
