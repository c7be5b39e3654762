// Says who a host is: a customer by its name and address, an outside host by its address, owner and listings.
import { capital } from "./campaign.js";
import { spoken } from "./day.js";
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
  return [code(address), tenure?.from ? [" · online since ", spoken(tenure.from)] : null];
}

// heading takes what the page has read, and the host's own ticket.
export function heading({ h, shown = {}, warning }, ticket) {
  const name = shown.subscriber ?? shown.address ?? short(h.pseudonym);
  // The newest flow of an active bot usually awaits its accounting record, but only a proven one walls a line.
  const hasProof = ticket.garden?.state === "walled" || shown.flows?.some((f) => f.attribution === "confirmed");
  const isDoubtful = !hasProof && shown.flows?.every((f) => f.attribution === "disputed");
  const first = ticket.history?.findLast((step) => step.type === "infected")?.time ?? ticket.first_notice;
  return [
    el("div", { class: "title", id: "address" },
      el("div", { class: "heading" },
        el("h1", {}, el("bdi", {}, name)),
        el("p", { class: "muted" }, particulars(shown),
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

// sentBy says a revealed evidence flow with its source.
export function sentBy(f) {
  const nat = f.public_address ? [" behind ", code(f.public_address)] : null;
  const victim = f.victim ? [" against ", code(f.victim)] : null;
  return [flow(f.flow), ", sent by ", code(f.address), nat, victim, holder(f)];
}

// revealedFlow returns that of a finding. The finding may have got a newer one since.
export function revealedFlow(h, finding, { flows = [] } = {}) {
  const ofKind = (list) => list.filter(({ kind }) => kind === finding.kind);
  const candidates = ofKind(flows);
  const isOnlyOne = candidates.length === 1 && ofKind(h.findings).length === 1;
  return candidates.find((f) => isOnlyOne || JSON.stringify(f.flow) === JSON.stringify(finding.flow));
}

// sources lists the revealed flows that no finding shows, and the feeds that name a host.
export function sources(h, shown = {}) {
  const inFindings = h.findings.map((p) => revealedFlow(h, p, shown));
  const stillCounts = (f) => h.findings.some((p) => p.kind === f.kind);
  const others = (shown.flows ?? []).filter((f) => stillCounts(f) && !inFindings.includes(f));
  const items = [...others.map((f) => el("li", {}, `${behaviour(f)}: `, sentBy(f))), ...listings(shown)];
  return items.length ? el("ul", { id: "sources" }, items) : null;
}

// confirmation says that a verdict has made a host a C2 server. c is its case, or null.
function confirmation(h, c) {
  const number = c?.servers?.find((s) => s.pseudonym === h.pseudonym && s.listed_by)?.listed_by;
  if (!number) return null;
  const family = number === c.number && c.family ? ` of ${capital(c.family)}` : "";
  return [el("strong", {}, `A confirmed C2 server${family}`), " (", el("a", { href: `case?number=${number}` }, `case ${number}`), "). "];
}

// outsider describes a host that is no customer.
export function outsider({ h, c, shown = {} }) {
  const links = lookUps(shown);
  const inbound = (h.services ?? []).filter((s) => s.inbound);
  const details = listings({ ...shown, services: inbound });
  return el("section", { class: "card prose", id: "state", "aria-label": "State" },
    el("p", { class: "says" },
      confirmation(h, c),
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
