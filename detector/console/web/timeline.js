// Draws rows of events on one axis of time.
import { el, svg } from "./dom.js";
import { ago, minute } from "./words.js";

const columns = 48; // into which counts are summed
const shortest = 3600_000; // ms of an axis

document.head.append(el("link", { rel: "stylesheet", href: "console/timeline.css" }));

const percent = (share) => `${(100 * share).toFixed(2)}%`;

// period draws a line between two times, with a dot at the later one.
const period = ({ from, to }, at) => svg("g", {},
  svg("line", { x1: percent(at(from)), x2: percent(at(to)), y1: "50%", y2: "50%" }), svg("circle", { cx: percent(at(to)), cy: "50%", r: 5 }));

// bars draws counts, which are pairs [time, number]. The highest of a row fills it.
function bars({ counts }, at) {
  const sums = new Array(columns).fill(0);
  for (const [time, n] of counts) sums[Math.min(columns - 1, Math.floor(columns * at(time)))] += n;
  const most = Math.max(...sums);
  return sums.map((n, i) => {
    const height = Math.max(0.12, n / most);
    return n ? svg("rect", { x: percent(i / columns), width: percent(0.8 / columns), y: percent(1 - height), height: percent(height) }) : null;
  });
}

// steps draws levels, which are pairs [time, number] that each hold until the next one.
function steps({ levels }, at) {
  const most = Math.max(...levels.map(([, n]) => n));
  return levels.map(([time, n], i) => {
    const until = i + 1 < levels.length ? at(levels[i + 1][0]) : 1;
    return svg("rect", { x: percent(at(time)), width: percent(Math.max(until - at(time), 0.002)), y: percent(1 - n / most), height: percent(n / most) });
  });
}

function drawing(row, at) {
  if (row.levels) return steps(row, at);
  return row.counts ? bars(row, at) : period(row, at);
}

// timeline draws rows up to the time now, or their newest one. A row has a label, a text for
// screen readers, and either from and to, or counts, or levels.
export function timeline(rows, now, caption) {
  const times = rows.flatMap((row) => (row.counts ?? row.levels)?.map(([time]) => time) ?? [row.from, row.to]).map(Date.parse);
  const end = times.reduce((a, b) => Math.max(a, b), Date.parse(now));
  const begin = times.reduce((a, b) => Math.min(a, b), end - shortest);
  const at = (time) => (Date.parse(time) - begin) / (end - begin);
  return el("figure", { class: "timeline" },
    rows.map((row) => [el("div", {}, row.label),
      svg("svg", { role: "img", "aria-label": row.text }, svg("title", {}, row.text), drawing(row, at))]),
    el("div", { class: "axis" }, [begin, end].map((t) => ago(new Date(t).toISOString()))),
    el("figcaption", {}, caption));
}

// during returns the row of something that lasted from the earliest of some times to the last one.
export function during(label, to, ...earlier) {
  const from = [to, ...earlier.filter(Boolean)].reduce((a, b) => (Date.parse(b) < Date.parse(a) ? b : a));
  return { label, from, to, text: `from ${minute(from).textContent} to ${minute(to).textContent}` };
}
