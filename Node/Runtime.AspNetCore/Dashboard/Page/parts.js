// The parts that views are made of.

import { h } from "./dom.js";

const samplesMax = 60;

export const sum = (items, read) => items.reduce((total, item) => total + read(item), 0);
export const number = (value) => value?.toLocaleString("en", { maximumFractionDigits: value < 10 ? 1 : 0 }) ?? "–";
export const code = (text) => h("code", {}, text);
export const small = (text) => h("small", {}, text);
export const badge = (text, tone = "") => h("span", { class: `badge ${tone}` }, text);
export const notice = (text, tone) => h("p", { class: `notice ${tone}`, "data-key": text }, text);
export const time = (iso) => h("time", { datetime: iso }, new Date(iso).toLocaleString("sv"));
export const preview = (data) => [data.binary && [badge("hex"), " "], code(data.text)];
export const link = (text, view, parameters) => h("a", { href: `#${view}?${new URLSearchParams(parameters)}` }, text);
export const actions = (...buttons) => h("div", { class: "actions" }, buttons);
export const tiles = (...all) => h("dl", { class: "tiles" }, all);
export const card = (title, ...content) => h("section", { class: "card", "aria-label": title, tabindex: 0 }, h("h2", {}, title), content);

export function bytes(count) {
  const power = Math.min(4, Math.floor(Math.log2(count || 1) / 10));
  return `${number(count / 1024 ** power)} ${["B", "KiB", "MiB", "GiB", "TiB"][power]}`;
}

// A button that posts to `path`. With a question, the user confirms first.
export const action = (label, subject, path, question) =>
  h("button", { "aria-label": `${label}: ${subject}`, "data-key": path, "data-post": path, "data-question": question }, label);

export const tile = (label, figure, detail, tone = "") =>
  h("div", { class: "tile" }, h("dt", {}, label), h("dd", { class: `figure ${tone}` }, figure), detail && h("dd", {}, small(detail)));

// The growth of a counter per second, over the last minute. `memory` lasts as long as the view is shown.
export function rates(memory, name, total) {
  const now = performance.now();
  const last = memory.get(name) ?? { total, now, values: [] };
  const seconds = (now - last.now) / 1000;
  const values = [...last.values.slice(1 - samplesMax), Math.max(0, total - last.total) / seconds];
  memory.set(name, seconds < 0.5 ? last : { total, now, values });
  return memory.get(name).values;
}

export function rateTile(memory, label, total) {
  const values = rates(memory, label, total);
  const [top, end] = [Math.max(1, ...values), Math.max(1, values.length - 1)];
  const points = values.map((value, index) => `${index},${1 - value / top}`).join(" ");
  const shapes = values.length > 1 && [h("polygon", { points: `0,1 ${points} ${end},1` }), h("polyline", { points })];
  return tile(label, number(values.at(-1)), h("svg", { viewBox: `0 0 ${end} 1`, preserveAspectRatio: "none", "aria-hidden": true }, shapes));
}

// A column is [title, cell of a row, class]. The first one names the row. `detail` can give a row a second line of full width.
export function grid({ title, items, key, columns, detail }) {
  const head = columns.map(([name, , kind]) => h("th", { scope: "col", class: kind }, name));
  const cells = (row) => columns.map(([, cell, kind], index) => h(index ? "td" : "th", { scope: !index && "row", class: kind }, cell(row)));
  const below = (row, content) => content && h("tr", { "data-key": `detail ${key(row)}`, class: "detail" }, h("td", { colspan: columns.length }, content));
  const body = items.map((row) => [h("tr", { "data-key": key(row) }, cells(row)), below(row, detail?.(row))]);
  return h("table", { "aria-label": title }, h("thead", {}, h("tr", {}, head)), h("tbody", {}, body));
}

export function table({ title, rows, key, empty, more = "", columns }) {
  if (rows.items.length === 0) return card(title, h("p", {}, empty));
  return card(title, grid({ title, items: rows.items, key, columns }), rows.more && h("p", {}, `These are the first ${rows.items.length}. `, more));
}

// Attributes for a control that switches some entries of the view's memory on, or off if all are on.
export const toggles = (...keys) => ({ "data-toggles": JSON.stringify(keys) });
export const facts = (all) => h("dl", { class: "facts" }, all.map(([name, value]) => value && h("div", {}, h("dt", {}, name), h("dd", {}, value))));

export const count = (title, read) => [title, (row) => number(read(row)), "number"];
export const field = (label, name) => h("label", {}, label, h("input", { name, spellcheck: "false", autocapitalize: "none" }));
export const choice = (label, name, options) =>
  h("label", {}, label, h("select", { name }, Object.entries(options).map(([value, text]) => h("option", { value }, text))));
