// Says who a host is: a customer by its name and address, an outside host by its address, owner and listings.
import { el } from "./dom.js";
import { listings } from "./entry.js";
import { behaviour, flow } from "./findings.js";
import { lookUps, owner } from "./owners.js";
import { mayReveal } from "./reason.js";
import { requestButton } from "./request.js";
import { ago, listed, short } from "./words.js";

const code = (text) => el("span", { class: "code" }, text);

function particulars(shown) {
  const { subscriber, address, tenure } = shown;
  if (!subscriber) return el("bdi", {}, owner(shown));
  if (!address) return "no present address is known";
  return [code(address), tenure?.from ? [" · connected ", ago(tenure.from)] : null];
}

// heading takes what the page has read, and the host's own ticket.
export function heading({ h, shown = {}, warning }, ticket) {
  const name = shown.subscriber ?? shown.address ?? short(h.pseudonym);
  // The newest flow of an active bot usually awaits its accounting record, but only a proven one walls a line.
  const hasProof = ticket.garden?.state === "walled" || shown.flows?.some((f) => f.attribution === "confirmed");
  const isProven = shown.subscriber && hasProof;
  const isDoubtful = !hasProof && shown.flows?.every((f) => f.attribution === "disputed");
  const first = ticket.history?.findLast((step) => step.type === "infected")?.time ?? ticket.first_notice;
  return [
    el("div", { class: "title", id: "address" },
      el("div", { class: "heading" },
        el("h1", {}, el("bdi", {}, name)),
        el("p", { class: "muted" }, particulars(shown),
          isProven ? " · our records confirm that the traffic was this customer's" : null,
          isDoubtful ? " · the traffic may have been another customer's" : null)),
      first ? el("p", { class: "note" }, "First notice ", ago(first)) : null),
    warning ? el("p", { class: "blind" }, warning) : null,
  ];
}

function holder(f) {
  if (f.attribution === "disputed") return [". ", el("strong", { class: "hot" }, "Disputed"), ": this flow may be somebody else's, so send no notice for it."];
  if (!f.subscriber) return null;
  const session = f.session ? `, session ${f.session}` : "";
  const doubt = f.attribution === "unconfirmed" ? " (not yet confirmed by accounting)" : "";
  return [", held by ", el("bdi", {}, f.subscriber), session, doubt];
}

function source(f) {
  const nat = f.public_address ? [" behind ", code(f.public_address)] : null;
  const victim = f.victim ? [" against ", code(f.victim)] : null;
  return el("li", {}, `${behaviour(f)}: `, flow(f.flow), ", sent by ", code(f.address), nat, victim, holder(f));
}

// sources says who sent each evidence flow of a revealed host, and which feeds name it.
export function sources(shown = {}) {
  const items = [...shown.flows?.map(source) ?? [], ...listings(shown)];
  return items.length ? el("ul", { id: "sources" }, items) : null;
}

// outsider describes a host that is no customer.
export function outsider({ h, shown = {} }) {
  const links = lookUps(shown);
  const inbound = (h.services ?? []).filter((s) => s.inbound);
  const details = listings({ ...shown, services: inbound });
  return el("section", { class: "card prose", id: "state", "aria-label": "State" },
    el("p", { class: "says" },
      h.outside || shown.outside ? "This host is outside your network, and no customer." : "This host is not known as a customer.",
      h.seed ? ` It is a feed match${listed(h.feeds)}.` : null,
      h.victim ? " It is the victim of an attack." : null),
    details.length ? el("ul", {}, details) : null,
    links ? el("p", {}, "Look up: ", links) : null);
}

// requestAddress lets a login without the right ask for the address of a host in a case c, which may be null.
export function requestAddress(h, c) {
  if (mayReveal || !c) return null;
  const { pseudonym } = h;
  const member = h.left ? { pseudonym, until: h.left } : { pseudonym, since: h.suspect?.since ?? c.since };
  return requestButton(c, member);
}
