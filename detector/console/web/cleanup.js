// Records that a customer has cleaned its devices, and undoes that. The card is made once, so that a
// refresh of the page does not disturb whoever types in it.
import { showTicks, ticks, ticksInWords, unticked } from "./devices.js";
import { el, show } from "./dom.js";
import { canBeFreed, outlook } from "./line.js";
import { explain, post, refresh, remove } from "./server.js";
import { meaning } from "./situations.js";
import { ago, zoneName } from "./words.js";

const { dataset } = document.body;
const mayRecord = "support" in dataset || !("readOnly" in dataset);

const field = (label, control) => el("label", { class: "field" }, el("span", {}, label), control);

const title = el("h2", { tabindex: "-1" });
const summary = el("p");
const when = el("select", { name: "when" }, el("option", { value: "now" }, "Just now, or during this call"), el("option", { value: "earlier" }, "Earlier…"));
const time = el("input", { name: "time", type: "datetime-local", required: "" });
const zone = el("span");
const timeField = field(["Time of the cleanup, in ", zone], time);
const note = el("textarea", { name: "note", rows: "2", maxlength: "800", placeholder: "What did the caller find, and do?" });
const record = el("button", { class: "main" }, "Record cleanup");
const effect = el("p", { class: "note" });
const leftOver = el("p", { class: "hot", role: "alert" });
const form = el("form", { id: "record-cleanup", autocomplete: "off" },
  ticks, field("When", when), timeField, field("Note for the next colleague", note), leftOver, record, effect);
const undo = el("button", { type: "button", id: "undo-cleanup", "aria-describedby": "undo-effect" });
const undoEffect = el("p", { class: "note", id: "undo-effect" });
const fault = el("p", { class: "hot", role: "alert" });

export const cleanupCard = el("section", { class: "card action", id: "cleanup" }, title, summary, mayRecord ? [form, undo, undoEffect, fault] : null);

let host; // that the card shows

// changes counts those made here. A note is stored after its cleanup, so an answer in between lacks it.
export let changes = 0;

function showTime() {
  const isNow = when.value === "now";
  timeField.hidden = isNow;
  time.disabled = isNow;
  zone.textContent = zoneName(time.value ? new Date(time.value) : new Date());
}

// change keeps the buttons disabled until the page shows the result: a second click would undo another cleanup.
async function change(request) {
  record.disabled = true;
  undo.disabled = true;
  fault.textContent = await request().then(() => "", explain);
  changes++;
  await refresh();
  record.disabled = false;
  undo.disabled = false;
  title.focus();
}

// warnOf names the devices that are not ticked, and takes the warning back for "".
function warnOf(names) {
  leftOver.textContent = names ? `Not ticked: ${names}. A cleanup counts for the whole line, and fails if one device stays infected.` : "";
  record.textContent = names ? "Record cleanup anyway" : "Record cleanup";
}

async function save() {
  // Without a time, the appliance's clock counts: that of the browser may be wrong.
  const chosen = time.disabled ? undefined : new Date(time.value);
  await post("api/v1/cleanups", { pseudonym: host.pseudonym, time: chosen, note: (ticksInWords() + note.value).trim() });
  form.reset();
  warnOf("");
  showTime();
}

showTime();
form.addEventListener("input", showTime);
ticks.addEventListener("input", () => warnOf(""));
form.addEventListener("submit", (event) => {
  event.preventDefault();
  const needsWarning = unticked() && !leftOver.textContent;
  if (needsWarning) warnOf(unticked());
  else change(save);
});
undo.addEventListener("click", () => change(() => remove(`api/v1/cleanups/${host.cleanup.pseudonym}`)));

function ask(call) {
  title.textContent = "Has the caller cleaned up?";
  showTicks(call.advice?.devices);
  const early = canBeFreed(call) ? ", or needs the internet to finish them" : "";
  const instruction = `Record it only once the caller has done the steps${early}.`;
  show(summary, mayRecord ? instruction : "This login cannot record a cleanup. Ask a colleague who can.");
  effect.textContent = `${outlook(call)} You can undo this.`;
  undo.textContent = "Undo the last cleanup";
  undo.className = "link";
}

function confirm({ time: cleaned, by }) {
  title.textContent = "Cleanup recorded";
  show(summary, "Cleaned ", ago(cleaned), ". ", by ? `Recorded by ${by}.` : null);
  undo.textContent = "Undo the cleanup";
  undo.className = "";
}

// afterUndo says what undoing the latest cleanup would do.
function afterUndo({ ticket, line, situation }) {
  const isClosedByIt = ticket.quiet ? ticket.reason === "cleaned" : situation === "cleaned" && ticket.incident;
  const reopens = isClosedByIt ? "the ticket reopens, and a new notice goes out" : "what was seen before the cleanup counts again";
  const isFreedByIt = ["freeing", "probation"].includes(line) && situation !== "mistake";
  return `Only if it was recorded by mistake: ${reopens}.${isFreedByIt ? " The bot's next activity then walls the line." : ""}`;
}

// showCleanup brings the card up to date.
export function showCleanup(call) {
  const { needsCleanup } = meaning(call);
  host = call.h;
  const hasOwnCleanup = Boolean(host.cleanup) && call.situation !== "moved";
  cleanupCard.hidden = !needsCleanup && !hasOwnCleanup;
  form.hidden = !needsCleanup;
  undo.hidden = !hasOwnCleanup;
  undoEffect.textContent = hasOwnCleanup ? afterUndo(call) : "";
  if (needsCleanup) ask(call);
  else if (hasOwnCleanup) confirm(host.cleanup);
}
