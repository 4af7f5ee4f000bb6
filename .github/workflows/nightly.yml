name: nightly
on:
  schedule: [{ cron: "17 2 * * *" }]
  workflow_dispatch:
permissions: { contents: read }
jobs:
  list:
    runs-on: ubuntu-24.04
    timeout-minutes: 5
    outputs: { areas: "${{ steps.list.outputs.areas }}" }
    steps:
      - uses: actions/checkout@v7
      - id: list
        shell: bash
        run: bash .ci/nightly --list | jq -Rnr '"areas=\([inputs])"' >> "$GITHUB_OUTPUT"
  areas:
    needs: list
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    strategy:
      fail-fast: false
      matrix:
        area: ${{ fromJSON(needs.list.outputs.areas) }}
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0 }
      - uses: ./.github/actions/prepare
      # Only root can cut links, fill disks and set clocks.
      - run: sudo -E env "PATH=$PATH" bash .ci/nightly ${{ matrix.area }}
      - if: failure()
        uses: actions/upload-artifact@v7
        with: { name: "report-${{ matrix.area }}", path: artifacts/nightly }
      - if: always() && matrix.area == 'mutants'
        uses: actions/upload-artifact@v7
        with: { name: mutants, path: artifacts/mutants/*/report.txt }
  bench:
    runs-on: ubuntu-24.04
    timeout-minutes: 360
    steps:
      - uses: actions/checkout@v7
      - uses: ./.github/actions/prepare
      - run: sudo apt-get install -y capnproto libcapnp-dev etcd-server nats-server rabbitmq-server redis-server python3-doc
      - uses: actions/cache@v6
        with: { path: artifacts/history.jsonl, key: "bench-${{ github.run_id }}", restore-keys: bench- }
      # All areas together need more time and disk space than a runner has. The area `bench` above runs the others briefly.
      - run: >-
          dotnet run -c Release --project bench -- all --report artifacts/bench.html --history artifacts/history.jsonl
          machine broker failover idle http embed locks grains capnp rpc raft log queue crawl scrape checker simulator wasm
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: bench, path: artifacts }
