// One case: who belongs together, why, since when, and what to do.
import { caseAddresses } from "./address.js";
import { byId, el, show, table } from "./dom.js";
import { get, watch } from "./server.js";
import { about, count, help, host, kind, listed, minute, plural, services } from "./words.js";
import { curve } from "./curve.js";
import { flow } from "./findings.js";
import { judgeButton, told } from "./judge.js";
import { picture } from "./picture.js";
import { level, signs, sure } from "./signs.js";
import { caseTickets, readTickets } from "./ticket.js";
import { during, timeline } from "./timeline.js";

const number = new URLSearchParams(location.search).get("number");
const path = `api/v1/cases/${encodeURIComponent(number)}`;
const newest = 100; // members that are listed
const rows = 12; // members on the timeline

const list = (items) => el("ul", {}, items.map((item) => el("li", {}, item)));

const happened = (h) => el("tr", {}, el("td", {}, minute(h.time)),
  el("td", {}, h.what, h.case ? el("a", { href: `case?number=${h.case}` }, ` case ${h.case}`) : null, h.reason ? `: ${h.reason}` : "", h.by ? `, by ${h.by}` : "", h.note ? `: ${h.note}` : ""));

const known = (value, say) => value ? say(value) : "unknown";

// members lists hosts with their contacts, and with the time when they joined, or left.
const members = (hosts, title, when) => table(`Hosts that ${title.toLowerCase()} most recently are listed first`,
  [["Host", "name wide"], ["Peers", "n wide"], ["First contact", "wide"], ["Last contact", "wide"], [title, "wide"]],
  hosts.map((m) => [[host(m.pseudonym), m.role ? ` ${m.role}` : null, m.customer ? " customer" : null],
    known(m.partners, count), known(m.first_contact, minute), known(m.last_contact, minute), minute(m[when])]));

// found lists the hosts of a rule's case, each with what it did.
const found = (hosts, title, when) => table(`Hosts that ${title.toLowerCase()} most recently are listed first`,
  [["Host", "name wide"], ["Bot score", "n wide", () => help("Bot score")], ["Finding", "wide"], ["Last seen", "wide"], [title, "wide"]],
  hosts.map((m) => [host(m.pseudonym), String(m.bot_score), m.role ? `the ${m.role}` : m.finding ?? "", m.flow ? flow(m.flow) : known(m.last_contact, minute), minute(m[when])]));

// centre names the host that all others of a case are linked with, which is the first if there is one.
const centre = (c) => c.members[0]?.role ? el("p", {}, el("strong", {}, `This is ${about(c).centre}: `), host(c.members[0].pseudonym, "centre")) : null;

// breakdown counts customers and outside hosts, if customer prefixes are known.
const breakdown = (c) => c.customers === undefined ? null
  : el("p", {}, el("strong", {}, `${plural(c.customers, "customer")}, ${plural(c.outside_hosts, "outside host")}`),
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
  c.seeds ? [el("strong", { class: "hot" }, plural(c.seeds, "listed host")), listed(c.feeds)] : ["no ", help("Listed hosts", "listed hosts")], linked(c) ? ` · ${services(c.ports)}` : null];

function draw([c, links, tickets]) {
  document.title = `Case ${c.number} · FlowHound`;
  const hosts = c.key ? found : members;
  const shown = c.members.length < c.hosts ? `the newest ${count(c.members.length)} of ${count(c.hosts)}` : count(c.hosts);
  show(byId("main"),
    el("div", { class: "title" }, el("h1", {}, `Case ${c.number}: `, level(c)), judgeButton(c)),
    el("p", { class: "says" }, c.says),
    breakdown(c),
    c.verdict && c.state !== "open" ? el("p", {}, "Verdict: ", told(c.verdict)) : null,
    centre(c),
    el("p", { class: "muted" }, facts(c)),
    el("div", { class: "beside" },
      el("div", {}, linked(c) ? picture(links, c) : null, c.key ? activity(c) : null, size(c)),
      el("div", {},
        c.state === "open" && about(c).advice ? [el("h2", {}, "What to do"), el("p", {}, `${about(c).advice} Then set a verdict.`)] : null,
        caseTickets(c, tickets),
        el("h2", {}, "Indicators"), signs(c), c.rule ? el("p", {}, `Matches an allowlist rule in collector.harmless: ${c.rule}`) : null,
        sure(c, list(c.evidence), c.clears ? el("p", {}, c.clears) : null),
        caseAddresses(c),
        el("h2", {}, "History"), el("table", { class: "plain" }, el("tbody", {}, c.history.toReversed().map(happened))))),
    el("h2", {}, `Members (${shown})`),
    !c.key ? el("p", {}, "The table shows how many ", help("Peers", "peers"), " each host has in this case, and its ", help("First contact", "first"), " and ", help("Last contact", "last contact"), " with them.") : null,
    hosts(c.members, "Joined", "since"),
    c.members.length < c.hosts ? el("p", {}, el("code", {}, `flowhound case ${c.number} --top ${c.hosts} --output csv`), " lists all members.") : null,
    c.former.length ? [el("h2", {}, `Hosts that left in the last week (${count(c.former.length)}${c.former.length < newest ? "" : " or more"})`), hosts(c.former, "Left", "until")] : null);
}

watch(() => Promise.all([get(`${path}?top=${newest}`), get(`${path}/links`), readTickets({ case: number, top: 0 })]), draw);
