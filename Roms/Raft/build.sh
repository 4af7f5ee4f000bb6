#!/bin/sh
# Builds raft.wasm and its tests, raft-simulation.wasm, into Roms/Raft/bin or the folder of the argument. Needs rustc with the WASI target.
set -eu
out=${1:-$(dirname "$0")/bin}
mkdir -p "$out"
out=$(cd "$out" && pwd)
cd "$(dirname "$0")/../.."
# shellcheck source=/dev/null
. samples/Guest/rust/compile.sh

# raft.wasm embeds the member.
export RAFT_MEMBER="$out/raft-member.wasm"
trap 'rm -f "$RAFT_MEMBER"' EXIT
build Roms/Raft/src/member.rs raft-member
build Roms/Raft/src/raft.rs raft
build Roms/Raft/tests/simulation.rs raft-simulation
echo "$out/raft.wasm"
