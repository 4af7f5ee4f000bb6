// The list of queues, and the page of one.

import { chart, ratePoints } from "./chart.js";
import { h } from "./dom.js";
import { deadLetters, pendingRetries } from "./failures.js";
import { action, actions, badge, bytes, card, code, count, facts, field, grid, link, notice } from "./parts.js";
import { number, preview, rates, rateTile, small, sum, table, tile, tiles } from "./parts.js";

const act = (label, verb, name, question) => action(label, name, `queue/${verb}?${new URLSearchParams({ name })}`, question);
const retry = ({ name, stats, mayManage }) => mayManage && stats.dead > 0 && act("Retry dead letters", "retry", name, `Deliver the dead letters of "${name}" again?`);
// A pause holds for all partitions of a queue. `whole` is the name of a queue that has several.
const resume = ({ name, whole, paused, mayManage }) => mayManage && paused && act("Resume", "resume", name, whole && `Resume all partitions of "${whole}"?`);
const pause = ({ name, whole, paused, mayManage }) =>
  mayManage && !paused && act("Pause", "pause", name, `Pause ${whole ? `all partitions of "${whole}"` : `"${name}"`}? It accepts messages, and delivers none.`);
const linked = (total, name, state) => total && link(number(total), "queue", { name, state });

function overview(title, rows, memory) {
  const total = (name) => sum(rows.items, (queue) => queue.stats[name]);
  const retrying = sum(rows.items, (queue) => queue.retrying);
  const describe = ({ name, paused, received }) => [
    link(name, "queue", { name }),
    paused && [" ", badge("paused", "warn")],
    received > 0 && small(`holds ${number(received)} dead letters of other queues`),
  ];
  return [
    rows.missing && notice(rows.missing, "bad"),
    tiles(
      tile("Messages", number(total("open")), bytes(total("bytes"))),
      tile("Pending retries", number(retrying), "get another attempt", retrying ? "warn" : ""),
      tile("Dead letters", number(total("dead")), "have used all their attempts", total("dead") ? "bad" : ""),
      rateTile(memory, "Published per second", total("accepted")),
      rateTile(memory, "Acked per second", total("acked")),
    ),
    table({
      title,
      rows,
      key: (queue) => queue.name,
      empty: ["No queues found. Create one with ", code("ww queue create NAME"), "."],
      more: "Filter to see others.",
      columns: [
        ["Name", describe, "long"],
        count("Ready", ({ stats }) => stats.ready),
        count("Waiting", ({ stats }) => stats.delayed + stats.waiting),
        count("Leased", ({ stats }) => stats.leased),
        ["Retries", (queue) => linked(queue.retrying, queue.name, "retrying"), "number"],
        ["Dead", (queue) => linked(queue.stats.dead, queue.name, "dead"), "number"],
        ["Oldest", (queue) => queue.age, "number"],
        count("In/s", ({ name, stats }) => rates(memory, `in ${name}`, stats.accepted).at(-1)),
        count("Out/s", ({ name, stats }) => rates(memory, `out ${name}`, stats.acked).at(-1)),
        ["Actions", (queue) => actions(resume(queue), retry(queue))],
      ],
    }),
  ];
}

export const queues = {
  title: () => "Queues",
  route: () => "queues",
  fields: () => [field("Name starts with", "prefix")],
  render: (rows, memory) => overview("Queues by name", rows, memory),
};

function duration(milliseconds) {
  const [unit, length] = Object.entries({ d: 864e5, h: 36e5, min: 6e4, s: 1e3, ms: 1 }).find(([, each]) => milliseconds % each === 0);
  return `${number(milliseconds / length)} ${unit}`;
}

function settings(options, placementGroup) {
  const limit = (value, show = number) => (value ? show(value) : "no limit");
  const remembered = options.dedupeMilliseconds ? `for ${duration(options.dedupeMilliseconds)}` : "for ever";
  return card(
    "Settings",
    facts([
      ["Attempts", limit(options.attemptsMax)],
      ["Dead letters", options.deadLetters ? ["move to ", link(options.deadLetters, "queue", { name: options.deadLetters })] : "stay in the queue"],
      ["Deduplication", options.dedupe ? remembered : "off"],
      ["Retention", limit(options.retentionMilliseconds, duration)],
      ["Concurrency", limit(options.concurrencyMax)],
      ["Rate", limit(options.rateMax, (most) => `${number(most)} in ${duration(options.ratePeriodMilliseconds)}`)],
      ["Messages", limit(options.messagesMax)],
      ["Size", limit(options.bytesMax, bytes)],
      ["Lifetime total", options.acceptedMax > 0 && number(options.acceptedMax)],
      ["When full", options.dropsOldest ? "drops the oldest" : "refuses new messages"],
      ["Placement group", placementGroup],
    ]),
  );
}

function consumerCard(consumers) {
  if (!consumers) return card("Consumers", h("p", {}, "You need the right ", code("member-admin.read"), " to see them."));
  const columns = [
    ["Name", (one) => code(one.name)],
    ["Kind", (one) => (one.name === one.through ? "copy with a node" : ["client of ", code(one.through)])],
    ["Host", (one) => [one.host ?? "–", one.address && small(one.address.split("/p2p/")[0])], "wrap"],
  ];
  const { items, silent } = consumers;
  return card(
    "Consumers",
    items.length > 0 ? grid({ title: "Consumers", items, key: (one) => `${one.name} ${one.through}`, columns }) : h("p", {}, "None has been seen in the last 30 s."),
    silent.length > 0 && h("p", {}, `No answer from ${silent.join(", ")}.`),
  );
}

function subscriberCard(names) {
  const links = names.flatMap((name, i) => [i > 0 && ", ", link(name, "queue", { name })]);
  return card("Subscribers", h("p", {}, "Each new message goes to these queues, and is not stored here: ", links));
}

function charts(history) {
  const rate = (name, tone, counter) => ({ name, tone, points: ratePoints(history, counter) });
  const level = (name, tone, gauge) => ({ name, tone, points: history.map((sample) => [sample.time, sample[gauge]]) });
  return [
    chart("Messages per second", history, [rate("Published", "info", "published"), rate("Acked", "good", "acked"), rate("Failed", "bad", "failed")], 0.1),
    chart("Depth", history, [level("Open", "info", "open"), level("Dead", "bad", "dead")], 1),
  ];
}

const oldest = (_, messages) => [
  grid({
    title: "Oldest messages",
    items: messages.items,
    key: (message) => message.offset,
    columns: [
      ["Offset", (message) => message.offset],
      ["State", ({ state }) => badge(state, { dead: "bad", leased: "accent" }[state])],
      count("Attempts", (message) => message.attempts),
      ["Size", (message) => bytes(message.payload.bytes), "number"],
      ["Payload", (message) => [preview(message.payload), message.error && small(message.error)], "rest"],
    ],
  }),
  messages.more && h("p", {}, `These are the oldest ${messages.items.length}. `, code("ww queue peek"), " prints more."),
];

function messageCard({ queue, stored, dead, messages }, memory, parameters) {
  const tabs = [
    { state: "all", label: "Messages", total: stored, show: oldest, empty: "The queue is empty." },
    { state: "retrying", label: "Pending retries", total: queue.retrying, tone: "warn", show: pendingRetries, empty: "No message waits for a retry." },
    { state: "dead", label: "Dead letters", total: dead, tone: "bad", show: deadLetters, empty: "There are no dead letters." },
  ];
  const current = tabs.find((one) => one.state === parameters.state) ?? tabs[0];
  const tab = ({ state, label, total, tone }) =>
    h(
      "a",
      { href: `#queue?${new URLSearchParams({ name: queue.name, state })}`, "aria-current": state === current.state && "true" },
      `${label} `,
      badge(number(total), total > 0 ? tone : ""),
    );
  function content() {
    if (!messages) return h("p", {}, "You need the right ", code("queues.consume"), " to see them.");
    return messages.total > 0 ? current.show(queue, messages, memory, parameters) : h("p", {}, messages.problem ?? current.empty);
  }
  return h("section", { class: "card", "aria-label": "Messages", tabindex: 0, "data-key": "messages" }, h("div", { class: "tabs" }, tabs.map(tab)), content());
}

export const queue = {
  section: "queues",
  isPaged: true,
  defaults: { limit: 20 },
  title: ({ name }) => `Queue ${name}`,
  route: () => "queue",
  render(data, memory, parameters) {
    if (data.partitions) {
      const { items } = data.partitions;
      const whole = { ...items[0], name: parameters.name };
      const all = actions(pause({ ...whole, paused: items.every((one) => one.paused) }), resume({ ...whole, paused: items.some((one) => one.paused) }));
      return [all, overview("Partitions", data.partitions, memory)];
    }
    const { name, whole, stats, paused, retrying, age } = data.queue;
    const { stored, dead } = data;
    const states = `${number(stats.ready)} ready, ${number(stats.leased)} leased, ${number(stats.delayed + stats.waiting)} waiting`;
    return [
      actions(pause(data.queue), resume(data.queue), retry(data.queue)),
      whole && h("p", {}, "A partition of ", link(whole, "queue", { name: whole }), "."),
      paused && notice("Paused: the queue accepts messages, and delivers none. No attempt is spent.", "warn"),
      data.subscribers.length > 0 && subscriberCard(data.subscribers),
      tiles(
        tile("Messages", number(stored), stored > stats.open ? `${states}, ${number(stored - stats.open)} dead` : states),
        tile("Oldest message", stats.oldest ? age : "None", `${bytes(stats.bytes)} in the queue`),
        tile("Pending retries", number(retrying), retrying ? link("See why they fail", "queue", { name, state: "retrying" }) : "get another attempt", retrying ? "warn" : ""),
        tile("Dead letters", number(dead), dead ? link("See why they died", "queue", { name, state: "dead" }) : "have used all their attempts", dead ? "bad" : ""),
      ),
      h("div", { class: "pair" }, charts(data.history)),
      messageCard(data, memory, parameters),
      h("div", { class: "pair" }, consumerCard(data.consumers), settings(data.options, data.placementGroup)),
    ];
  },
};
