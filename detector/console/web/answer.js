// The top of a customer's page: the state in a sentence, and the three questions of every call.
import { isAfter } from "./call.js";
import { el } from "./dom.js";
import { quote } from "./history.js";
import { restriction, stageBar } from "./line.js";
import { meaning } from "./situations.js";
import { ago, plural } from "./words.js";

// openings returns the first notice of each time that the customer was infected.
function openings(steps) {
  const isRetracted = ({ incident }) => steps.some((step) => step.incident === incident && step.type === "retracted");
  return steps.filter((step) => ["infected", "returned"].includes(step.type) && step.reason !== "undone" && !isRetracted(step));
}

function before({ steps, cleanups, situation, line }) {
  if (line === "unknown") return { word: "Not known" };
  const opened = openings(steps);
  const hasFailed = (cleanup) => situation === "returned" || isAfter(opened.at(-1)?.time, cleanup.time);
  const failed = cleanups.filter((cleanup) => !cleanup.undone && hasFailed(cleanup));
  if (failed.length) {
    const [{ time, by, note }] = failed;
    const which = failed.length === 1 ? "a cleanup " : `${plural(failed.length, "cleanup")}, the last `;
    return { word: "Yes", rest: [", it came back after ", which, ago(time)], detail: note ? [by ? `Note by ${by}: ` : "Note: ", quote(note)] : null };
  }
  const isUntold = ["waiting", "untold"].includes(situation);
  const earlier = opened.at(isUntold ? -1 : -2);
  if (earlier) return { word: "Yes", rest: [", there was a notice ", ago(earlier.time)] };
  if (line === "elsewhere") return { word: "Not known here" };
  return { word: "No", detail: "FlowHound remembers no earlier infection." };
}

const question = (text, { word, tone, rest, detail }, more) => el("div", {},
  el("dt", {}, text),
  el("dd", {}, el("strong", { class: tone }, word), rest, detail ? el("small", {}, detail) : null, more));

const halted = "FlowHound sends no notices at present, and restricts or frees no line. This page may be out of date. Tell the abuse team.";

const faults = {
  not_running: halted,
  cannot_poll: halted,
  unreadable: "FlowHound cannot read its notices and restrictions at present. Tell the abuse team.",
};

function caveat(service) {
  if (faults[service.state]) return el("p", { class: "blind bad" }, faults[service.state]);
  if (!service.blind) return null;
  return el("p", { class: "blind" }, "FlowHound is missing traffic data at present, so an infection may be active without showing here. Do not say that a line is clean.");
}

export function answer(call) {
  const { says, tone, bot } = meaning(call);
  const line = restriction(call);
  return [
    caveat(call.service),
    el("section", { class: "card answer", id: "state", "aria-label": "State", "data-tone": line.tone === "hot" ? "hot" : tone },
      el("p", { class: "says" }, says),
      el("dl", {},
        question("Is the line restricted?", line, stageBar(call, line)),
        question("Has the bot stopped?", bot),
        question("Has this happened before?", before(call)))),
  ];
}
