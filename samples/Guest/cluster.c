#include "cluster.h"

#include <stdio.h>
#include <string.h>

#define BOOT_CONTEXT 0xef622b23fee0980eu
#define PROGRAM_QUEUES 0xc3f8e1265b7a09d4u
#define HTTP_SERVICE 0xe5a90c37d41b6f82u
#define ROUTER 0xde50b3e61b766f3au
#define TOPIC 0x986ea9282f106bb0u
#define ANCHOR 0xe41237e4098ed922u
#define LOADER 0x8a336ac7e2d028c1u
#define STORER 0xab8d091f98599d27u
#define SWAPPER 0xffdf580c3e38b645u
#define CHANNELS 0xdc4b4c38a2540d08u
#define SENDER 0xe8bbed1438ea16eeu
#define RECVER 0xdf05a90d671c0c07u
#define CLOSER 0xfad0e4b80d3779c3u
#define PROGRAM_SERVICE 0xd7c41e9b52a3f068u
#define EXECUTOR 0x804fe3440f678ff3u
#define BYTECODE_CACHE 0xe64ce403f6090174u
#define PROCESS 0xda23f0d3a8250633u

enum { SESSION_EXECUTOR = 6, SESSION_PUBSUB = 7, SESSION_ANCHOR = 8, SESSION_CHANNELS = 9, SESSION_HTTP = 15, SESSION_PROGRAMS = 16, SESSION_POINTERS = 17 };

static char error[sizeof ((ww_answer *)0)->reason];

const char *ww_error(void) { return error; }

int ww_fail(const char *what) {
    fprintf(stderr, "%s: %s\n", what, error);
    return 1;
}

/* Sends a call, and frees what the answer held before. After a failure to get the target, the error stays. */
static int ask(ww_cap target, ww_call *call, ww_answer *answer) {
    ww_free(answer);
    if (!ww_send(call, answer)) return 0;
    if (target != WW_NONE) strcpy(error, answer->reason);
    ww_free(answer);
    return -1;
}

/* Calls a method that takes a text, or nothing. */
static int ask_with(ww_cap target, uint64_t interface_id, uint16_t method, const char *text, ww_answer *answer) {
    ww_call call;
    ww_start(&call, target, interface_id, method, 0, 1);
    if (text) ww_set_text(call.params, 0, text);
    return ask(target, &call, answer);
}

/* The same for a method that returns a capability. */
static ww_cap ask_cap(ww_cap target, uint64_t interface_id, uint16_t method, const char *text) {
    ww_answer answer = {0};
    if (ask_with(target, interface_id, method, text, &answer)) return WW_NONE;
    ww_cap cap = ww_get_cap(&answer, answer.results, 0);
    if (cap == WW_NONE) strcpy(error, answer.reason);
    ww_free(&answer);
    return cap;
}

/* A service of this program's session. It is kept. */
static ww_cap service(unsigned pointer) {
    static struct { ww_cap cap; int is_known; } services[SESSION_POINTERS];
    ww_answer answer = {0};
    if (services[pointer].is_known) return services[pointer].cap;
    if (ask_with(WW_BOOT, BOOT_CONTEXT, 3, 0, &answer)) return WW_NONE;
    services[pointer].cap = ww_get_service(&answer, ww_get_struct(answer.results, 0), pointer);
    services[pointer].is_known = services[pointer].cap != WW_NONE;
    if (!services[pointer].is_known) strcpy(error, answer.reason);
    ww_free(&answer);
    return services[pointer].cap;
}

static ww_bytes bytes_of(ww_view from, unsigned pointer) {
    ww_bytes found;
    found.bytes = ww_get_data(from, pointer, &found.length);
    return found;
}

/* ---- Queues and keys ---- */

static ww_cap queues(void) {
    static ww_cap known = WW_NONE;
    return known != WW_NONE ? known : (known = ask_cap(WW_BOOT, BOOT_CONTEXT, 4, 0));
}

/* Calls a method that takes a name, and perhaps a number or a flag. */
static int ask_queues(uint16_t method, const char *name, uint32_t number, ww_answer *answer) {
    ww_call call;
    ww_cap target = queues();
    ww_start(&call, target, PROGRAM_QUEUES, method, 1, 1);
    ww_set_text(call.params, 0, name);
    ww_set_u32(call.params, 0, number);
    return ask(target, &call, answer);
}

ww_bytes ww_text(const char *text) { return (ww_bytes){text, strlen(text)}; }

int ww_create(const char *queue, int dedupe) {
    static ww_answer answer;
    return ask_queues(0, queue, dedupe != 0, &answer);
}

int64_t ww_count(const char *queue) {
    static ww_answer answer;
    return ask_queues(1, queue, 0, &answer) ? -1 : (int64_t)ww_get_u64(answer.results, 0);
}

int ww_lease(const char *queue, uint32_t milliseconds, ww_delivery *delivery) {
    static ww_answer answer;
    if (ask_queues(2, queue, milliseconds, &answer)) return -1;
    *delivery = (ww_delivery){ww_get_u64(answer.results, 0), ww_get_u32(answer.results, 2), bytes_of(answer.results, 0)};
    return delivery->lease != 0;
}

int ww_commit(const ww_operation *operations, uint32_t count) {
    static ww_answer answer;
    ww_call call;
    ww_cap target = queues();
    ww_start(&call, target, PROGRAM_QUEUES, 3, 0, 1);
    ww_struct wire = ww_init_list(call.params, 0, count, 2, 3);
    for (const ww_operation *one = operations; one < operations + count; one++, wire = ww_next(wire)) {
        ww_set_u16(wire, 0, one->kind);
        ww_set_u32(wire, 1, one->milliseconds);
        ww_set_u64(wire, 1, one->kind == WW_EXPECT ? one->revision : one->lease);
        if (one->name) ww_set_text(wire, 0, one->name);
        ww_set_data(wire, 1, one->value.bytes, one->value.length);
        if (one->key) ww_set_data(wire, 2, one->key, strlen(one->key));
    }
    return ask(target, &call, &answer) ? -1 : ww_get_u16(answer.results, 0) & 1;
}

int ww_publish(const char *queue, const char *key, ww_bytes payload) {
    return ww_commit(&(ww_operation){WW_PUBLISH, .name = queue, .key = key, .value = payload}, 1);
}

int ww_ack(uint64_t lease) { return ww_commit(&(ww_operation){WW_ACK, .lease = lease}, 1); }

int ww_nack(uint64_t lease, uint32_t delay) { return ww_commit(&(ww_operation){WW_NACK, .lease = lease, .milliseconds = delay}, 1); }

int ww_key_get(const char *key, ww_entry *entry) {
    static ww_answer answer;
    if (ask_queues(4, key, 0, &answer)) return -1;
    *entry = (ww_entry){ww_get_u64(answer.results, 0), bytes_of(answer.results, 0)};
    return entry->revision != 0;
}

int ww_key_put(const char *key, ww_bytes value) { return ww_commit(&(ww_operation){WW_PUT, .name = key, .value = value}, 1); }

int ww_key_delete(const char *key) { return ww_commit(&(ww_operation){WW_DELETE, .name = key}, 1); }

/* ---- HTTP ---- */

int ww_fetch(const char *url, ww_response *response) {
    static ww_answer answer;
    if (ask_with(service(SESSION_HTTP), HTTP_SERVICE, 0, url, &answer)) return -1;
    ww_view wire = ww_get_struct(answer.results, 0);
    *response = (ww_response){
        .status = ww_get_u16(wire, 0), .is_cut = ww_get_u16(wire, 1) & 1, .is_temporary = ww_get_u16(wire, 1) >> 1 & 1,
        .url = ww_get_text(wire, 0, 0), .error = ww_get_text(wire, 1, 0), .media_type = ww_get_text(wire, 2, 0), .title = ww_get_text(wire, 3, 0),
        .body = bytes_of(wire, 4), .links = ww_get_list(wire, 5), .headers = ww_get_list(wire, 6),
    };
    return 0;
}

/* ---- Blobs ---- */

int ww_blob_put(ww_bytes content, uint32_t replicas, const char **id) {
    static ww_answer answer;
    ww_call call;
    ww_start(&call, WW_BOOT, BOOT_CONTEXT, 5, 1, 1);
    ww_set_data(call.params, 0, content.bytes, content.length);
    ww_set_u32(call.params, 0, replicas);
    if (ask(WW_BOOT, &call, &answer)) return -1;
    *id = ww_get_text(answer.results, 0, 0);
    return 0;
}

int ww_blob_get(const char *id, ww_bytes *content) {
    static ww_answer answer;
    if (ask_with(WW_BOOT, BOOT_CONTEXT, 6, id, &answer)) return -1;
    *content = bytes_of(answer.results, 0);
    return 0;
}

/* ---- Topics ---- */

int ww_topic_publish(const char *name, ww_bytes message) {
    static ww_answer answer;
    ww_call call;
    ww_cap topic = ask_cap(service(SESSION_PUBSUB), ROUTER, 0, name);
    ww_start(&call, topic, TOPIC, 0, 0, 1);
    ww_set_data(call.params, 0, message.bytes, message.length);
    int failed = ask(topic, &call, &answer);
    ww_release(topic);
    return failed;
}

/* The Consumer of a subscription. */
static void deliver(void *consume, ww_request *request) {
    if (request) ((void (*)(ww_bytes))consume)(bytes_of(request->params, 0));
}

int ww_topic_subscribe(const char *name, void (*consume)(ww_bytes message)) {
    static ww_answer answer;
    ww_call call;
    ww_cap topic = ask_cap(service(SESSION_PUBSUB), ROUTER, 0, name);
    if (topic == WW_NONE) return -1;
    ww_start(&call, topic, TOPIC, 1, 1, 1);
    ww_set_cap(&call, call.params, 0, ww_serve(deliver, (void *)consume));
    if (!ww_post(&call)) {
        strcpy(error, "the subscription could not be sent");
        return -1;
    }

    /* Calls arrive in order: when this one is answered, the subscription is there. */
    return ask_with(topic, TOPIC, 2, 0, &answer);
}

int ww_topic_wait(void) {
    uint32_t ended = 0;
    if (!ww_turn(&ended) && !ended) return 0;
    strcpy(error, "the subscription has ended");
    return -1;
}

/* ---- Anchors ---- */

enum { CELL_LOADER, CELL_STORER, CELL_SWAPPER };

ww_value ww_data(ww_bytes data) { return (ww_value){WW_DATA, .data = data, .cap = WW_NONE}; }

ww_value ww_capability(ww_cap cap) { return (ww_value){WW_CAPABILITY, .cap = cap}; }

static void set_value(ww_call *call, ww_struct to, ww_value value) {
    if (value.kind == WW_DATA) ww_set_data(to, 0, value.data.bytes, value.data.length);
    else if (value.kind != WW_EMPTY) ww_set_cap(call, to, 0, value.cap);
}

static ww_cap cell(const char *path, unsigned part) {
    ww_answer answer = {0};
    ww_cap anchor = ask_cap(service(SESSION_ANCHOR), ANCHOR, 1, path);
    int failed = ask_with(anchor, ANCHOR, 2, 0, &answer);
    ww_release(anchor);
    if (failed) return WW_NONE;
    ww_cap found = ww_get_cap(&answer, answer.results, part);
    if (found == WW_NONE) strcpy(error, "only an anchor below a node holds a value");
    ww_free(&answer);
    return found;
}

static int load(const char *path, ww_answer *answer) {
    ww_cap loader = cell(path, CELL_LOADER);
    int failed = ask_with(loader, LOADER, 0, 0, answer);
    ww_release(loader);
    return failed;
}

/* Calls a method that takes a value and a condition, and releases its target. */
static int store(ww_cap target, uint64_t interface_id, uint16_t method, uint64_t condition, ww_value value) {
    static ww_answer answer;
    ww_call call;
    ww_start(&call, target, interface_id, method, 1, 1);
    ww_set_u64(call.params, 0, condition);
    ww_struct wire = ww_init(call.params, 0, 1, 1);
    ww_set_u16(wire, 0, value.kind);
    set_value(&call, wire, value);
    int failed = ask(target, &call, &answer);
    ww_release(target);
    return failed ? -1 : ww_get_u16(answer.results, 0) & 1;
}

int ww_anchor_load(const char *path, ww_value *value) {
    static ww_answer answer;
    if (load(path, &answer)) return -1;
    ww_view wire = ww_get_struct(answer.results, 0);
    *value = (ww_value){ww_get_u16(wire, 0), bytes_of(wire, 0), ww_get_cap(&answer, wire, 0), ww_get_u64(answer.results, 0)};
    return value->kind != WW_EMPTY;
}

int ww_anchor_store(const char *path, ww_value value, int overwrite) { return store(cell(path, CELL_STORER), STORER, 0, overwrite != 0, value); }

int ww_anchor_update(const char *path, uint64_t version, ww_value value) { return store(cell(path, CELL_SWAPPER), SWAPPER, 2, version, value); }

/* ---- Channels ---- */

int ww_channel_make(uint32_t items, ww_cap *channel) {
    ww_answer answer = {0};
    ww_call call;
    ww_cap target = service(SESSION_CHANNELS);
    ww_start(&call, target, CHANNELS, 0, 2, 0);
    ww_set_u32(call.params, 0, items);
    if (ask(target, &call, &answer)) return -1;
    *channel = ww_get_cap(&answer, answer.results, 0);
    ww_free(&answer);
    return 0;
}

static int ask_channel(ww_cap channel, uint64_t interface_id, ww_value value, ww_answer *answer) {
    ww_call call;
    if (channel == WW_NONE) strcpy(error, "that is no channel");
    ww_start(&call, channel, interface_id, 0, 0, 1);
    set_value(&call, call.params, value);
    return ask(channel, &call, answer);
}

int ww_channel_send(ww_cap channel, ww_value value) {
    static ww_answer answer;
    return ask_channel(channel, SENDER, value, &answer);
}

int ww_channel_receive(ww_cap channel, ww_value *value) {
    static ww_answer answer;
    if (ask_channel(channel, RECVER, (ww_value){0}, &answer)) return -1;
    ww_cap cap = ww_get_cap(&answer, answer.results, 0);
    *value = cap == WW_NONE ? ww_data(bytes_of(answer.results, 0)) : ww_capability(cap);
    return 0;
}

int ww_channel_close(ww_cap channel) {
    static ww_answer answer;
    return ask_channel(channel, CLOSER, (ww_value){0}, &answer);
}

/* ---- Other nodes ---- */

static ww_answer peers;

int ww_peers(void) { return ask_with(service(SESSION_ANCHOR), ANCHOR, 0, 0, &peers) ? -1 : (int)ww_get_list(peers.results, 0).count; }

const char *ww_peer(int index) { return ww_get_text(ww_list_struct(ww_get_list(peers.results, 0), index), 1, 0); }

static uint64_t server_of(ww_view session) { return ww_get_u64(ww_get_struct(session, 0), 0); }

int ww_peer_is_own(const char *peer) {
    ww_answer answer = {0};
    if (ask_with(WW_BOOT, BOOT_CONTEXT, 3, 0, &answer)) return -1;
    uint64_t own = server_of(ww_get_struct(answer.results, 0));
    if (load(peer, &answer)) return -1;
    int is_own = server_of(ww_get_struct(ww_get_struct(answer.results, 0), 0)) == own;
    ww_free(&answer);
    return is_own;
}

static int load_bytecode(ww_answer *answer) {
    ww_call call;
    if (ask_with(WW_BOOT, BOOT_CONTEXT, 1, 0, answer)) return -1;
    ww_bytes cid = bytes_of(answer->results, 0);
    ww_cap cache = ask_cap(service(SESSION_EXECUTOR), EXECUTOR, 2, 0);
    ww_start(&call, cache, BYTECODE_CACHE, 1, 0, 1);
    ww_set_data(call.params, 0, cid.bytes, cid.length);
    int failed = ask(cache, &call, answer);
    ww_release(cache);
    return failed;
}

/* A ByteSink that writes to a stream. */
static void forward(void *stream, ww_request *request) {
    if (!request) return;
    ww_bytes written = bytes_of(request->params, 0);
    fwrite(written.bytes, 1, written.length, stream);
    fflush(stream);
}

int ww_spawn(const char *peer, const char *const *arguments, uint32_t count, ww_cap *process) {
    static ww_answer code;
    if (!code.results.frame && load_bytecode(&code)) return -1;
    return ww_exec(peer, bytes_of(code.results, 0), arguments, count, process);
}

int ww_exec(const char *peer, ww_bytes module, const char *const *arguments, uint32_t count, ww_cap *process) {
    ww_answer answer = {0};
    ww_call call;
    if (load(peer, &answer)) return -1;
    ww_view theirs = ww_get_struct(ww_get_struct(answer.results, 0), 0);
    ww_cap services[SESSION_POINTERS], output = ww_serve(forward, stdout), errors = ww_serve(forward, stderr);
    for (unsigned i = 0; i < SESSION_POINTERS; i++) services[i] = ww_get_cap(&answer, theirs, i);
    if (services[SESSION_EXECUTOR] == WW_NONE) strcpy(error, "the node does not grant 'processes'");

    ww_start(&call, services[SESSION_EXECUTOR], EXECUTOR, 0, 1, 4);
    ww_struct session = ww_init(call.params, 0, 0, SESSION_POINTERS), streams = ww_init(call.params, 3, 0, 3);
    for (unsigned i = 0; i < SESSION_POINTERS; i++) ww_set_cap(&call, session, i, services[i]);
    ww_set_data(call.params, 1, module.bytes, module.length);
    ww_set_texts(call.params, 2, arguments, count);
    ww_set_cap(&call, streams, 1, output);
    ww_set_cap(&call, streams, 2, errors);
    int failed = ask(services[SESSION_EXECUTOR], &call, &answer);
    *process = ww_get_cap(&answer, answer.results, 0);
    ww_free(&answer);
    for (unsigned i = 0; i < SESSION_POINTERS; i++) ww_release(services[i]);
    ww_release(output);
    ww_release(errors);
    return failed;
}

int64_t ww_wait(ww_cap process) {
    static ww_answer answer;
    int failed = ask_with(process, PROCESS, 0, 0, &answer);
    ww_release(process);
    return failed ? -1 : (int64_t)ww_get_u32(answer.results, 0);
}

enum { FILTER_OUTPUT_MAX = 64 << 10 };

static struct { ww_bytes input; char *output; uint32_t length; int is_full; } filter;

/* The ByteSource of a filter. */
static void feed(void *unused, ww_request *request) {
    (void)unused;
    uint32_t wanted = ww_get_u32(request->params, 0), count = wanted < filter.input.length ? wanted : filter.input.length;
    ww_set_data(ww_results(request, 0, 1), 0, filter.input.bytes, count);
    filter.input = (ww_bytes){(const char *)filter.input.bytes + count, filter.input.length - count};
}

/* Its ByteSink. */
static void collect(void *unused, ww_request *request) {
    (void)unused;
    ww_bytes written = bytes_of(request->params, 0);
    filter.is_full |= written.length > FILTER_OUTPUT_MAX - filter.length;
    if (filter.is_full) return;
    memcpy(filter.output + filter.length, written.bytes, written.length);
    filter.length += written.length;
}

int64_t ww_filter(ww_bytes module, const char *argument, ww_bytes input, uint32_t milliseconds, ww_bytes *output) {
    static char buffer[FILTER_OUTPUT_MAX];
    static ww_answer answer;
    static ww_cap source = WW_NONE, sink = WW_NONE;
    if (source == WW_NONE) source = ww_serve(feed, 0);
    if (sink == WW_NONE) sink = ww_serve(collect, 0);
    filter.input = input;
    filter.output = buffer;
    filter.length = filter.is_full = 0;

    ww_call call;
    ww_cap executor = service(SESSION_EXECUTOR);
    ww_start(&call, executor, EXECUTOR, 0, 1, 6);
    ww_set_data(call.params, 1, module.bytes, module.length);
    ww_set_texts(call.params, 2, &argument, argument != 0);
    ww_struct streams = ww_init(call.params, 3, 0, 3);
    ww_set_cap(&call, streams, 0, source);
    ww_set_cap(&call, streams, 1, sink);
    ww_set_u32(ww_init(call.params, 5, 1, 2), 0, milliseconds);
    if (ask(executor, &call, &answer)) return WW_NOT_STARTED;

    ww_cap process = ww_get_cap(&answer, answer.results, 0);
    int failed = ask_with(process, PROCESS, 0, 0, &answer);
    ww_release(process);
    filter.input.length = 0;
    if (failed) return -1;
    *output = (ww_bytes){buffer, filter.length};
    snprintf(error, sizeof error, "%s", filter.is_full ? "the program wrote more than 64 KiB" : ww_get_text(answer.results, 0, 0));
    return *error ? -1 : (int64_t)ww_get_u32(answer.results, 0);
}

/* ---- Detached programs ---- */

static void set_list(ww_struct to, unsigned pointer, const char *const *texts) {
    uint32_t count = 0;
    while (texts && texts[count]) count++;
    ww_set_texts(to, pointer, texts, count);
}

int ww_detach(const ww_program *program) {
    static ww_answer answer;
    ww_call call;
    ww_cap target = service(SESSION_PROGRAMS);
    if (target == WW_NONE || (!program->module.length && load_bytecode(&answer))) return -1;
    ww_bytes module = program->module.length ? program->module : bytes_of(answer.results, 0);
    ww_start(&call, target, PROGRAM_SERVICE, 0, 2, 2);
    ww_set_data(call.params, 1, module.bytes, module.length);
    ww_struct spec = ww_init(call.params, 0, 3, 10);
    if (program->name) ww_set_text(spec, 0, program->name);
    set_list(spec, 2, program->arguments);
    set_list(spec, 3, program->environment);
    set_list(spec, 4, program->grants);
    if (program->node) ww_set_text(spec, 5, program->node);
    if (program->query) ww_set_text(spec, 6, program->query);
    if (program->anchor) ww_set_text(spec, 7, program->anchor);
    ww_set_u32(spec, 0, program->count);
    ww_set_u32(spec, 1, program->lock_milliseconds);
    ww_set_u64(spec, 1, program->folder_bytes);
    ww_set_u16(spec, 8, program->restart);
    return ask(target, &call, &answer);
}

int ww_program_remove(const char *name) {
    static ww_answer answer;
    return ask_with(service(SESSION_PROGRAMS), PROGRAM_SERVICE, 2, name, &answer) ? -1 : ww_get_u16(answer.results, 0) & 1;
}
