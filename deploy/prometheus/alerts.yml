# Every replica reports its queues, so rules take the maximum over the nodes, not the sum.
groups:
  - name: wetware
    rules:
      # The job of an application has any name. Nodes that push their metrics have no series "up", so there the other members tell.
      - alert: WetwareNodeDown
        expr: |
          up == 0 and on (job, instance) (up{job=~"wetware.*"} or last_over_time(wetware_node_ready[1d]))
          or (max by (job) (wetware_node_conditions{wetware_condition_kind="voter_down"}) > 0 unless on (job) up)
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "{{ or $labels.instance `A voter` }} does not answer. See 'ww member ls'." }
      - alert: WetwareNoMetrics
        expr: count by (job) (last_over_time(wetware_node_ready[1d])) unless on (job) (wetware_node_ready or up)
        for: 2m
        labels: { severity: critical }
        annotations: { summary: "No node of {{ $labels.job }} sends metrics: all are down, or their collector is." }
      - alert: WetwareNoLeader
        expr: sum by (job) (wetware_raft_leading) == 0
        for: 30s
        labels: { severity: critical }
        annotations: { summary: "No node leads, so nothing can be written. See 'ww status'." }
      # One placement group can lose its majority while the others have leaders.
      - alert: WetwareQueueWithoutLeader
        expr: sum by (job, messaging_destination_name) (wetware_queue_leading) == 0 and on (job) sum by (job) (wetware_raft_leading) > 0
        for: 30s
        labels: { severity: critical }
        annotations: { summary: "The group of queue {{ $labels.messaging_destination_name }} has no leader. See 'ww group ls'." }
      - alert: WetwareCondition
        expr: wetware_node_conditions{wetware_condition_severity=~"error|critical"} > 0
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} reports {{ $labels.wetware_condition_kind }}. 'ww status' has the remedy." }
      - alert: WetwareLeaderFlaps
        expr: max by (job) (increase(wetware_raft_leader_changes_total[15m])) > 5
        labels: { severity: warning }
        annotations: { summary: "The leader changes often. Check load, disks and network." }
      - alert: WetwareDiskBlocked
        expr: wetware_log_blocked > 0
        for: 30s
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} stores no commands: a disk is full, hangs or has failed." }
      # A node refuses new data below 192 MiB, or earlier if its state is large.
      - alert: WetwareDiskSpaceLow
        expr: wetware_disk_available_bytes < 0.15 * wetware_disk_capacity_bytes or wetware_disk_available_bytes < 512 * 1024 * 1024
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} has {{ $value | humanize1024 }}B left on its disk. Free space, or purge queues." }
      - alert: WetwareStateDamaged
        expr: wetware_log_damaged > 0
        for: 1m
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has damaged data that no member has repaired. See ww status." }
      - alert: WetwareDigestMismatch
        expr: wetware_raft_digest_mismatched > 0 or increase(wetware_raft_digest_mismatches_total[15m]) > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} has found replicas with different states. See ww status and its log." }
      - alert: WetwareSlowDisk
        expr: histogram_quantile(0.99, rate(wetware_log_sync_duration_seconds_bucket[5m])) > 0.25
        for: 10m
        labels: { severity: warning }
        annotations: { summary: "Syncs on {{ $labels.instance }} take more than 250 ms." }
      - alert: WetwareUnreachable
        expr: wetware_membership_unreachable > 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "No member can connect to {{ $labels.instance }}. Check --advertise." }
      - alert: WetwareSecondCluster
        expr: increase(wetware_cluster_others_total[5m]) > 0
        labels: { severity: critical }
        annotations: { summary: "{{ $labels.instance }} sees another cluster with the same name. Its log says what to do." }
      # A dead letter counts for the queue in which it has died, also after it has moved to a dead-letter queue.
      - alert: WetwareDeadLetters
        expr: max by (job, messaging_destination_name) (wetware_queue_messages{wetware_queue_state="dead"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "Queue {{ $labels.messaging_destination_name }} has dead letters. See 'ww queue dead ls'." }
      # An age is no backlog if only delayed messages or dead letters can explain it, in a stream that nobody consumes,
      # and in the cluster's own queues other than outboxes.
      - alert: WetwareOldMessages
        expr: |
          max by (job, messaging_destination_name) (wetware_queue_oldest_age_seconds) > 3600
          and (
            max by (job, messaging_destination_name) (wetware_queue_messages{wetware_queue_state=~"ready|waiting"}) > 0
            or max by (job, messaging_destination_name) (wetware_queue_messages{wetware_queue_state=~"delayed|dead"}) == 0
          )
          unless (
            max by (job, messaging_destination_name) (wetware_queue_stream) == 1
            and max by (job, messaging_destination_name) (wetware_queue_outcomes_total{wetware_queue_outcome="acked"}) == 0
          )
          unless (
            (max by (job, messaging_destination_name) (wetware_queue_letters) > 0)
            >= max by (job, messaging_destination_name) (wetware_queue_messages{wetware_queue_state="ready"})
          )
          unless on (job, messaging_destination_name)
            wetware_queue_oldest_age_seconds{messaging_destination_name=~"ww/.*", messaging_destination_name!~"ww/outbox/.*"}
        for: 15m
        labels: { severity: warning }
        annotations:
          summary: "The oldest message of {{ $labels.messaging_destination_name }} has waited {{ $value | humanizeDuration }}. Check its consumers."
      - alert: WetwareCertificateExpiring
        expr: wetware_certificate_time_left_seconds < 30 * 86400
        for: 5m
        labels: { severity: warning }
        annotations: { summary: "A {{ $labels.kind }} certificate at {{ $labels.instance }} ends within 30 days. Run 'ww auth renew --clients'." }
      - alert: WetwareCertificateExpiryImminent
        expr: wetware_certificate_time_left_seconds < 3 * 86400
        for: 5m
        labels: { severity: critical }
        annotations: { summary: "A {{ $labels.kind }} certificate at {{ $labels.instance }} ends within 3 days. Run 'ww auth renew --clients'." }
