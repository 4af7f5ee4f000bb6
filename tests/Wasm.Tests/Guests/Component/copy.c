// Writes its first argument and the variable B to standard error, and then copies its input to its output.
// Built with the linker for components of Rust 1.95, which adapts preview 1 to preview 2:
//   clang --target=wasm32-wasi -Os -c copy.c
//   clang --target=wasm32-wasi -fuse-ld="$(rustc --print target-libdir)/../bin/wasm-component-ld" -Wl,--strip-all copy.o -o copy.wasm
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

static char buffer[1 << 16];

static void put(int file, const char *bytes, size_t count) {
    for (size_t at = 0; at < count;) at += write(file, bytes + at, count - at);
}

int main(int count, char **arguments) {
    if (count > 1) put(2, arguments[1], strlen(arguments[1]));
    if (getenv("B")) put(2, getenv("B"), strlen(getenv("B")));
    for (ssize_t bytes; (bytes = read(0, buffer, sizeof buffer)) > 0;) put(1, buffer, bytes);
}
