# shellcheck shell=sh
# Defines `build SOURCE NAME`, which writes $out/NAME.wasm. Source it in the root of the repository.
# Debian's compiler even where another comes first in the path: one compiler, one binary.
rustc=${RUSTC:-$(command -v /usr/bin/rustc || echo rustc)}
# Before Rust 1.78, the target has another name.
target=$("$rustc" --print target-list | grep -x wasm32-wasip1 || echo wasm32-wasi)
build() {
    "$rustc" --target "$target" --edition 2021 -C opt-level=s -C lto=fat -C panic=abort -C strip=symbols -C codegen-units=1 \
        --remap-path-prefix "$(pwd)=." -o "${out:?}/$2.wasm" "$1"
}
