global:
  scrape_interval: 15s
  evaluation_interval: 15s
rule_files: [alerts.yml]
scrape_configs:
  # One job for each cluster. A closed one also needs "authorization: { credentials_file: FILE }" with the output of 'ww auth token'.
  - job_name: wetware
    static_configs:
      - targets: ["node1:8823", "node2:8823", "node3:8823"]
