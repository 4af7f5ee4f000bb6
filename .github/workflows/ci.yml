name: ci
on:
  push: { branches: [main] }
  pull_request:
permissions: { contents: read }
concurrency: { group: "ci-${{ github.ref }}", cancel-in-progress: true }
jobs:
  test:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 50 }
      - uses: ./.github/actions/prepare
      - run: bash .ci/run
  native:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - run: bash .ci/nightly native
  platforms:
    strategy:
      fail-fast: false
      matrix:
        system: [windows-2022, windows-2025, macos-15, ubuntu-24.04-arm]
    runs-on: ${{ matrix.system }}
    timeout-minutes: 30
    defaults: { run: { shell: bash } }
    steps:
      - uses: actions/checkout@v7
      - uses: actions/setup-dotnet@v6
        with: { global-json-file: global.json }
      - run: dotnet publish Cli -o artifacts/ww -p:Analyze=false
      - run: .ci/acceptance "$PWD/artifacts/ww/ww"
      - name: The same with Schannel
        if: runner.os == 'Windows'
        run: WW_CRYPTO=system .ci/acceptance "$PWD/artifacts/ww/ww"
      - name: The quick tests, which skip those whose tools are missing
        run: CI=false dotnet test
      - run: CI=false dotnet test -p:Tests=medium --no-build
  deploy-files:
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    env: { COMPOSE_FILE: deploy/compose.yaml }
    steps:
      - uses: actions/checkout@v7
      - run: sudo apt-get update && sudo apt-get install -y python3-jsonschema python3-yaml
      - run: .ci/manifests
      - run: docker compose run --rm --entrypoint promtool prometheus test rules /etc/prometheus/alerts.test.yml
      - run: docker compose up --build --detach
      - run: curl --fail --retry 30 --retry-delay 2 --retry-all-errors http://127.0.0.1:8825/readyz
      - run: docker compose exec -T node3 ww kv put greeting hello
      - if: failure()
        run: docker compose logs
