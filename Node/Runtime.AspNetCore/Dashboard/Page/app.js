// Shows the view that the address names, keeps it live, and carries out actions.

import { h, patch, visible } from "./dom.js";
import * as views from "./views.js";

const retryMs = 2000;
// A view arrives every second, or fails within five. After a longer silence, the node hangs or the network is gone.
const silenceMs = 10000;
const $ = (id) => document.getElementById(id);
const isFrozen = () => $("freeze").ariaPressed === "true";
const explain = (failure) => (failure.status ? failure.message : "The node does not answer.");
let page;
let following = new AbortController();

// Screen readers announce every write to a live region, so only changes are written.
function say(id, text, className = $(id).className) {
  if ($(id).textContent !== visible(text)) $(id).textContent = visible(text);
  $(id).className = className;
}

async function request(path, options) {
  const login = sessionStorage.token && { Authorization: `Bearer ${sessionStorage.token}` };
  const response = await fetch(`api/${path}`, { ...options, headers: { ...options.headers, ...login } });
  if (response.ok) return response;
  const { error } = await response.json().catch(() => ({ error: `The node answers with status ${response.status}.` }));
  throw Object.assign(new Error(error), { status: response.status });
}

function readEvent(block) {
  const data = JSON.parse(block.slice(block.indexOf("data:") + "data:".length));
  if (block.includes("event: problem\n")) throw Object.assign(new Error(data.error), { status: data.status });
  return data;
}

// Yields the server-sent events that arrive together. EventSource cannot send a token.
async function* events(path, signal) {
  const response = await request(path, { signal, headers: { Accept: "text/event-stream" } });
  const reader = response.body.pipeThrough(new TextDecoderStream()).getReader();
  let rest = "";
  for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
    const blocks = (rest + chunk.value).split("\n\n");
    rest = blocks.pop();
    if (blocks.length > 0) yield blocks.map(readEvent);
  }
}

function draw() {
  patch($("view"), h("div", {}, page.view.render(page.data, page.memory, page.parameters)));
  $("view").className = "";
  say("problem", "");
}

async function introduce(signal) {
  const node = await (await request("node", { signal })).json();
  const facts = Object.entries({ Node: node.name, Namespace: node.namespace, Version: node.version });
  $("about").replaceChildren(...facts.map(([name, value]) => h("div", {}, h("dt", {}, name), h("dd", {}, h("code", {}, value)))));
  $("login").hidden = true;
  $("filter").hidden = false;
  $("logout").hidden = !sessionStorage.token;
}

async function receive(route, stop) {
  const silence = new AbortController();
  const signal = AbortSignal.any([stop, silence.signal]);
  let timer = setTimeout(() => silence.abort(), silenceMs);
  await introduce(signal);
  if (!route) return;
  for await (const batch of events(`${route}?${new URLSearchParams({ ...page.view.defaults, ...page.parameters })}`, signal)) {
    signal.throwIfAborted();
    clearTimeout(timer);
    if (!page.view.fold) timer = setTimeout(() => silence.abort(), silenceMs);
    for (const event of batch) page.data = page.view.fold?.(event, page.data) ?? event;
    draw();
    say("link", "Live", "badge good");
  }
}

async function follow() {
  following.abort();
  const { signal } = (following = new AbortController());
  // A browser has six connections for each node, so a hidden tab gives its own back.
  if (isFrozen() || (document.hidden && !page.view.fold)) return say("link", "Frozen", "badge");
  const route = page.view.route(page.parameters);
  while (!signal.aborted) {
    try {
      await receive(route, signal);
      if (!route) return draw();
    } catch (failure) {
      if (signal.aborted) return;
      say("problem", explain(failure));
      $("view").className = "stale";
      if (failure.status === 401) return askForLogin();
      if (failure.status < 429) return say("link", "Refused", "badge bad");
    }
    say("link", "Reconnecting", "badge warn");
    await new Promise((resolve) => setTimeout(resolve, retryMs));
  }
}

function askForLogin() {
  following.abort();
  sessionStorage.removeItem("token");
  say("link", "Logged out", "badge");
  $("view").replaceChildren();
  $("logout").hidden = $("filter").hidden = true;
  $("login").hidden = false;
  $("login").elements.token.focus();
}

function navigate() {
  // A link can log in. Its token must not stay in the address bar or the history.
  const [, token] = location.hash.match(/^#token=([\w-]+)$/) ?? [];
  if (token) {
    sessionStorage.token = token;
    history.replaceState(null, "", location.pathname + location.search);
  }
  const [wanted, query] = location.hash.slice(1).split("?");
  const name = wanted in views ? wanted : "cluster";
  const [view, before, subject] = [views[name], page?.view, page?.parameters.name];
  page = { name, view, parameters: Object.fromEntries(new URLSearchParams(query)), memory: new Map() };
  say("title", view.title(page.parameters));
  document.title = `${$("title").textContent} · Wetware`;
  for (const link of document.querySelectorAll("nav a")) link.ariaCurrent = link.hash === `#${view.section ?? name}` ? "page" : null;
  if (view !== before) {
    $("filter").replaceChildren(...(view.fields ? [...view.fields(), h("button", {}, view.submit ?? "Filter")] : []));
    if (before) $("title").focus();
  }
  for (const input of $("filter").elements) input.value = page.parameters[input.name] ?? input.options?.[0].value ?? "";
  // Another tab or page of one queue replaces the old one in place, which keeps the scroll position.
  const isSameSubject = view === before && view.isPaged && subject === page.parameters.name;
  for (const id of isSameSubject ? [] : ["view", "outcome", "problem"]) $(id).replaceChildren();
  say("link", ...(view.route(page.parameters) ? ["Loading", "badge"] : ["", ""]));
  $("freeze").ariaPressed = false;
  follow();
}

function confirmed(question, label) {
  say("question", question);
  say("yes", label);
  $("confirm").returnValue = "no";
  $("confirm").showModal();
  return new Promise((resolve) => ($("confirm").onclose = () => resolve($("confirm").returnValue === "yes")));
}

function setTheme(theme) {
  if (theme) document.documentElement.dataset.theme = localStorage.theme = theme;
  $("theme").ariaPressed = theme ? theme === "dark" : matchMedia("(prefers-color-scheme: dark)").matches;
}

// By the second click of a double click, a dialog may have opened or closed, or another row may have moved under the pointer.
$("yes").onclick = (event) => event.detail < 2;
$("view").onclick = async ({ target, detail: clicks }) => {
  const { post, question, toggles } = target.dataset;
  if (toggles && page.data) {
    const keys = JSON.parse(toggles);
    const isOn = keys.every((key) => page.memory.get(key));
    for (const key of keys) page.memory.set(key, !isOn);
    return draw();
  }
  if (!post || clicks > 1 || (question && !(await confirmed(question, target.textContent)))) return;
  say("outcome", "Working…", "notice");
  // The button may vanish with the next update, and the outcome stays in view.
  $("title").focus({ preventScroll: true });
  try {
    say("outcome", (await (await request(post, { method: "POST" })).json()).done, "notice good");
  } catch (failure) {
    say("outcome", explain(failure), "notice bad");
    if (failure.status === 401) askForLogin();
  }
};
$("filter").onsubmit = (event) => {
  event.preventDefault();
  location.hash = `${page.name}?${new URLSearchParams({ ...page.parameters, ...Object.fromEntries(new FormData(event.target)) })}`;
};
$("login").onsubmit = (event) => {
  event.preventDefault();
  sessionStorage.token = event.target.elements.token.value.trim();
  event.target.reset();
  follow();
};
$("logout").onclick = askForLogin;
$("skip").onclick = (event) => {
  event.preventDefault();
  $("title").focus();
};
$("freeze").onclick = () => {
  $("freeze").ariaPressed = !isFrozen();
  follow();
};
$("theme").onclick = () => setTheme($("theme").ariaPressed === "true" ? "light" : "dark");
document.onvisibilitychange = () => page.view.fold || follow();
matchMedia("(prefers-color-scheme: dark)").onchange = () => setTheme(localStorage.theme);
window.onhashchange = navigate;
setTheme(localStorage.theme);
navigate();
