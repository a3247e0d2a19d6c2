# When the alerts fire: `promtool test rules test/observe/alerts.test.yml`, which is a part of `node build/test/observe/prometheus-main.js`.
rule_files: [../../docs/monitoring/aeron-alerts.yml]
evaluation_interval: 15s
tests:
  - name: a member of three dies, and another one falls behind
    interval: 15s
    input_series:
      - { series: 'aeron_cluster_member_up{job="a", cluster="0", member="0"}', values: "1x40" }
      - { series: 'aeron_cluster_member_up{job="a", cluster="0", member="1"}', values: "1x4 0x40" }
      - { series: 'aeron_cluster_leader{job="a", cluster="0", member="0"}', values: "1x40" }
      - { series: 'aeron_cluster_leader{job="a", cluster="0", member="1"}', values: "0x40" }
      - { series: 'aeron_cluster_commit_position_bytes{job="a", cluster="0", member="0"}', values: "0+10000000x40" }
      - { series: 'aeron_cluster_commit_position_bytes{job="a", cluster="0", member="2"}', values: "0x40" }
    alert_rule_test:
      - { eval_time: 1m, alertname: AeronMemberDown, exp_alerts: [] }
      - eval_time: 2m
        alertname: AeronMemberDown
        exp_alerts:
          - exp_labels: { severity: critical, job: a, cluster: 0, member: 1 }
            exp_annotations:
              summary: Member 1 of cluster 0 is down
              description: The cluster works as long as most of its members do. Start the member again.
      - { eval_time: 5m, alertname: AeronClusterWithoutLeader, exp_alerts: [] }
      - { eval_time: 2m, alertname: AeronMemberBehind, exp_alerts: [] }
      - eval_time: 5m
        alertname: AeronMemberBehind
        exp_alerts:
          - exp_labels: { severity: warning, job: a, cluster: 0, member: 2 }
            exp_annotations: { summary: Member 2 of cluster 0 is 200MB behind }

  - name: the clock of a member is two hours slow, and that of another one is right
    interval: 15s
    input_series:
      - { series: 'aeron_cluster_clock_difference_seconds{job="a", cluster="0", member="0"}', values: "0.01x40" }
      - { series: 'aeron_cluster_clock_difference_seconds{job="a", cluster="0", member="1"}', values: "0x4 -7200x40" }
    alert_rule_test:
      - { eval_time: 1m, alertname: AeronClockWrong, exp_alerts: [] }
      - eval_time: 3m
        alertname: AeronClockWrong
        exp_alerts:
          - exp_labels: { severity: warning, job: a, cluster: 0, member: 1 }
            exp_annotations:
              summary: The clock of member 1 of cluster 0 is wrong by 2h 0m 0s
              description: The cluster goes by the clocks of most members. Have the machine synchronise its clock.

  - name: a handler exceeds its budget for the first time, and then again, and runs for long at last
    interval: 15s
    input_series:
      - { series: 'aeron_handler_slow_runs_total{job="a", cluster="0", member="0", handler="timer ''old''"}', values: "7x120" }
      - { series: 'aeron_handler_slow_runs_total{job="a", cluster="0", member="0", handler="command ''add''"}', values: "_x60 1x60" }
      - { series: 'aeron_service_busy_seconds{job="a", cluster="0", member="0", service="0"}', values: "0x50 2 0x67 90" }
    alert_rule_test:
      - { eval_time: 14m, alertname: AeronHandlerSlow, exp_alerts: [] }
      - eval_time: 16m
        alertname: AeronHandlerSlow
        exp_alerts:
          - exp_labels: { severity: warning, job: a, cluster: 0, member: 0, handler: "command 'add'" }
            exp_annotations:
              summary: Member 0 of cluster 0 takes too long for command 'add'
              description: All calls wait for it. Make it smaller, or do its work in parts, by timers.
      - { eval_time: 27m, alertname: AeronHandlerSlow, exp_alerts: [] }
      - { eval_time: 16m, alertname: AeronServiceBusy, exp_alerts: [] }
      - eval_time: 30m
        alertname: AeronServiceBusy
        exp_alerts:
          - exp_labels: { severity: critical, job: a, cluster: 0, member: 0, service: 0 }
            exp_annotations:
              summary: Service 0 of member 0 has been busy for 1m 30s
              description: "`aeron explain` names the handler, and says what to do if it never returns."

  - name: a cluster elects again and again, and then has no leader
    interval: 15s
    input_series:
      - { series: 'aeron_cluster_leader{job="a", cluster="0", member="0"}', values: "1x20 0x40" }
      - { series: 'aeron_cluster_leader{job="a", cluster="0", member="1"}', values: "0x60" }
      - { series: 'aeron_cluster_elections_total{job="a", cluster="0", member="0"}', values: "1x20 2 3 4 5x40" }
    alert_rule_test:
      - { eval_time: 4m, alertname: AeronClusterWithoutLeader, exp_alerts: [] }
      - { eval_time: 4m, alertname: AeronClusterElections, exp_alerts: [] }
      - eval_time: 8m
        alertname: AeronClusterWithoutLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: a, cluster: 0 }
            exp_annotations:
              summary: Cluster 0 has no leader
              description: Clients wait until most of the members are there and can reach each other.
      - eval_time: 8m
        alertname: AeronClusterElections
        exp_alerts:
          - exp_labels: { severity: warning, job: a, cluster: 0 }
            exp_annotations:
              summary: Cluster 0 elects again and again
              description: A leader that stands still for too long, or a bad network, causes elections.

  - name: a service is slow, a disk fills up, and a driver has errors
    interval: 1m
    input_series:
      - { series: 'aeron_service_lag_bytes{cluster="0", member="0", service="0"}', values: "0x4 20000000x20" }
      - { series: 'aeron_archive_disk_size_bytes{archive="/a"}', values: "1000x200" }
      - { series: 'aeron_archive_disk_free_bytes{archive="/a"}', values: "900x60 900-3x200" }
      - { series: 'aeron_driver_errors_total{driver="/d"}', values: "0x10 1x200" }
    alert_rule_test:
      - { eval_time: 3m, alertname: AeronServiceBehind, exp_alerts: [] }
      - eval_time: 10m
        alertname: AeronServiceBehind
        exp_alerts:
          - exp_labels: { severity: warning, cluster: 0, member: 0, service: 0 }
            exp_annotations:
              summary: Service 0 of member 0 has 20MB of the log to read
              description: The service is slower than its clients. What it answers arrives later and later.
      - { eval_time: 50m, alertname: AeronDiskAlmostFull, exp_alerts: [] }
      - eval_time: 140m
        alertname: AeronDiskAlmostFull
        exp_alerts:
          - exp_labels: { severity: warning, archive: /a }
            exp_annotations:
              summary: The disk of /a is almost full, or will be in six hours
              description: >-
                Make room first: remove what other programs have left, or give the disk more. A snapshot needs room itself, and fails with
                less than 128 MiB. Then run `aeron cluster-tool <cluster dir> purge`, unless the member purges by itself.
      - { eval_time: 9m, alertname: AeronErrors, exp_alerts: [] }
      - eval_time: 12m
        alertname: AeronErrors
        exp_alerts:
          - exp_labels: { severity: warning, driver: /d }
            exp_annotations:
              summary: A component on the driver in /d has logged errors or warnings
              description: "`aeron cluster-tool <cluster dir> errors` prints them."

  - name: a whole machine is gone, and so are its metrics
    interval: 15s
    input_series:
      - { series: 'up{job="nodes", instance="a:7421"}', values: "1x4 0x40" }
      - { series: 'aeron_observer_problems{job="nodes", instance="a:7421"}', values: "0x4" }
      - { series: 'up{job="aeron", instance="never-seen:7421"}', values: "0x40" }
      - { series: 'up{job="nodes", instance="database:9100"}', values: "0x40" }
    alert_rule_test:
      - eval_time: 5m
        alertname: AeronMachineDown
        exp_alerts:
          - exp_labels: { severity: critical, job: nodes, instance: "a:7421" }
            exp_annotations:
              summary: "a:7421 does not answer: its machine or `aeron metrics` is down"
              description: The other alerts know nothing about what runs there.
          - exp_labels: { severity: critical, job: aeron, instance: "never-seen:7421" }
            exp_annotations:
              summary: "never-seen:7421 does not answer: its machine or `aeron metrics` is down"
              description: The other alerts know nothing about what runs there.

  - name: one of two clusters has no leader, and their targets have the same label `cluster`
    interval: 15s
    input_series:
      - { series: 'aeron_cluster_leader{job="a", cluster="prod", exported_cluster="1", member="0"}', values: "1x40" }
      - { series: 'aeron_cluster_leader{job="a", cluster="prod", exported_cluster="2", member="0"}', values: "0x40" }
    alert_rule_test:
      - eval_time: 5m
        alertname: AeronClusterWithoutLeader
        exp_alerts:
          - exp_labels: { severity: critical, job: a, cluster: prod, exported_cluster: 2 }
            exp_annotations:
              summary: Cluster 2 has no leader
              description: Clients wait until most of the members are there and can reach each other.

  - name: one backup falls behind, and another ends
    interval: 15s
    input_series:
      - { series: 'aeron_backup_lag_seconds{store="s3://b/behind"}', values: "0+15x40" }
      - { series: 'aeron_backup_lag_seconds{store="s3://b/ended"}', values: "5x4 stale" }
    alert_rule_test:
      - eval_time: 5m
        alertname: AeronBackupBehind
        exp_alerts:
          - exp_labels: { severity: critical, store: "s3://b/behind" }
            exp_annotations:
              summary: The backup in s3://b/behind is more than a minute behind
              description: Later calls cannot be restored. The output of `aeron backup` has the reason.
      - eval_time: 5m
        alertname: AeronBackupDown
        exp_alerts:
          - exp_labels: { severity: critical, store: "s3://b/ended" }
            exp_annotations:
              summary: No process reports a backup to s3://b/ended
              description: Check that `aeron backup --follow` is running.

  - name: one backup keeps restarting before it has caught up, and another restarts once
    interval: 30s
    input_series:
      - { series: 'aeron_backup_lag_seconds{store="s3://b/looping"}', values: "5 stale +Inf stale _ +Inf stale _ +Inf" }
      - { series: 'aeron_backup_lag_seconds{store="s3://b/restarted"}', values: "5x5 stale +Inf 5" }
    alert_rule_test:
      - eval_time: 4m
        alertname: AeronBackupBehind
        exp_alerts:
          - exp_labels: { severity: critical, store: "s3://b/looping" }
            exp_annotations:
              summary: The backup in s3://b/looping is more than a minute behind
              description: Later calls cannot be restored. The output of `aeron backup` has the reason.

  - name: snapshot uploads fail in one store, and only one of two processes fails in another
    interval: 1m
    input_series:
      - { series: 'aeron_backup_snapshot_lag_seconds{store="s3://b/failing"}', values: "0+60x20 0 1320+60x20" }
      - { series: 'aeron_backup_snapshot_lag_seconds{store="s3://b/pair",instance="a"}', values: "0+60x40" }
      - { series: 'aeron_backup_snapshot_lag_seconds{store="s3://b/pair",instance="b"}', values: "0+60x5 0x35" }
    alert_rule_test:
      - eval_time: 35m
        alertname: AeronBackupSnapshotBehind
        exp_alerts:
          - exp_labels: { severity: warning, store: "s3://b/failing" }
            exp_annotations:
              summary: Snapshots do not reach s3://b/failing
              description: Restores replay more log, and --keep frees no space. The output of `aeron backup` has the reason.

  - name: overload and a backlog last through a change of the leader, while another cluster has a burst of three minutes
    interval: 15s
    input_series:
      - { series: 'aeron_cluster_overloaded{job="a", cluster="0", member="0"}', values: "0x8 1x12 0x60" }
      - { series: 'aeron_cluster_overloaded{job="a", cluster="0", member="1"}', values: "0x22 1x20 0x40" }
      - { series: 'aeron_cluster_overloaded{job="a", cluster="1", member="0"}', values: "0x20 1x12 0x50" }
      - { series: 'aeron_cluster_overloaded{job="plain", cluster="0", member="0"}', values: "0x8 1x34 0x40" }
      - { series: 'aeron_cluster_backlog_seconds{job="a", cluster="0", member="2"}', values: "0x8 4x40" }
      - { series: 'aeron_cluster_backlog_seconds{job="a", cluster="1", member="2"}', values: "0.05x24 9x12 0.05x20" }
      - { series: 'aeron_kit_call_seconds_total{job="a", cluster="0", kind="command", name="order"}', values: "0+12x80" }
      - { series: 'aeron_kit_call_seconds_total{job="a", cluster="0", kind="query", name="count"}', values: "0+1x80" }
      - { series: 'aeron_kit_call_seconds_total{job="a", cluster="1", kind="query", name="other"}', values: "0+14x80" }
      - { series: 'aeron_kit_client_seconds_total{job="a", cluster="0", client="{{ import }}"}', values: "0+9x80" }
    alert_rule_test:
      - { eval_time: 7m, alertname: AeronClusterOverloaded, exp_alerts: [] }
      - eval_time: 9m
        alertname: AeronClusterOverloaded
        exp_alerts:
          - exp_labels: { severity: warning, job: a, cluster: 0 }
            exp_annotations:
              summary: Cluster 0 is overloaded
              description: >-
                It is at capacity, so further calls have to wait. Send fewer calls, or make the handlers faster.
                The command 'order' uses 80% of the time. The client '{{ import }}' uses 60%.
          - exp_labels: { severity: warning, job: plain, cluster: 0 }
            exp_annotations:
              summary: Cluster 0 is overloaded
              description: It is at capacity, so further calls have to wait. Send fewer calls, or make the handlers faster.
      - { eval_time: 13m, alertname: AeronClusterOverloaded, exp_alerts: [] }
      - eval_time: 9m
        alertname: AeronMemberBacklog
        exp_alerts:
          - exp_labels: { severity: warning, job: a, cluster: 0, member: 2 }
            exp_annotations:
              summary: Member 2 of cluster 0 needs 4s to apply its backlog
              description: It cannot take over quickly. `aeron doctor` on its machine says whether it lacks CPU time or waits for the log.
