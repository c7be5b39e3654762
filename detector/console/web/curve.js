// Draws a number over time.
import { el, svg } from "./dom.js";
import { count, now } from "./words.js";

// ceiling returns a round number above n, so that the line does not touch the top.
function ceiling(n) {
  const power = 10 ** Math.floor(Math.log10(n || 1));
  const tops = [12, 16, 20, 30, 40, 60, 80, 100, 120].map((tenths) => (tenths * power) / 10);
  const hasWholeHalf = (top) => top % 2 === 0;
  return tops.filter(hasWholeHalf).find((top) => top > 1.05 * n);
}

const hour = 3600e3; // ms

// labels names evenly spaced times from begin to end, in the reader's time zone.
function labels(begin, end) {
  const days = Math.round((end - begin) / (24 * hour));
  let steps = end - begin < hour ? 1 : 3;
  let form = { month: "short", day: "numeric" };
  if (days < 3) {
    form = { weekday: "short", hour: "2-digit", minute: "2-digit", hourCycle: "h23" };
  } else if (days <= 7) {
    steps = days;
    form = { weekday: "short" };
  }
  const texts = Array.from({ length: steps + 1 }, (_, i) => new Date(begin + (i * (end - begin)) / steps).toLocaleString("en", form));
  const isCurrent = Math.abs(now() - end) < hour;
  return isCurrent ? texts.with(-1, "now") : texts;
}

// curve draws numbers of something over time: pairs [time, number], each of which holds
// from its time on, until the time seen.
export function curve(points, seen, what) {
  const [begin, end] = [Date.parse(points[0][0]), Date.parse(seen)];
  const most = Math.max(...points.map(([, n]) => n));
  const [top, last] = [ceiling(most), points.at(-1)[1]];
  const x = (time) => ((600 * Math.max(0, Date.parse(time) - begin)) / Math.max(1, end - begin)).toFixed(1);
  const y = (n) => (100 - (100 * n) / top).toFixed(1);
  const steps = points.map(([time, n]) => `H${x(time)}V${y(n)}`);
  const line = `M0,${y(points[0][1])}${steps.join("")}H600`;
  return el("figure", { class: "curve" },
    el("div", { class: "scale", "aria-hidden": "true" }, [top, top / 2, 0].map((n) => el("div", {}, count(n)))),
    svg("svg", { viewBox: "0 0 600 100", preserveAspectRatio: "none", role: "img",
      "aria-label": `from ${count(points[0][1])} to ${count(last)} ${what}, at most ${count(most)}` },
    svg("path", { class: "grid", d: "M0,0H600M0,50H600M0,100H600" }),
    svg("path", { class: "area", d: `${line}V100H0z` }),
    svg("path", { d: line }),
    svg("path", { class: "now", d: `M600,${y(last)}h0` })),
    el("figcaption", { class: "axis" }, labels(begin, end).map((text) => el("span", {}, text))));
}
