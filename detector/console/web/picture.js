// Draws the customers of a case in groups on the left, its servers on the right, and the links that are known.
// The labels are in SVG too, as the content security policy allows no positions in a style attribute.
import { isCampaign, isConfirmed } from "./campaign.js";
import { el, svg } from "./dom.js";
import { nameOf, ownerOf } from "./names.js";
import { tone } from "./servers.js";
import { ago, count } from "./words.js";

// Sizes in px.
const dotPitch = 15;
const leastGroup = 56;
const groupGap = 14;
const nodeHeight = 98;
const nodeGap = 34;

const sum = (numbers) => numbers.reduce((a, b) => a + b, 0);

const groupHeight = (g) => Math.max(leastGroup, dotPitch * g.dots.length);

// placeGroups stretches the groups over the height, and gives each dot its y.
function placeGroups(groups, height) {
  const stretch = (height - groupGap * (groups.length - 1)) / sum(groups.map(groupHeight));
  let next = 0;
  return groups.map((g) => {
    const [top, size] = [next, stretch * groupHeight(g)];
    next += size + groupGap;
    const dots = g.dots.map((dot, i) => ({ ...dot, cleaned: g.name === "cleaned", y: top + size * (i + 0.5) / g.dots.length }));
    return { ...g, top, size, dots };
  });
}

function placeNodes(c, nodes, height) {
  const share = (i) => nodes.length === 1 ? 0.5 : i / (nodes.length - 1);
  return nodes.map((s, i) => ({ ...s, tone: tone(c, s), top: share(i) * (height - nodeHeight) }));
}

const box = (y, height, content) => svg("foreignObject", { y, height, width: "100%" }, content);

function groupName(g, isFirst) {
  const s = g.count === 1 ? "" : "s";
  const names = { behind: "not seen to move", known: `known bot${s}`, other: isFirst ? `customer${s}` : `other${s}` };
  return names[g.name] ?? g.name;
}

function groupLabel(g, place) {
  const details = [[g.review, "to review"], [g.walled, "walled"], [g.verified, "verified"]].filter(([n]) => n);
  return box(g.top, g.size, el("p", {},
    el("strong", {}, `${count(g.count)} ${groupName(g, place === 0)}`),
    el("small", { class: "more" }, details.map(([n, what]) => `${count(n)} ${what}`).join(", "))));
}

const nodeTitles = {
  waiting: "Waits for a decision", confirmed: "C2 server", proposed: "Proposed as C2", central: "Server", victim: "Victim",
  replaced: "Old C2 server", elsewhere: "C2 of another case", left_out: "Left out", former: "Former server",
};

function node(s) {
  const isNew = s.successor && s.standing === "confirmed";
  return box(s.top, nodeHeight, el("p", { class: `node ${s.tone}` },
    el("small", {}, isNew ? "New C2 server" : nodeTitles[s.standing], s.count > 1 ? `, pool of ${count(s.count)}` : null),
    s.named.slice(0, 2).map((pseudonym) => el("strong", {}, nameOf(pseudonym))),
    el("small", {}, ownerOf(s.pseudonym))));
}

// move labels the gap below a successor, if the next node is the server that it took over from.
function move(s, i, nodes) {
  const below = nodes[i + 1];
  if (!below?.named.includes(s.parent)) return null;
  const top = s.top + nodeHeight;
  const left = below.in_use ? null : below.last_used;
  return box(top, below.top - top, el("p", { class: "move" }, el("span", {}, "↑ moved ", ago(left ?? s.listed_since))));
}

// linesTo returns the links of the node at a place. Those of a cleaned or quiet customer carry no traffic now.
function linesTo(s, place, dots) {
  const linked = dots.filter((dot) => dot.nodes.includes(place));
  return linked.map((dot, i) => {
    const end = s.top + nodeHeight / 2 + 1.4 * (i - (linked.length - 1) / 2);
    const hasEnded = (dot.cleaned || dot.quiet) && s.tone !== "spared";
    return { kind: hasEnded ? "past" : s.tone, d: `M0 ${dot.y}C55 ${dot.y} 45 ${end} 100 ${end}` };
  });
}

function kindOf(dot) {
  if (dot.cleaned) return "cleaned";
  return dot.known_bot ? "known" : "plain";
}

// A dot is strokes of no length, which keep their shape in a stretched drawing.
const strokes = { known: ["known", "dot"], plain: ["dot"], cleaned: ["dot clean", "hole"] };

const mark = ({ kind, d }) => (strokes[kind] ?? [kind]).map((name) => svg("path", { class: name, d }));

function legend(c, marks) {
  const meanings = {
    known: "known bot", plain: "customer", cleaned: "cleaned",
    live: "recent traffic", suspect: "suspected C2 traffic", past: "earlier", spared: "does not count",
  };
  if (isCampaign(c)) {
    meanings.live = "C2 traffic now";
    meanings.plain = isConfirmed(c) ? "hidden bot" : "other client";
  }
  const drawn = Object.keys(meanings).filter((kind) => marks.some((m) => m.kind === kind));
  const sample = (kind) => mark({ kind, d: strokes[kind] ? "M11 7h0" : "M1 7h20" });
  return drawn.map((kind) => el("span", {}, svg("svg", { viewBox: "0 0 22 14", "aria-hidden": "true" }, sample(kind)), meanings[kind]));
}

// picture draws that of a case's view.
export function picture(view) {
  const { case: c, picture: p } = view;
  const height = Math.max(sum(p.groups.map((g) => groupHeight(g) + groupGap)), p.nodes.length * (nodeHeight + nodeGap));
  const groups = placeGroups(p.groups, height);
  const nodes = placeNodes(c, p.nodes, height);
  const dots = groups.flatMap((g) => g.dots);
  const lines = nodes.flatMap((s, place) => linesTo(s, place, dots)).reverse(); // the first node's on top
  const marks = [...lines, ...dots.map((dot) => ({ kind: kindOf(dot), d: `M0 ${dot.y}h0` }))];
  const part = (drawn, all, what) => drawn < all ? el("span", {}, `${count(drawn)} of ${count(all)} ${what} drawn`) : null;
  return el("figure", { class: "picture" },
    svg("svg", { class: "groups", height }, groups.map(groupLabel)),
    svg("svg", { class: "links", height, viewBox: `0 0 100 ${height}`, preserveAspectRatio: "none", role: "img", "aria-label": "Links from these customers to the following servers" },
      marks.map(mark)),
    svg("svg", { class: "nodes", height }, nodes.map((s, i) => [node(s), move(s, i, nodes)])),
    el("figcaption", {}, legend(c, marks),
      part(dots.length, view.counts.all, "customers"), part(sum(nodes.map((s) => s.count)), view.server_count, "servers")));
}
