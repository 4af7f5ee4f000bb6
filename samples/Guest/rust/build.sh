#!/bin/sh
# Builds the Rust samples, and the programs of the tests that are written in Rust. Needs Debian's rustc and libstd-rust-dev-wasm32. An argument names another
# output folder.
set -eu
cd "$(dirname "$0")/../../.."
out=$(cd "${1:-tests/Host.Tests/Guests}" && pwd)
# Debian's compiler even where another comes first in the path: one compiler, one binary.
rustc=${RUSTC:-/usr/bin/rustc}
# Before Rust 1.78, the target has another name.
target=$("$rustc" --print target-list | grep -x wasm32-wasip1 || echo wasm32-wasi)
build() { # source, name
    "$rustc" --target "$target" --edition 2021 -C opt-level=s -C lto=fat -C panic=abort -C strip=symbols -C codegen-units=1 \
        --remap-path-prefix "$(pwd)=." -o "$out/$2.wasm" "$1"
}

build tests/Host.Tests/Guests/many.rs many-rust
build tests/Host.Tests/Guests/kit.rs kit-rust
# raft.wasm embeds the member.
export RAFT_MEMBER="$out/raft-member.wasm"
trap 'rm -f "$RAFT_MEMBER"' EXIT
build samples/Guest/rust/raft/member.rs raft-member
build samples/Guest/rust/raft/simulation.rs raft-simulation
for name in shout hear pool raft/raft; do
    build "samples/Guest/rust/$name.rs" "$(basename "$name")"
done
