# Three nodes, a scheduler and a site to crawl, for one machine. See docs/operate/deploy.md.
# This file has never run on a Docker engine; see "What has been tested" in docs/operate/deploy.md.
name: wetware

x-environment: &environment
  WW_SECRET_FILE: /keys/secret
  # Tokens cross only Compose's own network, because the ports are published on loopback.
  WW_HTTP_TRUSTED_NETWORK: "true"
  WW_JOIN: /dns4/node1/tcp/8822,/dns4/node2/tcp/8822,/dns4/node3/tcp/8822
  WW_EXPECTED_NODES: "3"
  WW_STOP_TIMEOUT: 30s
  OTEL_EXPORTER_OTLP_ENDPOINT: ${TRACES:+http://jaeger:4318}
  OTEL_METRICS_EXPORTER: none

x-node: &node
  build: { context: .., dockerfile: deploy/Dockerfile, target: ww }
  restart: unless-stopped
  stop_grace_period: 45s
  read_only: true
  tmpfs: [/tmp]
  cap_drop: [ALL]
  depends_on: { keys: { condition: service_completed_successfully } }

# No node waits until another one is healthy: after a restart, none is ready without a majority.
services:
  # Makes the secret at the first start, and a token for Prometheus at each start. The volume's root is private to the image's user.
  keys:
    build: { context: .., dockerfile: deploy/Dockerfile, target: ww }
    network_mode: none
    working_dir: /data
    entrypoint: [sh, -ec]
    command:
      - |
        [ -e secret ] || ww auth secret secret
        mkdir -p prometheus
        ww auth token --metrics --valid 365d --secret-file secret > prometheus/token
    healthcheck: { disable: true }
    volumes: ["keys:/data"]
  node1:
    <<: *node
    hostname: node1
    environment: { <<: *environment, WW_ADVERTISE: /dns4/node1/tcp/8822, WW_META: zone=a }
    ports: ["127.0.0.1:8823:8823"]
    volumes: ["node1:/data", "keys:/keys:ro"]
  node2:
    <<: *node
    hostname: node2
    environment: { <<: *environment, WW_ADVERTISE: /dns4/node2/tcp/8822, WW_META: zone=b }
    ports: ["127.0.0.1:8824:8823"]
    volumes: ["node2:/data", "keys:/keys:ro"]
  node3:
    <<: *node
    hostname: node3
    environment: { <<: *environment, WW_ADVERTISE: /dns4/node3/tcp/8822, WW_META: zone=c }
    ports: ["127.0.0.1:8825:8823"]
    volumes: ["node3:/data", "keys:/keys:ro"]
  scheduler:
    <<: *node
    build: { context: .., dockerfile: deploy/Dockerfile, target: scheduler }
    environment: { WW_SECRET_FILE: /keys/secret }
    # Its own routes need no token.
    command: [--anonymous, --join, /dns4/node1/tcp/8822, --workers, "2"]
    ports: ["127.0.0.1:8080:8080"]
    volumes: ["scheduler:/data", "keys:/keys:ro"]
  site:
    image: nginx:1.28-alpine
    volumes: ["../samples/Site/pages:/usr/share/nginx/html:ro"]

  prometheus:
    profiles: [monitoring]
    image: prom/prometheus:v3.5.0
    ports: ["127.0.0.1:9090:9090"]
    depends_on: { keys: { condition: service_completed_successfully } }
    volumes:
      - ./prometheus:/etc/prometheus:ro
      - { type: volume, source: keys, target: /run/wetware, read_only: true, volume: { subpath: prometheus } }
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

volumes: { keys: {}, node1: {}, node2: {}, node3: {}, scheduler: {} }
