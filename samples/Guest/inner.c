/*
 * The inner program of hello.c: it says the same on the node that it was started on.
 */
#include "cluster.h"

int main(void) { return ww_topic_publish("hello", ww_text("Hello, World")) < 0 ? ww_fail("publish") : 0; }
