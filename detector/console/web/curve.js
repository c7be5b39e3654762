// Draws sizes over time.
import { el, svg } from "./dom.js";
import { count, minute } from "./words.js";

// curve draws numbers of something over time: pairs [time, number], each of which holds
// from its time on, until the time seen.
export function curve(points, seen, what) {
  const [begin, end] = [Date.parse(points[0][0]), Date.parse(seen)];
  const most = Math.max(...points.map(([, n]) => n));
  const x = (time) => (600 * Math.max(0, Date.parse(time) - begin)) / Math.max(1, end - begin);
  const steps = points.map(([time, n]) => `H${x(time).toFixed(1)}V${(100 - (96 * n) / (most || 1)).toFixed(1)}`);
  return el("figure", { class: "curve" },
    svg("svg", { viewBox: "0 0 600 100", preserveAspectRatio: "none", role: "img",
      "aria-label": `from ${count(points[0][1])} to ${count(points.at(-1)[1])} ${what}, at most ${count(most)}` },
    svg("path", { d: `M0,100${steps.join("")}H600V100Z` })),
    el("figcaption", {}, minute(points[0][0]), el("span", {}, `now ${count(points.at(-1)[1])}, at most ${count(most)} ${what}`), minute(seen)));
}
