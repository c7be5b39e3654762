// One host. A customer's page answers a call, and that of an outside host says whose it is and who uses it.
import { heading, outsider } from "./address.js";
import { advise } from "./advice.js";
import { answer } from "./answer.js";
import { assess } from "./call.js";
import { changes, cleanupCard, showCleanup } from "./cleanup.js";
import { byId, el, show } from "./dom.js";
import { digest, evidence, isSupport } from "./evidence.js";
import { history } from "./history.js";
import { revealOnce, showNames } from "./names.js";
import { get, watch } from "./server.js";
import { readDraft, readTickets, review } from "./ticket.js";

const pseudonym = new URLSearchParams(location.search).get("pseudonym");
const most = isSupport ? 0 : 100; // peers that are listed

// The places of a customer's page stay, so that the cleanup's form never leaves the document.
const places = {
  top: el("div", { class: "stack" }),
  advice: el("section", { class: "card", id: "advice" }),
  review: el("section", { class: "card action", id: "review" }),
  history: el("section", { class: "card", id: "history" }),
  digest: el("span", { class: "muted" }),
  evidence: el("div", { class: "evidence", tabindex: "-1" }),
};

const layout = [
  places.top,
  el("div", { class: "beside" }, places.advice, el("div", { class: "stack" }, cleanupCard, places.review, places.history)),
  el("details", { class: "card", id: "evidence" }, el("summary", {}, el("h2", {}, "Evidence for specialists"), " ", places.digest), places.evidence),
];

function drawCustomer(page) {
  const call = assess(page.h, page.tickets, page.shown);
  show(places.top, heading(page, call.ticket), answer(call));
  show(places.advice, advise(call));
  showCleanup(call);
  show(places.review, review(call, page.draft));
  show(places.history, history(call));
  show(places.digest, digest(page.h));
  show(places.evidence, evidence(page));
  if (!places.top.isConnected) show(byId("main"), layout);
}

function drawOutsider(page) {
  const rest = evidence({ ...page, shown: { flows: page.shown?.flows } }); // its listings come first
  document.querySelector("nav [aria-current]")?.removeAttribute("aria-current");
  show(byId("main"), heading(page, {}), outsider(page), el("section", { class: "card evidence" }, el("h2", {}, "Evidence"), rest));
}

function isOutsider({ h, c, tickets, shown }) {
  const isCustomer = h.customer || h.state || tickets.host?.ticket || shown?.subscriber;
  // Without customer prefixes, only a feed or a case tells a server from a customer.
  const isTarget = h.seed || h.victim || c?.servers?.some((server) => server.pseudonym === h.pseudonym);
  return !isCustomer && Boolean(h.outside || shown?.outside || isTarget);
}

function draw(page) {
  if (isOutsider(page)) drawOutsider(page);
  else drawCustomer(page);
  showNames();
}

// readHost also returns a host without traffic in the window: it may have a ticket, and its owner may call.
async function readHost() {
  try {
    return await get(`api/v1/hosts/${encodeURIComponent(pseudonym)}?peers=${most}`);
  } catch (error) {
    if (error.status !== 404) throw error;
    return { pseudonym, findings: [], beats: [], peers: [], out: 0, in: 0 };
  }
}

async function readCase(h) {
  if (isSupport) return {};
  const [status, c] = await Promise.all([get("api/v1/status"), h.case ? get(`api/v1/cases/${h.case}?top=0`) : null]);
  const { window_seconds: window, epoch } = status.roles.detector;
  return { c, window, epochEnd: epoch?.end };
}

async function read() {
  const [h, tickets] = await Promise.all([readHost(), readTickets({ host: pseudonym })]);
  const ticket = tickets.host?.ticket;
  // Only a new notice or cleanup is a reason to reveal and audit the customer again.
  const version = JSON.stringify([ticket?.last_notice, h.cleanup, h.past_cleanups, changes]);
  const [ofCase, revealed, draft] = await Promise.all([readCase(h), revealOnce({ pseudonym }, version), readDraft(ticket)]);
  return { h, tickets, ...ofCase, draft, shown: revealed?.hosts[0], warning: revealed?.warning };
}

watch(read, draw);
