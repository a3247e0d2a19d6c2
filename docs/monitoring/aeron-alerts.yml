# Alerts for Prometheus about clusters, archives and media drivers. docs/metrics.md explains the metrics.
# Add the file to `rule_files` of prometheus.yml. Change thresholds to what your system can bear.
#
# Where a target has a label `cluster` or `service` of its own, Prometheus calls those of the metrics `exported_cluster` and
# `exported_service`, unless the job has `honor_labels`. The rules take both.
groups:
  - name: aeron
    rules:
      - alert: AeronMachineDown
        expr: >-
          up == 0
          and on (job, instance) (count_over_time(aeron_observer_problems[1d]) or up{job=~".*aeron.*"})
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: "{{ $labels.instance }} does not answer: its machine or `aeron metrics` is down"
          description: The other alerts know nothing about what runs there.

      - alert: AeronMemberDown
        expr: aeron_cluster_member_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.exported_cluster $labels.cluster }} is down
          description: The cluster works as long as most of its members do. Start the member again.

      - alert: AeronStandbyNotFollowing
        expr: aeron_standby_up == 0 or aeron_standby_following == 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The standby in {{ $labels.standby }} on {{ $labels.instance }} does not receive the log

      - alert: AeronServiceDown
        expr: aeron_service_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: Service {{ or $labels.exported_service $labels.service }} of member {{ $labels.member }} is down

      - alert: AeronClusterWithoutLeader
        expr: sum by (job, cluster, exported_cluster) (aeron_cluster_leader) == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: Cluster {{ or $labels.exported_cluster $labels.cluster }} has no leader
          description: Clients wait until most of the members are there and can reach each other.

      - alert: AeronClusterElections
        expr: max by (job, cluster, exported_cluster) (increase(aeron_cluster_elections_total[15m])) > 2
        labels: { severity: warning }
        annotations:
          summary: Cluster {{ or $labels.exported_cluster $labels.cluster }} elects again and again
          description: A leader that stands still for too long, or a bad network, causes elections.

      - alert: AeronMemberBehind
        expr: >-
          max by (job, cluster, exported_cluster) (aeron_cluster_commit_position_bytes)
          - on (job, cluster, exported_cluster) group_right () aeron_cluster_commit_position_bytes > 64e6
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.exported_cluster $labels.cluster }} is {{ $value | humanize }}B behind

      - alert: AeronMemberUnhealthy
        expr: aeron_cluster_unhealthy == 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ $labels.cluster }} is unhealthy
          description: It lets the other members lead. Its log and its /readyz have the reason.

      - alert: AeronClockWrong
        expr: abs(aeron_cluster_clock_difference_seconds) > 1
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: The clock of member {{ $labels.member }} of cluster {{ $labels.cluster }} is wrong by {{ $value | humanizeDuration }}
          description: The cluster goes by the clocks of most members. Have the machine synchronise its clock.

      # The average and the sum keep a short pause or a change of the leader from restarting the five minutes.
      - alert: AeronClusterOverloaded
        expr: sum by (job, cluster, exported_cluster) (avg_over_time(aeron_cluster_overloaded[2m])) > 0.5
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Cluster {{ or $labels.exported_cluster $labels.cluster }} is overloaded
          description: >-
            It is at capacity, so further calls have to wait. Send fewer calls, or make the handlers faster.
            {{- $own := printf "{job=%q, cluster=%q, exported_cluster=%q}" $labels.job $labels.cluster $labels.exported_cluster }}
            {{- range printf "topk(1, rate(aeron_kit_call_seconds_total%s[2m]))" $own | query }}
            The {{ .Labels.kind }} '{{ .Labels.name }}' uses {{ .Value | humanizePercentage }} of the time.{{ end }}
            {{- range printf "topk(1, rate(aeron_kit_client_seconds_total%s[2m]))" $own | query }}
            The client '{{ .Labels.client }}' uses {{ .Value | humanizePercentage }}.{{ end }}

      - alert: AeronMemberBacklog
        expr: aeron_cluster_backlog_seconds > 2
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.exported_cluster $labels.cluster }} needs {{ $value | humanizeDuration }} to apply its backlog
          description: It cannot take over quickly. `aeron doctor` on its machine says whether it lacks CPU time or waits for the log.

      - alert: AeronServiceBehind
        expr: aeron_service_lag_bytes > 16e6
        for: 1m
        labels: { severity: warning }
        annotations:
          summary: Service {{ or $labels.exported_service $labels.service }} of member {{ $labels.member }} has {{ $value | humanize }}B of the log to read
          description: The service is slower than its clients. What it answers arrives later and later.

      - alert: AeronHandlerSlow
        expr: >-
          increase(aeron_handler_slow_runs_total[10m]) > 0
          or aeron_handler_slow_runs_total unless aeron_handler_slow_runs_total offset 10m
        labels: { severity: warning }
        annotations:
          summary: Member {{ $labels.member }} of cluster {{ or $labels.exported_cluster $labels.cluster }} takes too long for {{ $labels.handler }}
          description: All calls wait for it. Make it smaller, or do its work in parts, by timers.

      - alert: AeronServiceBusy
        expr: aeron_service_busy_seconds > 5
        labels: { severity: critical }
        annotations:
          summary: Service {{ or $labels.exported_service $labels.service }} of member {{ $labels.member }} has been busy for {{ $value | humanizeDuration }}
          description: "`aeron explain` names the handler, and says what to do if it never returns."

      - alert: AeronDriverDown
        expr: aeron_driver_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: The media driver in {{ $labels.driver }} is down

      - alert: AeronArchiveDown
        expr: aeron_archive_up == 0
        for: 15s
        labels: { severity: critical }
        annotations:
          summary: The archive in {{ $labels.archive }} is down

      - alert: AeronDiskAlmostFull
        expr: >-
          aeron_archive_disk_free_bytes / aeron_archive_disk_size_bytes < 0.1
          or predict_linear(aeron_archive_disk_free_bytes[1h], 6 * 3600) < 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The disk of {{ $labels.archive }} is almost full, or will be in six hours
          description: >-
            Make room first: remove what other programs have left, or give the disk more. A snapshot needs room itself, and fails with
            less than 128 MiB. Then run `aeron cluster-tool <cluster dir> purge`, unless the member purges by itself.

      - alert: AeronErrors
        expr: >-
          increase(aeron_driver_errors_total[5m]) > 0
          or increase(aeron_archive_errors_total[5m]) > 0
          or increase(aeron_cluster_errors_total[5m]) > 0
          or increase(aeron_service_errors_total[5m]) > 0
        labels: { severity: warning }
        annotations:
          summary: A component on the driver in {{ $labels.driver }} has logged errors or warnings
          description: "`aeron cluster-tool <cluster dir> errors` prints them."

      - alert: AeronLoss
        expr: rate(aeron_driver_retransmitted_bytes_total[5m]) > 0.01 * rate(aeron_driver_sent_bytes_total[5m])
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: The driver in {{ $labels.driver }} sends more than 1 % of its data again
          description: The network loses datagrams, or the socket buffers of receivers are too small.

      - alert: AeronEffectsStuck
        expr: >-
          max by (cluster, service_name, effect) (aeron_kit_effects_gave_up + aeron_kit_effects_paused + aeron_kit_effects_without_worker) > 0
          or max by (cluster, service_name, effect) (aeron_kit_effects_kept) > 0
        for: 5m
        labels: { severity: warning }
        annotations:
          summary: Effects '{{ $labels.effect }}' of {{ $labels.service_name }} gave up, are paused, have no worker, or have a failing outcome handler
          description: "`aeron effects <members>` lists them and says what to do."

      - alert: AeronBackupBehind
        expr: min by (store) (last_over_time(aeron_backup_lag_seconds[3m])) > 60
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: The backup in {{ $labels.store }} is more than a minute behind
          description: Later calls cannot be restored. The output of `aeron backup` has the reason.

      - alert: AeronBackupSnapshotBehind
        expr: min by (store) (max_over_time(aeron_backup_snapshot_lag_seconds[3m])) > 600
        for: 20m
        labels: { severity: warning }
        annotations:
          summary: Snapshots do not reach {{ $labels.store }}
          description: Restores replay more log, and --keep frees no space. The output of `aeron backup` has the reason.

      - alert: AeronBackupDown
        expr: count by (store) (count_over_time(aeron_backup_lag_seconds[1d])) unless count by (store) (aeron_backup_lag_seconds)
        for: 2m
        labels: { severity: critical }
        annotations:
          summary: No process reports a backup to {{ $labels.store }}
          description: Check that `aeron backup --follow` is running.
