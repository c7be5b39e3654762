// What to tell the caller: the devices and steps of the notice, what else to say, and what is only for the agent.
import { deviceState, onlyReported } from "./activity.js";
import { isNotice, isReport } from "./call.js";
import { el, fact, svg } from "./dom.js";
import { restriction } from "./line.js";
import { meaning } from "./situations.js";
import { ago } from "./words.js";

// These patterns only style the built-in English texts. Any other text is shown as it is.
const hedge = /^We cannot be sure, but it is probably/;
const actions = new RegExp(`(${[
  "pull out the device's power plug", "reset it", "choose a new (?:one|password)", "choose Update", "unplug it and stop using it",
  "run a full virus scan", "install (?:all updates|the latest update)", "change (?:your important|all its) passwords", "remove (?:all )?apps",
].join("|")})`, "i");
const icons = [
  [/camera/, "M12 2.5a7.5 7.5 0 1 0 .01 0M12 7a3 3 0 1 0 .01 0M12 17.5V21M7 21h10"],
  [/computer|TV/, "M4 5h16v11H4zM2 19.5h20"],
  [/^/, "M3 12h18v7H3zM7 12V6M17 12V6M7 15.5h.01M10 15.5h.01"],
];

function icon(name) {
  const [, outline] = icons.find(([pattern]) => pattern.test(name));
  return svg("svg", { viewBox: "0 0 24 24", "aria-hidden": "true" }, svg("path", { d: outline }));
}

const step = (text) => el("li", {}, text.split(actions).map((part, i) => i % 2 ? el("strong", {}, part) : part));

function device(call, d) {
  const [first, ...others] = d.guess ? d.guess.split(/(?<=\p{L}{4}\.) /u) : ["The reported device"];
  const name = first.replace(hedge, "Probably").replace(/\.$/, "");
  const isOnlyReported = d.kinds.every((kind) => isReport({ kind }));
  const remarks = [others.join(" "), d.reported, isOnlyReported ? onlyReported : ""].filter(Boolean);
  return el("article", { class: "device" },
    icon(name),
    el("div", {},
      el("div", { class: "title" }, el("h3", { dir: "auto" }, name), deviceState(call, d)),
      remarks.map((text) => el("p", { class: "muted", dir: "auto" }, text))),
    el("div", { class: "letter", dir: "auto" }, el("p", {}, d.activity), el("ol", {}, d.steps.map(step))));
}

const isUndelivered = (call) => Boolean(call.steps.findLast(isNotice)?.undelivered);

// source says whether the steps are those of a notice.
function source(call) {
  const { advice, ticket, shown } = call;
  if (advice.time) return ["From the notice written ", ago(advice.time)];
  if (!ticket.incident || call.situation === "untold") return "The usual steps. No notice was sent from here.";
  if (!shown) return "The usual steps. The notice's own text is shown only together with names.";
  return "The usual steps. The notice's own text was not kept, and may differ.";
}

const wholeText = ({ text }) => el("details", { id: "whole-text", class: "after" },
  el("summary", { id: "whole-text-summary" }, "Whole text of the notice"),
  el("p", { class: "letter", dir: "auto" }, text));

// script is a list of rows, each with a title and some sentences. It leaves out what is empty.
function script(rows) {
  const given = Object.entries(rows).filter(([, texts]) => texts.some(Boolean));
  const row = ([title, texts]) => fact(title, texts.filter(Boolean).map((text) => el("p", {}, text)));
  return given.length ? el("dl", { class: "script" }, given.map(row)) : null;
}

const notYet = "If the caller cannot or will not do the steps yet, record nothing. Ask them to keep the device unplugged, and to call again.";

const router = "If it is the router, pass the call to your router support: it needs a reset, a new password and an update, or replacing.";

const mayBeRouter = ({ guess = "" }) => /router/i.test(guess);

export function advise(call) {
  const { say, caution, needsCleanup, hasSteps = needsCleanup } = meaning(call);
  const advice = hasSteps ? call.advice : undefined;
  const line = restriction(call);
  const isOver = call.situation === "verified" && line.stage !== "walled"; // so that no deadline matters
  const mayBeAnothers = hasSteps && call.isAddress && call.steps.length + call.cleanups.length > 0;
  const words = [say, isOver ? null : line.say];
  const cautions = [
    mayBeAnothers ? "Another customer may have had this address. Ask whether the notices and cleanups on this page are the caller's." : null,
    line.caution,
    hasSteps && isUndelivered(call) ? "The last notice is not delivered yet, so the caller may not have seen it. Explain it from the start." : null,
    caution,
    needsCleanup && !advice ? "FlowHound has no steps for this line. Ask the abuse team for them." : null,
  ];
  const title = (text, note) => el("div", { class: "title" }, el("h2", {}, text), note ? el("p", { class: "note" }, note) : null);
  const steps = (text) => [title(text, source(call)), advice.devices.map((d) => device(call, d))];
  const whole = call.shown?.advice && call.situation !== "moved" ? wholeText(call.shown.advice) : null;
  if (needsCleanup && advice) {
    const otherwise = [notYet, advice.devices.some(mayBeRouter) ? router : null];
    return [script({ "Before you start": cautions }), steps("What to tell the caller"), script({ "Also say": words, "For you": otherwise }), whole];
  }
  return [title("What to tell the caller"), script({ "For you": cautions, "Say": words }), advice ? steps("The steps") : null, whole];
}
