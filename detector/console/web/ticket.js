// What flowhound report has done, for the pages of a host, of a case and of the health.
import { el, fact } from "./dom.js";
import { behaviour } from "./findings.js";
import { nameOf, namesBar } from "./names.js";
import { activities, incidents } from "./progress.js";
import { askToSend } from "./send.js";
import { get } from "./server.js";
import { count, host, minute } from "./words.js";

// dropCounters removes what changes with each poll, and would have the page drawn anew. A ticket says it in words too.
function dropCounters(page) {
  delete page.service.polled;
  for (const ticket of [...page.tickets, page.host?.ticket]) {
    delete ticket?.wait?.seconds;
    for (const activity of ticket?.activities ?? []) delete activity.silent_seconds;
  }
}

// readTickets never fails: a page is of use without its tickets.
export async function readTickets(query) {
  try {
    const page = await get(`api/v1/tickets?${new URLSearchParams(query)}`);
    dropCounters(page);
    return page;
  } catch (error) {
    const service = { state: "unreadable", says: `The tickets cannot be read: ${error.message}`, halted: true, outputs: [] };
    return { service, counts: {}, tickets: [] };
  }
}

function warning(service) {
  if (!service.halted) return null;
  return el("p", { class: "blind bad" }, `⚠ ${service.says} `, el("a", { href: "tickets" }, "Tickets"));
}

const badge = ({ state, label }) => el("span", { class: `state is-${state}` }, label);

const when = (name, time) => time ? fact(name, minute(time)) : null;

function facts(t) {
  const known = [
    t.state === "review" ? when("Waiting since", t.since) : null,
    when("First notice", t.first_notice),
    t.last_notice !== t.first_notice ? when("Last notice", t.last_notice) : null,
    when("Cleaned", t.cleaned),
    t.reason === "cleaned" ? null : when("Quiet", t.quiet),
    when("Retracted", t.retracted),
    t.why ? fact("Reason", t.why) : null,
    t.undelivered ? fact("Queued for", t.undelivered.join(", ")) : null,
    t.incident ? fact("Incident", el("span", { class: "code" }, t.incident)) : null,
  ];
  return known.some(Boolean) ? el("dl", { class: "facts" }, known) : null;
}

function sendButton(t) {
  if (t.state !== "review" || "readOnly" in document.body.dataset) return null;
  const button = el("button", { type: "button", class: "main", id: `send-${t.pseudonym}` }, "Send notice");
  button.addEventListener("click", () => askToSend([t]));
  return button;
}

function describe(t) {
  const waiting = t.state === "review" ? ` Findings: ${t.findings.map(behaviour).join(", ")}.` : "";
  const notice = el("details", { class: "notice", id: "ticket-notice", hidden: "" }, el("summary", {}, "The notice as it will be sent"), el("div"));
  return el("div", { "data-ticket": JSON.stringify(t) },
    el("p", {}, badge(t), " ", t.says, waiting), nameOf(t.pseudonym), facts(t), notice, namesBar(), sendButton(t),
    activities(t), incidents(t));
}

// hostTicket is the section of a host's page, null if there is nothing to say. page was asked for the host.
export function hostTicket({ service, host: found }) {
  const { status, ticket, says } = found ?? {};
  const isUnreadable = !found && service.halted;
  if (!ticket && !says && !isUnreadable) return null;
  const holder = status === "holder" ? [" ", host(ticket.pseudonym)] : null;
  return el("section", { id: "ticket" }, el("h2", {}, "Ticket"), warning(service), says ? el("p", {}, says, holder) : null, ticket ? describe(ticket) : null);
}

// caseTickets is the section of a case's page. page has the counts for its number.
export function caseTickets(c, { service, counts, summary }) {
  if (!summary) return null;
  return el("section", { id: "tickets" },
    el("h2", {}, "Tickets"),
    warning(service),
    el("p", {}, summary.map((some) => [badge(some), ` ${count(some.count)} · `]), el("a", { href: `tickets?case=${c.number}` }, "show the tickets")),
    counts.review ? el("p", {}, "The verdict botnet sends the waiting notices of the case's present members.") : null);
}

// noticeStage is a stage of health.js.
export function noticeStage({ service, counts }) {
  if (service.state === "not_set_up") return ["Notices", "flowhound report is not set up on this node", "it may run on another", "notices", true];
  return ["Notices", service.says, counts.review ? `${count(counts.review)} waiting for review` : "", "notices"];
}
