/* The global registry of processes (Protocol/schemas/names.capnp). It needs --grant names. Each function returns -1 after it has said why it failed. */
#ifndef NAMES_H
#define NAMES_H

#include "topic.h"

#define PROCESS_NAMES 0xc5b1d7a04e93f216u

enum { SESSION_NAMES = 12 };

typedef struct { uint64_t node, process; } ww_address;

/* The address of this program. Its node is 0 if it does not run on one. */
static inline ww_address ww_self(void) {
    ww_answer answer;
    ww_call call;
    ww_address self = {0};
    ww_start(&call, WW_BOOT, BOOT_CONTEXT, 0, 0, 0);
    if (!ww_send(&call, &answer)) self = (ww_address){ww_get_u64(answer.results, 1), ww_get_u32(answer.results, 0)};
    ww_free(&answer);
    return self;
}

static inline int names_call(uint16_t method, const char *environment, const char *name, ww_address given, ww_address *found) {
    ww_answer answer;
    ww_call call;
    ww_cap names = ww_get_service(&answer, get_session(&answer), SESSION_NAMES);
    ww_free(&answer);
    if (names == WW_NONE) return complain("names", &answer), -1;
    ww_start(&call, names, PROCESS_NAMES, method, 2, 2);
    ww_set_text(call.params, 0, environment);
    ww_set_text(call.params, 1, name);
    ww_set_u64(call.params, 0, given.node);
    ww_set_u64(call.params, 1, given.process);
    int result = ww_send(&call, &answer) ? -complain(name, &answer) : ww_get_u64(answer.results, 0) != 0;
    if (result > 0 && found) *found = (ww_address){ww_get_u64(answer.results, 0), ww_get_u64(answer.results, 1)};
    ww_free(&answer);
    ww_release(names);
    return result;
}

/* Returns 0. It fails if another process has the name. */
static inline int ww_name_put(const char *environment, const char *name, ww_address process) { return names_call(0, environment, name, process, 0); }

/* Both return 1 with the process that has or had the name, or 0. */
static inline int ww_name_get(const char *environment, const char *name, ww_address *found) { return names_call(1, environment, name, (ww_address){0}, found); }
static inline int ww_name_remove(const char *environment, const char *name, ww_address *found) { return names_call(2, environment, name, (ww_address){0}, found); }

#endif
