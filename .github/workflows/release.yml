name: release
on:
  push: { tags: ["v*"] }
permissions: { contents: write }
jobs:
  draft:
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    steps:
      - uses: actions/checkout@v6
        with: { fetch-depth: 0, persist-credentials: false }
      - uses: ./.github/actions/prepare
      - run: bash .ci/run
      - run: .ci/release
      - run: gh release create "$GITHUB_REF_NAME" --draft --notes-file artifacts/release/NOTES.md artifacts/release/*
        env: { GH_TOKEN: "${{ github.token }}" }
