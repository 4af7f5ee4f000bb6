# Three nodes, a scheduler and a site to crawl, for one machine. See docs/operate/deploy.md.
# This file has never run on a Docker engine; see "What has been tested" in docs/operate/deploy.md.
name: wetware

x-environment: &environment
  # Every container of this network can join. Ports are published on loopback only.
  WW_OPEN: "true"
  WW_JOIN: /dns4/node1/tcp/8822,/dns4/node2/tcp/8822,/dns4/node3/tcp/8822
  WW_EXPECTED_NODES: "3"
  WW_STOP_TIMEOUT: 30s
  WW_HTTP_HOST: node1,node2,node3
  OTEL_EXPORTER_OTLP_ENDPOINT: ${TRACES:+http://jaeger:4318}
  OTEL_METRICS_EXPORTER: none

x-node: &node
  build: { context: .., dockerfile: deploy/Dockerfile, target: ww }
  restart: unless-stopped
  stop_grace_period: 45s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]

# No node waits until another one is healthy: after a restart, none is ready without a majority.
services:
  node1:
    <<: *node
    hostname: node1
    environment: { <<: *environment, WW_ADVERTISE: /dns4/node1/tcp/8822, WW_META: zone=a }
    ports: ["127.0.0.1:8823:8823"]
    volumes: ["node1:/data"]
  node2:
    <<: *node
    hostname: node2
    environment: { <<: *environment, WW_ADVERTISE: /dns4/node2/tcp/8822, WW_META: zone=b }
    ports: ["127.0.0.1:8824:8823"]
    volumes: ["node2:/data"]
  node3:
    <<: *node
    hostname: node3
    environment: { <<: *environment, WW_ADVERTISE: /dns4/node3/tcp/8822, WW_META: zone=c }
    ports: ["127.0.0.1:8825:8823"]
    volumes: ["node3:/data"]
  scheduler:
    <<: *node
    build: { context: .., dockerfile: deploy/Dockerfile, target: scheduler }
    depends_on: [node1, node2, node3]
    command: [--open, --join, /dns4/node1/tcp/8822, --workers, "2"]
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["scheduler:/data"]
  site:
    image: nginx:1.28-alpine
    volumes: ["../samples/Site/pages:/usr/share/nginx/html:ro"]

  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    volumes: ["./prometheus:/etc/prometheus:ro"]
  grafana:
    profiles: [monitoring]
    image: grafana/grafana:12.1.0
    environment: { GF_AUTH_ANONYMOUS_ENABLED: "true" }
    ports: ["127.0.0.1:3000:3000"]
    volumes: ["./grafana:/etc/grafana/provisioning:ro"]
  jaeger:
    profiles: [monitoring]
    image: jaegertracing/jaeger:2.10.0
    ports: ["127.0.0.1:16686:16686"]

volumes: { node1: {}, node2: {}, node3: {}, scheduler: {} }
