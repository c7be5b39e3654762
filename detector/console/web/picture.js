// Draws members of a case and the links among them.
import { el, svg } from "./dom.js";
import { layout } from "./layout.js";
import { count, plural } from "./words.js";

const width = 800, height = 560, edge = 14;

// fit scales places so that they fill the picture.
function fit(places) {
  const range = (i) => {
    const all = places.map((p) => p[i]);
    return [Math.min(...all), Math.max(...all)];
  };
  const [[left, right], [top, bottom]] = [range(0), range(1)];
  const scale = Math.min((width - 2 * edge) / (right - left || 1), (height - 2 * edge) / (bottom - top || 1));
  return places.map(([x, y]) => [
    (width / 2 + (x - (left + right) / 2) * scale).toFixed(1), (height / 2 + (y - (top + bottom) / 2) * scale).toFixed(1)]);
}

// picture draws what /api/v1/cases/N/links tells of a case with so many hosts. Those
// that joined last are light, known bots are red.
export function picture({ hosts, links }, total) {
  const places = fit(layout(hosts.length, links));
  const newest = hosts.map((h) => h.since).sort().at(-1);
  const oldest = hosts.map((h) => h.since).sort()[0];
  const lines = hosts.map(() => "");
  for (const [a, b] of links) lines[b] += `M${places[a]}L${places[b]}`;
  const strength = Math.min(0.5, 8 / Math.sqrt(links.length)); // few lines are strong, many are light
  const radius = hosts.length > 150 ? 4 : 6;
  const dots = hosts.map((h, i) => svg("circle", {
    cx: places[i][0], cy: places[i][1], r: h.role ? radius + 6 : h.seed ? radius + 2 : radius, "data-host": h.pseudonym,
    class: h.seed ? "seed" : h.role ? "centre" : h.since === newest && newest !== oldest ? "newest" : null,
  }, svg("title", {}, h.role ? `${h.role} ${h.pseudonym}` : h.pseudonym)));
  const drawing = svg("svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-labelledby": "picture-text" },
    svg("g", { "stroke-opacity": strength, "stroke-width": 4 * strength }, lines.filter(Boolean).map((d) => svg("path", { d }))), dots);
  drawing.addEventListener("click", ({ target }) => {
    const { host } = (target.closest("circle") ?? target).dataset;
    if (host) location.href = `host?pseudonym=${host}`;
  });
  const part = hosts.length < total ? `${count(hosts.length)} of ${plural(total, "member")}` : `All ${plural(total, "member")}`;
  return el("figure", { class: "picture" }, drawing, el("figcaption", { id: "picture-text" },
    `${part}, with the ${plural(links.length, "link")} among them.`,
    hosts.some((h) => h.seed) ? " Known bots are red." : "", hosts[0]?.role ? ` The ${hosts[0].role} is the large one.` : "", newest !== oldest ? " Who joined last is light." : ""));
}
