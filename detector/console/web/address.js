// Shows the address of a host, or those of a case's servers, to a login with the right. They are kept
// in this module alone, so they outlast a refresh and end with the page.
import { byId, el, fact, show } from "./dom.js";
import { behaviour, flow } from "./findings.js";
import { lookUps, owner } from "./owners.js";
import { askReason, mayReveal } from "./reason.js";
import { requestButton } from "./request.js";
import { post } from "./server.js";
import { bytes, count, help, host, minute, plural, service } from "./words.js";

let revealed; // the answer
let cleaned; // the time of the host's last cleanup, whose note is in the answer

const code = (text) => el("strong", { class: "code" }, text);

function identity(h) {
  const address = h.address ? code(h.address) : "none known";
  const system = owner(h) ? fact("AS and owner", owner(h)) : null;
  if (h.address && !h.subscriber) return el("dl", { class: "facts" }, fact("IP address", address), system);
  return el("dl", { class: "facts" }, fact("Subscriber", h.subscriber ? code(h.subscriber) : "name not known on this node"), fact("IP address now", address));
}

function holder(f) {
  if (f.attribution === "disputed") return [". ", el("strong", { class: "hot" }, "Disputed"), ": this flow may be somebody else's, so send no notice for it."];
  if (!f.subscriber) return null;
  const session = f.session ? `, session ${f.session}` : "";
  const doubt = f.attribution === "unconfirmed" ? " (not yet confirmed by accounting)" : "";
  return `, held by ${f.subscriber}${session}${doubt}`;
}

function source(f) {
  const nat = f.public_address ? [" behind ", code(f.public_address)] : null;
  const victim = f.victim ? [" against ", code(f.victim)] : null;
  return el("li", {}, `${behaviour(f)}: `, flow(f.flow), ", sent by ", code(f.address), nat, victim, holder(f));
}

function listing(l) {
  const port = l.port ? `port ${l.port}` : "any port";
  const family = l.family ? `, ${l.family}` : "";
  const since = l.since ? ["since ", minute(l.since)] : "without a date";
  const doubt = l.set_aside ? `, set aside as ${l.set_aside}` : "";
  return el("li", {}, "Named by ", el("strong", {}, l.feed), " ", since, ": ", code(l.entry), `, ${port}${family}${doubt}`);
}

function clients(s) {
  const name = s.other ? "other ports" : service(s.proto, s.port);
  const silent = s.unanswered ? `, ${count(s.unanswered)} without a reply` : "";
  const each = s.flows ? `, ${bytes(s.bytes / s.flows)} per flow` : "";
  return el("li", {}, `${plural(s.peers, "client")} on ${name}${silent}: ${plural(s.flows, "flow")}, ${bytes(s.bytes)}${each}`);
}

// A customer may have written the note, so its direction must not spread to other text.
const cleanupNote = (text) => text ? el("p", { id: "cleanup-note" }, "Note of the last cleanup: ", el("bdi", {}, text)) : null;

function describe(h, title, links) {
  const details = [h.listings?.map(listing), h.services?.map(clients), h.flows?.map(source)].flat().filter(Boolean);
  return el("div", { class: "card revealed" }, title, identity(h), cleanupNote(h.cleanup_note),
    links ? el("p", {}, "Look up: ", links) : null, details.length ? el("ul", {}, details) : null);
}

// wrongEntry says how to recognise a wrong feed entry, and what to do about it.
function wrongEntry(server) {
  const address = server.address?.split("/")[0] ?? "ADDRESS";
  return [
    el("p", {}, el("strong", {}, "Is the feed's entry wrong? "), "Find the owner with ", el("code", {}, `whois ${address}`),
      ". The entry is probably wrong if the address belongs to a CDN or a well-known service, the entry is months old, or many clients exchange much data with it."),
    el("p", {}, "If so, do not block the server. Set the verdict ", el("strong", {}, "harmless: mistake"), ", which withdraws this finding from all customers of the case. ",
      "The verdict also covers new clients, but the case reopens if their number doubles. For a lasting fix, tell the feed's publisher, ",
      "and ask your administrator to enter the address as a shared server (a feed with ", el("code", {}, "role: shared"), ")."),
  ];
}

function drawServers(servers) {
  const listed = servers.find((s) => s.listings || s.services);
  const title = (s) => el("p", { class: "muted" }, "Server ", host(s.pseudonym, null));
  return [servers.map((s) => describe(s, title(s), lookUps(s))), listed ? wrongEntry(listed) : null];
}

// place returns the addresses if they were revealed, and else the button that asks for them.
function place(label, body, draw) {
  const button = el("button", { type: "button", id: "show-address" }, label);
  const reveal = async (reason) => {
    revealed = await post("api/v1/reveal", { ...body, reason });
  };
  const answer = () => [draw(revealed.hosts), revealed.warning ? el("p", { class: "hot" }, revealed.warning) : null];
  button.addEventListener("click", () => askReason(label, reveal, () => {
    show(byId("address"), answer());
    byId("address").focus();
  }));
  return el("div", { id: "address", tabindex: "-1" }, revealed ? answer() : button);
}

// hostAddress offers the address of a host. Without the right, it can be requested for the host's case c.
export function hostAddress(h, c) {
  const { pseudonym } = h;
  if (cleaned !== h.cleanup?.time) revealed = undefined;
  cleaned = h.cleanup?.time;
  if (mayReveal) return place("Show address", { pseudonym }, ([shown]) => describe(shown));
  if (!c) return null;
  const member = h.left ? { pseudonym, until: h.left } : { pseudonym, since: h.suspect?.since ?? c.since };
  return requestButton(c, member);
}

// caseAddresses offers the addresses of a case's servers. Without the right, those of all members can be requested.
export function caseAddresses(c) {
  const title = el("h2", {}, "IP addresses");
  const hasServer = Boolean(c.servers) || [...c.members, ...c.former].some((m) => m.acts_as === "server");
  if (!mayReveal) {
    return [title, el("p", {}, "This login sees only ", help("Pseudonym", "pseudonyms"),
      ". An operator with the pseudonymisation key can reveal the addresses, and the names of known subscribers."), requestButton(c)];
  }
  const members = el("p", { class: "muted" }, el("a", { href: "#members" }, "Members"), " has a button for their names and addresses. ",
    el("code", {}, `flowhound reveal --case ${c.number} --reason TEXT`), " lists them all.");
  return [title, hasServer ? place(c.servers?.length > 1 ? "Show addresses of the servers" : "Show address of the server", { case: c.number }, drawServers) : null, members];
}
