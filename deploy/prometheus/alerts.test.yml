# promtool test rules deploy/prometheus/alerts.test.yml
rule_files: [alerts.yml]
evaluation_interval: 15s
tests:
  # An election is no alert. A lost majority is one.
  - interval: 15s
    input_series:
      - { series: 'wetware_raft_leading{job="wetware",instance="a"}', values: 1 0 0 0 0 0 0 0 0 }
      - { series: 'wetware_raft_leading{job="wetware",instance="b"}', values: 0 0 1 1 1 0 0 0 0 }
    alert_rule_test:
      - { eval_time: 15s, alertname: WetwareNoLeader }
      - { eval_time: 1m, alertname: WetwareNoLeader }
      - eval_time: 2m
        alertname: WetwareNoLeader
        exp_alerts:
          - exp_labels: { job: wetware, severity: critical }
            exp_annotations: { summary: "No node leads, so nothing can be written. See 'ww status'." }
  # A group without a leader is an alert, although another group has one.
  - interval: 15s
    input_series:
      - { series: 'wetware_raft_leading{job="wetware",instance="a"}', values: 1x4 }
      - { series: 'wetware_queue_leading{job="wetware",instance="a",messaging_destination_name="mails"}', values: 1x4 }
      - { series: 'wetware_queue_leading{job="wetware",instance="b",messaging_destination_name="bills"}', values: 0x4 }
    alert_rule_test:
      - eval_time: 1m
        alertname: WetwareQueueWithoutLeader
        exp_alerts:
          - exp_labels: { job: wetware, severity: critical, messaging_destination_name: bills }
            exp_annotations: { summary: "The group of queue bills has no leader. See 'ww group ls'." }
  # An application that is scraped under its own name is a node. Another target is not.
  - interval: 15s
    input_series:
      - { series: 'up{job="shop",instance="a"}', values: 1 0x12 }
      - { series: 'wetware_node_ready{job="shop",instance="a"}', values: 1 stale }
      - { series: 'up{job="database",instance="b"}', values: 1 0x12 }
    alert_rule_test:
      - eval_time: 3m
        alertname: WetwareNodeDown
        exp_alerts:
          - exp_labels: { job: shop, instance: a, severity: warning }
            exp_annotations: { summary: "a does not answer. See 'ww member ls'." }
      - { eval_time: 3m, alertname: WetwareNoMetrics }
  # Moved dead letters are an alert of their source, and no backlog of the queue that holds them.
  - interval: 1m
    input_series:
      - { series: 'wetware_queue_messages{job="shop",messaging_destination_name="orders",wetware_queue_state="dead"}', values: 3x20 }
      - { series: 'wetware_queue_messages{job="shop",messaging_destination_name="failed",wetware_queue_state="ready"}', values: 3x20 }
      - { series: 'wetware_queue_letters{job="shop",messaging_destination_name="failed"}', values: 3x20 }
      - { series: 'wetware_queue_oldest_age_seconds{job="shop",messaging_destination_name="failed"}', values: 7200x20 }
      - { series: 'wetware_queue_messages{job="shop",messaging_destination_name="mixed",wetware_queue_state="ready"}', values: 4x20 }
      - { series: 'wetware_queue_letters{job="shop",messaging_destination_name="mixed"}', values: 3x20 }
      - { series: 'wetware_queue_oldest_age_seconds{job="shop",messaging_destination_name="mixed"}', values: 7200x20 }
    alert_rule_test:
      - eval_time: 20m
        alertname: WetwareDeadLetters
        exp_alerts:
          - exp_labels: { job: shop, severity: warning, messaging_destination_name: orders }
            exp_annotations: { summary: "Queue orders has dead letters. See 'ww queue dead ls'." }
      - eval_time: 20m
        alertname: WetwareOldMessages
        exp_alerts:
          - exp_labels: { job: shop, severity: warning, messaging_destination_name: mixed }
            exp_annotations: { summary: "The oldest message of mixed has waited 2h 0m 0s. Check its consumers." }
