// Takes a person's verdict on a case, or on several.
import { signIn } from "./author.js";
import { isConfirmed } from "./campaign.js";
import { chosen, offer, reveal, vouched, withdrawOffer } from "./choice.js";
import { byId, el, show } from "./dom.js";
import { checkRemark } from "./remark.js";
import { explain, get, post, refresh, Refusal } from "./server.js";
import { ago, plural } from "./words.js";

const dialog = byId("judge");
const form = dialog.querySelector("form");
const fault = form.querySelector("[role=alert]");
const picked = new Map(); // cases that are to be judged together, by number, as they were when ticked
let listsServers; // whether a case that is asked about is of shared servers
let hasListing; // whether the verdict on one lists servers now
let judged; // of the cases that are asked about, by number, the place of the verdict that was seen
let seen; // of the same cases, the epoch whose members were shown
let offering; // the reading of the servers to choose from, if there are any

const place = (c) => c.place ?? c.verdict?.place ?? 0;

// mayJudge says that the login may give a verdict, and that the case still takes one.
function mayJudge(c) {
  if ("readOnly" in document.body.dataset) return false;
  return c.life !== "gone" || c.listed_servers > 0;
}

// judgeButton opens the dialog for a case, null unless it may be judged. With repeats, its verdict botnet is chosen.
export function judgeButton(c, label, attributes, { repeats } = {}) {
  if (!mayJudge(c)) return null;
  const button = el("button", { type: "button", ...attributes }, label);
  button.addEventListener("click", () => {
    ask([c]);
    if (!repeats) return;
    form.verdict.value = `botnet ${c.verdict.reason ?? "malware"}`; // flowhound judge needs no reason
    choose();
  });
  return button;
}

const listed = (number) => byId(`judge-${number}`);

// pick lets a person judge the cases of the list, one or those that are ticked. It is called
// whenever the list was drawn anew.
export function pick() {
  for (const number of picked.keys()) {
    if (listed(number)) byId(`pick-${number}`).checked = true;
    else picked.delete(number);
  }
  const button = byId("judge-picked");
  if (!button) return;
  button.hidden = !picked.size;
  button.textContent = `Set verdict for ${plural(picked.size, "case")}`;
}

byId("main").addEventListener("change", ({ target }) => {
  if (!target.id.startsWith("pick-")) return;
  const number = Number(target.id.slice("pick-".length));
  if (target.checked) picked.set(number, JSON.parse(listed(number).dataset.case));
  else picked.delete(number);
  pick();
});
byId("main").addEventListener("click", ({ target }) => {
  const { id, dataset } = target;
  if (dataset.case) ask([JSON.parse(dataset.case)]);
  else if (dataset.judge) ask(JSON.parse(dataset.judge).map(([number, place]) => ({ number, place, state: "open" })));
  else if (id === "judge-picked") ask([...picked.values()]);
});

// told says who judged a case, and what.
const told = (v) => [v.is, v.reason ? `, ${v.reason}` : "", v.by ? ` by ${v.by}` : "", v.time ? [", ", ago(v.time)] : "", v.note ? `: ${v.note}` : ""];

function ask(cases) {
  const [c] = cases.length === 1 ? cases : [];
  judged = new Map(cases.map((c) => [c.number, place(c)]));
  seen = new Map(cases.map((c) => [c.number, c.seen]));
  listsServers = cases.some((c) => c.kind === "shared-servers");
  hasListing = cases.some((c) => c.kind === "shared-servers" && isConfirmed(c));
  byId("judge-title").textContent = c ? `Verdict for case ${c.number}` : `Verdict for ${cases.length} cases`;
  form.reset();
  show(byId("judged"), c?.verdict ? ["Current verdict: ", told(c.verdict)] : null);
  form.family.value = c?.family ?? "";
  form.future.checked = Boolean(c?.verdict?.future_members);
  fault.textContent = "";
  offerFamilies().catch((error) => console.info(error.message)); // a name can be written without
  signIn(form.by).catch((error) => console.info(error.message));
  form.querySelector("[value=open]").hidden = !c || c.state === "open" && !isConfirmed(c);
  withdrawOffer();
  choose();
  dialog.showModal();
  offering = c && listsServers ? offer(c.number) : null; // for several cases, the proposed ones are listed
  offering?.then(choose, (error) => { fault.textContent = explain(error); });
}

// offerFamilies lists those that other cases have, so that one family keeps one name.
async function offerFamilies() {
  const { cases } = await get("api/v1/cases?top=1000");
  const names = new Set(cases.map((c) => c.family).filter(Boolean));
  show(byId("families"), [...names].sort().map((value) => el("option", { value })));
}

// effects say what each verdict does to the customers of a case.
const effects = {
  botnet: "Its customers count as infected, and the notices of its present members are sent. Later members wait for review.",
  harmless: "Its findings stop counting, and their notices are retracted. The reason is only a record: choose mistake for a wrong feed entry.",
  later: "Its customers and their notices stay as they are.",
  open: "Its findings count as they did before the verdict.",
};

// listingEffect has the days of cases.ListingDays.
const listingEffect = "The ticked servers are confirmed as C2 servers for 30 days, and so is any that takes over their bots. From the next analysis, their clients count as infected, and those who are in the case now get notices.";
const unseenEffect = "For several cases at once, the proposed servers count as ticked. A vendor's cloud can look like a C2 server, so check their owners first.";
const unlistingEffect = "Its servers are no longer confirmed, and their clients' notices are retracted. To leave out one server, choose botnet.";

function effectOf(is) {
  if (is === "botnet" && listsServers) return judged.size > 1 ? `${listingEffect} ${unseenEffect}` : listingEffect;
  if (is && hasListing) return unlistingEffect;
  return effects[is] ?? "";
}

// choose says what a verdict does. It asks for days only where a case is put off, and for the family of a botnet only.
function choose() {
  const [is] = form.verdict.value.split(" ");
  byId("judge-effect").textContent = effectOf(is);
  reveal(is === "botnet");
  for (const [field, verdict] of [[form.days, "later"], [form.family, "botnet"], [form.future, "botnet"]]) {
    field.disabled = !form.verdict.value.startsWith(verdict);
    field.parentElement.hidden = field.disabled;
  }
}

// judge sends a verdict on one case. A newer one than the person saw is shown first: who
// judges again then overwrites it.
async function judge(number, verdict) {
  try {
    await post(`api/v1/cases/${number}/verdict?top=0`, { ...verdict, after: judged.get(number), seen_at: seen.get(number) });
    judged.delete(number);
    picked.delete(number);
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const now = place(await get(`api/v1/cases/${number}?top=0`));
    const newer = now !== judged.get(number);
    judged.set(number, now);
    return error.message + (newer ? ". Save again to overwrite that verdict." : "");
  }
}

form.verdict.addEventListener("change", choose);
form.cancel.addEventListener("click", () => dialog.close());
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  const [is, reason = ""] = form.verdict.value.split(" ");
  const verdict = {
    is, reason, days: form.days.disabled ? 0 : Number(form.days.value), family: form.family.disabled ? "" : form.family.value.trim(),
    future_members: !form.future.disabled && form.future.checked, by: form.by.value.trim(), note: form.note.value.trim(),
  };
  try {
    if (is === "botnet") await offering; // if that has failed, nobody has seen which servers would be confirmed
    Object.assign(verdict, { servers: chosen(), vouched: vouched() });
    checkRemark("note", verdict.note);
    checkRemark("family", verdict.family);
    checkRemark("name", verdict.by);
    if (!form.by.readOnly) localStorage.setItem("name", verdict.by);
    const refusals = [];
    for (const number of [...judged.keys()]) refusals.push(await judge(number, verdict));
    refresh();
    if (judged.size) throw new Refusal(refusals.filter(Boolean).join("; ")); // the others are judged
    dialog.close();
  } catch (error) {
    fault.textContent = explain(error);
  }
});
