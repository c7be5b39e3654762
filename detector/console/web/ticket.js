// What flowhound report has done, for the pages of a host and of the health.
import { isWithdrawn } from "./call.js";
import { el, fact } from "./dom.js";
import { behaviour } from "./findings.js";
import { fold, isOpen } from "./fold.js";
import { revealOnce } from "./names.js";
import { notice } from "./notice.js";
import { askToSend } from "./send.js";
import { get } from "./server.js";
import { ago, count } from "./words.js";

// dropCounters removes what changes with each poll, and would have the page drawn anew. A ticket says it in words too.
function dropCounters(page) {
  delete page.service.polled;
  for (const ticket of [...page.tickets, page.host?.ticket]) delete ticket?.wait?.seconds;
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

const when = (name, time) => time ? fact(name, ago(time)) : null;

function facts(t) {
  const known = [
    t.state === "review" ? when("Waiting since", t.since) : null,
    when("This ticket opened", t.first_notice),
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

// readDraft returns the notice that waits for review, once somebody opens its fold.
export async function readDraft(ticket) {
  if (ticket?.state !== "review" || !isOpen("ticket-notice")) return undefined;
  const revealed = await revealOnce({ tickets: [ticket.pseudonym] }, ticket.findings.map((p) => p.kind).join());
  return revealed?.hosts[0]?.notice;
}

// review lets a specialist read and send a waiting notice.
export function review({ h, ticket: t }, draft) {
  const { dataset } = document.body;
  if (t.state !== "review" || "support" in dataset) return null;
  if (t.findings.every((p) => isWithdrawn(h, p))) return null; // the sender drops it at its next poll
  const isMain = !t.wait; // an open ticket has the cleanup
  const button = el("button", { type: "button", class: isMain ? "main" : null, id: `send-${t.pseudonym}` }, "Send notice");
  button.addEventListener("click", () => askToSend([t]));
  const preview = fold("ticket-notice", "The notice as it will be sent", () => draft ? notice(draft) : "It is shown only together with names.");
  preview.className = "notice";
  return [
    el("h2", {}, "A notice waits for review"),
    t.findings.map((p) => el("p", {}, el("strong", {}, `${behaviour(p)}: `), `This host ${p.text}.`)),
    preview,
    "readOnly" in dataset ? null : button,
  ];
}

const activity = (a) => el("li", {}, el("strong", {}, `${behaviour(a)}:`), ` ${a.did} until `, ago(a.last), `; ${a.since}.`);

// activities says what flows showed of each kind of finding, and what they show since.
function activities(t) {
  if (!t.activities) return null;
  const hasRate = t.activities.some((a) => a.per_day);
  return [
    el("ul", { id: "activities" }, t.activities.map(activity)),
    hasRate ? el("p", { class: "note" }, "Rates count what the flows show. They are not scaled by the sampling rate.") : null,
  ];
}

const describe = (t) => [el("p", {}, badge(t), " ", t.says), facts(t), activities(t)];

// hostTicket is a section of a host's evidence, null if there is nothing to say. page was asked for the host.
export function hostTicket({ service, host: found }) {
  const { ticket, says } = found ?? {};
  if (!ticket && !says && !service.halted) return null;
  return el("section", { id: "ticket", class: "prose" },
    el("h3", {}, "Ticket"), warning(service), says ? el("p", {}, says) : null, ticket ? describe(ticket) : null);
}

// noticeStage is a stage of health.js.
export function noticeStage({ service, counts }) {
  if (service.state === "not_set_up") return ["Notices", "flowhound report is not set up on this node", "it may run on another", "notices", true];
  return ["Notices", service.says, counts.review ? `${count(counts.review)} waiting for review` : "", "notices"];
}
