// The history of a case, with the customers that joined last.
import { capital, some } from "./campaign.js";
import { el } from "./dom.js";
import { nameOf } from "./names.js";
import { ago, plural } from "./words.js";

const shown = 6; // steps before the others are folded

function title({ case: c, moves }, event) {
  if (["botnet", "harmless", "later"].includes(event.what)) return `Verdict: ${event.what}`;
  if (event.what === "open") return "Verdict withdrawn";
  if (event.what === "revealed") return "Addresses revealed";
  if (event.what === "appeared" && c.sizes.length) return `Appeared with ${plural(c.sizes[0].hosts, "host")}`;
  const heirs = moves.filter((move) => move.confirmed === event.time);
  if (event.what === "moved" && heirs.length === 1) return ["Moved to ", nameOf(heirs[0].server)];
  return [capital(event.what), event.case ? [" ", el("a", { href: `case?number=${event.case}` }, `case ${event.case}`)] : null];
}

const detail = ({ reason, by, note }) => [
  reason ? `${capital(reason)}. ` : null,
  by ? ["By ", el("bdi", {}, by), note ? ": " : null] : null,
  note ? ["“", el("bdi", {}, note), "”"] : null,
];

const item = (step) => el("li", { class: step.isAlarming ? "look" : null }, el("span", {}, step.title), ago(step.time), el("small", {}, step.detail));

const list = (steps) => el("ol", { class: "history" }, steps.map(item));

// events is the card, the newest step first.
export function events(view) {
  const own = view.case.history.toReversed().map((event) => ({
    time: event.time, title: title(view, event), detail: detail(event), isAlarming: ["moved", "reopened"].includes(event.what),
  }));
  const joins = view.joins.map((join) => ({ time: join.time, title: [some(join), " joined"] }));
  const steps = [...own, ...joins].sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
  const earlier = steps.slice(shown);
  return el("section", { id: "history", class: "card" },
    el("div", { class: "title" }, el("h2", {}, "History")),
    list(steps.slice(0, shown)),
    earlier.length ? el("details", { id: "earlier" }, el("summary", {}, plural(earlier.length, "earlier step")), list(earlier)) : null);
}
