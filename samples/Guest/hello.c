/*
 * The hello world: publishes to the topic "hello", then starts the program that is embedded in this one, which does the same. That runs on another
 * node if there is one, and the anchor /<peer id>/hello holds its process meanwhile.
 *
 *     ww subscribe hello &
 *     ww run --grant pubsub,anchors,processes hello.wasm
 */
#include <stdio.h>

#include "cluster.h"

static const unsigned char inner[] = {
#include "inner.inc"
};

/* Another node that answers, or else this program's own. */
static const char *choose_node(void) {
    const char *own = 0;
    for (int i = 0, count = ww_peers(); i < count; i++) {
        int is_own = ww_peer_is_own(ww_peer(i));
        if (is_own == 0) return ww_peer(i);
        if (is_own == 1) own = ww_peer(i);
    }
    return own;
}

int main(void) {
    if (ww_topic_publish("hello", ww_text("Hello, World")) < 0) return ww_fail("publish");

    const char *peer = choose_node();
    if (!peer) return ww_fail("nodes");

    ww_cap process;
    if (ww_exec(peer, (ww_bytes){inner, sizeof inner}, 0, 0, &process) < 0) return ww_fail("exec");

    char path[256];
    snprintf(path, sizeof path, "/%s/hello", peer);
    if (ww_anchor_store(path, (ww_value){WW_PROCESS, .cap = process}, 1) < 0) return ww_fail("store");

    int64_t code = ww_wait(process);
    if (code < 0) return ww_fail("wait");
    printf("%s exited with %u\n", path, (unsigned)code);
    return (int)code;
}
