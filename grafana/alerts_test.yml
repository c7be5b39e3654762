# promtool test rules alerts_test.yml: values and limits. TestAlerts and TestLogAlerts
# let every alert fire and end on what running appliances tell, but for
# FlowHoundDetectorBehind: a running detector does not stay behind for long enough.
rule_files: [alerts.yml]
evaluation_interval: 1m

tests:
  - name: a healthy appliance raises nothing
    interval: 1m
    input_series:
      - {series: 'up{job="flowhound", instance="a"}', values: '1x60'}
      - {series: 'flowhound_collector_records_total{job="flowhound", instance="a"}', values: '0+6000x60'}
      - {series: 'flowhound_collector_datagrams_total{job="flowhound", instance="a"}', values: '0+300x60'}
      - {series: 'flowhound_collector_datagrams_dropped_total{job="flowhound", instance="a", reason="exporter"}', values: '0x60'}
      - {series: 'flowhound_collector_datagrams_dropped_total{job="flowhound", instance="a", reason="too_short"}', values: '0+1x60'}
      - {series: 'flowhound_collector_decode_drops_total{job="flowhound", instance="a", reason="no_template"}', values: '0+2x60'}
      - {series: 'flowhound_collector_exporter_arrived_total{job="flowhound", instance="a", exporter="r1"}', values: '0+6000x60'}
      - {series: 'flowhound_collector_exporter_lost_total{job="flowhound", instance="a", exporter="r1"}', values: '0+6x60'}
      - {series: 'flowhound_collector_exporter_last_seen_timestamp_seconds{job="flowhound", instance="a", exporter="r1"}', values: '0+60x60'}
      - {series: 'flowhound_collector_socket_kernel_drops_total{job="flowhound", instance="a", listener="2055"}', values: '7x60'}
      - {series: 'flowhound_detector_epoch_timestamp_seconds{job="flowhound", instance="a"}', values: '-300+60x60'}
      - {series: 'flowhound_identity_expiry_timestamp_seconds{job="flowhound", instance="a"}', values: '0x60'}
      - {series: 'flowhound_identity_expiry_timestamp_seconds{job="flowhound", instance="b"}', values: '1300000x60'}
      - {series: 'flowhound_detector_epochs_total{job="flowhound", instance="a"}', values: '0x5 1x4 2x4 3x4 4x4 5x4 6x4 7x4 8x4 9x4 10x4 11x4'}
    promql_expr_test:
      - expr: flowhound:collector_records:rate5m
        eval_time: 50m
        exp_samples: [{labels: 'flowhound:collector_records:rate5m{job="flowhound", instance="a"}', value: 100}]
      - expr: flowhound:detector_epoch_age:seconds
        eval_time: 50m
        exp_samples: [{labels: 'flowhound:detector_epoch_age:seconds{job="flowhound", instance="a"}', value: 300}]
      - expr: round(flowhound:collector_exporter_loss:ratio10m, 0.0001)
        eval_time: 50m
        exp_samples: [{labels: '{job="flowhound", instance="a", exporter="r1"}', value: 0.001}]
      - expr: flowhound:collector_decode_drops:ratio10m
        eval_time: 50m
        exp_samples: [{labels: 'flowhound:collector_decode_drops:ratio10m{job="flowhound", instance="a"}', value: 0.01}]
      - expr: ALERTS
        eval_time: 55m
        exp_samples: []

  - name: a detector that is behind, and catches up
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_log_lag_messages{job="flowhound", instance="a", stream="contacts0"}', values: '500x50 300x20'}
    promql_expr_test:
      - expr: group by (alertname) (ALERTS{alertstate="firing"})
        eval_time: 45m
        exp_samples: [{labels: '{alertname="FlowHoundDetectorBehind"}', value: 1}]
      - expr: ALERTS{alertstate="firing"}
        eval_time: 65m
        exp_samples: []

  - name: a weakness of an exporter, until it is mended; one of some minutes raises nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_exporter_weakness{job="flowhound", instance="a", exporter="edge", kind="no_icmp_types"}', values: '1x30 0x29'}
      - {series: 'flowhound_collector_exporter_weakness{job="flowhound", instance="a", exporter="edge", kind="one_direction"}', values: '1x10 0x49'}
    promql_expr_test:
      - expr: group by (alertname, exporter, kind) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples: [{labels: '{alertname="FlowHoundPoorExport", exporter="edge", kind="no_icmp_types"}', value: 1}]
      - expr: ALERTS
        eval_time: 40m
        exp_samples: []
    alert_rule_test:
      - alertname: FlowHoundPoorExport
        eval_time: 20m
        exp_alerts:
          - exp_labels: {job: flowhound, instance: a, exporter: edge, kind: no_icmp_types, severity: warning}
            exp_annotations:
              summary: The flow records of edge have the weakness no_icmp_types.
              runbook: >-
                Ping sweeps and ping floods are missed. Export the ICMP type (elements 32 and 139).
                The settings are in collector.exporters. `flowhound exporters` has the details.

  - name: few known subscribers for an hour, until accounting arrives; a start amid sessions raises nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_exporter_subscriber_coverage_ratio{job="flowhound", instance="a", exporter="bng"}', values: '0.75x70 0.98x20'}
      - {series: 'flowhound_collector_exporter_subscriber_coverage_ratio{job="flowhound", instance="a", exporter="starting"}', values: '0+0.02x49 0.98x40'}
      - {series: 'flowhound_collector_exporter_subscriber_coverage_ratio{job="flowhound", instance="a", exporter="servers"}', values: '0.85x90'}
    promql_expr_test:
      - expr: group by (alertname, exporter) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 70m
        exp_samples: [{labels: '{alertname="FlowHoundSubscribersUnknown", exporter="bng"}', value: 1}]
      - expr: ALERTS
        eval_time: 80m
        exp_samples: []

  - name: a wrong secret, until it is mended; strangers or one bad packet raise nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_radius_refused_total{job="flowhound", instance="a", reason="wrong_secret"}', values: '0+2x25 50x15'}
      - {series: 'flowhound_collector_radius_refused_total{job="flowhound", instance="a", reason="unknown_source"}', values: '0+60x40'}
      - {series: 'flowhound_collector_radius_refused_total{job="flowhound", instance="a", reason="malformed"}', values: '0x5 1x35'}
    promql_expr_test:
      - expr: group by (alertname, reason) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 25m
        exp_samples: [{labels: '{alertname="FlowHoundAccountingRefused", reason="wrong_secret"}', value: 1}]
      - expr: ALERTS
        eval_time: 35m
        exp_samples: []

  - name: accounting that stops, until it is back; a restart, few records or no RADIUS raise nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_radius_records_total{job="flowhound", instance="stopped"}', values: '0+100x20 2000x70 2100+100x10'}
      - {series: 'flowhound_collector_radius_records_total{job="flowhound", instance="restarted"}', values: '0+100x20 0x10 0+100x70'}
      - {series: 'flowhound_collector_radius_records_total{job="flowhound", instance="small"}', values: '0+1x20 20x81'}
      - {series: 'flowhound_collector_radius_records_total{job="flowhound", instance="without"}', values: '0x102'}
    promql_expr_test:
      - expr: group by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[2h]))
        eval_time: 90m
        exp_samples: [{labels: '{alertname="FlowHoundAccountingStopped", instance="stopped"}', value: 1}]
      - expr: ALERTS
        eval_time: 100m
        exp_samples: []

  - name: addresses with two holders, until they have one; a failover raises nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_conflicting_leases{job="flowhound", instance="pools"}', values: '40x130 0x10'}
      - {series: 'flowhound_collector_conflicting_leases{job="flowhound", instance="failover"}', values: '40x60 0x80'}
    promql_expr_test:
      - expr: group by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[3h]))
        eval_time: 130m
        exp_samples: [{labels: '{alertname="FlowHoundSubscribersInConflict", instance="pools"}', value: 1}]
      - expr: ALERTS
        eval_time: 140m
        exp_samples: []

  - name: subscribers that cannot be saved, until they can; one failure or a bad lease raises nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_subscriber_errors_total{job="flowhound", instance="full", reason="save"}', values: '0+60x20 1200x20'}
      - {series: 'flowhound_collector_subscriber_errors_total{job="flowhound", instance="once", reason="save"}', values: '0x5 1x35'}
      - {series: 'flowhound_collector_subscriber_errors_total{job="flowhound", instance="once", reason="kea_row"}', values: '0+60x40'}
    promql_expr_test:
      - expr: group by (alertname, instance) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 20m
        exp_samples: [{labels: '{alertname="FlowHoundSubscribersNotSaved", instance="full"}', value: 1}]
      - expr: ALERTS
        eval_time: 35m
        exp_samples: []

  - name: flow times that are not trusted, until the clock is mended; a few, or for a minute, raise nothing
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_exporter_records_total{job="flowhound", instance="a", exporter="wrong"}', values: '0+100x60'}
      - {series: 'flowhound_collector_exporter_untrusted_times_total{job="flowhound", instance="a", exporter="wrong", reason="too_far"}', values: '0+11x30 330x29'}
      - {series: 'flowhound_collector_exporter_untrusted_times_total{job="flowhound", instance="a", exporter="wrong", reason="queued"}', values: '0x60'}
      - {series: 'flowhound_collector_exporter_records_total{job="flowhound", instance="a", exporter="few"}', values: '0+100x60'}
      - {series: 'flowhound_collector_exporter_untrusted_times_total{job="flowhound", instance="a", exporter="few", reason="router_step"}', values: '0+9x60'}
      - {series: 'flowhound_collector_exporter_records_total{job="flowhound", instance="a", exporter="brief"}', values: '0+100x60'}
      - {series: 'flowhound_collector_exporter_untrusted_times_total{job="flowhound", instance="a", exporter="brief", reason="queued"}', values: '0x10 100x49'}
    promql_expr_test:
      - expr: group by (alertname, exporter, reason) (count_over_time(ALERTS{alertstate="firing"}[1h]))
        eval_time: 30m
        exp_samples: [{labels: '{alertname="FlowHoundNoticesHeld", exporter="wrong", reason="too_far"}', value: 1}]
      - expr: ALERTS
        eval_time: 40m
        exp_samples: []

  - name: routers whose records have no addresses
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_records_total{job="flowhound", instance="a"}', values: '0+100x60'}
      - {series: 'flowhound_collector_decode_drops_total{job="flowhound", instance="a", reason="no_address"}', values: '0+101x60'}
      - {series: 'flowhound_collector_records_total{job="flowhound", instance="b"}', values: '0+100x60'}
      - {series: 'flowhound_collector_decode_drops_total{job="flowhound", instance="b", reason="no_address"}', values: '0+99x60'}
    promql_expr_test:
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 55m
        exp_samples: [{labels: '{alertname="FlowHoundDecodeDrops", instance="a"}', value: 1}]

  - name: a clock that was ahead when the last ranking was made
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_epoch_timestamp_seconds{job="flowhound", instance="a"}', values: '2592000x60'}
      - {series: 'flowhound_detector_epochs_total{job="flowhound", instance="a"}', values: '7x60'}
    alert_rule_test:
      - alertname: FlowHoundRankingStale
        eval_time: 25m
        exp_alerts: []
      - alertname: FlowHoundRankingStale
        eval_time: 45m
        exp_alerts:
          - exp_labels: {severity: critical, job: flowhound, instance: a}
            exp_annotations:
              summary: The detector at a has completed no epoch for half an hour.
              runbook: >-
                Check three possible causes. The collectors receive no flows: see
                flowhound_collector_records_total. The detector lags behind the contact log: see
                flowhound_detector_log_lag_messages. An epoch takes longer than a slice (5 minutes
                by default): see flowhound_detector_epoch_duration_seconds.

  - name: a case that is surer later, while FlowHound does not answer, and once it is judged
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_case_alarm_hosts{job="flowhound", instance="a:8470", case="2", severity="warning"}', values: '_x10 400x19 0x69 _x100 0x200'}
      - {series: 'flowhound_detector_case_alarm_hosts{job="flowhound", instance="a:8470", case="2", severity="critical"}', values: '_x10 0x19 500x69 _x100 0x200'}
      - {series: 'flowhound_detector_case_info{job="flowhound", instance="a:8470", case="2", kind="overlay", level="may be one", says="hosts share something"}', values: '_x10 1x19'}
      - {series: 'flowhound_detector_case_info{job="flowhound", instance="a:8470", case="2", kind="overlay", level="likely a botnet", says="hosts exchange little data"}', values: '_x30 1x69'}
      - {series: 'flowhound_detector_case_sign{job="flowhound", instance="a:8470", case="2", speaks="for", sign="most callers scan"}', values: '_x10 1x89'}
      - {series: 'flowhound_detector_case_sign{job="flowhound", instance="a:8470", case="2", speaks="against", sign="it may be an accident"}', values: '_x10 1x19'}
      - {series: 'flowhound_detector_case_sign{job="flowhound", instance="a:8470", case="3", speaks="for", sign="the caller scans"}', values: '1x99'}
    alert_rule_test:
      - alertname: FlowHoundNewBotnet
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations:
              summary: "Case 2: 400 hosts share something"
              signs: "For a botnet: most callers scan.\nAgainst a botnet: it may be an accident.\n"
              link: http://a:8470/case?number=2
              runbook: >-
                Open the link, or run `flowhound case 2`, to see the confidence, the evidence and
                the hosts. Check one or two hosts against the indicators. Then set a verdict in the
                console or with `flowhound judge`, which ends the alert. An operator with the
                pseudonymisation key can reveal the addresses. On FlowHound's first day, existing
                infections also alert as new.
      - alertname: FlowHoundNewBotnet
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: critical, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations:
              summary: "Case 2: 500 hosts exchange little data"
              signs: "For a botnet: most callers scan.\n"
              link: http://a:8470/case?number=2
              runbook: >-
                Open the link, or run `flowhound case 2`, to see the confidence, the evidence and
                the hosts. Check one or two hosts against the indicators. Then set a verdict in the
                console or with `flowhound judge`, which ends the alert. An operator with the
                pseudonymisation key can reveal the addresses. On FlowHound's first day, existing
                infections also alert as new.
    promql_expr_test:
      - expr: count_over_time(ALERTS{alertstate="firing", severity="critical"}[170m:1m])
        eval_time: 3h20m
        exp_samples: [{labels: '{alertname="FlowHoundNewBotnet", alertstate="firing", job="flowhound", instance="a:8470", case="2", severity="critical"}', value: 170}]
      - expr: ALERTS
        eval_time: 4h
        exp_samples: []

  - name: a case with customers, while FlowHound does not answer, and once the prefixes are removed
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_case_alarm_hosts{job="flowhound", instance="a:8470", case="2", severity="warning"}', values: '573x19 _x20 573x20'}
      - {series: 'flowhound_detector_case_hosts{job="flowhound", instance="a:8470", case="2", kind="star"}', values: '573x19 _x20 573x20'}
      - {series: 'flowhound_detector_case_customers{job="flowhound", instance="a:8470", case="2", kind="star"}', values: '62x9 572x9'}
    alert_rule_test:
      - alertname: FlowHoundNewBotnet
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: warning, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations:
              summary: "Case 2: 573 hosts (62 customers, 511 outside hosts)"
              signs: ""
              link: http://a:8470/case?number=2
              runbook: &case-runbook >-
                Open the link, or run `flowhound case 2`, to see the confidence, the evidence and
                the hosts. Check one or two hosts against the indicators. Then set a verdict in the
                console or with `flowhound judge`, which ends the alert. An operator with the
                pseudonymisation key can reveal the addresses. On FlowHound's first day, existing
                infections also alert as new.
      - alertname: FlowHoundNewBotnet
        eval_time: 35m
        exp_alerts:
          - exp_labels: {severity: warning, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations:
              summary: "Case 2: 573 hosts (572 customers, 1 outside host)"
              signs: ""
              link: http://a:8470/case?number=2
              runbook: *case-runbook
      - alertname: FlowHoundNewBotnet
        eval_time: 50m
        exp_alerts:
          - exp_labels: {severity: warning, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations:
              summary: "Case 2: 573 hosts"
              signs: ""
              link: http://a:8470/case?number=2
              runbook: *case-runbook

  - name: a case of findings alerts at once, and a watch list never
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_watch_list_hosts{job="flowhound", instance="a:8470"}', values: '900x20'}
      - {series: 'flowhound_detector_case_alarm_hosts{job="flowhound", instance="a:8470", case="2", severity="critical"}', values: '_x5 1x4 212x9'}
      - {series: 'flowhound_detector_case_hosts{job="flowhound", instance="a:8470", case="2", kind="flood"}', values: '_x5 2x4 213x9'}
      - {series: 'flowhound_detector_case_customers{job="flowhound", instance="a:8470", case="2", kind="flood"}', values: '_x5 1x4 212x9'}
      - {series: 'flowhound_detector_case_gain{job="flowhound", instance="a:8470", case="2", kind="flood"}', values: '_x5 0x14'}
      - {series: 'flowhound_detector_case_info{job="flowhound", instance="a:8470", case="2", kind="flood", says="hosts flooding one victim"}', values: '_x5 1x14'}
    promql_expr_test:
      - expr: ALERTS
        eval_time: 4m
        exp_samples: []
    alert_rule_test:
      - alertname: FlowHoundNewBotnet
        eval_time: 5m
        exp_alerts:
          - exp_labels: {severity: critical, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations: {summary: "Case 2: 1 host flooding one victim", signs: "", link: "http://a:8470/case?number=2", runbook: *case-runbook}
      - alertname: FlowHoundNewBotnet
        eval_time: 12m
        exp_alerts:
          - exp_labels: {severity: critical, job: flowhound, instance: "a:8470", case: "2"}
            exp_annotations: {summary: "Case 2: 212 hosts flooding one victim", signs: "", link: "http://a:8470/case?number=2", runbook: *case-runbook}

  - name: a byte of the log that the disk changed, until the window has passed
    interval: 1m
    input_series:
      - {series: 'flowhound_log_lost_messages{job="flowhound", instance="a"}', values: '0x9 16x49 0x20'}
    alert_rule_test:
      - alertname: FlowHoundLogDamaged
        eval_time: 5m
        exp_alerts: []
      - alertname: FlowHoundLogDamaged
        eval_time: 20m
        exp_alerts:
          - exp_labels: {severity: warning, job: flowhound, instance: a}
            exp_annotations:
              summary: Disk corruption at a destroyed 16 messages of the contact log.
              runbook: >-
                The data read from disk differs from the data written. `/readyz` shows what to do.
                Some hosts and links are missing until the lost period has left the window.
      - alertname: FlowHoundLogDamaged
        eval_time: 70m
        exp_alerts: []

  - name: a window that is cut short, one that fills, and one that the log did not hold
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_window_held_seconds{job="flowhound", instance="short"}', values: '21600x70 86400x10'}
      - {series: 'flowhound_detector_window_limited{job="flowhound", instance="short"}', values: '1x70 0x10'}
      - {series: 'flowhound_detector_window_incomplete{job="flowhound", instance="short"}', values: '1x70 0x10'}
      - {series: 'flowhound_detector_window_held_seconds{job="flowhound", instance="young"}', values: '0+60x80'}
      - {series: 'flowhound_detector_window_limited{job="flowhound", instance="young"}', values: '0x80'}
      - {series: 'flowhound_detector_window_incomplete{job="flowhound", instance="young"}', values: '0x80'}
      - {series: 'flowhound_detector_window_held_seconds{job="flowhound", instance="rebuilt"}', values: '3600+60x80'}
      - {series: 'flowhound_detector_window_limited{job="flowhound", instance="rebuilt"}', values: '0x80'}
      - {series: 'flowhound_detector_window_incomplete{job="flowhound", instance="rebuilt"}', values: '1x70 0x10'}
    promql_expr_test:
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 65m
        exp_samples:
          - {labels: '{alertname="FlowHoundWindowShort", instance="short"}', value: 1}
          - {labels: '{alertname="FlowHoundWindowIncomplete", instance="rebuilt"}', value: 1}
      - expr: ALERTS
        eval_time: 75m
        exp_samples: []

  - name: records without a customer, above and below a fifth, and no records at all
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_records_total{job="flowhound", instance="a"}', values: '0+100x90'}
      - {series: 'flowhound_collector_records_without_customer_total{job="flowhound", instance="a"}', values: '0+21x70 1470x20'}
      - {series: 'flowhound_collector_records_total{job="flowhound", instance="b"}', values: '0+100x90'}
      - {series: 'flowhound_collector_records_without_customer_total{job="flowhound", instance="b"}', values: '0+19x90'}
      - {series: 'flowhound_collector_records_total{job="flowhound", instance="c"}', values: '0x90'}
      - {series: 'flowhound_collector_records_without_customer_total{job="flowhound", instance="c"}', values: '0x90'}
    promql_expr_test:
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 70m
        exp_samples: [{labels: '{alertname="FlowHoundRecordsWithoutCustomer", instance="a"}', value: 1}]
      - expr: ALERTS
        eval_time: 85m
        exp_samples: []

  - name: a feed that goes stale, one that is unreadable for an hour, and one in order
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_feed_state{job="flowhound", instance="a", collector="pop", feed="old", state="stale"}', values: '1x130'}
      - {series: 'flowhound_detector_feed_state{job="flowhound", instance="a", collector="pop", feed="mended", state="unreadable"}', values: '1x60'}
      - {series: 'flowhound_detector_feed_state{job="flowhound", instance="a", collector="pop", feed="living", state="ok"}', values: '1x130'}
    promql_expr_test:
      - expr: group by (alertname, feed) (ALERTS{alertstate="firing"})
        eval_time: 125m
        exp_samples: [{labels: '{alertname="FlowHoundFeedStale", feed="old"}', value: 1}]

  - name: a download that keeps failing, and one that fails for an hour
    interval: 1m
    input_series:
      - {series: 'flowhound_collector_failing_downloads{job="flowhound", instance="a"}', values: '1x370'}
      - {series: 'flowhound_collector_failing_downloads{job="flowhound", instance="b"}', values: '0x300 1x69'}
    promql_expr_test:
      - expr: group by (alertname, instance) (ALERTS{alertstate="firing"})
        eval_time: 365m
        exp_samples: [{labels: '{alertname="FlowHoundDownloadFailing", instance="a"}', value: 1}]

  - name: a confirmation that expires, and one that was renewed
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_confirmed_expiring{job="flowhound", instance="a", case="2"}', values: '1x30'}
      - {series: 'flowhound_detector_confirmed_expiring{job="flowhound", instance="a", case="3"}', values: '1x10'}
    promql_expr_test:
      - expr: group by (case) (ALERTS{alertname="FlowHoundConfirmationExpires", alertstate="firing"})
        eval_time: 30m
        exp_samples: [{labels: '{case="2"}', value: 1}]

  - name: an inbox with files that were not read, and one in order
    interval: 1m
    input_series:
      - {series: 'flowhound_detector_feed_bad_files{job="flowhound", instance="a", collector="pop", feed="inbox"}', values: '2x10'}
      - {series: 'flowhound_detector_feed_bad_file_info{job="flowhound", instance="a", collector="pop", feed="inbox", file="a.eml", problem="an e-mail"}', values: '1x10'}
      - {series: 'flowhound_detector_feed_bad_files{job="flowhound", instance="a", collector="pop", feed="cert"}', values: '0x10'}
    promql_expr_test:
      - expr: group by (alertname, feed, file, problem) (ALERTS{alertstate="firing"})
        eval_time: 5m
        exp_samples: [{labels: '{alertname="FlowHoundReportUnread", feed="inbox", file="a.eml", problem="an e-mail"}', value: 1}]

  - name: an output that is no longer tried, and one that works off a long queue
    interval: 1m
    input_series:
      - {series: 'flowhound_report_pending_events{job="flowhound-report", instance="a", output="gone"}', values: '0x4 1+1x60'}
      - {series: 'flowhound_report_delivery_errors_total{job="flowhound-report", instance="a", output="gone"}', values: '0x4 1x60'}
      - {series: 'flowhound_report_pending_events{job="flowhound-report", instance="a", output="slow"}', values: '9000-100x65'}
      - {series: 'flowhound_report_delivery_errors_total{job="flowhound-report", instance="a", output="slow"}', values: '0x65'}
    promql_expr_test:
      - expr: group by (output) (ALERTS{alertname="FlowHoundReportUndelivered", alertstate="firing"})
        eval_time: 55m
        exp_samples: [{labels: '{output="gone"}', value: 1}]

  - name: a mail is set aside
    interval: 1m
    input_series:
      - {series: 'flowhound_report_refused_mails{job="flowhound-report", instance="a", output="desk"}', values: '0 1x5'}
      - {series: 'flowhound_report_refused_mails{job="flowhound-report", instance="a", output="siem"}', values: '0x6'}
    promql_expr_test:
      - expr: group by (alertname, output) (ALERTS{alertstate="firing"})
        eval_time: 3m
        exp_samples: [{labels: '{alertname="FlowHoundReportRefused", output="desk"}', value: 1}]
