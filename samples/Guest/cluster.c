#include "cluster.h"

#include <stdio.h>
#include <string.h>

#define BOOT_CONTEXT 0xef622b23fee0980eu
#define PROGRAM_QUEUES 0xc3f8e1265b7a09d4u
#define HTTP_SERVICE 0xe5a90c37d41b6f82u
#define ANCHOR 0xe41237e4098ed922u
#define LOADER 0x8a336ac7e2d028c1u
#define EXECUTOR 0x804fe3440f678ff3u
#define BYTECODE_CACHE 0xe64ce403f6090174u
#define PROCESS 0xda23f0d3a8250633u

enum { SESSION_EXECUTOR = 6, SESSION_ANCHOR = 8, SESSION_HTTP = 15, SESSION_POINTERS = 16 };

static char error[sizeof ((ww_answer *)0)->reason];

const char *ww_error(void) { return error; }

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

/* ---- Other nodes ---- */

static ww_answer peers;

int ww_peers(void) { return ask_with(service(SESSION_ANCHOR), ANCHOR, 0, 0, &peers) ? -1 : (int)ww_get_list(peers.results, 0).count; }

const char *ww_peer(int index) { return ww_get_text(ww_list_struct(ww_get_list(peers.results, 0), index), 1, 0); }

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

static int load_session(const char *peer, ww_answer *answer) {
    ww_cap anchor = ask_cap(service(SESSION_ANCHOR), ANCHOR, 1, peer), loader = ask_cap(anchor, ANCHOR, 2, 0);
    int failed = ask_with(loader, LOADER, 0, 0, answer);
    ww_release(loader);
    ww_release(anchor);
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
    ww_answer answer = {0};
    ww_call call;
    if ((!code.results.frame && load_bytecode(&code)) || load_session(peer, &answer)) return -1;
    ww_view theirs = ww_get_struct(ww_get_struct(answer.results, 0), 0);
    ww_cap services[SESSION_POINTERS], output = ww_serve(forward, stdout), errors = ww_serve(forward, stderr);
    for (unsigned i = 0; i < SESSION_POINTERS; i++) services[i] = ww_get_cap(&answer, theirs, i);
    if (services[SESSION_EXECUTOR] == WW_NONE) strcpy(error, "the node does not grant 'processes'");

    ww_bytes bytecode = bytes_of(code.results, 0);
    ww_start(&call, services[SESSION_EXECUTOR], EXECUTOR, 0, 1, 4);
    ww_struct session = ww_init(call.params, 0, 0, SESSION_POINTERS), streams = ww_init(call.params, 3, 0, 3);
    for (unsigned i = 0; i < SESSION_POINTERS; i++) ww_set_cap(&call, session, i, services[i]);
    ww_set_data(call.params, 1, bytecode.bytes, bytecode.length);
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
