// Shows the address, AS and owner of each server in a case's section #servers, beside the link to its page.
// They are kept in this module alone, so they outlast a refresh and end with the page.
import { byId, el, show } from "./dom.js";
import { askReason, mayReveal, standingReason } from "./reason.js";
import { explain, post } from "./server.js";

// The operator's browser asks these sites, after a click. Only the first takes an IPv6 prefix.
const sites = [
  { name: "RIPEstat", url: "https://stat.ripe.net/resource/", takesPrefix: true },
  { name: "VirusTotal", url: "https://www.virustotal.com/gui/ip-address/" },
  { name: "ThreatFox", url: "https://threatfox.abuse.ch/browse.php?search=ioc%3A" },
];

let shownCase; // undefined unless the page has a section of servers
let revealed = new Map(); // hosts by pseudonym
let asked = new Set(); // pseudonyms, also those that the key file cannot reveal
let isForStandingReason = false; // then they are hidden with the names
let fault = "";

// owner names the autonomous system of a revealed host, "" if it is not known.
export const owner = (h) => [h.asn ? `AS${h.asn}` : null, h.owner].filter(Boolean).join(" ");

// revealedAs returns the address and owner of a server, undefined unless the page shows them.
export function revealedAs(pseudonym) {
  const h = revealed.get(pseudonym);
  return h?.address ? `${h.address} ${owner(h)}`.trim() : undefined;
}

// lookUps returns the links for a revealed host, null unless it is certain that it is no customer.
export function lookUps(h) {
  if (!h.outside) return null;
  const isPrefix = h.address.includes("/");
  const link = ({ name, url }) => el("a", { href: url + h.address, target: "_blank", rel: "noreferrer noopener", "aria-label": `${name}: look up ${h.address}` }, name);
  const links = sites.filter((site) => site.takesPrefix || !isPrefix).map(link);
  return el("span", { class: "look-ups" }, links.map((a, i) => [i ? " · " : null, a]));
}

function identity(h) {
  return el("span", { class: "who server" },
    el("strong", { class: "code" }, h.address ?? h.subscriber ?? "no address known"), " ", owner(h), " ", lookUps(h));
}

const isComplete = () => shownCase.servers.every((s) => asked.has(s.pseudonym));

// load reveals all servers of the case, and no client. The audit lines have the case's number.
async function load(reason) {
  const before = asked;
  asked = new Set(shownCase.servers.map((s) => s.pseudonym)); // now, so that a refresh does not ask again
  try {
    const answer = await post("api/v1/reveal", { case: shownCase.number, reason });
    revealed = new Map(answer.hosts.map((h) => [h.pseudonym, h]));
    fault = answer.warning ?? "";
  } catch (error) {
    asked = before;
    throw error;
  }
}

function ask(event) {
  askReason(event.target.textContent, load, () => {
    isForStandingReason = false;
    draw();
    byId("server-addresses")?.focus();
  });
}

function bar() {
  const button = el("button", { type: "button", id: "show-servers" }, "Show addresses and owners");
  button.addEventListener("click", ask);
  const done = el("span", { class: "muted" }, "The addresses are shown, and audited.");
  return [isComplete() ? done : button, el("span", { class: "hot", role: "alert" }, ` ${fault}`)];
}

function draw() {
  if (isForStandingReason && !standingReason()) {
    revealed = new Map();
    asked = new Set();
    isForStandingReason = false;
    fault = "";
  }
  const section = byId("servers");
  if (!section) return;
  for (const old of section.querySelectorAll(".who.server")) old.remove();
  for (const link of section.querySelectorAll('a[href^="host?pseudonym="]')) {
    const h = revealed.get(new URL(link.href).searchParams.get("pseudonym"));
    if (h) link.after(identity(h));
  }
  show(byId("server-addresses"), bar());
}

// showServers fills in the section. While the tab shows names, it needs no click.
export async function showServers() {
  if (!shownCase) return;
  draw();
  const reason = standingReason();
  if (!reason || isComplete()) return;
  try {
    await load(reason);
    isForStandingReason = true;
  } catch (error) {
    fault = explain(error);
  }
  draw();
}

// serverAddresses is the place for the button, within the section of the servers of case c.
export function serverAddresses(c) {
  if (!mayReveal) return null;
  shownCase = c;
  return el("p", { id: "server-addresses", tabindex: "-1" }, bar());
}
