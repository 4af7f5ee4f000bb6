/* What the tests of detached programs run: the first argument says what to do. */
#include <errno.h>
#include <fcntl.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/stat.h>
#include <unistd.h>

#include "cluster.h"

static int check(int outcome) {
    if (outcome >= 0) return outcome;
    fprintf(stderr, "%s\n", ww_error());
    exit(1);
}

/* Counts its runs in its folder. */
static void count(void) {
    int file = open("/data/runs", O_WRONLY | O_CREAT | O_APPEND);
    if (write(file, "x", 1) != 1 || fsync(file)) exit(2);
    printf("run %lld\n", lseek(file, 0, SEEK_END));
}

static int fill(const char *path) {
    static char block[4096];
    int file = open(path, O_WRONLY | O_CREAT | O_TRUNC), blocks = 0;
    while (file >= 0 && blocks < 1000 && write(file, block, sizeof block) > 0) blocks++;
    printf("%d blocks%s\n", blocks, errno == ENOSPC ? ", full" : "");
    return file;
}

static void exceed(void) {
    int file = fill("/data/a");
    printf("%d %d %d %d\n", ftruncate(file, 1 << 20), (int)pwrite(file, "x", 1, 1 << 20), mkdir("/data/d", 0), symlink("a", "/data/l"));
    unlink("/data/a");
    close(fill("/data/b"));
    close(file);
    close(fill("/data/b"));
    close(fill("/data/b"));
}

/* Publishes its fencing token and its node, again and again. */
static void beat(void) {
    char line[64];
    snprintf(line, sizeof line, "%s %s", getenv("WW_FENCING_TOKEN"), getenv("WW_NODE"));
    for (;; usleep(500000)) check(ww_publish("beats", 0, ww_text(line)));
}

static void pass_values(const char *path) {
    ww_value value, received;
    ww_cap channel;
    printf("%d", check(ww_anchor_load(path, &value)));
    for (int i = 0; i < 2; i++) printf(" %d", check(ww_anchor_store(path, ww_data(ww_text("one")), 0)));
    check(ww_anchor_load(path, &value));
    printf(" %.*s", (int)value.data.length, (const char *)value.data.bytes);
    check(ww_channel_make(2, &channel));
    for (int i = 0; i < 2; i++) printf(" %d", check(ww_anchor_update(path, value.version, ww_capability(channel))));
    check(ww_anchor_load(path, &value));
    check(ww_channel_send(value.cap, value));
    check(ww_channel_receive(channel, &received));
    check(ww_channel_send(received.cap, ww_data(ww_text("two"))));
    check(ww_channel_close(channel));
    check(ww_channel_receive(channel, &received));
    printf(" %.*s", (int)received.data.length, (const char *)received.data.bytes);
    printf(" %d\n", ww_channel_receive(channel, &received));
}

int main(int argc, char **argv) {
    const char *what = argc > 1 ? argv[1] : "";
    setvbuf(stdout, 0, _IOLBF, 0);
    if (!strcmp(what, "detach")) return check(ww_detach(&(ww_program){argv[2], .grants = (const char **)argv + 3, .count = 1}));
    if (!strcmp(what, "remove")) return !check(ww_program_remove(argv[2]));
    if (!strcmp(what, "values")) return pass_values(argv[2]), 0;
    if (!strcmp(what, "count")) count();
    if (!strcmp(what, "exceed")) exceed();
    if (!strcmp(what, "beat")) beat();
    for (;;) sleep(3600);
}
