apiVersion: 1
providers:
  - { name: wetware, type: file, options: { path: /etc/grafana/provisioning/dashboards } }
