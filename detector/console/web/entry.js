// Shows the feed entry behind a listed server, so that a person can doubt it.
import { el, fact } from "./dom.js";
import { ago, bytes, count, help, plural, service, span } from "./words.js";

// date says when the entry was made, and how long before the case was seen last.
function date(c) {
  if (!c.entry.since) return "unknown";
  const days = Math.floor((Date.parse(c.seen) - Date.parse(c.entry.since)) / 86_400_000);
  return days < 2 ? c.entry.since : `${c.entry.since}, ${count(days)} days old`;
}

// readings say what the usage of most clients means for the entry.
const readings = {
  beacons: "Most clients beacon, as bots do. Update and telemetry services get beacons too.",
  browses: "Most clients use the server like a web site. The entry may be wrong, or the address may be shared.",
};

function listing(l) {
  const port = l.port ? `port ${l.port}` : "any port";
  const family = l.family ? `, ${l.family}` : "";
  const since = l.since ? ago(l.since) : "without a date";
  const doubt = l.set_aside ? `, set aside as ${l.set_aside}` : "";
  return el("li", {}, "Named by ", el("strong", {}, l.feed), " ", since, ": ", el("span", { class: "code" }, l.entry), `, ${port}${family}${doubt}`);
}

function traffic(s) {
  const name = s.other ? "other ports" : service(s.proto, s.port);
  const silent = s.unanswered ? `, ${count(s.unanswered)} without a reply` : "";
  const each = s.flows ? `, ${bytes(s.bytes / s.flows)} per flow` : "";
  return el("li", {}, `${plural(s.peers, "client")} on ${name}${silent}: ${plural(s.flows, "flow")}, ${bytes(s.bytes)}${each}`);
}

// listings returns the feed entries of a revealed host, and what its clients do there, as items of a list.
export const listings = (h) => [...h.listings?.map(listing) ?? [], ...h.services?.map(traffic) ?? []];

const wrongEntry = (address = "ADDRESS") => el("details", { id: "wrong-entry", class: "prose" },
  el("summary", {}, "Is the feed's entry wrong?"),
  el("p", {}, "Check the owner above, or with ", el("code", {}, `whois ${address.split("/")[0]}`),
    ". The entry is probably wrong if the address belongs to a CDN or a well-known service, the entry is months old, or many clients exchange much data with it."),
  el("p", {}, "If so, do not block the server. Set the verdict ", el("strong", {}, "harmless: mistake"), ", which withdraws this finding from all customers of the case. ",
    "The verdict also covers new clients, but the case reopens if their number doubles. For a lasting fix, tell the feed's publisher, ",
    "and ask your administrator to enter the address as a shared server (a feed with ", el("code", {}, "role: shared"), ")."));

// entry is the card of a case whose servers a feed lists. revealed are the servers that the page shows.
export function entry({ case: c, centre }, revealed) {
  const restsOnEntry = Boolean(c.entry && centre);
  const listed = revealed.filter((h) => listings(h).length);
  if (!restsOnEntry && !listed.length) return null;
  return el("section", { id: "entry", class: "card prose" },
    el("h2", {}, "Feed entry"),
    restsOnEntry ? usage(c) : null,
    listed.map((h) => el("ul", {}, listings(h))),
    wrongEntry(listed[0]?.address));
}

function usage(c) {
  const clients = c.hosts - 1;
  const { feeds, family, beaconing = 0, browsing = 0 } = c.entry;
  const interval = c.period_seconds ? `, every ${span(c.period_seconds)}` : "";
  return [
    el("dl", { class: "facts" },
      fact("Feed", el("a", { href: "feeds" }, feeds.join(", "))),
      fact("Family", family ?? "not named"),
      fact("Entry date", date(c)),
      fact("Clients", count(clients)),
      fact(["Clients that ", help("Beacon", "beacon")], count(beaconing) + interval),
      fact("Clients that browse", count(browsing)),
      fact("Data per client (median)", c.pair_bytes ? bytes(c.pair_bytes) : "unknown")),
    el("p", {}, readings[c.usage] ?? "The traffic neither supports the entry nor speaks against it."),
  ];
}
