// Turns the messages of "jobs" into upper case, each with one result in "results": node worker.mjs URL...
// @ts-check
import { randomUUID } from "node:crypto";
import { setTimeout as sleep } from "node:timers/promises";

const nodes = process.argv.length > 2 ? process.argv.slice(2) : ["http://127.0.0.1:8823"];
const login = process.env.TOKEN && { Authorization: `Bearer ${process.env.TOKEN}` };
let current = 0;

/**
 * Tries one node after another. The idempotency key makes that safe. Returns null if the lease is lost.
 * @param {string} path
 * @param {object} body
 */
async function post(path, body = {}) {
  const headers = { "Content-Type": "application/json", "Idempotency-Key": randomUUID(), ...login };
  for (let attempt = 0; attempt < 60; attempt++) {
    try {
      const signal = AbortSignal.timeout(40_000);
      const response = await fetch(nodes[current].replace(/\/$/, "") + path, { method: "POST", headers, body: JSON.stringify(body), signal });
      const text = await response.text();
      if (response.ok) return JSON.parse(text || "{}");
      console.error(text);
      if (response.status === 409) return null;
      if (response.status !== 429 && response.status !== 503) process.exit(1);
    } catch (failure) {
      console.error(`${nodes[current]}: ${failure}`);
    }
    current = (current + 1) % nodes.length;
    await sleep(1000);
  }
  throw new Error("no node takes the request");
}

for (;;) {
  for (const { receipt, text } of (await post("/v1/queues/jobs/receive?wait=20s")).messages) {
    if (text === undefined) await post(`/v1/receipts/${receipt}/nack?delay=10s&error=not+text`);
    else await post("/v1/transactions", { ack: [receipt], publish: [{ queue: "results", text: text.toUpperCase() }] });
  }
}
