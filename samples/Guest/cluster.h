/*
 * The services of a program as functions: queues, keys, HTTP, and copies of the program on other nodes. Compile cluster.c beside ww.c.
 *
 * Each function returns -1 if it fails; ww_error() then says why. What it returns through a struct is valid until the next call of the same
 * function, except the number of a lease.
 */
#ifndef CLUSTER_H
#define CLUSTER_H

#include "ww.h"

const char *ww_error(void);

/* ---- Queues and keys: --grant queues ---- */

typedef struct { const void *bytes; uint32_t length; } ww_bytes;

/* A text without its NUL. */
ww_bytes ww_text(const char *text);

/* Creates a queue unless it exists. With `dedupe`, each message needs a key, and a key is accepted once. */
int ww_create(const char *queue, int dedupe);

/* The number of messages that are neither acked nor dead. */
int64_t ww_count(const char *queue);

/* `key` is null unless the queue dedupes. */
int ww_publish(const char *queue, const char *key, ww_bytes payload);

typedef struct { uint64_t lease; uint32_t attempts; ww_bytes payload; } ww_delivery;

/* Waits so long for a message: 1, or 0 if there is none. The lease is renewed until it or the program ends. */
int ww_lease(const char *queue, uint32_t milliseconds, ww_delivery *delivery);

/* Both return 1, or 0 if the lease is lost. */
int ww_ack(uint64_t lease);
int ww_nack(uint64_t lease, uint32_t delay_milliseconds);

typedef struct { uint64_t revision; ww_bytes value; } ww_entry;

/* 1, or 0 with revision 0 if the key does not exist. */
int ww_key_get(const char *key, ww_entry *entry);
int ww_key_put(const char *key, ww_bytes value);
int ww_key_delete(const char *key);

typedef struct {
    enum { WW_PUBLISH, WW_ACK, WW_NACK, WW_PUT, WW_DELETE, WW_EXPECT } kind;
    const char *name;      /* the queue or the key */
    ww_bytes value;        /* WW_PUBLISH, WW_PUT */
    const char *key;       /* WW_PUBLISH to a queue that dedupes */
    uint32_t milliseconds; /* the delay of WW_PUBLISH and WW_NACK; the time to live of WW_PUT */
    uint64_t lease;        /* WW_ACK, WW_NACK */
    uint64_t revision;     /* WW_EXPECT; 0 if the key must not exist */
} ww_operation;

/* A transaction: 1, or 0 without any effect if a lease is lost or an expectation fails. The leases that it names end in any case. */
int ww_commit(const ww_operation *operations, uint32_t count);

/* ---- HTTP: --grant http=HOST ---- */

/* Node/Protocol/schemas/http.capnp explains the fields. Read the lists with ww_list_text. */
typedef struct {
    int status, is_cut, is_temporary;
    const char *url, *error, *media_type, *title;
    ww_bytes body;
    ww_list links, headers;
} ww_response;

/* One GET request, when the host may be asked. A failure of the site is a response too. */
int ww_fetch(const char *url, ww_response *response);

/* ---- Other nodes: --grant anchors --grant processes ---- */

/* The number of nodes. ww_peer returns their peer ids, until the next call. */
int ww_peers(void);
const char *ww_peer(int index);

/* Starts this program on a node, with the same grants. The copy writes to this program's streams, and ends with it. */
int ww_spawn(const char *peer, const char *const *arguments, uint32_t count, ww_cap *process);

/* Waits for the end of a process, releases it, and returns its exit code. Fails if its node is lost. */
int64_t ww_wait(ww_cap process);

#endif
