// The servers of a case, or its victim: whose they are, whether they count as C2 servers, and when they were used.
import { isCampaign, isConfirmed, ports, reasons } from "./campaign.js";
import { el, svg, table } from "./dom.js";
import { judgeButton } from "./judge.js";
import { nameOf, ownerOf, revealOnce } from "./names.js";
import { lookUps, owner } from "./owners.js";
import { addressWith, pages, selection } from "./paging.js";
import { ago, count, distance, hostPage, now, plural, span } from "./words.js";

const shortestAxis = 3_600_000; // ms

// revealServers reveals those that the table names. If these are all, the audit lines have the case's number.
export function revealServers(view) {
  const pseudonyms = view.servers.rows.flatMap((s) => s.named).sort();
  if (!pseudonyms.length) return null;
  const showsAll = pseudonyms.length === view.server_count;
  return revealOnce(showsAll ? { case: view.case.number } : { pseudonyms }, pseudonyms.join());
}

function addresses(s, revealed) {
  const address = (pseudonym) => revealed.find((h) => h.pseudonym === pseudonym)?.address ?? pseudonym;
  const sorted = s.named.toSorted((a, b) => address(a).localeCompare(address(b), "en", { numeric: true }));
  const links = sorted.map((pseudonym, i) => [i ? ", " : null, el("a", { href: hostPage(pseudonym), id: `server-${pseudonym}` }, nameOf(pseudonym))]);
  const more = s.count > s.named.length ? ", …" : null;
  return [el("span", {}, links, more), el("small", {}, ports(s), s.count > 1 ? `, a pool of ${count(s.count)}` : null)];
}

// owners names each owner of a row's revealed servers once.
function owners(s, revealed) {
  const hosts = s.named.flatMap((pseudonym) => revealed.filter((h) => h.pseudonym === pseudonym));
  if (!hosts.length) return el("span", { class: "muted" }, "not shown");
  const one = ([h]) => el("div", {}, owner(h) ? ownerOf(h.pseudonym) : el("span", { class: "muted" }, "unknown"), el("small", {}, lookUps(h)));
  const unnamed = s.count - hosts.length;
  return [[...Map.groupBy(hosts, owner).values()].map(one), unnamed ? el("small", {}, `${count(unnamed)} more may have other owners`) : null];
}

const state = (text, colour = "") => el("span", { class: `state ${colour}` }, text);

// A verdict on a case with a central server is about its members.
function central(c) {
  if (c.state === "harmless") return state("no, harmless");
  if (c.confidence === "no longer in a feed") return state(c.confidence);
  if (c.kind === "c2") return [state("yes, by a feed", "hot"), el("small", {}, `Named by ${c.entry?.feeds.join(", ") ?? "a threat feed"}`)];
  return isConfirmed(c) ? state("server of this botnet", "hot") : state("not decided", "warn");
}

function waiting(c, s) {
  if (c.expired) return state("no, expired", "warn");
  return state(s.undecided ? "no, you decide" : "no, joined later", "warn");
}

// answers say whether a server counts as a C2 server, by its standing.
const answers = {
  waiting,
  central,
  confirmed: (_, s) => s.in_use ? state("yes, in use", "hot") : state("yes, not in use"),
  replaced: (_, s) => state(s.in_use ? "yes, replaced" : "yes, abandoned"),
  proposed: (c) => c.state === "harmless" ? state("no, harmless") : state("proposed", "warn"),
  elsewhere: (_, s) => [state("yes"), " by ", el("a", { href: `case?number=${s.listed_by}` }, `case ${s.listed_by}`)],
  left_out: () => state("no, left out"),
  victim: () => state("no, the victim"),
  former: () => state("left the case"),
};

function clients(s) {
  if (!s.clients) return el("span", { class: "muted" }, "none now");
  const least = s.count > 1 ? "at least " : "";
  const hasKnownBots = s.known_bots > 0 && ["proposed", "waiting", "left_out"].includes(s.standing);
  return [least + count(s.clients - s.cleaned),
    hasKnownBots ? el("small", {}, `with ${plural(s.known_bots, "known bot")}`) : null,
    s.cleaned ? el("small", {}, `and ${count(s.cleaned)} cleaned since`) : null];
}

// tone is the class of a server's lane, and of its node and lines in the picture.
export function tone(c, s) {
  if (s.standing === "left_out" || c.state === "harmless") return "spared";
  if (!s.in_use || ["replaced", "former"].includes(s.standing)) return "past";
  const isUndecided = s.standing === "central" && c.kind !== "c2" && !isConfirmed(c);
  return isUndecided || ["proposed", "waiting"].includes(s.standing) ? "suspect" : "live";
}

// Before a verdict, only a server's time in the case is known.
const firstUse = (s) => s.first_used ?? s.since;

function lane(c, s, begin) {
  if (!s.last_used && !s.clients) return el("small", {}, "unknown");
  const [from, to] = [firstUse(s), s.last_used ?? c.seen];
  const at = (time) => Math.min(100, 100 * (Date.parse(time) - begin) / (now() - begin));
  const end = Math.max(1, at(to));
  const start = Math.min(at(from), end - 1); // a short use stays visible
  const goesOn = s.in_use && s.standing !== "victim"; // a flood may last only seconds
  return [
    svg("svg", { class: "lane", role: "img", "aria-label": `From ${distance(from)} until ${distance(to)}` },
      svg("line", { class: "track", x2: "100%", y1: 7, y2: 7 }),
      svg("line", { class: tone(c, s), x1: `${start}%`, x2: `${end}%`, y1: 7, y2: 7 })),
    el("small", {}, goesOn ? ["first seen ", ago(from)] : ["until ", ago(to)]),
  ];
}

function foot({ servers: page, server_count: all }) {
  const link = (label, each) => el("a", { id: "servers-each", href: addressWith("servers", { each, servers: null }) }, label);
  const parts = [pages("servers", "servers", page)];
  if (selection.has("each")) parts.push(link("Show a pool as one row", null));
  if (page.total < all) parts.push(link(`Show each of the ${count(all)} servers`, 1));
  return parts.some(Boolean) ? el("div", { class: "title after" }, parts) : null;
}

// servers is the card of a case that has any. revealed is the answer of revealServers.
export function servers(view, revealed) {
  const { case: c, servers: { rows } } = view;
  if (!rows.length) return null;
  const isAttack = rows[0].standing === "victim";
  const title = isAttack ? "Victim" : "Servers";
  const begin = Math.min(now() - shortestAxis, ...rows.map((s) => Date.parse(firstUse(s))));
  const columns = [
    [isAttack ? "Address" : "Server", "name"], ["Owner", "wide"], ["Counts as C2?", "wide why"], [isAttack ? "Attackers" : "Clients", "n"],
    [`${isAttack ? "Attack" : "Use"} in the last ${span((now() - begin) / 1000)}`, "wide use"],
  ];
  const hosts = revealed?.hosts ?? [];
  const row = (s) => [addresses(s, hosts), owners(s, hosts), [answers[s.standing](c, s), reasons(s)], clients(s), lane(c, s, begin)];
  const hasChoice = isCampaign(c) && isConfirmed(c);
  return el("section", { id: "servers", class: "card" },
    el("div", { class: "title" }, el("h2", {}, title),
      hasChoice ? judgeButton(c, "Choose servers…", { id: "choose-servers", class: "link" }, { repeats: true }) : null),
    revealed?.warning ? el("p", { class: "hot" }, revealed.warning) : null,
    table(`${title} of the case`, columns, rows.map(row)),
    foot(view));
}
