// The tables of a queue's dead letters and pending retries.

import { h } from "./dom.js";
import { action, actions, badge, bytes, code, count, facts, grid, link, number, preview, small, time, toggles } from "./parts.js";

const briefCharsMax = 90;
const brief = (payload) => preview({ ...payload, text: payload.text.length > briefCharsMax ? `${payload.text.slice(0, briefCharsMax)}…` : payload.text });
const block = (...content) => h("pre", {}, content);
const causes = (error) => error.split(" ---> ");

// The innermost exception comes first, because the outer one often only points to it.
function cause({ error }) {
  if (!error) return small("The consumer gave no reason.");
  const all = causes(error);
  return [h("span", { class: "bad" }, all.at(-1)), all.length > 1 && small(`in ${all[0]}`)];
}

const details = (row, queue) =>
  facts([
    ["Error", row.error && block(code(causes(row.error).join("\n---> ")))],
    ["Stack trace", row.stackTrace && block(code(row.stackTrace))],
    [`Payload, ${bytes(row.payload.bytes)}`, block(preview(row.payload))],
    ["Trace id", row.traceId ? code(row.traceId) : "none"],
    ["Headers", row.headers.length > 0 && block(code(row.headers.join("\n")))],
    ["Source queue", row.source && row.source !== queue.name && link(row.source, "queue", { name: row.source })],
  ]);

function pager({ items, skip, total, size, more }, parameters) {
  const to = (text, position, exists) => (exists ? link(text, "queue", { ...parameters, skip: position }) : h("span", {}, text));
  return h(
    "div",
    { class: "pager" },
    h("b", {}, items.length > 0 ? `${number(skip + 1)}–${number(skip + items.length)} of ${number(total)}` : `${number(total)} on earlier pages`),
    to("First", 0, skip > 0),
    to("Previous", Math.max(0, Math.min(skip, total) - size), skip > 0),
    to("Next", skip + items.length, more),
    to("Last", Math.floor((total - 1) / size) * size, more),
  );
}

function failures({ title, queue, messages, memory, parameters, first, when, buttons, tools }) {
  const isOpen = (row) => Boolean(memory.get(`open ${row.id}`));
  const opener = (row) => h("button", { ...toggles(`open ${row.id}`), "aria-expanded": `${isOpen(row)}`, "aria-label": `Details: ${row.offset}` }, "Details");
  const columns = [
    first,
    ["Cause and payload", (row) => [cause(row), h("div", {}, brief(row.payload))], "rest"],
    count("Attempts", (row) => row.attempts),
    ["Failed at", (row) => (row.time ? time(row.time) : "–")],
    ...when,
    ["Actions", (row) => actions(opener(row), buttons?.(row))],
  ];
  return [
    h("div", { class: "toolbar" }, tools, pager(messages, parameters)),
    grid({ title, items: messages.items, key: (row) => row.id, columns, detail: (row) => isOpen(row) && details(row, queue) }),
  ];
}

export function deadLetters(queue, messages, memory, parameters) {
  const { name, mayManage } = queue;
  const path = (verb, rows) => `queue/${verb}?${new URLSearchParams([["name", name], ...rows.map((row) => ["letter", row.id])])}`;
  const isChosen = (row) => memory.get(`chosen ${row.id}`);
  const chosen = messages.items.filter(isChosen);
  const box = (label, rows) =>
    mayManage && h("input", { type: "checkbox", "aria-label": label, checked: rows.every(isChosen) && "", ...toggles(...rows.map((row) => `chosen ${row.id}`)) });
  const all = `all dead letters of "${name}" (${number(messages.total)} now)`;
  const tools =
    chosen.length > 0
      ? [
          action(`Retry ${chosen.length} selected`, name, path("retry", chosen)),
          action(`Delete ${chosen.length} selected`, name, path("drop", chosen), "Delete the selected dead letters for good?"),
        ]
      : [action("Retry all", name, path("retry", []), `Deliver ${all} again?`), action("Delete all", name, `${path("drop", [])}&all=true`, `Delete ${all} for good?`)];
  return failures({
    title: "Dead letters",
    queue,
    messages,
    memory,
    parameters,
    tools: mayManage && actions(tools),
    first: [[box("Select this page", messages.items), "Offset"], (row) => [box(`Select ${row.offset}`, [row]), row.offset]],
    when: [],
    buttons: (row) =>
      mayManage && [action("Retry", row.offset, path("retry", [row])), action("Delete", row.offset, path("drop", [row]), `Delete dead letter ${row.offset} for good?`)],
  });
}

export function pendingRetries(queue, messages, memory, parameters) {
  function next({ state, due }) {
    if (state === "leased") return badge("running", "accent");
    return [due ? time(due) : badge("due"), queue.paused && small("not before the pause ends")];
  }
  function buttons({ offset, state }) {
    if (!queue.mayManage || state === "leased") return null;
    const path = (verb) => `queue/${verb}?${new URLSearchParams({ name: queue.name, offset })}`;
    return [state === "delayed" && action("Run now", offset, path("run")), action("Give up", offset, path("give-up"), `Make message ${offset} a dead letter?`)];
  }
  return failures({ title: "Pending retries", queue, messages, memory, parameters, first: ["Offset", (row) => row.offset], when: [["Next attempt", next]], buttons });
}
