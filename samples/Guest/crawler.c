/*
 * A distributed crawler. It starts a copy of itself on each node. These take URLs from the queue NAME/urls, and append each resource to
 * NAME/results. With an item program, they also append its output to NAME/items. README.md has the arguments and the format.
 *
 *     ww run --grant anchors,processes,queues,blobs,http=example.org crawler.wasm https://example.org/
 *
 * The first queue accepts each URL once, and one transaction acks a URL and appends its result. So each has one result, whichever nodes die.
 */
#define _GNU_SOURCE
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <time.h>

#include "cluster.h"

enum { ATTEMPTS_MAX = 6, REDIRECTS_MAX = 10, RETRY_MILLISECONDS = 250, WAIT_MILLISECONDS = 500, BATCH_MAX = 256 };

enum { INLINE_BYTES_MAX = 256 << 10, REPLICAS = 3, ITEM_MILLISECONDS = 10000 };

static char *urls, *results, *items;
static ww_bytes item_program;

static int64_t check(int64_t outcome) {
    if (outcome >= 0) return outcome;
    fprintf(stderr, "crawler: %s\n", ww_error());
    exit(1);
}

static ww_operation add(const char *url) { return (ww_operation){WW_PUBLISH, .name = urls, .key = url, .value = ww_text(url)}; }

/* Bytes that are written through a stream. */
typedef struct { FILE *stream; char *bytes; size_t length; } buffer;

static FILE *begin(buffer *to) {
    if (!(to->stream = open_memstream(&to->bytes, &to->length))) abort();
    return to->stream;
}

static ww_bytes end(buffer *of) {
    if (ferror(of->stream) || fclose(of->stream)) abort();
    return (ww_bytes){of->bytes, of->length};
}

static const char *content_type(const ww_response *page) {
    static const char name[] = "content-type: ";
    for (uint32_t i = 0; i < page->headers.count; i++) {
        const char *line = ww_list_text(page->headers, i, 0);
        if (!strncasecmp(line, name, strlen(name))) return line + strlen(name);
    }
    return page->media_type;
}

/* Runs the item program with the input that 'ww crawl --rom' gives it. */
static int64_t extract(const ww_response *page, ww_bytes *item) {
    buffer input;
    fprintf(begin(&input), "url: %s\nfinal-url: %s\nstatus: %d\ncontent-type: %s\nfetched-at: %lld\nlength: %u\n\n", page->url, page->url, page->status,
            content_type(page), time(0) * 1000LL, page->body.length);
    fwrite(page->body.bytes, 1, page->body.length, input.stream);
    int64_t code = ww_filter(item_program, page->url, end(&input), ITEM_MILLISECONDS, item);
    free(input.bytes);
    return code == WW_NOT_STARTED ? check(code) : code;
}

/* Writes the result of a page, and returns its item. A failure of the item program affects only this page. */
static ww_bytes describe(const ww_response *page, FILE *to) {
    const char *note = *page->error ? page->error : page->status / 100 == 3 ? ww_list_text(page->links, 0, 0) : page->title, *blob;
    ww_bytes item = {0};
    fprintf(to, "%s\t%d\t%s%s", page->url, page->status, note, page->is_cut ? " (cut)" : "");
    if (page->status / 100 != 2) return item;

    fprintf(to, "\ncontent-type: %s\nlength: %u\n", content_type(page), page->body.length);
    int64_t code = item_program.length ? extract(page, &item) : 0;
    if (code < 0) fprintf(to, "item-error: %s\n", ww_error());
    if (code > 0) fprintf(to, "item-error: the program exited with %lld\n", code);
    if (page->body.length <= INLINE_BYTES_MAX) {
        fputc('\n', to);
        fwrite(page->body.bytes, 1, page->body.length, to);
    } else if (ww_blob_put(page->body, REPLICAS, &blob)) {
        fprintf(to, "body-error: %s\n\n", ww_error());
        fprintf(stderr, "crawler: the body of %s is not stored: %s\n", page->url, ww_error());
    } else {
        fprintf(to, "blob: %s\n\n", blob);
    }
    return code ? (ww_bytes){0} : item;
}

/* Adds the links within the page's site and the result, and acks the URL. Links can go ahead, because adding one twice does no harm. */
static void store(const ww_response *page, uint64_t lease) {
    static ww_operation batch[BATCH_MAX + 3];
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

    buffer result;
    ww_bytes item = describe(page, begin(&result));
    if (item.length) batch[count++] = (ww_operation){WW_PUBLISH, .name = items, .value = item};
    batch[count++] = (ww_operation){WW_PUBLISH, .name = results, .value = end(&result)};
    batch[count++] = (ww_operation){WW_ACK, .lease = lease};
    /* If the lease is lost, nothing is stored, and another worker has the URL. */
    check(ww_commit(batch, count));
    free(result.bytes);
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

static int lead(const char *url, const char *name, const char *item_blob) {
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
    if (item_blob) {
        /* A module that does not load ends the crawl here. */
        extract(&start, &(ww_bytes){0});
        check(ww_create(items, 0));
    }
    check(ww_create(urls, 1));
    check(ww_create(results, 0));
    check(ww_publish(urls, start.url, ww_text(start.url)));

    int count = check(ww_peers()), finished = 0;
    const char *arguments[] = {"worker", name, item_blob};
    ww_cap workers[count + 1];
    for (int i = 0; i < count; i++) {
        workers[i] = WW_NONE;
        if (ww_spawn(ww_peer(i), arguments, item_blob ? 3 : 2, &workers[i])) fprintf(stderr, "no worker on %s: %s\n", ww_peer(i), ww_error());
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

/* Loads the item program from a blob, a file or standard input. Returns the blob in which the workers find it. */
static const char *load_item_program(const char *source) {
    FILE *file = strcmp(source, "-") ? fopen(source, "rb") : stdin;
    if (!file && strpbrk(source, "./")) {
        fprintf(stderr, "crawler: cannot read %s; grant its folder with --read-dir\n", source);
        exit(1);
    }
    if (!file) return check(ww_blob_get(source, &item_program)), source;

    buffer module;
    begin(&module);
    for (int byte; (byte = getc(file)) != EOF;) putc(byte, module.stream);
    item_program = end(&module);
    check(ww_blob_put(item_program, REPLICAS, &source));
    return strdup(source);
}

int main(int argc, char **argv) {
    if (argc < 2 || argc > 4) return fprintf(stderr, "usage: crawler.wasm URL [NAME [ITEM-PROGRAM]]\n"), 2;
    const char *name = argc > 2 ? argv[2] : "crawler", *item_blob = argc > 3 ? load_item_program(argv[3]) : 0;
    if (asprintf(&urls, "%s/urls", name) < 0 || asprintf(&results, "%s/results", name) < 0 || asprintf(&items, "%s/items", name) < 0) abort();
    return strcmp(argv[1], "worker") ? lead(argv[1], name, item_blob) : work();
}
