state_dir: ""
slice: 5m
window: 24h
asn_database: ""
http:
  listen: "127.0.0.1:8470"
  web_config: ""
  hosts: []
  roles:
    read: []
    triage: []
    admin: []
    reveal: []
    portal: []
logging:
  level: INFO
  format: text
profiling:
  server: ""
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
  repeat: []
  workers: 0
  receive_buffer: 67108864
  exporters: []
  customers: []
  subscribers:
    radius:
      listen: ""
      from: []
      secret_file: ""
      name: User-Name
    kea:
      files: []
      name: hw-address
    lines: ""
    file: ""
    keep: 168h
  keep_visits: false
  transition:
    nat64_prefixes: []
    border_relays: []
    map_rules: []
  new_contacts: 4194304
  v5_raw_sampling: false
  keys:
    file: ""
    realm: default
    ipv6_prefix: 64
    generation: 0
  dedup:
    mode: first-come
    timeout: 2m
    flows: 1048576
  templates:
    file: ""
  feeds: {}
  seeds: {}
  harmless:
    infrastructure: []
    ports: []
    file_sharing: false
    exempt: {}
  flush: 10s
  grace: 30s
  contacts: 0
  contacts_ipv6: 0
  queue: 0
  keep_loopback: false
  ignore: []
detector:
  patience: 1m
  listen: ""
  name: ""
  damping: 0.5
  max_suspects: 10000
  top_k: 10
  snapshot_slices: 6
  events: events.jsonl
  events_max_bytes: 67108864
  max_links: 0
  max_out_degree: 1048576
log:
  url: ""
  listen: ""
  max_bytes: 21474836480
  sync: true
  replicas: 1
  cluster: []
report:
  outputs: {}
  automatic: [all]
  texts: ""
  max_per_hour: 100
  remind_after: 24h
  quiet_after: 24h
  forget_after: 720h
  interval: 1m
  server: ""
  http_config: ""
  listen: "127.0.0.1:8478"
