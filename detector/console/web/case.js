// One case: its state, what waits, its servers, why they belong together, and its customers.
import { capital, isCampaign, isConfirmed } from "./campaign.js";
import { curve } from "./curve.js";
import { decision, needsVerdict, receipt } from "./decision.js";
import { byId, el, show } from "./dom.js";
import { entry } from "./entry.js";
import { events, judgedAgo } from "./events.js";
import { graph } from "./graph.js";
import { judgeButton } from "./judge.js";
import { joined, members } from "./members.js";
import { named, nameOf, showNames } from "./names.js";
import { selection } from "./paging.js";
import { picture } from "./picture.js";
import { mayReveal } from "./reason.js";
import { requestButton } from "./request.js";
import { get, watch } from "./server.js";
import { revealServers, servers } from "./servers.js";
import { signs, sure } from "./signs.js";
import { during, timeline } from "./timeline.js";
import { about, ago, count, help, kind, listed, plural, services, short, until } from "./words.js";

const timelineRows = 10;
let hasScrolled = false; // to the section that the address names

const nameOfCase = (c) => capital(c.family ?? c.entry?.family ?? about(c).title ?? c.kind);

// Without customer prefixes, nobody knows which hosts are customers.
const customers = (c, n) => plural(n, c.customers === undefined ? "host" : "customer");

function badge(c) {
  const state = (text, colour = "") => el("span", { class: `state ${colour}` }, text);
  if (isConfirmed(c)) return state("confirmed botnet", "hot");
  if (c.state === "harmless") return state("harmless", "fine");
  if (c.state === "later") return state("put off");
  if (c.state !== "open") return state(c.state);
  return state(`open: ${c.confidence ?? c.level}`, c.level === "probably harmless" ? "" : "warn");
}

// signature says who gave the verdict in force, and when it ends.
function signature({ case: c, expires }) {
  const { is = "open", by, time } = c.verdict ?? {};
  if (is === "open") return ["found ", ago(c.since)];
  const given = [by ? ["by ", el("bdi", {}, by), " "] : null, time ? judgedAgo(time) : null];
  if (c.until) return [given, ", reopens ", until(c.until)];
  if (!expires) return given;
  return [given, c.expired ? ", expired " : ", expires ", until(expires)];
}

// description is the case's own sentence, which has its centre by the short pseudonym.
const description = ({ case: c, centre }) => [named(centre ? c.says.replace(short(centre), centre) : c.says), ". "];

function stillInfected({ case: c, counts, infected }) {
  if (!counts.all) return null;
  if (counts.all === 1) return infected ? "Its one member is still infected." : "Its one member does not count as infected now.";
  if (infected === counts.all) return `All ${customers(c, counts.all)} are still infected.`;
  return `${count(infected)} of its ${customers(c, counts.all)} ${infected === 1 ? "is" : "are"} still infected.`;
}

function end(c) {
  const merge = c.history.findLast((h) => h.what === "merged into" || h.what === "came back");
  if (!merge?.case) return ["The case is gone, and was last seen ", ago(c.seen), "."];
  return ["This case has merged into ", el("a", { href: `case?number=${merge.case}` }, `case ${merge.case}`), ". Set a verdict there."];
}

function dismissed({ case: c, counts }) {
  const who = c.dismissed < counts.all
    ? `${count(c.dismissed)} of its ${customers(c, counts.all)} ${c.dismissed === 1 ? "is" : "are"} dismissed and it accuses no other now`
    : "All its customers are dismissed";
  return `${who}, so it needs no verdict and raises no alert.`;
}

function pending({ infected, hidden, takes_effect: due }) {
  const adds = hidden ? ` Up to ${plural(hidden, "hidden bot")} will then join the ${count(infected)} already known.` : null;
  return ["The verdict takes effect at the next analysis, due ", until(due), ".", adds];
}

function summary(view) {
  const { case: c, moves: [move] } = view;
  if (c.life === "gone") return [description(view), end(c)];
  if (c.state === "dismissed") return [description(view), dismissed(view)];
  if (c.state === "harmless") return [description(view), "That counts against nobody."];
  if (!isConfirmed(c)) return description(view);
  if (view.pending) return pending(view.pending);
  if (move) return ["The botnet moved to a new server, confirmed ", ago(move.confirmed), ". ", stillInfected(view)];
  if (isCampaign(c) && view.confirmed) return [`The botnet has ${plural(view.confirmed, "confirmed C2 server")}. `, stillInfected(view)];
  return [description(view), stillInfected(view)];
}

function top(view) {
  const c = view.case;
  const hasVerdict = c.verdict && c.verdict.is !== "open";
  return el("div", { class: "top" },
    el("div", { class: "title" },
      el("div", { class: "heading" },
        el("h1", {}, nameOfCase(c)), el("p", { class: "muted" }, `Case ${c.number}`), badge(c), el("p", { class: "muted" }, signature(view))),
      needsVerdict(c) ? null : judgeButton(c, hasVerdict ? "Change verdict…" : "Set verdict…", { id: `judge-${c.number}` })),
    el("p", { class: "says" }, summary(view)));
}

const card = (title, note, ...content) => el("section", { class: "card" },
  el("div", { class: "title" }, el("h2", {}, title), el("p", { class: "note" }, note)), content);

// activity draws when each host of a rule's case did what it is there for.
function activity({ case: c, customers: page }) {
  const drawn = page.rows.filter(joined).slice(0, timelineRows);
  if (!drawn.length) return el("p", { class: "muted" }, "The list below has no member to draw.");
  const rows = drawn.map((m) => during(nameOf(m.pseudonym), m.last_contact ?? c.seen, m.first_contact, m.since));
  const part = rows.length < page.total ? `The first ${rows.length} of the list below. ` : "";
  return timeline(rows, c.seen, `${part}Each line runs from the first to the last evidence.`);
}

// size draws the number of hosts, if that has ever changed.
function size(c) {
  if (c.sizes.every((s) => s.hosts === c.hosts)) return null;
  return el("details", { id: "size" }, el("summary", {}, "Size over time"), curve(c.sizes.map((s) => [s.time, s.hosts]), c.seen, "hosts"));
}

function drawing(view) {
  const { case: c, counts } = view;
  const hosts = [customers(c, counts.all)];
  const isAttack = view.servers.rows[0]?.standing === "victim";
  if (view.server_count) hosts.push(plural(view.server_count, isAttack ? "victim" : "server"));
  if (counts.outside) hosts.push(plural(counts.outside, "outside host"));
  const note = hosts.join(", ");
  if (view.picture) return card("Who talks to whom", note, picture(view), size(c));
  if (view.graph) return card("Who talks to whom", "Without the hosts that have left", graph(view.graph, c), size(c));
  return card("Timeline", note, activity(view), size(c));
}

// covers says which customers of a case its verdict botnet covers.
function covers(c) {
  const covered = `The verdict covers ${plural(c.reviewed_members ?? 0, "member")}`;
  if (c.verdict?.future_members) return `${covered} and all future ones.`;
  return c.unreviewed_members ? `${covered}, and not the ${count(c.unreviewed_members)} that joined later.` : `${covered}.`;
}

// signsOfMove has an indicator if bots have gone to a successor. What a walled line does proves nothing.
function signsOfMove(groups = []) {
  const [moved, behind] = ["moved", "behind"].map((name) => groups.find((g) => g.name === name) ?? { count: 0, walled: 0 });
  const free = moved.count - moved.walled;
  if (!free) return [];
  const text = `${count(moved.count)} of ${plural(moved.count + behind.count, "bot")} moved to the new server`;
  return [{ for: true, text, remark: moved.walled ? `Only the ${count(free)} outside the garden count as evidence.` : null }];
}

// remark says why the figures of an indicator differ from those elsewhere on the page.
function remark({ case: c, infected, cleaned_members: cleaned }, sign) {
  const countsCleaned = sign.id === "known-bots" && isCampaign(c) && cleaned > 0;
  const addsUp = isConfirmed(c) && infected + cleaned === c.customers;
  if (countsCleaned && addsUp) return `The ${count(c.customers)} are ${count(infected)} infected and ${count(cleaned)} just cleaned.`;
  if (countsCleaned) return `That includes ${plural(cleaned, "line")} cleaned since.`;
  if (sign.id === "little-data" && c.kind === "overlay" && c.outside_hosts > c.customers) {
    return "That is the median. Most hosts are outside, and only their links to your customers are seen.";
  }
  return null;
}

// Once a case is confirmed, its own sentence no longer heads the page. It has the comparison with chance.
function textOf(c, sign) {
  const isTheEvidence = sign.id === "known-bots" && isCampaign(c) && isConfirmed(c);
  return isTheEvidence ? c.says : sign.text;
}

function indicators(view) {
  const { case: c, centre } = view;
  const remarked = c.signs.map((sign) => ({ ...sign, text: textOf(c, sign), remark: remark(view, sign) }));
  const hasLinks = !c.key || centre; // hosts that a rule found have some only with a centre
  const trend = ["growing", "shrinking"].includes(c.life) ? `${c.life} within the last day` : c.life;
  const matches = c.seeds ? [plural(c.seeds, "host"), " in a feed", listed(c.feeds)] : ["no ", help("Feed matches", "feed matches")];
  return el("section", { class: "card" },
    el("h2", {}, "Indicators"),
    signs({ ...c, signs: [...remarked, ...signsOfMove(view.picture?.groups)] }),
    c.rule ? el("p", {}, `Matches an allowlist rule in collector.harmless: ${c.rule}`) : null,
    sure(c,
      el("p", {}, kind(c), " · ", help("Trend", trend), " · ", matches, hasLinks ? ` · ${services(c.ports)}` : null),
      el("ul", {}, c.evidence.map((text) => el("li", {}, text))),
      isConfirmed(c) ? el("p", { id: "covers" }, covers(c)) : null,
      el("p", {}, c.clears)));
}

const request = (c) => el("section", { class: "card prose" },
  el("h2", {}, "Names and addresses"),
  el("p", {}, "This login sees only ", help("Pseudonym", "pseudonyms"),
    ". An operator with the pseudonymisation key can reveal the addresses, and the names of known subscribers."),
  requestButton(c));

function draw([view, revealed]) {
  const { case: c, sender } = view;
  document.title = `${nameOfCase(c)}, case ${c.number} · FlowHound`;
  show(byId("main"),
    top(view),
    sender.warning ? el("p", { class: "blind bad" }, `⚠ ${sender.warning} `, el("a", { href: "tickets" }, "Tickets")) : null,
    receipt,
    decision(view),
    servers(view, revealed),
    entry(view, revealed?.hosts ?? []),
    el("div", { class: "beside" }, drawing(view), el("div", { class: "column" }, indicators(view), events(view))),
    members(view),
    mayReveal ? null : request(c));
  showNames();
  if (!hasScrolled) byId(location.hash.slice(1))?.scrollIntoView();
  hasScrolled = true;
}

async function read() {
  const view = await get(`case.json?${selection}`);
  return [view, await revealServers(view)];
}

watch(read, draw);
