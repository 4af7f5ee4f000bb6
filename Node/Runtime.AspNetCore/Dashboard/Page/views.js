// One entry for each page: its title, the route with its data, the fields of its filter, and how to show the data.

import { h } from "./dom.js";
import { action, actions, badge, bytes, card, choice, code, count, field, link, notice } from "./parts.js";
import { number, preview, rates, rateTile, small, sum, table, tile, tiles, time } from "./parts.js";

function memberActions({ name, member, role, live }) {
  const removal = `Remove ${name} from the consensus? It returns only after "ww member add", or with an empty data folder.`;
  return actions(
    action("Remove", name, `members/${member}/remove`, removal),
    role === "voter" && live && action("Make leader", name, `members/${member}/transfer`, `Make ${name} the leader? Writes pause briefly.`),
  );
}

export const cluster = {
  title: () => "Cluster",
  route: () => "cluster",
  render({ problem, conditions, mayChange, up, count: all, nodes, groups }, memory) {
    const first = groups.items[0];
    // Without a leader, this node cannot tell which of the others are up.
    const isBlind = first && !first.leader;
    const stateOf = ({ state, live }) => (isBlind && live ? badge("last seen up") : badge(state, state === "up" ? "good" : live ? "warn" : "bad"));
    const isFault = ({ severity }) => severity === "error" || severity === "critical";
    const describe = ({ subject, nodeName, message, remedy }) => `${subject}${nodeName ? `, member ${nodeName}` : ""}: ${message}. Remedy: ${remedy}`;
    return [
      problem && !conditions.items.some(isFault) && notice(problem, "bad"),
      conditions.items.map((condition) => notice(describe(condition), isFault(condition) ? "bad" : "warn")),
      tiles(
        problem ? tile("This node", "Not ready", null, "bad") : tile("This node", "Ready", "caught up, knows a leader", "good"),
        tile("Nodes up", `${isBlind ? "?" : up} of ${all}`, first && `voters: ${first.voters}, learners: ${first.learners}`, up < all ? "warn" : ""),
        first && tile("Leader", first.leader ? code(first.leader) : "None", `term ${first.term}`),
        first && rateTile(memory, "Commits per second", sum(groups.items, (group) => group.commit)),
      ),
      table({
        title: "Nodes",
        rows: nodes,
        key: (node) => node.member ?? node.peer,
        empty: "No node is known yet.",
        more: [code("ww ls"), " prints all."],
        columns: [
          ["Name", (node) => h("code", { title: node.peer }, node.name)],
          ["State", stateOf],
          ["Role", (node) => badge(node.role, node.role === "leader" ? "accent" : "")],
          count("Lag", (node) => node.behind),
          ["Version", (node) => node.version || "–"],
          ["Zone", (node) => [node.zone || "–", node.labels.filter((label) => label !== `zone=${node.zone}`).map(small)], "wrap"],
          ["Host", (node) => [node.host ?? "–", node.addresses.map((address) => small(address.split("/p2p/")[0]))], "long"],
          ["Actions", (node) => mayChange && node.member && memberActions(node)],
        ],
      }),
      table({
        title: "Raft groups",
        rows: groups,
        key: (group) => group.group,
        empty: ["You need the right ", code("member-admin.read"), " to see them."],
        columns: [
          ["Group", (group) => group.group],
          ["Leader", (group) => (group.leader ? code(group.leader) : badge("none", "bad"))],
          count("Term", (group) => group.term),
          count("Committed", (group) => group.commit),
          count("Not yet applied", (group) => group.commit - group.applied),
          count("Voters", (group) => group.voters),
        ],
      }),
    ];
  },
};

const words = (state) => state.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`);
const stateBadge = (state) => badge(words(state), { ready: "good", up: "good", ok: "good", unknown: "" }[state] ?? "bad");

function certificate({ certificateEnd, answered }) {
  if (!certificateEnd) return answered ? "none" : stateBadge("unknown");
  return [new Date(certificateEnd) < Date.now() ? [badge("expired", "bad"), " "] : "until ", time(certificateEnd)];
}

export const health = {
  title: () => "Health",
  route: () => "health",
  render({ nodes, links }) {
    const byEnds = new Map(links.map((one) => [`${one.from} ${one.to}`, one]));
    const linkCell = (one) => (one ? [stateBadge(one.state), one.roundTripMs !== null && small(`${number(one.roundTripMs)} ms`)] : "–");
    const conditions = nodes.flatMap(({ name, conditions: all }) => all.filter((one) => one.severity !== "info" || one.kind === "voterDown").map((one) => ({ name, ...one })));
    return [
      links.filter((one) => one.detail).map(({ from, to, state, detail }) => notice(`${from} → ${to}: ${words(state)}: ${detail}`, "bad")),
      table({
        title: "Members",
        rows: { items: nodes },
        key: (node) => node.name,
        columns: [
          ["Name", (node) => code(node.name)],
          ["Role", (node) => badge(node.role, node.role === "leader" ? "accent" : "")],
          ["State", (node) => stateBadge(node.state)],
          ["Disk", (node) => [stateBadge(node.disk), node.diskFreeBytes !== null && small(`${bytes(node.diskFreeBytes)} free`)]],
          ["Certificate", certificate],
        ],
      }),
      table({
        title: "Links",
        rows: { items: links.length > 0 ? nodes : [] },
        key: (node) => node.name,
        empty: "A single node has no links.",
        columns: [["From", (node) => code(node.name)], ...nodes.map(({ name }) => [`To ${name}`, (node) => linkCell(byEnds.get(`${node.name} ${name}`))])],
      }),
      table({
        title: "Conditions",
        rows: { items: conditions },
        key: (one) => `${one.name} ${one.kind} ${one.subject} ${one.nodeName}`,
        empty: "No member reports a warning or an error.",
        columns: [
          ["Reported by", (one) => code(one.name)],
          ["Severity", (one) => badge(one.severity, { info: "", warning: "warn" }[one.severity] ?? "bad")],
          ["Message", (one) => one.message, "long"],
          ["Remedy", (one) => one.remedy, "long"],
        ],
      }),
    ];
  },
};

export { queue, queues } from "./queues.js";

export const keys = {
  title: () => "Keys",
  route: () => "keys",
  fields: () => [field("Key starts with", "prefix")],
  render: (rows) =>
    table({
      title: "Keys and values",
      rows,
      key: (entry) => entry.key,
      empty: ["No keys found. Store one with ", code("ww kv put KEY VALUE"), "."],
      more: "Filter to see others.",
      columns: [
        ["Key", (entry) => code(entry.key), "long"],
        ["Value", (entry) => preview(entry.value), "long"],
        ["Size", (entry) => bytes(entry.value.bytes), "number"],
        count("Revision", (entry) => entry.revision),
        ["Expires", (entry) => (entry.expires ? time(entry.expires) : "never")],
      ],
    }),
};

function recurringActions({ name, paused, mayManage, mayPublish }) {
  const query = new URLSearchParams({ name });
  return actions(
    mayManage && !paused && action("Pause", name, `recurring/pause?${query}`),
    mayManage && mayPublish && paused && action("Resume", name, `recurring/resume?${query}`),
    mayPublish && action("Trigger", name, `recurring/trigger?${query}`, `Publish the message of ${name} now?`),
  );
}

const recurringTones = { active: "good", blocked: "warn" };

export const recurring = {
  title: () => "Recurring publishes",
  route: () => "recurring",
  fields: () => [field("Name starts with", "prefix")],
  render: (rows) =>
    table({
      title: "By name",
      rows,
      key: (row) => row.name,
      empty: ["There is no recurring publish. Create one with ", code("ww recurring set"), "."],
      more: [code("ww recurring ls"), " prints all."],
      columns: [
        ["Name", (row) => code(row.name), "wrap"],
        ["Queue", (row) => link(row.queue, "queue", { name: row.queue }), "wrap"],
        ["Schedule", (row) => code(row.schedule), "wrap"],
        ["State", ({ state, problem }) => [badge(state, recurringTones[state]), problem && small(problem)], "wrap"],
        ["Next", (row) => (row.next ? time(row.next) : "–"), "wrap"],
        ["Last", (row) => (row.last ? time(row.last) : "–"), "wrap"],
        count("Published", (row) => row.published),
        count("Skipped", (row) => row.skipped),
        ["Actions", recurringActions],
      ],
    }),
};

export const machines = {
  title: () => "State machines",
  route: () => "machines",
  render: (rows, memory) =>
    table({
      title: "Machines by name",
      rows,
      key: (row) => row.machine,
      empty: "No application has registered a state machine.",
      more: [code("ww machine ls"), " prints all."],
      columns: [
        ["Name", (row) => code(row.machine), "long"],
        ["Group", (row) => row.placementGroup],
        count("Version", (row) => row.version),
        count("Commands", (row) => row.commands),
        count("Commands/s", (row) => rates(memory, row.machine, row.commands).at(-1)),
        ["Replicas", (row) => row.replicas.map(({ name, leader, applied }) => small(`${name}${leader ? " (leader)" : ""} at ${number(applied)}`))],
        ["State", ({ state }) => (state === "ok" ? badge(state, "good") : state), "rest"],
      ],
    }),
};

const crawlTones = { running: "accent", done: "good", paused: "warn", failed: "warn" };
const progress = (label, value, max) => h("progress", { value, max: max || 1, "aria-label": `Progress of ${label}` });
const crawlActions = ({ id, state }) =>
  actions(
    state === "running" && action("Pause crawl", id, `crawls/${id}/pause`),
    state === "paused" && action("Resume crawl", id, `crawls/${id}/resume`),
    ["running", "paused", "loading"].includes(state) &&
      action("Cancel crawl", id, `crawls/${id}/cancel`, `Cancel crawl ${id}? Its results remain.`),
  );

export const crawls = {
  title: () => "Crawls",
  route: () => "crawls",
  render: (rows, memory) =>
    table({
      title: "Newest first",
      rows,
      key: (crawl) => crawl.id,
      empty: ["No crawls yet. Start one with ", code("ww crawl URL"), "."],
      columns: [
        ["Crawl", ({ id, seeds }) => [link(`Crawl ${id}`, "crawl", { id }), seeds.map(small)], "long"],
        ["State", ({ state }) => badge(state, crawlTones[state])],
        ["Progress", (crawl) => progress(`crawl ${crawl.id}`, crawl.results, crawl.found)],
        count("Results", (crawl) => crawl.results),
        count("Waiting", (crawl) => crawl.waiting),
        count("Pages/s", (crawl) => rates(memory, crawl.id, crawl.results).at(-1)),
        ["Actions", crawlActions],
      ],
    }),
};

export const crawl = {
  section: "crawls",
  title: ({ id }) => `Crawl ${id}`,
  route: ({ id }) => `crawls/${encodeURIComponent(id)}`,
  render: ({ crawl, hosts, results }, memory) => [
    tiles(
      tile("State", crawl.state, crawl.reason || progress("the crawl", crawl.results, crawl.found), crawlTones[crawl.state]),
      tile("Results", number(crawl.results), `of ${number(crawl.found)} URLs found`),
      tile("Waiting", number(crawl.waiting), `${number(crawl.leased)} in progress, ${number(crawl.retries)} retries`),
      rateTile(memory, "Pages per second", crawl.results),
    ),
    crawlActions(crawl),
    table({
      title: "Largest hosts",
      rows: hosts,
      key: (host) => host.name,
      empty: "No hosts yet.",
      columns: [
        ["Host", (host) => host.name, "rest"],
        count("Waiting", (host) => host.waiting),
        count("In progress", (host) => host.leased),
        count("Pages", (host) => host.pages),
        count("Failed", (host) => host.failed),
        ["Delay", (host) => `${number(host.delayMilliseconds)} ms`, "number"],
      ],
    }),
    table({
      title: "Latest results",
      rows: results,
      key: (page) => page.url,
      empty: "No results yet.",
      columns: [
        ["Page", (page) => [page.url, small(page.error || page.title)], "rest"],
        ["Status", ({ status }) => badge(status || "none", status >= 200 && status < 400 ? "good" : "warn")],
        ["Size", (page) => bytes(page.length), "number"],
        ["Time", (page) => `${number(page.elapsedMilliseconds)} ms`, "number"],
      ],
    }),
  ],
};

export const programs = {
  title: () => "Programs",
  route: () => "programs",
  render: (rows) =>
    table({
      title: "Running on this node",
      rows,
      key: (program) => program.pid,
      empty: ["No program runs. Start one with ", code("ww exec FILE.wasm"), "."],
      more: [code("ww ps"), " prints all."],
      columns: [
        ["PID", ({ pid }) => link(`${pid}`, "program", { pid })],
        ["Parent", (program) => program.parent],
        ["Command", (program) => [code(program.arguments.join(" ")), small(program.cid)], "rest"],
        ["Started", (program) => time(program.began)],
        ["Actions", ({ pid }) => action("Kill", `program ${pid}`, `programs/${pid}/kill`, `Kill program ${pid} and its children?`)],
      ],
    }),
};

export const program = {
  section: "programs",
  title: ({ pid }) => `Program ${pid}`,
  route: () => "program",
  render: ({ output }) => card("Latest output", output ? h("pre", {}, code(output)) : h("p", {}, "It has written nothing yet.")),
};

export const detached = {
  title: () => "Detached",
  route: () => "detached",
  render: (rows) =>
    table({
      title: "Instances in the cluster",
      rows,
      key: ({ name, index, nodeName }) => `${name} ${index} ${nodeName}`,
      empty: ["There is no detached program. Start one with ", code("ww exec --detach FILE.wasm"), "."],
      more: [code("ww program ls"), " prints all."],
      columns: [
        ["Program", ({ name, index, nodeName }) => link(name, "instance", { name, index, node: nodeName ?? "" })],
        ["Index", (one) => `${one.index}`, "number"],
        ["Node", (one) => one.nodeName ?? ""],
        ["State", (one) => [one.state, small(one.note)], "rest"],
        ["Restarts", (one) => `${one.restarts}`, "number"],
        ["Since", (one) => (one.since ? time(one.since) : "")],
      ],
    }),
};

export const instance = {
  section: "detached",
  title: ({ name }) => `Program ${name}`,
  route: () => "detached/output",
  render: program.render,
};

export const topics = {
  title: () => "Topics",
  route: ({ name }) => name && "topic",
  fields: () => [field("Topic", "name")],
  submit: "Listen",
  // Each event is one message, so the page collects them.
  fold: (event, all = []) => (event.subscribed ? all : [{ ...event, id: (all[0]?.id ?? 0) + 1 }, ...all.slice(0, 199)]),
  render: (items) =>
    items === undefined
      ? card("Messages", h("p", {}, "Enter a topic to see its messages as they arrive."))
      : table({
          title: "Messages",
          rows: { items },
          key: (item) => item.id,
          empty: ["Listening. Send a message with ", code("ww publish TOPIC TEXT"), "."],
          columns: [
            ["Time", (item) => time(item.time)],
            ["Message", (item) => [preview(item.message), item.lost > 0 && small(`${item.lost} earlier messages were missed`)], "rest"],
            ["Size", (item) => bytes(item.message.bytes), "number"],
          ],
        }),
};

export const logs = {
  title: () => "Log",
  route: () => "logs",
  fields: () => [field("Line contains", "text"), choice("Level", "level", { trace: "All", warning: "Warnings and errors", error: "Errors" })],
  render: (rows) =>
    table({
      title: "The last hour on this node",
      rows,
      key: (line) => line.number,
      empty: "No lines found.",
      more: "Filter to see older ones.",
      columns: [
        ["Time", (line) => time(line.time)],
        ["Level", ({ level }) => badge(level, { warning: "warn", error: "bad", critical: "bad" }[level])],
        ["Message", (line) => line.text, "rest"],
      ],
    }),
};
