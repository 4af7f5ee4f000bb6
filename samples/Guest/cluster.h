/*
 * The services of a program as functions: queues, keys, HTTP, blobs, topics, anchors, channels and other programs. Compile cluster.c beside ww.c.
 *
 * Each function returns -1 if it fails; ww_error() then says why. What it returns through a struct is valid until the next call of the same
 * function, except the number of a lease.
 */
#ifndef CLUSTER_H
#define CLUSTER_H

#include "ww.h"

const char *ww_error(void);

/* Prints ww_error() to standard error, after what has failed, and returns the exit code 1. */
int ww_fail(const char *what);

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

/* Protocol/schemas/http.capnp explains the fields. Read the lists with ww_list_text. */
typedef struct {
    int status, is_cut, is_temporary;
    const char *url, *error, *media_type, *title;
    ww_bytes body;
    ww_list links, headers;
} ww_response;

/* One GET request, when the host may be asked. A failure of the site is a response too. */
int ww_fetch(const char *url, ww_response *response);

/* ---- Blobs: --grant blobs ---- */

/* Stores content, and pins it on so many nodes. */
int ww_blob_put(ww_bytes content, uint32_t replicas, const char **id);

/* Reads a blob of up to 32 MiB. */
int ww_blob_get(const char *id, ww_bytes *content);

/* ---- Topics: --grant pubsub ---- */

int ww_topic_publish(const char *topic, ww_bytes message);

/* Returns when the subscription exists. `consume` gets its messages while the program is in a function of the kit, such as ww_topic_wait. */
int ww_topic_subscribe(const char *topic, void (*consume)(ww_bytes message));

/* Waits for the next event, such as a message. Fails if a subscription ends. */
int ww_topic_wait(void);

/* ---- Anchors: --grant anchors. A path starts with a node: /NODE/some/name ---- */

/* The value of an anchor or in a channel. A capability that a function returns is the caller's (ww_release). */
typedef struct {
    enum { WW_EMPTY, WW_DATA, WW_PROCESS, WW_CAPABILITY, WW_SESSION } kind;
    ww_bytes data;    /* WW_DATA */
    ww_cap cap;       /* WW_PROCESS, and WW_CAPABILITY such as a channel */
    uint64_t version; /* set by ww_anchor_load */
} ww_value;

ww_value ww_data(ww_bytes data);
ww_value ww_capability(ww_cap cap);

/* 1, or 0 if the anchor is empty. */
int ww_anchor_load(const char *path, ww_value *value);

/* 1, or 0 if the anchor has a value and `overwrite` is 0. WW_EMPTY clears it. */
int ww_anchor_store(const char *path, ww_value value, int overwrite);

/* 1, or 0 if the anchor no longer has the version. */
int ww_anchor_update(const char *path, uint64_t version, ww_value value);

/* ---- Channels: --grant channels to make one ---- */

/* Makes a channel with a buffer of so many values. With 0, each send waits for a receiver. */
int ww_channel_make(uint32_t items, ww_cap *channel);

/* Both wait. They fail if the channel is closed, a receive only after the last value. */
int ww_channel_send(ww_cap channel, ww_value value);
int ww_channel_receive(ww_cap channel, ww_value *value);
int ww_channel_close(ww_cap channel);

/* ---- Other nodes: --grant anchors --grant processes ---- */

/* The number of nodes. ww_peer returns their peer ids, until the next call. */
int ww_peers(void);
const char *ww_peer(int index);

/* 1 if this program has its session with that node, or 0. */
int ww_peer_is_own(const char *peer);

/* Starts this program on a node, with the same grants. The copy writes to this program's streams, and ends with it. */
int ww_spawn(const char *peer, const char *const *arguments, uint32_t count, ww_cap *process);

/* The same for another module. */
int ww_exec(const char *peer, ww_bytes module, const char *const *arguments, uint32_t count, ww_cap *process);

/* Waits for the end of a process, releases it, and returns its exit code. Fails if its node is lost. */
int64_t ww_wait(ww_cap process);

/* Runs a module on this node, without grants, and returns its exit code. Fails if it traps, takes too long, or writes more than 64 KiB.
 * If the node refuses the module, it fails with WW_NOT_STARTED. */
enum { WW_NOT_STARTED = -2 };
int64_t ww_filter(ww_bytes module, const char *argument, ww_bytes input, uint32_t milliseconds, ww_bytes *output);

/* ---- Detached programs: --grant detach ---- */

/* Protocol/schemas/program.capnp explains the fields. Only the name is required. */
typedef struct {
    const char *name, *node, *query, *anchor;
    ww_bytes module;                                                   /* empty for this program, which needs --grant processes */
    const char *const *arguments, *const *environment, *const *grants; /* each ends with a null pointer */
    uint32_t count, lock_milliseconds;
    uint64_t folder_bytes;
    enum { WW_ALWAYS, WW_ON_FAILURE, WW_NEVER } restart;
} ww_program;

/* Starts a program that outlives this one, with at most its grants. Does nothing if the same program exists. */
int ww_detach(const ww_program *program);

/* Stops it, and deletes its folders: 1, or 0 if there is none. */
int ww_program_remove(const char *name);

#endif
