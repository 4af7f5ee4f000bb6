// Line charts over time, with axes. The labels are HTML, so they keep their size at any width.

import { h } from "./dom.js";
import { card, number } from "./parts.js";

const minute = 60000;
const rows = 4;
const columns = 4;

// The least of 1, 2 or 5 times a power of ten, so that `rows` steps reach `top`.
function stepFor(top) {
  const power = 10 ** Math.floor(Math.log10(top / rows));
  return [1, 2, 5, 10].map((factor) => factor * power).find((step) => step * rows >= top);
}

// The rates per second of a counter, as steps between its samples. A last interval of a moment would give a wild rate.
export function ratePoints(history, counter) {
  const samples = history.filter((sample, index) => index !== history.length - 2 || index === 0 || history.at(-1).time - sample.time > 3000);
  return samples.slice(1).flatMap((to, index) => {
    const from = samples[index];
    const rate = (Math.max(0, to[counter] - from[counter]) * 1000) / Math.max(1000, to.time - from.time);
    return [[from.time, rate], [to.time, rate]];
  });
}

// A series is { name, tone, points }, and a point [time, value]. The time axis grows with the history, up to an hour.
export function chart(title, history, series, leastStep) {
  const end = history.at(-1).time;
  const minutes = [1, 4, 20].find((length) => end - history[0].time <= length * minute) ?? 60;
  const start = end - minutes * minute;
  const step = stepFor(Math.max(leastStep * rows, ...series.flatMap(({ points }) => points.map(([, value]) => value))));
  const place = ([time, value]) => `${Math.max(0, (time - start) / (end - start)).toFixed(4)},${(1 - value / step / rows).toFixed(4)}`;
  const ticks = (count, draw) => Array.from({ length: count + 1 }, (_, index) => draw(index));
  const value = (index) => ((rows - index) * step).toLocaleString("en", { notation: "compact" });
  const clock = (index) => new Date(start + ((end - start) * index) / columns).toLocaleTimeString("sv", { timeStyle: minutes > 4 ? "short" : "medium" });
  return card(
    title,
    h("ul", { class: "legend" }, series.map(({ name, tone, points }) => h("li", { class: tone }, `${name} `, h("b", {}, number(points.at(-1)?.[1]))))),
    h(
      "div",
      { class: "chart", role: "img", "aria-label": `${title} in the last ${minutes} min` },
      h("div", { class: "y" }, ticks(rows, (index) => h("span", {}, value(index)))),
      h(
        "svg",
        { viewBox: "0 0 1 1", preserveAspectRatio: "none" },
        ticks(rows, (index) => h("polyline", { class: "rule", points: `0,${index / rows} 1,${index / rows}` })),
        series.map(({ tone, points }) => h("polyline", { class: tone, points: points.map(place).join(" ") })),
      ),
      h("div", { class: "x" }, ticks(columns, (index) => h("span", {}, clock(index)))),
    ),
  );
}
