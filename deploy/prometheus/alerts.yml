# Every replica reports its queues, so rules take the maximum over the nodes, not the sum.
groups:
  - name: wetware
    rules:
      - alert: WetwareNodeDown
        expr: up{job=~"wetware.*"} == 0
        for: 2m
        labels: { severity: warning }
        annotations: { summary: "{{ $labels.instance }} does not answer. See 'ww member ls'." }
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
      - alert: WetwareDeadLetters
        expr: max by (job, messaging_destination_name) (wetware_queue_messages{wetware_queue_state="dead"}) > 0
        for: 15m
        labels: { severity: warning }
        annotations: { summary: "Queue {{ $labels.messaging_destination_name }} has dead letters. See 'ww queue dead ls'." }
