/*
 * Subscribes to a topic, which calls back, and prints so many messages:
 *
 *     ww exec --grant pubsub listen.wasm news 3
 */
#include <stdio.h>
#include <stdlib.h>

#include "cluster.h"

static int left;

static void consume(ww_bytes message) {
    printf("%.*s\n", (int)message.length, message.length ? (const char *)message.bytes : "");
    fflush(stdout);
    left--;
}

int main(int argc, char **argv) {
    const char *topic = argc > 1 ? argv[1] : "news";
    left = argc > 2 ? atoi(argv[2]) : 1;
    if (ww_topic_subscribe(topic, consume) < 0) return ww_fail("subscribe");
    printf("listening to %s\n", topic);
    fflush(stdout);

    while (left > 0) {
        if (ww_topic_wait() < 0) return ww_fail(topic);
    }
    return 0;
}
