// Shows the servers that known bots lead to, so that a person can decide whether they are C2 servers.
import { el, table } from "./dom.js";
import { serverAddresses } from "./owners.js";
import { caseLink, count, host, minute, plural, service } from "./words.js";

const shown = 5; // servers before the others are folded

// part says what a member is in its campaign.
export function part(m) {
  if (m.acts_as === "server") return "server";
  return m.known_bot ? "known bot" : "quiet client";
}

// listing says whether a verdict has made a server a C2 server.
function listing(c, s) {
  if (s.listed_by === c.number) return ["until ", minute(s.listed_until)];
  if (s.listed_by) return ["by ", caseLink(s.listed_by)];
  if (s.class && !s.proposed) return "never";
  return s.proposed && c.state === "botnet" && c.life !== "gone" ? el("strong", { class: "hot" }, "no: joined later") : "no";
}

const classes = {
  "candidate": "C2 candidate",
  "sinkhole": "a reporter's sinkhole",
  "bots-only": "used only by bots, like a victim or a loader",
  "shared": "shared with other customers",
};

const columns = [["Server", "name wide"], ["Port", "wide"], ["Clients", "n wide"], ["Known bots", "n wide"], ["Listed as C2", "wide"], ["Class", "wide"]];

function row(c, s) {
  const counts = s.clients ? [count(s.clients), count(s.known_bots)] : ["left the case", ""];
  return [host(s.pseudonym, null), service(s.proto, s.port), ...counts, listing(c, s), classes[s.class] ?? s.class ?? ""];
}

// servers lists those of a campaign. Any that wait for a repeated verdict come first.
export function servers(c) {
  if (!c.servers) return null;
  const waits = (s) => Number(Boolean(s.proposed && !s.listed_by));
  const rows = c.servers.toSorted((a, b) => waits(b) - waits(a)).map((s) => row(c, s));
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
  return el("p", { class: "blind", id: "unreviewed" }, `⚠ ${plural(c.unreviewed_servers, "server")} joined after the verdict. `,
    "Only a listed server puts its clients on the infected list. To list all, set the verdict ", el("strong", {}, "botnet"), " again.");
}
