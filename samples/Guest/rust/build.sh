#!/bin/sh
# Builds the Rust samples, and the programs of the tests that are written in Rust. Needs Debian's rustc and libstd-rust-dev-wasm32. An argument names another
# output folder.
set -eu
cd "$(dirname "$0")/../../.."
out=$(cd "${1:-tests/Host.Tests/Guests}" && pwd)
# shellcheck source=/dev/null
. samples/Guest/rust/compile.sh

build tests/Host.Tests/Guests/many.rs many-rust
build tests/Host.Tests/Guests/kit.rs kit-rust
for name in shout hear pool; do
    build "samples/Guest/rust/$name.rs" "$name"
done
Roms/Raft/build.sh "$out"
# These ship with ww.
[ $# -gt 0 ] || mv "$out/pool.wasm" "$out/raft.wasm" Roms
