// Draws members of a case and the links among them. Where customers are known they are circles on
// the left, and outside hosts are squares on the right.
import { el, svg } from "./dom.js";
import { disc, layout } from "./layout.js";
import { count, hostPage, plural, short } from "./words.js";

const width = 640, edge = 18;

// fit scales places so that they fill the picture.
function fit(places, height) {
  const range = (i) => {
    const all = places.map((p) => p[i]);
    return [Math.min(...all), Math.max(...all)];
  };
  const [[left, right], [top, bottom]] = [range(0), range(1)];
  const scale = Math.min((width - 2 * edge) / (right - left || 1), (height - 2 * edge) / (bottom - top || 1));
  return places.map(([x, y]) => [width / 2 + (x - (left + right) / 2) * scale, height / 2 + (y - (top + bottom) / 2) * scale]);
}

// sides gives each side of the network's edge a disc. A centre that has company stands between the two.
function sides(hosts, height) {
  const places = [];
  for (const [customers, x, way] of [[true, width / 4, 1], [false, (3 * width) / 4, -1]]) {
    const side = [...hosts.keys()].filter((i) => Boolean(hosts[i].customer) === customers);
    const shift = side.length > 1 && hosts[side[0]].role ? 30 : 0;
    if (shift) places[side.shift()] = [width / 2 - way * 40, height / 2];
    const radius = Math.min(width / 4 - edge - shift, height / 2 - edge, 34 * Math.sqrt(side.length - 1));
    disc(side.length).forEach(([dx, dy], i) => { places[side[i]] = [x - way * shift + radius * dx, height / 2 + radius * dy]; });
  }
  return places;
}

function mark(h, [x, y], size, split) {
  let r = h.seed ? size + 2 : size;
  if (h.role) r = 13;
  const common = { class: [h.role && "centre", h.seed && "seed"].filter(Boolean).join(" ") || null, "data-host": h.pseudonym };
  const title = svg("title", {}, [h.role && "client", h.seed && "feed match", short(h.pseudonym)].filter(Boolean).join(" "));
  return split && !h.customer
    ? svg("rect", { x: x - 0.9 * r, y: y - 0.9 * r, width: 1.8 * r, height: 1.8 * r, ...common }, title)
    : svg("circle", { cx: x, cy: y, r, ...common }, title);
}

// heading names a side, with how many of its hosts are drawn.
const heading = (text, drawn, all) => el("span", {}, `${text}: ${drawn < all ? `${count(drawn)} of ` : ""}${count(all)}`);

// outlined explains the thick outlines, if there are any.
const outlined = (hosts) => hosts.some((h) => h.seed) ? " Hosts in a threat feed have a thick outline." : "";

// graph draws the links of a case without a server. Its centre, if it has one, is the client of all others.
export function graph({ hosts, links }, c) {
  const split = c.customers !== undefined;
  const height = hosts.length > 12 ? 340 : 180;
  const places = (split ? sides(hosts, height) : fit(layout(hosts.length, links), height)).map((p) => p.map((at) => Math.round(10 * at) / 10));
  const lines = hosts.map(() => "");
  for (const [a, b] of links) lines[b] += `M${places[a]}L${places[b]}`;
  const strength = Math.min(0.45, 3 / Math.sqrt(links.length)); // few lines are strong, many are light
  const size = hosts.length > 150 ? 3.5 : hosts.length > 12 ? 5 : 8;
  const centre = hosts[0]?.role ? "client" : null;
  const drawing = svg("svg", { viewBox: `0 0 ${width} ${height}`, role: "img", "aria-labelledby": "picture-text" },
    split ? svg("path", { class: "border", d: `M${width / 2},0V${height}` }) : null,
    svg("g", { "stroke-opacity": strength, "stroke-width": Math.max(0.6, 3 * strength) }, lines.filter(Boolean).map((d) => svg("path", { d }))),
    hosts.map((h, i) => mark(h, places[i], size, split)).reverse(), // the centre on top
    centre ? svg("text", { x: places[0][0], y: places[0][1] + 36 }, centre) : null);
  drawing.addEventListener("click", ({ target }) => {
    if (target.dataset.host) location.href = hostPage(target.dataset.host);
  });
  const customers = hosts.filter((h) => h.customer).length;
  const part = hosts.length < c.hosts ? `${count(hosts.length)} of ${plural(c.hosts, "member")}` : plural(c.hosts, "member");
  return el("figure", { class: "graph" },
    split ? el("div", { class: "sides" }, heading("● Customers", customers, c.customers), heading("■ Outside", hosts.length - customers, c.outside_hosts)) : null,
    drawing,
    el("figcaption", { id: "picture-text" }, centre ? `${part}: each is linked to the ${centre}.` : `${part} and the ${plural(links.length, "link")} between them.`,
      outlined(hosts)));
}
