// Shows the servers that known bots lead to, so that a person can decide whether they are C2 servers.
import { el, table } from "./dom.js";
import { serverAddresses } from "./owners.js";
import { during, timeline } from "./timeline.js";
import { caseLink, count, host, minute, plural, service } from "./words.js";

const shown = 5; // servers before the others are folded
const drawn = 12; // servers on the timeline

// isConfirmed says that the verdict botnet is in force. The case is still open while a server waits for a decision.
export const isConfirmed = (c) => c.state === "botnet" || c.verdict?.is === "botnet";

// part says what a member is in its campaign.
export function part(m) {
  if (m.acts_as === "server") return "server";
  return m.known_bot ? "known bot" : "other client";
}

// waits says that a confirmed case asks for a decision on a server.
const waits = (c, s) => isConfirmed(c) && c.life !== "gone" && !s.listed_by && Boolean(s.proposed || s.undecided);

// listing says whether a verdict has made a server a C2 server, or would.
function listing(c, s) {
  if (s.listed_by === c.number) return ["until ", minute(s.listed_until)];
  if (s.listed_by) return ["by ", caseLink(s.listed_by)];
  if (waits(c, s)) return el("strong", { class: "hot" }, s.undecided || c.expired ? "no: you decide" : "no: joined later");
  if (s.proposed) return "proposed";
  return s.left_out ? "left out" : "no";
}

const classes = {
  "candidate": "C2 candidate",
  "sinkhole": "a reporter's sinkhole",
  "bots-only": "used only by bots, like a victim or a loader",
  "shared": "shared with other customers",
};

// reasons says what a server is, why it is left out, and what a listing would not do.
export function reasons(s) {
  let what = classes[s.class];
  if (s.successor) what = "took over the bots of a confirmed server";
  if (s.undecided) what = "the bots have left for it, but the flows cannot tell whether it is their C2 server";
  if (s.left_out) what = s.left_out;
  return [what, s.warning && !s.left_out ? el("strong", { class: "hot warning" }, ` ⚠ ${s.warning}`) : null];
}

const columns = [["Server", "name wide"], ["Port", "wide"], ["Clients", "n wide"], ["Known bots", "n wide"], ["Confirmed as C2", "wide"], ["Why", "wide"]];

function row(c, s) {
  const counts = s.clients ? [count(s.clients), count(s.known_bots)] : ["its bots have left", ""];
  return [host(s.pseudonym, null), service(s.proto, s.port), ...counts, listing(c, s), reasons(s)];
}

// moves draws when the botnet used each of its listed servers.
export function moves(c) {
  const used = (c.servers ?? []).filter((s) => s.last_used && (s.listed_by === c.number || s.undecided));
  const hosts = [...new Map(used.map((s) => [s.pseudonym, s])).values()].toSorted((a, b) => Date.parse(a.first_used) - Date.parse(b.first_used));
  const newest = hosts.slice(-drawn);
  if (!newest.length) return null;
  const label = (s) => el("a", { href: `host?pseudonym=${s.pseudonym}`, class: "code", title: s.pseudonym }, `${s.pseudonym.slice(0, 13)}…`);
  const size = { label: "Hosts", text: `${plural(c.hosts, "host")} now`, levels: c.sizes.map((p) => [p.time, p.hosts]) };
  return el("section", { id: "moves" }, el("h2", {}, "Timeline"),
    timeline([...newest.map((s) => during(label(s), s.last_used, s.first_used)), size], c.seen,
      `${newest.length < hosts.length ? `The newest ${newest.length} of ${count(hosts.length)} servers` : "Each server"} from the first to the last use by its bots, and the size of the case: at most ${plural(Math.max(...c.sizes.map((p) => p.hosts)), "host")}.`));
}

// servers lists those of a campaign. Any that wait for a repeated verdict come first.
export function servers(c) {
  if (!c.servers) return null;
  const rows = c.servers.toSorted((a, b) => waits(c, b) - waits(c, a)).map((s) => row(c, s));
  const more = rows.slice(shown);
  return el("section", { id: "servers" },
    el("h2", {}, `Servers (${count(rows.length)})`),
    serverAddresses(c),
    table("Outside servers, with the customers that use them", columns, rows.slice(0, shown)),
    more.length ? el("details", { id: "more-servers" }, el("summary", {}, plural(more.length, "more server")), table("The other servers", columns, more)) : null);
}

// unreviewed warns at the top of a confirmed campaign that has got servers since its verdict.
export function unreviewed(c) {
  if (!c.unreviewed_servers) return null;
  const news = c.state === "open" && !c.expired ? "The bots have moved, and the verdict does not cover their new server" : `${plural(c.unreviewed_servers, "server")} joined after the verdict`;
  return el("p", { class: "blind", id: "unreviewed" }, `⚠ ${news}. `,
    "Only a confirmed server puts its clients on the infected list. Set the verdict ", el("strong", {}, "botnet"), " again, and tick the C2 servers.");
}

// expiry warns at the top of a campaign whose confirmation runs out under its bots.
export function expiry(c) {
  if (!c.expires) return null;
  return el("p", { class: "blind", id: "expiry" }, `⚠ The confirmation ${c.expired ? "expired" : "expires"} on `, minute(c.expires), ", but bots remain. ",
    "Set the verdict ", el("strong", {}, "botnet"), " again to renew it.");
}
