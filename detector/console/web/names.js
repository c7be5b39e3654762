// Shows names and addresses in the lists, for one reason. Each element with data-reveal gets those of its
// pseudonym, and within an element with data-ticket those of that ticket. They are kept in this module
// alone, so they outlast a refresh and end with the page: the next page is revealed and audited anew.
import { byId, el, fact, show } from "./dom.js";
import { flow } from "./findings.js";
import { showServers } from "./owners.js";
import { askReason, forgetReason, keepReason, mayReveal, standingReason } from "./reason.js";
import { explain, post } from "./server.js";

const nothing = () => ({ pseudonyms: new Map(), tickets: new Map() });

// By the field of the request and by pseudonym: the host that was revealed, and the ticket that was asked for.
let known = nothing();
let fault = "";

// versionOf leaves out what changes while a ticket only waits, which is no reason to reveal and audit it again.
function versionOf(text) {
  const { wait, activities, says, ...rest } = JSON.parse(text);
  return JSON.stringify(rest);
}

const marks = () => [...byId("main").querySelectorAll("[data-reveal]")].map((place) => {
  const around = place.closest("[data-ticket]");
  return { place, around, pseudonym: place.dataset.reveal, field: around ? "tickets" : "pseudonyms", version: around ? versionOf(around.dataset.ticket) : "" };
});

// load reveals the hosts of the page that are new, and the tickets that have changed.
async function load(reason) {
  for (const [field, entries] of Object.entries(known)) {
    const due = marks().filter((m) => m.field === field && entries.get(m.pseudonym)?.version !== m.version);
    if (!due.length) continue;
    for (const { pseudonym, version } of due) entries.set(pseudonym, { ...entries.get(pseudonym), version });
    try {
      const { hosts } = await post("api/v1/reveal", { [field]: [...new Set(due.map((m) => m.pseudonym))], reason });
      for (const host of hosts) entries.set(host.pseudonym, { ...entries.get(host.pseudonym), host });
    } catch (error) {
      for (const { pseudonym } of due) entries.delete(pseudonym);
      throw error;
    }
  }
}

// identity returns who a revealed host is. An evidence flow comes before the address that it holds now.
function identity(h) {
  const [first] = h.flows ?? [];
  const victims = new Set(h.flows?.map((f) => f.victim).filter(Boolean));
  return { ...first, subscriber: h.subscriber ?? first?.subscriber, address: first?.address ?? h.address, victim: [...victims].join(" ") };
}

// identityOfTicket returns that of a ticket's customer, or {} unless it is shown.
export function identityOfTicket(pseudonym) {
  const host = known.tickets.get(pseudonym)?.host;
  return host ? identity(host) : {};
}

// nameOfTicket names the customer of a ticket as well as this page can.
export function nameOfTicket(pseudonym) {
  const { subscriber, address } = identityOfTicket(pseudonym);
  return subscriber ?? address ?? pseudonym;
}

function label(h) {
  const who = identity(h);
  const doubt = who.attribution && who.attribution !== "confirmed" ? el("span", { class: `state is-${who.attribution}` }, who.attribution) : null;
  return [
    who.subscriber ? [el("strong", {}, who.subscriber), " "] : null,
    who.address ? [el(who.subscriber ? "span" : "strong", { class: "code" }, who.address), " "] : null,
    who.public_address ? el("span", { class: "note" }, `behind ${who.public_address} `) : null,
    doubt,
    who.victim ? el("span", { class: "note victim" }, `Victim: ${who.victim}`) : null,
  ];
}

function notice(e) {
  const given = (name, value) => value ? fact(name, value) : null;
  return [
    el("p", {}, `${e.message}.`),
    el("dl", { class: "facts" }, fact("Event", e.type), given("Subscriber", e.subscriber), given("Session", e.session), given("Attribution", e.attribution),
      fact("Address", e.address), given("Public address", e.public), fact("Evidence flow", flow(e))),
    e.subscriber_text ? el("p", { class: "letter" }, e.subscriber_text) : null,
    el("pre", { class: "code" }, JSON.stringify(e, null, 1)),
  ];
}

function bar(reason) {
  const button = el("button", { type: "button", id: "toggle-names" }, reason ? "Hide names" : "Show names and addresses");
  button.addEventListener("click", reason ? hide : ask);
  return [button, reason ? el("span", { class: "muted" }, ` Shown for “${reason}”, and audited.`) : null, el("span", { class: "hot", role: "alert" }, ` ${fault}`)];
}

function draw() {
  const reason = standingReason();
  if (!reason) known = nothing();
  const all = marks();
  for (const { place, around, field, pseudonym } of all) {
    const host = known[field].get(pseudonym)?.host;
    show(place, host ? label(host) : null);
    const details = around?.querySelector("details.notice");
    if (!details) continue;
    details.hidden = !host?.notice;
    show(details.lastElementChild, host?.notice ? notice(host.notice) : null);
  }
  if (byId("names")) show(byId("names"), all.length ? bar(reason) : null);
}

function ask() {
  const begin = async (reason) => {
    await load(reason);
    keepReason(reason);
  };
  askReason("Show names and addresses in the lists of this tab, for an hour", begin, () => {
    showNames();
    byId("toggle-names")?.focus();
  });
}

function hide() {
  forgetReason();
  fault = "";
  draw();
  showServers();
}

// showNames fills in the page. Call it whenever that was drawn anew.
export async function showNames() {
  if (!mayReveal) return;
  draw();
  showServers();
  const reason = standingReason();
  if (!reason) return;
  fault = await load(reason).then(() => "", explain);
  draw();
}

// nameOf is the place for the name and address of a host.
export const nameOf = (pseudonym) => el("span", { class: "who", "data-reveal": pseudonym });

// namesBar is the place for the button that shows and hides them.
export const namesBar = () => el("p", { id: "names" });
