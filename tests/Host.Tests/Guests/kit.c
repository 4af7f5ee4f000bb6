/* Uses each function of the kit for queues and keys, and fetches its argument. kit.rs prints the same. It ends with a lease. */
#include <stdio.h>
#include <stdlib.h>

#include "cluster.h"

static int check(int outcome) {
    if (outcome >= 0) return outcome;
    fprintf(stderr, "kit: %s\n", ww_error());
    exit(1);
}

static uint64_t lease(void) {
    ww_delivery one;
    check(ww_lease("jobs", 60000, &one));
    printf("leased %.*s %u\n", (int)one.payload.length, (const char *)one.payload.bytes, one.attempts);
    return one.lease;
}

static void finish(uint64_t revision) {
    ww_operation all[] = {
        {WW_ACK, .lease = lease()},
        {WW_EXPECT, .name = "state", .revision = revision},
        {WW_PUT, .name = "state", .value = ww_text("new")},
        {WW_PUBLISH, .name = "jobs", .key = "b", .value = ww_text("second")},
    };
    printf("committed %d\n", check(ww_commit(all, 4)));
}

int main(int argc, char **argv) {
    ww_delivery none;
    ww_entry entry;
    ww_response page;
    check(ww_create("jobs", 1));
    printf("found %d\n", check(ww_lease("jobs", 1, &none)));
    check(ww_publish("jobs", "a", ww_text("first")));
    check(ww_publish("jobs", "a", ww_text("again")));
    printf("open %d\n", check(ww_count("jobs")));
    check(ww_nack(lease(), 1));
    check(ww_key_put("state", ww_text("old")));
    check(ww_key_get("state", &entry));
    finish(0);
    finish(entry.revision);
    check(ww_ack(lease()));
    check(ww_key_get("state", &entry));
    printf("state %.*s\n", (int)entry.value.length, (const char *)entry.value.bytes);
    check(ww_key_delete("state"));
    printf("found %d\n", check(ww_key_get("state", &entry)));
    check(ww_publish("jobs", "c", ww_text("kept")));
    lease();
    check(ww_fetch(argv[argc - 1], &page));
    printf("%d %s %s %u %u %d\n", page.status, page.media_type, page.title, page.body.length, page.links.count, page.is_cut);
    return 0;
}
