// One case: who belongs together, why, since when, and what to do.
import { caseAddresses } from "./address.js";
import { byId, el, show } from "./dom.js";
import { get, watch } from "./server.js";
import { about, count, help, host, kind, listed, minute, plural, services } from "./words.js";
import { expiry, isConfirmed, moves, servers, unreviewed } from "./campaign.js";
import { curve } from "./curve.js";
import { doubt, entry } from "./entry.js";
import { covers, judgeButton, told } from "./judge.js";
import { former, members, perPage } from "./members.js";
import { showNames } from "./names.js";
import { picture } from "./picture.js";
import { level, signs, sure } from "./signs.js";
import { caseTickets, readTickets } from "./ticket.js";
import { during, timeline } from "./timeline.js";
import { adviceForOne } from "./withdrawn.js";

const number = new URLSearchParams(location.search).get("number");
const path = `api/v1/cases/${encodeURIComponent(number)}`;
const offset = Math.max(0, Number.parseInt(new URLSearchParams(location.search).get("offset")) || 0); // members before this page
const rows = 12; // members on the timeline
let hasScrolled = false; // to the members, which a link to another page of them asks for

const list = (items) => el("ul", {}, items.map((item) => el("li", {}, item)));

const happened = (h) => el("tr", {}, el("td", {}, minute(h.time)),
  el("td", {}, h.what, h.case ? el("a", { href: `case?number=${h.case}` }, ` case ${h.case}`) : null, h.reason ? `: ${h.reason}` : "", h.by ? `, by ${h.by}` : "", h.note ? `: ${h.note}` : ""));

// centre names the host that all others of a case are linked with, which is the first if there is one.
const centre = (c) => c.members[0]?.role ? el("p", {}, el("strong", {}, `This is ${about(c).centre}: `), host(c.members[0].pseudonym, "centre")) : null;

// breakdown counts customers and outside hosts, if customer prefixes are known.
const breakdown = (c) => c.customers === undefined ? null
  : el("p", {}, el("strong", {}, `${plural(c.customers, "customer")}, ${plural(c.outside_hosts, "outside host")}`),
    c.dismissed ? [" · ", el("a", { href: "dismissals", id: "dismissals" }, `${count(c.dismissed)} dismissed`)] : null,
    c.customers ? [" · ", el("a", { href: `customers?case=${c.number}`, id: "infected" }, "show infected customers")] : null);

// linked says whether links are a part of a case: hosts that a rule found have some only with a centre.
const linked = (c) => !c.key || Boolean(c.members[0]?.role);

// activity draws when each host of a rule's case did what it is there for.
function activity(c) {
  const bots = c.members.filter((m) => !m.role);
  const drawn = bots.slice(0, rows).map((m) => during(el("a", { href: `host?pseudonym=${m.pseudonym}`, class: "code", title: m.pseudonym }, `${m.pseudonym.slice(0, 13)}…`),
    m.last_contact ?? c.seen, m.first_contact, m.since));
  const all = c.hosts - (c.members.length - bots.length);
  return drawn.length ? [el("h2", {}, "Timeline"), timeline(drawn, c.seen,
    `${drawn.length < all ? `The newest ${drawn.length} of ${count(all)}` : "All"} ${c.customers === undefined ? "hosts" : "customers"}. Each line runs from the first to the last evidence.`)] : null;
}

// size draws the number of hosts, if that has ever changed.
const size = (c) => [el("h2", {}, "Size"), c.sizes.some((s) => s.hosts !== c.hosts)
  ? curve(c.sizes.map((s) => [s.time, s.hosts]), c.seen, "hosts") : el("p", {}, `${plural(c.hosts, "host")}, unchanged since `, minute(c.since), ".")];

const facts = (c) => [help("Trend", c.life), ", since ", minute(c.since), " · ", kind(c), " · ",
  c.seeds ? [el("strong", { class: "hot" }, plural(c.seeds, "host"), " in a feed"), listed(c.feeds)] : ["no ", help("Feed matches", "feed matches")], linked(c) ? ` · ${services(c.ports)}` : null];

// mergedInto points from a case that has merged to the one that goes on.
function mergedInto(c) {
  const merge = c.history.findLast((h) => h.what === "merged into" || h.what === "came back");
  if (c.life !== "gone" || !merge?.case) return null;
  return el("p", { class: "blind" }, "This case has merged into ", el("a", { href: `case?number=${merge.case}` }, `case ${merge.case}`), ". Set a verdict there.");
}

// headline is the confidence of a case, unless a person or a rule has cleared it.
const headline = (c) => ["harmless", "dismissed"].includes(c.state) ? el("strong", { class: "level harmless" }, c.state) : level(c);

function draw([c, links, page, tickets]) {
  document.title = `Case ${c.number}: ${c.says} · FlowHound`;
  show(byId("main"),
    el("div", { class: "title" }, el("h1", {}, `Case ${c.number}: `, headline(c)), judgeButton(c)),
    el("p", { class: "says" }, c.says),
    mergedInto(c),
    doubt(c),
    expiry(c),
    unreviewed(c),
    breakdown(c),
    c.verdict && (c.state !== "open" || isConfirmed(c)) ? el("p", {}, "Verdict: ", told(c.verdict)) : null,
    covers(c),
    centre(c),
    el("p", { class: "muted" }, facts(c)),
    servers(c),
    moves(c),
    el("div", { class: "beside" },
      el("div", {}, linked(c) ? picture(links, c) : null, c.key ? activity(c) : null, size(c)),
      el("div", {},
        entry(c),
        c.state === "open" && about(c).advice ? [el("h2", {}, "What to do"), el("p", {}, `${about(c).advice} Then set a verdict.`), adviceForOne(c)] : null,
        c.state === "dismissed" ? el("p", {}, "All customers of this case are dismissed, so it needs no verdict and raises no alert.") : null,
        caseTickets(c, tickets),
        el("h2", {}, "Indicators"), signs(c), c.rule ? el("p", {}, `Matches an allowlist rule in collector.harmless: ${c.rule}`) : null,
        sure(c, list(c.evidence), c.clears ? el("p", {}, c.clears) : null),
        caseAddresses(c),
        el("h2", {}, "History"), el("table", { class: "plain" }, el("tbody", {}, c.history.toReversed().map(happened))))),
    members(c, page.members, offset),
    former(c));
  showNames();
  if (location.hash === "#members" && !hasScrolled) byId("members").scrollIntoView();
  hasScrolled = true;
}

// read gets the case with its first members, which describe it, and with those of this page.
function read() {
  const first = get(`${path}?top=${perPage}`);
  const page = offset > 0 ? get(`${path}?top=${perPage}&offset=${offset}`) : first;
  return Promise.all([first, get(`${path}/links`), page, readTickets({ case: number, top: 0 })]);
}

watch(read, draw);
