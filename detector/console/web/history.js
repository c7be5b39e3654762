// A customer's notices, restrictions and cleanups, the newest first.
import { isGardenStep } from "./call.js";
import { el } from "./dom.js";
import { ago } from "./words.js";

const most = 8; // entries outside the fold

// A customer may have written a note, so its direction must not spread to other text.
export const quote = (note) => ["“", el("bdi", {}, note), "”"];

// words has the title and detail of a step, by its type and reason, or else by its type.
const words = {
  infected: ["First notice"],
  still_infected: ["Reminder"],
  "still_infected new_kind": ["Further notice, for a new problem"],
  "still_infected named": ["Notice, now with the customer's name"],
  returned: ["The bot returned; new notice"],
  "returned not_cleaned": ["The bot went on after the cleanup; new notice"],
  "returned undone": ["Notice repeated, because the cleanup was undone"],
  quiet: ["Closed", "The bot had not shown for some time."],
  retracted: ["Notice retracted", "It was our mistake."],
  "retracted attribution": ["Notice retracted", "The traffic was not this customer's."],
  "retracted merged": ["Moved to the customer who had this address"],
  walled: ["Walled", "The bot was still active after the warning."],
  released: ["Released", "The reason to wall the line no longer held."],
  "released cleaned": ["Released on probation"],
  "released stopped": ["Released", "The bot had stopped."],
  "released check": ["Released for a check", "The line is walled again if the bot goes on."],
};

// A step that no output waits for may still have reached none: its mail was discarded, or none takes its kind.
function delivery(step) {
  if (!step.undelivered) return "";
  return isGardenStep(step) ? "Not confirmed by the network yet." : `Not delivered yet to: ${step.undelivered.join(", ")}.`;
}

function ofStep(step) {
  const [title, detail = ""] = words[`${step.type} ${step.reason}`] ?? words[step.type] ?? [step.says];
  const isBad = ["walled", "returned"].includes(step.type) && step.reason !== "undone";
  return { time: step.time, title, detail: `${detail} ${delivery(step)}`.trim(), isBad };
}

const by = (login) => login ? ` by ${login}` : "";

// A cleanup has the time that the customer gave, not that of its recording.
function ofCleanup(c) {
  if (c.undone) return { time: c.time, title: "Cleanup", detail: `It was later undone${by(c.undone_by)}.` };
  return { time: c.time, title: "Cleanup", detail: [c.by ? `Recorded by ${c.by}. ` : null, c.note ? quote(c.note) : null] };
}

const ofDismissal = (d) => ({ time: d.since, title: `Dismissed as a false alarm${by(d.by)}` });

// A cleanup has its own entry, with its author and note.
const isCleanup = ({ type, reason }) => type === "cleaned" || type === "quiet" && reason === "cleaned";

const item = ({ time, title, detail, isBad }) => el("li", { class: isBad ? "look" : null },
  el("span", {}, title), " ", time ? ago(time) : null, detail ? el("small", {}, detail) : null);

const list = (entries) => el("ol", { class: "history" }, entries.map(item));

export function history({ h, steps, cleanups, situation }) {
  const entries = [
    ...steps.filter((step) => !isCleanup(step)).map(ofStep).reverse(),
    ...cleanups.map(ofCleanup),
    ...(h.dismissals ?? []).map(ofDismissal),
  ];
  entries.sort((a, b) => Date.parse(b.time) - Date.parse(a.time));
  if (situation === "verified") entries.unshift({ title: "Cleanup verified", detail: "The bot has stopped." }); // its time is not stored
  const earlier = entries.slice(most);
  return [
    el("div", { class: "title" }, el("h2", {}, "History")),
    entries.length ? list(entries.slice(0, most)) : el("p", { class: "muted" }, "No notice or cleanup is on record."),
    earlier.length ? el("details", { id: "earlier" }, el("summary", { id: "earlier-summary" }, `${earlier.length} earlier`), list(earlier)) : null,
  ];
}
