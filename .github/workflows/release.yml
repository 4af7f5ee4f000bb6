name: release
on:
  push: { tags: ["v*"] }
permissions: { contents: write }
jobs:
  qualify:
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    permissions: { contents: read }
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare
      - run: sudo -E env "PATH=$PATH" bash .ci/qualify
      - if: always()
        uses: actions/upload-artifact@v7
        with: { name: qualify, path: artifacts/qualify }
  draft:
    needs: qualify
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v7
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare
      - run: bash .ci/run
      - uses: actions/download-artifact@v8
        with: { name: qualify, path: artifacts/qualify }
      - run: .ci/release
      - run: gh release create "$GITHUB_REF_NAME" --draft --notes-file artifacts/release/NOTES.md artifacts/release/*
        env: { GH_TOKEN: "${{ github.token }}" }
