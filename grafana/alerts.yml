# FlowHound's recording and alert rules. Each alert has a summary of the problem
# and a runbook. The durations assume the default slice of five minutes.
# docs/glossary.md explains terms such as contact, slice and epoch.
# `make prometheus` tests every rule against a real Prometheus.
groups:
  - name: flowhound.records
    rules:
      - record: flowhound:collector_records:rate5m
        expr: sum by (job, instance) (rate(flowhound_collector_records_total[5m]))
      - record: flowhound:collector_exporter_loss:ratio10m
        expr: >-
          sum by (job, instance, exporter) (rate(flowhound_collector_exporter_lost_total[10m]))
          / (sum by (job, instance, exporter) (rate(flowhound_collector_exporter_arrived_total[10m])
          + rate(flowhound_collector_exporter_lost_total[10m])) > 0)
      - record: flowhound:collector_decode_drops:ratio10m
        expr: >-
          (sum by (job, instance) (rate(flowhound_collector_decode_drops_total{reason!="no_address"}[10m]))
          + sum by (job, instance) (rate(flowhound_collector_datagrams_dropped_total{reason!="exporter"}[10m])))
          / (sum by (job, instance) (rate(flowhound_collector_datagrams_total[10m]))
          - sum by (job, instance) (rate(flowhound_collector_datagrams_dropped_total{reason="exporter"}[10m])) > 0)
      - record: flowhound:detector_epoch_age:seconds
        expr: time() - (flowhound_detector_epoch_timestamp_seconds > 0)

  - name: flowhound.alerts
    rules:
      - alert: FlowHoundDown
        expr: up{job=~"flowhound.*"} == 0
        for: 2m
        labels: {severity: critical}
        annotations:
          summary: FlowHound at {{ $labels.instance }} is not responding.
          runbook: >-
            Restart FlowHound first: the socket buffers hold only a few seconds of flow exports.
            Then check `systemctl status flowhound` and `journalctl -u flowhound -e`. If
            FlowHound refuses to start, it prints the reason in one line.

      - alert: FlowHoundKernelDrops
        expr: sum by (job, instance, listener) (rate(flowhound_collector_socket_kernel_drops_total[5m])) > 0
        for: 5m
        labels: {severity: warning}
        annotations:
          summary: The kernel drops export packets on UDP port {{ $labels.listener }} of {{ $labels.instance }}.
          runbook: >-
            The UDP receive buffer overflows. If `flowhound exporters` names a saturated worker,
            follow its advice. One source IP reaches one worker, so more workers help only if
            several routers share that one. Otherwise bursts exceed the buffer: raise
            ReceiveBuffer= in the socket unit, or collector.receive_buffer without systemd. Check
            whether another process is using the CPU.

      - alert: FlowHoundExportLost
        expr: flowhound:collector_exporter_loss:ratio10m > 0.01
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the flow export from {{ $labels.exporter }} is lost."
          runbook: >-
            The exporter's sequence numbers have gaps. If FlowHoundKernelDrops is also firing,
            fix that first. Otherwise check the network path from the router, any policers, and
            the router's own export counters.

      - alert: FlowHoundExporterLimited
        expr: sum by (job, instance) (increase(flowhound_collector_records_filtered_total{reason="new_contacts"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} drops flow records because an exporter exceeds its limit of new host pairs."
          runbook: >-
            The cause is forged flows, a scan, or a very large router. `flowhound exporters`
            identifies the exporter for ten minutes after the last drop. If the traffic is
            legitimate, add the exporter to collector.exporters and raise its new_contacts.

      - alert: FlowHoundExporterSilent
        # The timestamp is 0 if the exporter has sent nothing since FlowHound started.
        expr: time() - flowhound_collector_exporter_last_seen_timestamp_seconds > 300
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Exporter {{ $labels.exporter }} has sent nothing to {{ $labels.instance }} for 15 minutes.
          runbook: >-
            FlowHound cannot see the traffic of this router. Check the router's export
            configuration and its route to the collector. Check whether its source IP has
            changed: `flowhound exporters` lists all senders. Exporters that are not in
            collector.exporters share the name "unnamed".

      - alert: FlowHoundPoorExport
        expr: flowhound_collector_exporter_weakness == 1
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: The flow records of {{ $labels.exporter }} have the weakness {{ $labels.kind }}.
          runbook: >-
            {{ if eq $labels.kind "no_tcp_flags" }}TCP scans and SYN floods are found only in unsampled
            flows of both directions. Export tcpControlBits (element 6).
            {{- else if eq $labels.kind "first_packet_tcp_flags" }}Floods whose packets differ in size are
            missed. Export the TCP flags of all packets, or set tcp_flags to first.
            {{- else if eq $labels.kind "no_icmp_types" }}Ping sweeps and ping floods are missed. Export the
            ICMP type (elements 32 and 139).
            {{- else if eq $labels.kind "unstated_sampling" }}Most floods are missed. Export the sampler
            table, or set sampling.default.
            {{- else if eq $labels.kind "one_direction" }}Without inbound flows, UDP scans and some floods are
            missed; without outbound flows, all bots are. Export both directions, or set directions.
            {{- else }}Spoofed packets from the Internet can put an innocent customer on the infected list.
            Set uplinks.{{ end }} The settings are in collector.exporters. `flowhound exporters` has the details.

      - alert: FlowHoundSubscribersUnknown
        # Sessions that began before FlowHound did are known from their next interim update on.
        expr: flowhound_collector_exporter_subscriber_coverage_ratio < 0.8
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: Only {{ $value | humanizePercentage }} of the customer flows of {{ $labels.exporter }} have a known subscriber.
          runbook: >-
            The other flows count by address, so a bot that reconnects gets a second ticket, and
            notices name no account. Check that every BNG sends accounting with interim updates and
            IPv6 prefixes, and that flowhound_collector_radius_refused_total does not grow. List
            fixed addresses in collector.subscribers.lines.

      - alert: FlowHoundSubscribersInConflict
        # After a failover or a lost Stop, a conflict ends when the former session misses its updates.
        expr: flowhound_collector_conflicting_leases > 0
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} has {{ $value }} sessions or leases on addresses with two holders."
          runbook: >-
            Their flows count by address, and notices name no account. If several BNGs use one private
            pool, give each its own entry in collector.exporters, and list its NAS-IP-Address there.

      - alert: FlowHoundAccountingRefused
        # Anybody on the Internet can cause unknown_source, and not_stored has its own alert.
        expr: rate(flowhound_collector_radius_refused_total{reason=~"wrong_secret|malformed|overload|table_full"}[5m]) > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} refuses RADIUS accounting: {{ $labels.reason }}."
          runbook: >-
            Sessions are missing from the table of subscribers. For wrong_secret, compare
            collector.subscribers.radius.secret_file with the secret of the sender that the service's
            log names. For malformed, check that it sends only accounting to this port. For overload,
            put collector.subscribers.file on a faster disk. For table_full, check that
            collector.subscribers.radius.name gives each line a name of its own.

      - alert: FlowHoundAccountingStopped
        # The coverage stays high while old sessions last. At 20 records an hour, a silent hour is no chance.
        expr: >-
          increase(flowhound_collector_radius_records_total[1h]) == 0
          and increase(flowhound_collector_radius_records_total[1d]) > 480
          or flowhound_collector_silent_subscriber_sources > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} no longer gets the RADIUS accounting or DHCP leases of a source."
          runbook: >-
            Reconnects go unnoticed, so flows can count for the former holder of an address. Check the
            BNG or RADIUS proxy that sends the copy, the firewall, and that its address is in
            collector.subscribers.radius.from. `flowhound exporters` says if only one NAS or lease file is silent.

      - alert: FlowHoundSubscribersNotSaved
        expr: increase(flowhound_collector_subscriber_errors_total{reason="save"}[5m]) > 0
        for: 5m
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} cannot save its table of subscribers."
          runbook: >-
            RADIUS accounting is not acknowledged, and notices lack the names of new sessions.
            `flowhound exporters` shows the error. Free disk space, or make the directory of
            collector.subscribers.file writable. FlowHound tries again every second.

      - alert: FlowHoundNoticesHeld
        expr: >-
          sum by (job, instance, exporter, reason) (rate(flowhound_collector_exporter_untrusted_times_total[5m]))
          > on (job, instance, exporter) group_left
          0.1 * sum by (job, instance, exporter) (rate(flowhound_collector_exporter_records_total[5m]))
        for: 6m
        labels: {severity: warning}
        annotations:
          summary: Notices are held, because the flow times of {{ $labels.exporter }} cannot be trusted ({{ $labels.reason }}).
          runbook: >-
            Bots are still found, but these flows cannot identify a subscriber. `flowhound exporters`
            gives the cause and the remedy. For own_clock, check NTP on {{ $labels.instance }}. For
            no_times, export the flow start and end. Otherwise synchronise the router with NTP.
            Notices resume with each bot's next flow whose time is trusted.

      - alert: FlowHoundDecodeDrops
        # Records without addresses are normal (ARP in sFlow) unless they are the majority.
        expr: >-
          flowhound:collector_decode_drops:ratio10m > 0.05
          or sum by (job, instance) (rate(flowhound_collector_decode_drops_total{reason="no_address"}[10m]))
          > sum by (job, instance) (rate(flowhound_collector_records_total[10m]))
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: Some flow exports at {{ $labels.instance }} cannot be decoded.
          runbook: >-
            Break down flowhound_collector_decode_drops_total by reason. If data arrives before
            its template, lower the router's template refresh to 60 s. If records have no
            addresses, export the source and destination address. If another reason persists,
            capture the export with tcpdump -w and run `flowhound decode` on the file.

      - alert: FlowHoundRecordsWithoutCustomer
        # Nothing is counted while collector.customers is empty.
        expr: >-
          sum by (job, instance) (rate(flowhound_collector_records_without_customer_total[10m]))
          / sum by (job, instance) (rate(flowhound_collector_records_total[10m])) > 0.2
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: "{{ $value | humanizePercentage }} of the flow records at {{ $labels.instance }} have no customer at either end."
          runbook: >-
            collector.customers is wrong or incomplete, or the routers export transit traffic.
            If a prefix is missing, its subscribers count as outside hosts, and inbound probes
            to it fill the graph. Compare your list with the prefixes that `flowhound customers`
            proposes.

      - alert: FlowHoundUnknownExporter
        expr: sum by (job, instance) (rate(flowhound_collector_datagrams_dropped_total{reason="exporter"}[15m])) > 0
        for: 30m
        labels: {severity: info}
        annotations:
          summary: An unconfigured exporter is sending to {{ $labels.instance }}.
          runbook: >-
            `flowhound exporters` shows its source IP. If the router is yours, add it to
            collector.exporters and reload. Otherwise filter the sender at your network edge:
            any exporter that FlowHound accepts can forge flows.

      - alert: FlowHoundContactsDropped
        expr: increase(flowhound_collector_dropped_contacts_total[15m]) > 0
        labels: {severity: critical}
        annotations:
          summary: "{{ $labels.instance }} dropped contacts (summed flows) because it could not write to the contact log."
          runbook: >-
            The contact log was unavailable for so long that the memory queue (collector.queue)
            overflowed. Free disk space, or restore the connection to log.url. The dropped
            contacts cannot be recovered.

      - alert: FlowHoundLogNotAnswering
        expr: flowhound_collector_log_failing_seconds > 60
        for: 1m
        labels: {severity: critical}
        annotations:
          summary: The collector at {{ $labels.instance }} has been unable to write to the contact log for {{ $value | humanizeDuration }}.
          runbook: >-
            Contacts are queued in memory up to collector.queue, and dropped beyond that limit.
            Check state_dir for a full or failing disk. If this node also runs a detector and
            has log.url set, check the servers in log.url.

      - alert: FlowHoundSpoolStuck
        expr: flowhound_log_spool_remote_up == 0 or flowhound_log_spool_lag_seconds > 600
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The collector at {{ $labels.instance }} cannot forward its contacts to the detector.
          runbook: >-
            Nothing is lost yet, but the detector does not see the traffic of this POP. The
            collector spools contacts on its disk, up to log.max_bytes and for at most one
            window. Check the connection to log.url, and that the detector there is running.

      - alert: FlowHoundSpoolLost
        expr: increase(flowhound_log_spool_lost_flushes_total[10m]) > 0
        labels: {severity: critical}
        annotations:
          summary: The collector at {{ $labels.instance }} lost {{ $value | printf "%.0f" }} flushes (batches of contacts) from its spool.
          runbook: >-
            The detector was unreachable until the spool exceeded log.max_bytes or the window.
            The lost contacts cannot be recovered. Restore the detector, and raise log.max_bytes
            if the disk has space.

      - alert: FlowHoundLogCopyMissing
        # A single node always has one replica, and must not alert.
        expr: flowhound_log_copies < 3 and max_over_time(flowhound_log_copies[1d]) > 1
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: The contact log at {{ $labels.instance }} has only {{ $value }} of its 3 replicas.
          runbook: >-
            With two replicas, FlowHound keeps working and loses nothing. With one, the log
            accepts no writes and the collectors queue their contacts. `flowhound members` shows
            the missing nodes. Start or replace them.

      - alert: FlowHoundLogDamaged
        expr: flowhound_log_lost_messages > 0
        labels: {severity: warning}
        annotations:
          summary: Disk corruption at {{ $labels.instance }} destroyed {{ $value | printf "%.0f" }} messages of the contact log.
          runbook: >-
            The data read from disk differs from the data written. `/readyz` shows what to do.
            Some hosts and links are missing until the lost period has left the window.

      - alert: FlowHoundRankingStale
        # The second condition also works with a wrong system clock, and before the first epoch.
        expr: >-
          flowhound:detector_epoch_age:seconds > 600
          or increase(flowhound_detector_epochs_total[10m]) == 0
        for: 30m
        labels: {severity: critical}
        annotations:
          summary: The detector at {{ $labels.instance }} has completed no epoch for half an hour.
          runbook: >-
            Check three possible causes. The collectors receive no flows: see
            flowhound_collector_records_total. The detector lags behind the contact log: see
            flowhound_detector_log_lag_messages. An epoch takes longer than a slice (5 minutes
            by default): see flowhound_detector_epoch_duration_seconds.

      - alert: FlowHoundDetectorBehind
        # A flush is two messages or a few more, so one collector writes 400 in half an hour.
        expr: sum by (job, instance) (flowhound_detector_log_lag_messages) > 400
        for: 30m
        labels: {severity: warning}
        annotations:
          summary: The detector at {{ $labels.instance }} is {{ $value }} messages behind the contact log.
          runbook: >-
            After a start, the detector replays the log and the lag shrinks by itself. At other
            times the node is too slow for its traffic: add CPU cores, or enable sampling on the
            routers.

      - alert: FlowHoundCollectorLeftOut
        expr: flowhound_detector_collectors{state="left_out"} > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "The detector at {{ $labels.instance }} has stopped waiting for late collectors: {{ $value }}."
          runbook: >-
            These collectors do not finish their slices in time, so the analysis runs without
            them. `curl 127.0.0.1:8470/api/v1/status` lists them. Check their system clocks and
            their connection to the contact log. A decommissioned collector is counted until one
            window has passed.

      - alert: FlowHoundWindowIncomplete
        expr: flowhound_detector_window_incomplete > 0 unless flowhound_detector_window_limited > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The graph at {{ $labels.instance }} is missing contacts that the contact log had already deleted.
          runbook: >-
            After the graph was rebuilt from the log, this alert ends within one window. If the
            alert persists, raise log.max_bytes so that the log holds a full window of traffic.

      - alert: FlowHoundWindowShort
        # A window that is still filling after the first start does not count as limited.
        expr: flowhound_detector_window_held_seconds and flowhound_detector_window_limited > 0
        for: 1h
        labels: {severity: warning}
        annotations:
          summary: The graph at {{ $labels.instance }} is full, and holds only {{ $value | humanizeDuration }} of traffic.
          runbook: >-
            The detector evicted the oldest traffic or refused new links, so it may miss slow
            botnets. Set collector.customers, add memory, raise detector.max_links, add a
            detector, or shorten the window. The alert ends when the lost period has left the
            window.

      - alert: FlowHoundGraphCapped
        expr: >-
          sum by (job, instance, reason)
          (increase(flowhound_detector_contact_drops_total{reason=~"degree_cap|link_limit|stranger|full"}[1h])) > 0
        labels: {severity: warning}
        annotations:
          summary: The graph at {{ $labels.instance }} is dropping links ({{ $labels.reason }}).
          runbook: >-
            The fix depends on the reason. link_limit: the links exceed the memory or
            detector.max_links, so the window is shorter than configured. Add memory, shorten
            the window, or enable sampling. stranger: the graph is half full, so it refuses new
            links from unconfigured exporters, whose flows may be forged. Add your routers to
            collector.exporters. degree_cap: one host, a scanner, has contacted more than a
            million hosts. The graph keeps a fixed sample of its links. full: a shard of the
            graph has reached its maximum number of hosts or links.

      - alert: FlowHoundSnapshotFails
        expr: >-
          increase(flowhound_detector_snapshot_errors_total[1h])
          + increase(flowhound_detector_event_errors_total[1h]) > 0
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot write snapshots or events."
          runbook: >-
            Check state_dir for a full disk. Without a recent snapshot, the next start replays
            more of the contact log, and misses any traffic that the log has already deleted.

      - alert: FlowHoundCertificateExpires
        expr: (flowhound_identity_expiry_timestamp_seconds > 0) - time() < 14 * 86400
        for: 10m
        labels: {severity: warning}
        annotations:
          summary: "The certificate of {{ $labels.instance }} expires in {{ $value | humanizeDuration }}."
          runbook: >-
            Other nodes will reject this node once its certificate has expired. On the node that
            holds the contact log, run `flowhound invite` with this node's name. Replace
            identity.pem in this node's state directory with the new file. No restart is needed.

      - alert: FlowHoundFeedStale
        expr: max by (collector, feed, state) (flowhound_detector_feed_state{state=~"stale|unreadable"})
        for: 2h
        labels: {severity: warning}
        annotations:
          summary: "The threat feed {{ $labels.feed }} of collector {{ $labels.collector }} is {{ $labels.state }}."
          runbook: >-
            FlowHound misses the bots of new C2 servers. Run `flowhound feeds` for the state of each
            feed, and `flowhound status` or `journalctl -u flowhound-feeds` for failed downloads. A stale
            feed has had no new entry for 7 days. If its downloads succeed, replace it with a feed that is maintained.

      - alert: FlowHoundDownloadFailing
        expr: flowhound_collector_failing_downloads > 0
        for: 6h
        labels: {severity: warning}
        annotations:
          summary: "{{ $labels.instance }} cannot download {{ $value }} of its feeds."
          runbook: >-
            FlowHound misses new C2 servers or abuse reports, and keeps using what it has. Run
            `flowhound status` on that node for the cause, such as an expired key.

      - alert: FlowHoundReportUnread
        expr: >-
          max by (collector, feed, file, problem) (flowhound_detector_feed_bad_file_info)
          * on (collector, feed) group_left max by (collector, feed) (flowhound_detector_feed_bad_files)
        for: 1m
        labels: {severity: info}
        annotations:
          summary: "The feed {{ $labels.feed }} has {{ $value }} unread files. The newest is {{ $labels.file }}: {{ $labels.problem }}."
          runbook: >-
            These abuse reports accuse nobody. Run `flowhound feeds` to see each file and why it was
            not read. Correct it, or handle it yourself and delete it. Ordinary mail does not count.

      - alert: FlowHoundAlarmBudgetExceeded
        expr: flowhound_detector_suspects_left_out > 0
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "{{ $value }} suspects at {{ $labels.instance }} are left out because they exceed detector.max_suspects."
          runbook: >-
            Run `flowhound cases` to see whether the cause is a large botnet or a legitimate
            service with many peers. Add legitimate services to collector.ignore, or raise
            detector.max_suspects. The limit does not apply to `flowhound infected`.

      - alert: FlowHoundReportStopped
        expr: flowhound_report_held_notices and flowhound_report_stopped == 1
        labels: {severity: critical}
        annotations:
          summary: "flowhound report at {{ $labels.instance }} has reached its rate limit and is holding back {{ $value }} notices."
          runbook: >-
            More customers became infected within an hour than report.max_per_hour allows. The
            cause is an outbreak, a first start, or a bad threat feed. `flowhound report status
            -c FILE` shows the held notices by case. For false positives, set the verdict
            harmless or run `flowhound report discard`. No customer is notified until you run
            `flowhound report resume`.

      - alert: FlowHoundReportUndelivered
        # After status 410 or a long Retry-After there are no attempts that could fail.
        # Such an output is recognised by a queue that does not shrink.
        expr: >-
          flowhound_report_pending_events > 0 and
          (increase(flowhound_report_delivery_errors_total[10m]) > 0 or resets(flowhound_report_pending_events[10m]) == 0)
        for: 15m
        labels: {severity: warning}
        annotations:
          summary: "Output {{ $labels.output }} of {{ $labels.instance }} has not accepted {{ $value }} events."
          runbook: >-
            `flowhound report status -c FILE` shows the error. Nothing is lost: events are queued
            on disk, and are sent in order once the receiver accepts them. After status 410,
            repair the receiver or its URL, and reload FlowHound or restart a separate flowhound-report.

      - alert: FlowHoundReportRefused
        expr: flowhound_report_refused_mails > 0
        labels: {severity: warning}
        annotations:
          summary: "The SMTP server of output {{ $labels.output }} of {{ $labels.instance }} has refused {{ $value }} mails."
          runbook: >-
            These mails are set aside, and the others go on. `flowhound report status -c FILE` lists
            them, and the server's log has the cause, such as a content filter. They are tried again
            every hour. To give them up, run `flowhound report discard --refused`.

      - alert: FlowHoundReportBlind
        expr: increase(flowhound_report_watched_seconds_total[20m]) == 0
        for: 20m
        labels: {severity: warning}
        annotations:
          summary: flowhound report at {{ $labels.instance }} cannot read the infected list, or flow data is missing.
          runbook: >-
            `flowhound report status -c FILE` shows the cause. Without the infected list, no
            events are created. While no flows arrive or a collector is silent, no customer
            is reported as quiet. Repair the silent source.

      - alert: FlowHoundNewBotnet
        # The alert lasts until the case gets a verdict or has been gone for a day.
        # While FlowHound is down, the last scraped value applies. There is no `for:`,
        # so a scan or flood alerts with the first slice that shows it. A case of findings
        # (gain 0) lists customers only, so its summary has no count of outside hosts.
        expr: last_over_time(flowhound_detector_case_alarm_hosts[1d]) > 0
        labels: {severity: "{{ $labels.severity }}"} # critical if it is likely a botnet, else warning
        annotations:
          summary: >-
            Case {{ $labels.case }}: {{ $value }}
            {{ with printf `flowhound_detector_case_info{job=%q, instance=%q, case=%q}` $labels.job $labels.instance $labels.case -}}
            {{ with printf `%s or last_over_time(%s[1d])` . . | query }}{{ $says := first . | label "says" -}}
            {{ if eq $value 1.0 }}{{ reReplaceAll "^hosts" "host" $says }}{{ else }}{{ $says }}{{ end }}{{ else }}hosts{{ end }}{{ end }}
            {{- with printf `{job=%q, instance=%q, case=%q}` $labels.job $labels.instance $labels.case -}}
            {{ with printf `(flowhound_detector_case_customers%s or (last_over_time(flowhound_detector_case_customers%[1]s[1d]) unless on () flowhound_detector_case_hosts%[1]s)) unless on () last_over_time(flowhound_detector_case_gain%[1]s[1d]) == 0` . | query -}}
            {{ $customers := first . | value }}{{ $outside := printf `vector(%f - %f)` $value $customers | query | first | value }}
            ({{ $customers }} customer{{ if ne $customers 1.0 }}s{{ end }}, {{ $outside }} outside host{{ if ne $outside 1.0 }}s{{ end }})
            {{- end }}{{ end }}
          signs: |-
            {{ with printf `flowhound_detector_case_sign{job=%q, instance=%q, case=%q` $labels.job $labels.instance $labels.case -}}
            {{ range printf `%s, speaks="for"}` . | query | sortByLabel "sign" }}For a botnet: {{ .Labels.sign }}.
            {{ end }}{{ range printf `%s, speaks="against"}` . | query | sortByLabel "sign" }}Against a botnet: {{ .Labels.sign }}.
            {{ end }}{{ end }}
          link: '{{ or $labels.console (printf "http://%s" $labels.instance) }}/case?number={{ $labels.case }}'
          runbook: >-
            Open the link, or run `flowhound case {{ $labels.case }}`, to see the confidence,
            the evidence and the hosts. Check one or two hosts against the indicators. Then set
            a verdict in the console or with `flowhound judge`, which ends the alert. An
            operator with the pseudonymisation key can reveal the addresses. On FlowHound's
            first day, existing infections also alert as new.

      - alert: FlowHoundConfirmationExpires
        # The range bridges a restart.
        expr: last_over_time(flowhound_detector_confirmed_expiring[15m]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Case {{ $labels.case }}: the confirmation of a C2 server expires soon, but its bots remain"
          link: '{{ or $labels.console (printf "http://%s" $labels.instance) }}/case?number={{ $labels.case }}'
          runbook: >-
            Open the link, or run `flowhound case {{ $labels.case }}`. Check that the servers are
            still C2 servers, and repeat the verdict botnet to renew their confirmation. Otherwise
            the case reopens at the expiry, and the servers convict no new bots.

      - alert: FlowHoundBotnetGrows
        expr: last_over_time(flowhound_detector_confirmed_new_hosts[1d]) > 0
        labels: {severity: warning}
        annotations:
          summary: "Case {{ $labels.case }}, a confirmed botnet: {{ $value }} new hosts in the last 24 hours"
          link: '{{ or $labels.console (printf "http://%s" $labels.instance) }}/case?number={{ $labels.case }}'
          runbook: >-
            To get their addresses, an operator with the pseudonymisation key runs `flowhound
            reveal --case {{ $labels.case }} --since 24h`. On the first day after the verdict,
            that command also lists hosts that joined before the verdict. This alert does not
            count those hosts. The alert ends when no host has joined for a day, or when you
            change the verdict.
