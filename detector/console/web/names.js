// Shows names and addresses in place of pseudonyms. Each element with data-reveal gets those of its
// pseudonym, and within an element with data-ticket those of that ticket. They are kept in this module
// alone, so they outlast a refresh and end with the page: the next page is revealed and audited anew.
import { el, show } from "./dom.js";
import { showNotice } from "./notice.js";
import { needReason, postWithReason, sayFault, standingReason } from "./reason.js";
import { explain } from "./server.js";
import { hostPage, short } from "./words.js";

const retry = 5000; // ms after a failed request

// pseudonyms and tickets are named after the field of the request. They have, by pseudonym, the host that was
// revealed and the version that was asked for. answers has those of revealOnce, by request.
const nothing = () => ({ pseudonyms: new Map(), tickets: new Map(), answers: new Map() });

let known = nothing();
let retrying;

// reveal returns the answer of the key holder's route, or null if it should be asked again. The frame shows a refusal.
async function reveal(body, reason) {
  try {
    const answer = await postWithReason("api/v1/reveal", body, reason);
    sayFault("");
    return answer;
  } catch (error) {
    sayFault(explain(error));
    const isFinal = error.status === 404; // the key is not here, and each try is audited
    return isFinal ? { hosts: [] } : null;
  }
}

// revealOnce returns the answer to a request, and asks again only for another version, as each answer is
// audited. It returns null without the right or a reason.
export async function revealOnce(body, version = "") {
  const reason = needReason();
  if (!reason) return null;
  const { answers, pseudonyms } = known;
  const request = JSON.stringify(body);
  if (answers.get(request)?.version !== version) answers.set(request, { version, answer: reveal(body, reason) });
  const answer = await answers.get(request).answer;
  if (!answer) answers.delete(request);
  for (const host of answer?.hosts ?? []) pseudonyms.set(host.pseudonym, { version: "", host });
  return standingReason() ? answer : null; // names may have been hidden meanwhile
}

// versionOf leaves out what changes while a ticket only waits, which is no reason to reveal and audit it again.
function versionOf(text) {
  const { wait, activities, says, ...rest } = JSON.parse(text);
  return JSON.stringify(rest);
}

// markAt describes an element with data-reveal. A ticket's row may also name other hosts, such as a server.
function markAt(place) {
  const pseudonym = place.dataset.reveal;
  const around = place.closest("[data-ticket]");
  const isOfTicket = around && JSON.parse(around.dataset.ticket).pseudonym === pseudonym;
  if (!isOfTicket) return { place, pseudonym, field: "pseudonyms", version: "" };
  return { place, pseudonym, field: "tickets", version: versionOf(around.dataset.ticket), notice: around.querySelector("details.notice") };
}

const marks = () => [...document.querySelectorAll("[data-reveal]")].map(markAt);

// load reveals the hosts of the page that are new, or the tickets that have changed.
async function load(field, all, reason) {
  const entries = known[field];
  const due = all.filter((m) => m.field === field && entries.get(m.pseudonym)?.version !== m.version);
  if (!due.length) return;
  for (const { pseudonym, version } of due) entries.set(pseudonym, { ...entries.get(pseudonym), version });
  const answer = await reveal({ [field]: [...new Set(due.map((m) => m.pseudonym))] }, reason);
  if (!answer) {
    for (const { pseudonym } of due) entries.delete(pseudonym);
    clearTimeout(retrying);
    retrying = setTimeout(showNames, retry);
    return;
  }
  for (const host of answer.hosts) entries.set(host.pseudonym, { ...entries.get(host.pseudonym), host });
  marks().forEach(fill);
}

// identity returns who a revealed host is. An evidence flow comes before the address that it holds now.
function identity(h) {
  if (!h) return {};
  const [first] = h.flows ?? [];
  const victims = new Set(h.flows?.map((f) => f.victim).filter(Boolean));
  return { ...first, subscriber: h.subscriber ?? first?.subscriber, address: first?.address ?? h.address, victim: [...victims].join(" ") };
}

const hostOf = (pseudonym) => known.pseudonyms.get(pseudonym)?.host;

// identityOfTicket returns that of a ticket's customer, or {} unless it is shown.
export const identityOfTicket = (pseudonym) => identity(known.tickets.get(pseudonym)?.host ?? hostOf(pseudonym));

// nameOfTicket names the customer of a ticket as well as this page can.
export function nameOfTicket(pseudonym) {
  const { subscriber, address } = identityOfTicket(pseudonym);
  return subscriber ?? address ?? short(pseudonym);
}

const code = (text) => el("span", { class: "code" }, text);

// A subscriber may have chosen the name, so its direction must not spread to other text.
function drawName(pseudonym, h) {
  const { subscriber, address } = identity(h);
  return subscriber ? el("bdi", {}, subscriber) : code(address ?? short(pseudonym));
}

function drawWho(pseudonym, h, field) {
  const { subscriber, address, public_address: nat, attribution = "confirmed", victim } = identity(h);
  // The newest flow of an active line always waits for the next accounting record. That of a ticket does not.
  const isOnlyRecent = attribution === "unconfirmed" && field === "pseudonyms" && Boolean(h.subscriber);
  const isDoubtful = attribution !== "confirmed" && !isOnlyRecent;
  return [
    el("a", { href: hostPage(pseudonym), id: pseudonym }, drawName(pseudonym, h)),
    subscriber && address ? [" ", code(address)] : null,
    nat ? [" ", el("span", { class: "note" }, `behind ${nat}`)] : null,
    isDoubtful ? [" ", el("span", { class: `state is-${attribution}` }, attribution)] : null,
    victim ? el("small", {}, `Victim: ${victim}`) : null,
  ];
}

const drawOwner = (_, h) => [h?.owner ? el("bdi", {}, h.owner) : null, h?.asn ? [" ", el("span", { class: "note" }, `AS${h.asn}`)] : null];

const forms = { name: drawName, who: drawWho, owner: drawOwner };

const shown = new WeakMap(); // the host that each mark shows: drawing it again would lose a selection

function fill({ place, pseudonym, field, notice }) {
  const host = known[field].get(pseudonym)?.host;
  if (shown.get(place) === host) return;
  shown.set(place, host);
  show(place, forms[place.dataset.as](pseudonym, host, field));
  if (notice) showNotice(notice, host?.notice);
}

// showNames fills in the page. Call it whenever that was drawn anew.
export async function showNames() {
  const all = marks();
  if (!all.length) return;
  const reason = needReason();
  if (!reason) known = nothing();
  all.forEach(fill);
  if (reason) await Promise.all([load("pseudonyms", all, reason), load("tickets", all, reason)]);
}

const mark = (as, pseudonym, kind) => el("span", { class: kind, "data-reveal": pseudonym, "data-as": as }, forms[as](pseudonym));

// who is a link to a host's page, with its name and address.
export const who = (pseudonym) => mark("who", pseudonym, "who");

// nameOf is the name of a host, or else its address.
export const nameOf = (pseudonym) => mark("name", pseudonym);

// ownerOf is the owner and the autonomous system of a server.
export const ownerOf = (pseudonym) => mark("owner", pseudonym);

// named is a text with nameOf for each pseudonym in it.
export const named = (text) => text.split(/(p1\.\d+\.[a-z2-7]{26})/).map((part, i) => i % 2 ? nameOf(part) : part);

// Another reason has its own audit lines, and hidden names go at once, even if the appliance does not answer.
addEventListener("reason", () => {
  known = nothing();
  marks().forEach(fill);
});
