/*
 * A distributed crawler. It starts a copy of itself on each node. These take URLs from the queue NAME/urls, and append a line for each to
 * NAME/results: the URL, the status, and the title or the error. NAME is "crawler", or the second argument.
 *
 *     ww run --grant anchors,processes,queues,http=example.org crawler.wasm https://example.org/
 *
 * The first queue accepts each URL once, and one transaction acks a URL and appends its result. So each has one result, whichever nodes die.
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "cluster.h"

enum { ATTEMPTS_MAX = 6, REDIRECTS_MAX = 10, RETRY_MILLISECONDS = 250, WAIT_MILLISECONDS = 500, BATCH_MAX = 256 };

static char *urls, *results;

static int64_t check(int64_t outcome) {
    if (outcome >= 0) return outcome;
    fprintf(stderr, "crawler: %s\n", ww_error());
    exit(1);
}

static ww_operation add(const char *url) { return (ww_operation){WW_PUBLISH, .name = urls, .key = url, .value = ww_text(url)}; }

/* Adds the links within the page's site and the result, and acks the URL. Links can go ahead, because adding one twice does no harm. */
static void store(const ww_response *page, uint64_t lease) {
    static ww_operation batch[BATCH_MAX + 2];
    uint32_t count = 0;
    size_t origin = strchr(strstr(page->url, "://") + 3, '/') + 1 - page->url;
    for (uint32_t i = 0; i < page->links.count; i++) {
        const char *link = ww_list_text(page->links, i, 0);
        if (!strncmp(link, page->url, origin)) batch[count++] = add(link);
        if (count == BATCH_MAX) {
            check(ww_commit(batch, count));
            count = 0;
        }
    }

    char *line;
    const char *note = *page->error ? page->error : page->status / 100 == 3 ? ww_list_text(page->links, 0, 0) : page->title;
    if (asprintf(&line, "%s\t%d\t%s%s", page->url, page->status, note, page->is_cut ? " (cut)" : "") < 0) abort();
    batch[count++] = (ww_operation){WW_PUBLISH, .name = results, .value = ww_text(line)};
    batch[count++] = (ww_operation){WW_ACK, .lease = lease};
    /* If the lease is lost, nothing is stored, and another worker has the URL. */
    check(ww_commit(batch, count));
    free(line);
}

static void visit(const ww_delivery *task) {
    ww_response page;
    char *url = strndup(task->payload.bytes, task->payload.length);
    check(ww_fetch(url, &page));
    if (page.is_temporary && task->attempts < ATTEMPTS_MAX) check(ww_nack(task->lease, RETRY_MILLISECONDS << task->attempts));
    else store(&page, task->lease);
    free(url);
}

/* Works until no URL is left, not even with another worker. */
static int work(void) {
    for (ww_delivery task;;) {
        if (check(ww_lease(urls, WAIT_MILLISECONDS, &task))) visit(&task);
        else if (check(ww_count(urls)) == 0) return 0;
    }
}

static int lead(const char *url, const char *name) {
    /* This checks the URL and the grant before anything is stored, and gives the URL the spelling that links to it have. */
    ww_response start;
    check(ww_fetch(url, &start));
    /* The site is where the start leads, such as from http to https. A loop ends with the status of a redirect. */
    for (int i = 0; i < REDIRECTS_MAX && start.status / 100 == 3 && start.links.count; i++) {
        url = strdup(ww_list_text(start.links, 0, 0));
        check(ww_fetch(url, &start));
    }
    if (start.status >= 300 && !start.is_temporary) return fprintf(stderr, "crawler: %s: status %d\n", url, start.status), 1;
    if (start.status == 0) return fprintf(stderr, "crawler: %s: %s\n", url, start.error), 1;
    check(ww_create(urls, 1));
    check(ww_create(results, 0));
    check(ww_publish(urls, start.url, ww_text(start.url)));

    int count = check(ww_peers()), finished = 0;
    ww_cap workers[count + 1];
    for (int i = 0; i < count; i++) {
        workers[i] = WW_NONE;
        if (ww_spawn(ww_peer(i), (const char *[]){"worker", name}, 2, &workers[i])) fprintf(stderr, "no worker on %s: %s\n", ww_peer(i), ww_error());
    }
    for (int i = 0; i < count; i++) {
        if (workers[i] == WW_NONE) continue;
        int64_t code = ww_wait(workers[i]);
        if (code == 0) finished++;
        else fprintf(stderr, "lost the worker on %s: %s\n", ww_peer(i), code < 0 ? ww_error() : "it has failed");
    }
    if (finished == 0) return fprintf(stderr, "crawler: no worker has finished; the same command continues the crawl\n"), 1;
    printf("%d of %d workers finished; the results are in the queue %s\n", finished, count, results);
    return 0;
}

int main(int argc, char **argv) {
    if (argc != 2 && argc != 3) return fprintf(stderr, "usage: crawler.wasm URL [NAME]\n"), 2;
    const char *name = argc == 3 ? argv[2] : "crawler";
    if (asprintf(&urls, "%s/urls", name) < 0 || asprintf(&results, "%s/results", name) < 0) abort();
    return strcmp(argv[1], "worker") ? lead(argv[1], name) : work();
}
