// Whether a ticket's bot has stopped, and what happened to the customer's tickets so far.
import { el } from "./dom.js";
import { behaviour } from "./findings.js";
import { minute } from "./words.js";

const activity = (a) => el("li", {}, el("strong", {}, `${behaviour(a)}:`), ` ${a.did} until `, minute(a.last), `; ${a.since}.`);

// activities says what flows showed of each kind of finding, and what they show since.
export function activities(ticket) {
  if (!ticket.activities) return null;
  const hasRate = ticket.activities.some((a) => a.per_day);
  return [
    el("h3", {}, "Has it stopped?"),
    el("ul", { id: "activities" }, ticket.activities.map(activity)),
    hasRate ? el("p", { class: "note" }, "Rates count what the flows show. They are not scaled by the sampling rate.") : null,
  ];
}

function step(event) {
  const kinds = event.kinds?.map((kind) => behaviour({ kind })).join(", ");
  return el("li", {}, minute(event.time), `: ${event.says}`, kinds ? ` (${kinds})` : null);
}

// incidents lists the steps of all remembered incidents, the oldest first.
export function incidents(ticket) {
  if (!ticket.history) return null;
  return [el("h3", {}, "History"), el("ul", { id: "incidents" }, ticket.history.map(step))];
}
