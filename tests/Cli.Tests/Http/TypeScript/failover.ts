// Kills the first node while requests are in flight there: node failover.js PID URL...
import assert from "node:assert/strict";
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";
import createClient, { type Client } from "openapi-fetch";
import type { paths } from "./api.js";

const [pid, ...urls] = process.argv.slice(2);
const nodes = urls.map((baseUrl) => createClient<paths>({ baseUrl }));
const [workers, each, path] = [8, 10, { name: "ts/jobs" }];
let retries = 0;

type Result<T> = { data?: T; error?: { detail: string }; response: Response };

async function call<T>(send: (node: Client<paths>, header: { "Idempotency-Key": string }) => Promise<Result<T>>): Promise<T> {
  const header = { "Idempotency-Key": randomUUID() };
  for (let attempt = 0; attempt < 100; attempt++, retries++) {
    const result = await send(nodes[attempt % nodes.length], header).catch(() => undefined);
    if (result && result.response.status !== 503) {
      assert.ok(result.response.ok, result.error?.detail);
      return result.data as T;
    }
    await sleep(10 * attempt);
  }
  throw new Error("no node answers");
}

const receive = (name: string) =>
  call((node, header) => node.POST("/v1/queues/{name}/receive", { params: { path: { name }, header, query: { max: 1000, visibility: "5m" } } }));
const publish = (text: string) =>
  call((node, header) => node.POST("/v1/queues/{name}/batch", { params: { path, header }, body: { messages: [{ text, ttl: "1h" }] } }));

for (const name of [path.name, "ts/results"]) {
  await call((node, header) => node.PUT("/v1/queues/{name}", { params: { path: { name }, header }, body: { attempts: 5, bytes: "1MiB" } }));
}

const sent = ["first"];
await publish("first");
const early = await receive(path.name);
const lock = await call((node, header) => node.POST("/v1/locks/{name}", { params: { path, header, query: { ttl: "5m" } } }));
await Promise.all(
  Array.from({ length: workers }, async (_, worker) => {
    for (let i = 0; i < each; i++) {
      await publish(`${worker}-${i}`);
      if (sent.push(`${worker}-${i}`) === (workers * each) / 2) process.kill(Number(pid), "SIGKILL");
    }
  }),
);

await Promise.all(
  [...early.messages, ...(await receive(path.name)).messages].map(({ receipt, text }) =>
    call((node, header) =>
      node.POST("/v1/transactions", {
        params: { header },
        body: { locks: [{ name: lock.name, id: lock.id }], ack: [receipt], publish: [{ queue: "ts/results", text }], put: [{ key: `ts/${text}`, text }] },
      }),
    ),
  ),
);

const queue = await call((node) => node.GET("/v1/queues/{name}", { params: { path } }));
const { keys } = await call((node) => node.GET("/v1/keys", { params: { query: { prefix: "ts/" } } }));
assert.deepEqual([queue.accepted, queue.acked, keys.length], [sent.length, sent.length, sent.length]);
assert.deepEqual((await receive("ts/results")).messages.map(({ text }) => text).sort(), sent.sort());
assert.ok(retries > 0);
