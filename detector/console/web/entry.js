// Shows the feed entry behind a listed server, so that a person can doubt it without knowing the address.
import { el, fact } from "./dom.js";
import { bytes, count, help, span } from "./words.js";

// date says when the entry was made, and how long before the case was seen last.
function date(c) {
  if (!c.entry.since) return "unknown";
  const days = Math.floor((Date.parse(c.seen) - Date.parse(c.entry.since)) / 86_400_000);
  return days < 2 ? c.entry.since : `${c.entry.since}, ${count(days)} days old`;
}

// doubt warns at the top of a case whose feed entry may be wrong, until the case has a verdict.
export function doubt(c) {
  if (c.state !== "open" || c.usage !== "browses") return null;
  return el("p", { class: "blind", id: "doubt" }, "⚠ The feed entry may be wrong: most clients use the server like a web site. ",
    "If the server is legitimate, set the verdict ", el("strong", {}, "harmless: mistake"), ".");
}

// readings say what the usage of most clients means for the entry.
const readings = {
  beacons: "Most clients beacon, as bots do. Update and telemetry services get beacons too.",
  browses: "Most clients use the server like a web site. The entry may be wrong, or the address may be shared.",
};

// entry describes the feed entry of a case with one listed server.
export function entry(c) {
  const hasServer = Boolean(c.members[0]?.role);
  if (!c.entry || !hasServer) return null;
  const clients = c.hosts - 1;
  const { feeds, family, beaconing = 0, browsing = 0 } = c.entry;
  const interval = c.period_seconds ? `, every ${span(c.period_seconds)}` : "";
  return el("section", { id: "entry" },
    el("h2", {}, "Feed entry"),
    el("dl", { class: "facts" },
      fact("Feed", el("a", { href: "feeds" }, feeds.join(", "))),
      fact("Family", family ?? "not named"),
      fact("Entry date", date(c)),
      fact("Clients", count(clients)),
      fact(["Clients that ", help("Beacon", "beacon")], count(beaconing) + interval),
      fact("Clients that browse", count(browsing)),
      fact("Data per client (median)", c.pair_bytes ? bytes(c.pair_bytes) : "unknown")),
    el("p", {}, readings[c.usage] ?? "The traffic neither supports the entry nor speaks against it."));
}
