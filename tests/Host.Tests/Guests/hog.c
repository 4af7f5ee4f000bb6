/* Touches all the memory that it can get, over about a second, and keeps it. */
#include <string.h>
#include <unistd.h>

int main(void) {
    for (size_t page; (page = __builtin_wasm_memory_grow(0, 64)) != (size_t)-1; usleep(20000)) memset((void *)(page << 16), 1, 64 << 16);
    return sleep(3600);
}
