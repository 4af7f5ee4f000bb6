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
