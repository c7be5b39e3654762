// The history of a case, with the customers that joined last.
import { capital, some } from "./campaign.js";
import { el } from "./dom.js";
import { nameOf } from "./names.js";
import { ago, now, plural } from "./words.js";

const shown = 6; // steps before the others are folded
const hour = 3_600_000; // ms

// judgedAgo says when a person acted. Only the end of the slice before that is recorded.
export function judgedAgo(time) {
  const age = now() - Date.parse(time);
  return age >= 60_000 && age < hour ? el("span", { class: "muted bound" }, "less than ", ago(time)) : ago(time);
}

function title({ case: c, moves }, event) {
  if (["botnet", "harmless", "later"].includes(event.what)) return `Verdict: ${event.what}`;
  if (event.what === "open") return "Verdict withdrawn";
  if (event.what === "revealed") return "Addresses revealed";
  if (event.what === "appeared" && c.sizes.length) return `Appeared with ${plural(c.sizes[0].hosts, "host")}`;
  const heirs = moves.filter((move) => move.confirmed === event.time);
  if (event.what === "moved" && heirs.length === 1) return ["Move to ", nameOf(heirs[0].server), " confirmed"];
  return [capital(event.what), event.case ? [" ", el("a", { href: `case?number=${event.case}` }, `case ${event.case}`)] : null];
}

const detail = ({ reason, by, note }) => [
  reason ? `${capital(reason)}. ` : null,
  by ? ["By ", el("bdi", {}, by), note ? ": " : null] : null,
  note ? ["“", el("bdi", {}, note), "”"] : null,
];

// sinceMove explains why the picture has fewer bots that moved than the only move had.
function sinceMove({ moves, picture }, event) {
  const cleaned = picture?.cleaned_after_move;
  return event.what === "moved" && moves.length === 1 && cleaned ? `${plural(cleaned, "bot")} that moved ${cleaned === 1 ? "is" : "are"} cleaned now.` : null;
}

const item = (step) => el("li", { class: step.isAlarming ? "look" : null }, el("span", {}, step.title),
  step.by ? judgedAgo(step.time) : ago(step.time), el("small", {}, step.detail));

const list = (steps) => el("ol", { class: "history" }, steps.map(item));

// events is the card, the newest step first.
export function events(view) {
  const own = view.case.history.toReversed().map((event) => ({
    time: event.time, by: event.by, title: title(view, event), detail: [detail(event), sinceMove(view, event)],
    isAlarming: ["moved", "reopened"].includes(event.what),
  }));
  const joins = view.joins.map((join) => ({ time: join.time, title: [some(join), " joined"] }));
  const steps = [...own, ...joins].sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
  const earlier = steps.slice(shown);
  return el("section", { id: "history", class: "card" },
    el("div", { class: "title" }, el("h2", {}, "History")),
    list(steps.slice(0, shown)),
    earlier.length ? el("details", { id: "earlier" }, el("summary", {}, plural(earlier.length, "earlier step")), list(earlier)) : null);
}
