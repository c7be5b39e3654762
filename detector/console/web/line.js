// Says whether a line is restricted, and what a cleanup would do to it.
import { spoken } from "./day.js";
import { el } from "./dom.js";
import { ago, span, until } from "./words.js";

const stages = ["warned", "walled", "probation", "released"];

// isStuck reports whether no line can be walled or freed at present. The hourly limit holds no release.
function isStuck(service) {
  const isGardenDown = service.outputs.some((output) => output.name === service.garden && output.error);
  return isGardenDown || ["not_running", "cannot_poll"].includes(service.state);
}

const soon = ({ interval_seconds: seconds }) => seconds > 60 ? `within ${span(seconds)}` : "within a minute";

const fault = "A fault on our side holds up the release. Promise no time, and tell the abuse team now.";

const deadline = (time) => [spoken(time), " (", until(time), ")"];

function warned({ ticket: { garden } }) {
  const reply = { word: "No, only warned", tone: "warn", stage: "warned" };
  if (garden.state !== "warned") return { ...reply, say: "Your line is not restricted now. It will be if the infection shows again." };
  if (!garden.until) return { ...reply, say: "Your line is not restricted. The time to clean up begins once our notice is delivered." };
  return { ...reply, say: ["Your line is not restricted now. It will be if the infection is still active after ", deadline(garden.until), "."] };
}

function walled({ ticket: { garden }, service }) {
  const reply = {
    word: "Yes, walled", rest: [" since ", spoken(garden.since)], detail: "Walled: we restrict its internet access.",
    tone: "hot", stage: "walled", clause: "The line is walled", isWalled: true,
    say: "We have restricted your internet access because of the infection.",
  };
  if (garden.claims_left === 0) {
    const caution = [
      el("strong", {}, "A cleanup no longer frees this line"), ", because too many have failed. It is freed an hour or more after the infection ",
      "has stopped. Promise no time. If the caller cannot wait, ask the abuse team.",
    ];
    return { ...reply, caution };
  }
  if (isStuck(service)) return { ...reply, caution: fault };
  return { ...reply, say: `${reply.say} It works again once you have done the steps and told us.` };
}

function freeing({ service }) {
  const reply = { word: "Yes, still walled", stage: "walled" };
  if (isStuck(service)) return { ...reply, tone: "hot", clause: "The line is still walled by a fault on our side", caution: fault };
  return { ...reply, tone: "warn", rest: `, to be freed ${soon(service)}`, clause: "The line is about to be freed", say: `Your line should work again ${soon(service)}.` };
}

const probation = ({ ticket: { garden } }) => ({
  word: "No, on probation", rest: [", which ends ", until(garden.until)], detail: "Probation: full access for now, to finish the steps.",
  tone: "warn", stage: "probation", clause: "The line works, on probation",
  say: ["Your line works. All steps and updates must be finished before ", deadline(garden.until), ". If the infection is active after that, we restrict the line."],
});

// Each has the answer in a word, with its rest and detail. The clause begins the page's first sentence. say is for the
// caller, and caution for the agent.
const lines = {
  warned, walled, freeing, probation,
  walling: (call) => ({ ...walled(call), word: "Being walled", rest: ", not confirmed yet", clause: "The line is being walled" }),
  due: () => ({
    word: "Not at the moment", detail: "It is walled again at the bot's next activity.", tone: "warn", stage: "warned",
    say: "Your line will be restricted again as soon as the infection is active, without another warning.",
  }),
  released: ({ ticket }) => ({
    word: "No, released", rest: [" ", ago(ticket.garden.since)], tone: "fine", stage: "released",
    say: "Your line is not restricted now. It can be again if the infection shows again.",
  }),
  open: () => ({ word: "No", tone: "fine", detail: "If the line does not work, FlowHound is not the cause." }),
  unmanaged: () => ({ word: "Not by FlowHound", detail: "It is not set up to restrict lines here. If the line does not work, check your other systems." }),
  elsewhere: () => ({ word: "Not known here", detail: "This FlowHound sends no notices and restricts no line. Check your other systems." }),
  unnamed: () => ({ word: "Not known", detail: "FlowHound restricts a line by its name, and this is only an address. If the line has a name, search for that." }),
  abandoned: () => ({ word: "Not known", tone: "warn", detail: "The line was walled, and no release is on record. If it does not work, ask the abuse team." }),
  unknown: () => ({ word: "Not known" }),
};

export const restriction = (call) => lines[call.line](call);

export const canBeFreed = (call) => restriction(call).isWalled && call.ticket.garden.claims_left > 0;

// stageBar shows how far a line has come. A line can skip a stage.
export function stageBar({ steps }, { stage, tone }) {
  if (!stage) return null;
  const hasPassed = {
    warned: true,
    walled: steps.some((step) => step.type === "walled"),
    probation: steps.findLast((step) => step.type === "released")?.reason === "cleaned",
  };
  function item(name, i) {
    if (name === stage) return el("li", { class: tone, "aria-current": "step" }, name);
    const isPast = i < stages.indexOf(stage) && hasPassed[name];
    return el("li", { class: isPast ? "past" : null }, name);
  }
  return el("ol", { class: "stages", "aria-label": "Stages of the line" }, stages.map(item));
}

// outlook says what recording a cleanup would do.
export function outlook(call) {
  const { ticket: { garden }, service } = call;
  if (call.line === "probation") return "This does not extend the probation.";
  if (!restriction(call).isWalled) return "What was seen before the cleanup stops counting. If the infection shows again, this page says so.";
  if (garden.claims_left === 0) return "This does not free the line. Record it all the same, so that FlowHound checks the line.";
  if (isStuck(service)) return fault;
  const last = garden.claims_left === 1 ? " This is the last cleanup that frees it." : "";
  const time = service.probation_seconds ? ` for ${span(service.probation_seconds)}` : "";
  return `The line works again ${soon(service)}, on probation${time}, so the caller can fetch updates. If the bot goes on, it is walled again.${last}`;
}
