// One host: what it did and when, its traffic, and what would clear it.
import { hostAddress } from "./address.js";
import { cleanedAt, lastCleanup, offerCleanup } from "./cleanup.js";
import { dismissButton } from "./dismiss.js";
import { byId, el, show } from "./dom.js";
import { behaviour, convicting, findings } from "./findings.js";
import { showNames } from "./names.js";
import { get, watch } from "./server.js";
import { signs } from "./signs.js";
import { hostTicket, readTickets } from "./ticket.js";
import { beacons, history, peers, services } from "./traffic.js";
import { offerForQuiet, withdrawn } from "./withdrawn.js";
import { caseLink, count, help, listed, minute, percent, plural, span } from "./words.js";

const pseudonym = new URLSearchParams(location.search).get("pseudonym");
const most = 100; // peers that are listed

function title(h, ticket) {
  if (h.list === "infected") return [el("span", { class: "hot" }, "Infected"), `: ${[...new Set(convicting(h).map(behaviour))].join(", ")}`];
  if (ticket?.verified) return "Cleanup verified";
  const cleaned = cleanedAt(h, ticket);
  if (cleaned) return ["Cleaned at ", minute(cleaned)];
  if (h.state === "quiet") return "Quiet: previously infected";
  if (!h.list && h.dismissals) return "Not on the infected list: dismissed";
  return h.list ? "On the watch list: weak evidence only" : "Not on the infected list";
}

const name = (h) => el("p", { class: "muted" }, h.customer ? "Customer " : "Host ", el("span", { class: "code" }, h.pseudonym));

const fact = (word, ...value) => el("div", {}, el("dt", {}, help(word)), el("dd", {}, value));

const state = (word) => el("span", { class: `state is-${word}` }, word);

const standing = (h) => h.state ? el("dl", { class: "facts" },
  fact("Bot score", el("strong", {}, String(h.bot_score))), fact("State", state(h.state), h.new ? [" ", state("new")] : null),
  h.first_seen ? fact("First seen", minute(h.first_seen)) : null, h.last_seen ? fact("Last seen", minute(h.last_seen)) : null) : null;

// membership says which case the host is in, or was in.
const membership = (h, c) => el("p", {}, h.victim ? "Victim in " : "Member of ", caseLink(h.case),
  h.left ? [" until ", minute(h.left)] : h.suspect?.since ? [" since ", minute(h.suspect.since)] : "", ` (${c.state}): ${c.says}.`);

// why lists the evidence, and what the host's group looks like.
function why(h) {
  const evidence = h.suspect?.evidence ?? [`is a feed match${listed(h.feeds)}`];
  const group = h.suspect?.cluster;
  return [el("ul", {}, evidence.map((text) => el("li", {}, text))), group?.signs?.length && !group.key ? signs(group) : null];
}

// clears says how the host gets out of its case.
const clears = (c, window) => el("p", {},
  `The host leaves the case ${span(window)} after its last contact with other members, or when the whole case clears. `, c.clears);

const ranks = (h) => el("p", { class: "note" }, h.out + h.in ? [`${plural(h.out, "link")} out, ${count(h.in)} in · `,
  help("Client rank", "client rank"), ` ${h.client_rank.toFixed(1)} × the average (top ${percent(h.client_share)}) · `,
  help("Server rank", "server rank"), ` ${h.server_rank.toFixed(1)} × (top ${percent(h.server_share)})`] : "This host has no traffic in the window.");

// drawForgotten shows a customer of whom only the ticket is left.
function drawForgotten(h, tickets) {
  const { ticket } = tickets.host;
  show(byId("main"),
    name(h),
    el("h1", {}, title(h, ticket)),
    el("p", {}, "This customer has no traffic in the window. Only its ticket is remembered."),
    hostAddress(h, null),
    offerCleanup(h, ticket),
    hostTicket(tickets));
}

function drawKnown(h, c, window, now, tickets) {
  const ticket = tickets.host?.status === "own" ? tickets.host.ticket : undefined; // a holder has its own page
  const searched = c && !c.key; // the findings say why a host is in a rule's case
  show(byId("main"),
    name(h),
    el("h1", {}, title(h, ticket)),
    standing(h),
    hostAddress(h, c),
    h.findings.length ? findings(h, (p) => dismissButton(h, p)) : c ? membership(h, c) : null,
    offerCleanup(h, ticket),
    offerForQuiet(h, c),
    lastCleanup(h),
    withdrawn(h),
    hostTicket(tickets),
    history(h, now),
    services(h),
    h.seed || h.suspect && searched ? [el("h2", {}, "Evidence"), c && h.findings.length ? membership(h, c) : null, why(h)] : null,
    searched && !h.left && c.state !== "gone" ? [el("h2", {}, "When this host clears"), clears(c, window)] : null,
    beacons(h), peers(h), ranks(h));
}

function draw([h, c, window, now, tickets]) {
  if (h.forgotten) drawForgotten(h, tickets);
  else drawKnown(h, c, window, now, tickets);
  showNames();
}

// readHost also returns a customer whom the detector has forgotten, if it has a ticket: that outlasts the window.
async function readHost(tickets) {
  try {
    return await get(`api/v1/hosts/${encodeURIComponent(pseudonym)}?peers=${most}`);
  } catch (error) {
    const isForgotten = error.status === 404 && Boolean((await tickets).host?.ticket);
    if (!isForgotten) throw error;
    return { pseudonym, customer: true, forgotten: true };
  }
}

async function read() {
  const tickets = readTickets({ host: pseudonym });
  const [h, status] = await Promise.all([readHost(tickets), get("api/v1/status")]);
  const { window_seconds: window, epoch } = status.roles.detector;
  return [h, h.case ? await get(`api/v1/cases/${h.case}?top=0`) : null, window, epoch?.end, await tickets];
}

watch(read, draw);
