// What a specialist wants of a host: its findings, its case, its ticket and its traffic.
import { requestAddress, revealedFlow, sentBy, sources } from "./address.js";
import { dismissButton } from "./dismiss.js";
import { el, fact, table } from "./dom.js";
import { behaviour, convicting, flow } from "./findings.js";
import { signs } from "./signs.js";
import { hostTicket } from "./ticket.js";
import { beacons, history, peers, services } from "./traffic.js";
import { offerForQuiet, withdrawn } from "./withdrawn.js";
import { ago, caseLink, count, help, listed, percent, plural, span } from "./words.js";

export const isSupport = "support" in document.body.dataset;

const familyOf = (p) => p.family ?? p.feed_family;

function caseOf(p) {
  if (!p.case) return null;
  const name = [familyOf(p), `case ${p.case}`].filter(Boolean).join(", ");
  return [isSupport ? name : el("a", { href: `case?number=${p.case}` }, name), p.confirmed ? el("small", {}, "confirmed") : null];
}

function evidenceFlow(p, revealed) {
  if (!p.flow && !revealed) return null;
  return el("small", {}, "Evidence flow: ", revealed ? sentBy(revealed) : flow(p.flow));
}

const row = (p, remark, button, revealed) => [
  [el("span", {}, behaviour(p)), remark ? el("small", {}, remark) : null],
  [`This host ${p.text}.`, evidenceFlow(p, revealed)],
  caseOf(p),
  String(p.weight),
  p.time ? ago(p.time) : null,
  button,
];

// findings lists what a host did, the heaviest part first.
function findings(h, shown) {
  const strong = convicting(h);
  const rows = [
    ...h.findings.map((p) => row(p, strong.includes(p) ? "" : "a hint", dismissButton(h, p), revealedFlow(h, p, shown))),
    ...(h.before_cleanup ?? []).map((p) => row(p, "before the cleanup")),
  ];
  if (!rows.length) return null;
  const columns = [["Finding", "name"], ["What was seen", "wide"], ["Case", ""], ["Weight", "n"], ["Last seen", "when"], ["Action", "act"]];
  return el("div", { id: "findings" }, table("The heaviest finding comes first.", columns, rows));
}

const state = (word) => el("span", { class: `state is-${word}` }, word);

function listOf(h) {
  if (h.list === "infected") return `Infected: ${[...new Set(convicting(h).map(behaviour))].join(", ")}`;
  if (h.list) return "On the watch list: weak evidence only";
  return h.dismissals ? "Not on the infected list: dismissed" : "Not on the infected list";
}

const standing = (h) => el("dl", { class: "facts", id: "standing" },
  h.outside ? null : fact("List", listOf(h)),
  h.state ? fact(help("Bot score"), el("strong", {}, String(h.bot_score))) : null,
  h.state ? fact(help("State"), state(h.state), h.new ? [" ", state("new")] : null) : null,
  h.first_seen ? fact(help("First seen"), ago(h.first_seen)) : null,
  h.last_seen ? fact(help("Last seen"), ago(h.last_seen)) : null,
  fact(help("Pseudonym"), el("code", {}, h.pseudonym)));

function stay(h) {
  if (h.left) return [", left ", ago(h.left)];
  return h.suspect?.since ? [", joined ", ago(h.suspect.since)] : null;
}

// membership says which case the host is in, or was in.
const membership = (h, c) => el("p", {}, h.victim ? "Victim in " : "Member of ", caseLink(h.case), ` (${c.state})`, stay(h), `: ${c.says}.`);

// why lists the evidence, and what the host's group looks like.
function why(h) {
  const evidence = h.suspect?.evidence ?? [`is a feed match${listed(h.feeds)}`];
  const group = h.suspect?.cluster;
  return [el("ul", {}, evidence.map((text) => el("li", {}, text))), group?.signs?.length && !group.key ? signs(group) : null];
}

// clears says how the host gets out of its case.
const clears = (c, window) => el("p", {},
  `The host leaves the case ${span(window)} after its last contact with other members, or when the whole case clears. `, c.clears);

function inCase(h, c, window) {
  const isSearched = Boolean(c) && !c.key; // the findings say why a host is in a rule's case
  const hasOwnEvidence = h.seed || h.suspect && isSearched;
  const canClear = isSearched && !h.left && c.state !== "gone";
  return [
    c ? membership(h, c) : null,
    hasOwnEvidence ? why(h) : null,
    canClear ? [el("h3", {}, "When this host clears"), clears(c, window)] : null,
  ];
}

const ranks = (h) => el("p", { class: "note" }, h.out + h.in ? [`${plural(h.out, "link")} out, ${count(h.in)} in · `,
  help("Client rank", "client rank"), ` ${h.client_rank.toFixed(1)} × the average (top ${percent(h.client_share)}) · `,
  help("Server rank", "server rank"), ` ${h.server_rank.toFixed(1)} × (top ${percent(h.server_share)})`] : "This host has no traffic in the window.");

// digest says in a line what the evidence has.
export function digest(h) {
  if (isSupport) return "not needed for a call";
  const families = [...new Set(h.findings.map(familyOf).filter(Boolean))];
  const earlier = h.before_cleanup ? `${h.before_cleanup.length} before the cleanup` : "";
  const score = h.bot_score ? `bot score ${h.bot_score}` : "";
  return [plural(h.findings.length, "finding"), earlier, families.join(", "), score].filter(Boolean).join(" · ");
}

// evidence takes what the page has read. c is the host's case, or null.
export function evidence({ h, c, tickets, shown, window, epochEnd }) {
  if (isSupport) return [findings(h), standing(h)];
  return [
    findings(h, shown), sources(h, shown), inCase(h, c, window), standing(h), requestAddress(h, c), offerForQuiet(h, c), withdrawn(h), hostTicket(tickets),
    history(h, epochEnd), services(h), beacons(h), peers(h), ranks(h),
  ];
}
