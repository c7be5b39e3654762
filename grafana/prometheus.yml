# An example /etc/prometheus/prometheus.yml for one FlowHound on the same machine.
global:
  scrape_interval: 15s
  evaluation_interval: 15s

rule_files:
  - alerts.yml

# Uncomment to send alerts. docs/manual/alerts.md has a configuration for Alertmanager.
# alerting: {alertmanagers: [{static_configs: [{targets: [127.0.0.1:9093]}]}]}

scrape_configs:
  - job_name: flowhound
    # About 120 series, plus four for each configured exporter. Do not set a
    # sample_limit: Prometheus discards the whole scrape if the limit is exceeded.
    static_configs:
      - targets: [127.0.0.1:8470]
        # labels: {console: "https://flowhound.isp.example:8470"}   # base URL of links in alerts; default http://TARGET
        # If each POP has its own detector, give each target a label such as {pop: ams1}.
        # Use the same value for all nodes of a ring. The dashboard "Infected customers" groups by it.

  # If `services` lists report, or flowhound-report.service is enabled:
  # - job_name: flowhound-report
  #   static_configs:
  #     - targets: [127.0.0.1:8478]

  # If the eBPF exporter for kernel metrics is installed:
  # - job_name: flowhound-kernel
  #   static_configs:
  #     - targets: [127.0.0.1:9435]
