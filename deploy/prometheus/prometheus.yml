global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  # One job for each cluster. Outside a network that the nodes trust, add "scheme: https".
  - job_name: wetware
    # The output of 'ww auth token --metrics --valid 365d'.
    authorization: { credentials_file: /run/wetware/token }
    static_configs:
      - targets: ["node1:8823", "node2:8823", "node3:8823"]
