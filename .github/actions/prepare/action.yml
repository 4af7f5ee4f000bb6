name: prepare
description: Gives a job on Ubuntu what .ci/run and .ci/nightly expect.
runs:
  using: composite
  steps:
    - uses: actions/setup-dotnet@v6
      with: { global-json-file: global.json }
    - uses: actions/setup-node@v7
      with: { node-version: 26 }
    # The scripts install their oracles from conda-forge.
    - uses: mamba-org/setup-micromamba@v3
      with: { init-shell: none }
    - name: Shells for the tests of completion
      shell: bash
      run: sudo apt-get update && sudo apt-get install -y fish zsh
    - name: Allow user namespaces, which Ubuntu forbids
      shell: bash
      run: sudo sysctl -w kernel.apparmor_restrict_unprivileged_userns=0
    - name: The conformance suites
      shell: bash
      run: |
        micromamba create -q -y -p "$RUNNER_TEMP/converters" -c conda-forge capnproto=1.5.0 wabt=1.0.40
        PATH=$RUNNER_TEMP/converters/bin:$PATH .ci/conformance "$RUNNER_TEMP/conformance" >> "$GITHUB_ENV"
