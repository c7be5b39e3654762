// Says what a case makes of a server, for its page and for the dialog of a verdict.
import { el } from "./dom.js";
import { nameOf } from "./names.js";
import { plural, service } from "./words.js";

// isConfirmed says that the verdict botnet is in force. The case is still open while a server waits for a decision.
export const isConfirmed = (c) => c.state === "botnet" || c.verdict?.is === "botnet";

// isCampaign says that a verdict on the case is about its servers.
export const isCampaign = (c) => c.kind === "shared-servers";

export const capital = (text) => text.charAt(0).toUpperCase() + text.slice(1);

// some names the first of a number of hosts.
export function some({ count, named }) {
  const [first, second] = named.map((pseudonym) => nameOf(pseudonym));
  if (count === 1) return first;
  if (count === 2) return [first, " and ", second];
  return [first, ", ", second, ` and ${plural(count - 2, "other")}`];
}

// ports names the main port of a server, and counts the others.
export function ports(s) {
  if (s.ports_differ) return "various ports";
  const main = s.proto ? service(s.proto, s.port) : "port unknown";
  return s.more_ports ? `${main} and ${plural(s.more_ports, "more port")}` : main;
}

const classes = {
  "candidate": "C2 candidate",
  "sinkhole": "A reporter's sinkhole",
  "bots-only": "Used only by bots, like a victim or a loader",
  "shared": "Shared with other customers",
};

// evidence are the uses for which a server is proposed.
const evidence = {
  returns: "its clients keep returning",
  stays: "its clients stay connected",
  uploads: "its clients upload to it",
};

function reason(s) {
  const isSharedAndLeftOut = s.class === "shared" && s.left_out?.startsWith("the verdict");
  if (isSharedAndLeftOut) return "Also used by customers outside this case";
  if (s.left_out) return capital(s.left_out);
  if (s.undecided) return "The bots have left for it, but the flows cannot tell whether it is their C2 server";
  if (s.standing === "replaced" && s.notified) return `Stays as evidence for ${plural(s.notified, "open ticket")}`;
  if (s.standing === "replaced") return "Stays confirmed, as evidence rests on it";
  if (s.successor) return ["Took over the bots of ", s.parent ? nameOf(s.parent) : "a confirmed server"];
  if (s.standing === "confirmed") return "Confirmed by the verdict";
  if (s.proposed && evidence[s.use]) return `${s.class === "bots-only" ? "Used only by bots" : classes[s.class]}: ${evidence[s.use]}`;
  return classes[s.class];
}

// reasons says what a server is, why it is left out, and what a listing would not do.
export function reasons(s) {
  const warns = s.warning && !s.left_out;
  return [el("small", {}, reason(s)), warns ? el("small", {}, el("strong", { class: "hot" }, `⚠ ${capital(s.warning)}`)) : null];
}
