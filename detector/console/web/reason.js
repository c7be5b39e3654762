// The one reason for which a session sees names and addresses. All tabs share it. It is stored only after
// the appliance has accepted it, so it has no name or address itself.
import { byId, el, show } from "./dom.js";
import { post, redraw } from "./server.js";

const form = byId("ask-reason"); // null for a login without the right
const { session, reason: preset } = document.body.dataset;
const key = `reason ${new URL(".", location.href).pathname}`; // a proxy may serve several appliances
const lasts = 12 * 3_600_000; // ms; basic authentication and certificates have no session that would end it

let typed = null; // a reason that the appliance has not seen yet
let isNeeded = false; // the page has something to reveal

export const mayReveal = Boolean(form);

// standingReason returns the reason for which pages show names, or null.
export function standingReason() {
  if (!mayReveal) return null;
  if (typed) return typed;
  const kept = JSON.parse(localStorage.getItem(key));
  const isOfThisSession = kept?.session === session && kept.until > Date.now();
  return isOfThisSession ? kept.reason : preset ?? null;
}

// needReason returns the standing reason. Without one, the page asks for it.
export function needReason() {
  isNeeded = true;
  if (mayReveal) draw();
  return standingReason();
}

const keep = (reason) => localStorage.setItem(key, JSON.stringify({ session, reason, until: Date.now() + lasts }));

export const forgetReason = () => localStorage.removeItem(key);

// postWithReason asks one of the key holder's routes. A new reason that it accepts becomes the standing one.
export async function postWithReason(path, body, reason) {
  const wasTyped = reason === typed;
  const isNew = wasTyped || reason !== standingReason();
  try {
    const answer = await post(path, { ...body, reason });
    if (isNew) keep(reason);
    if (isNew && !wasTyped) redraw();
    return answer;
  } finally {
    if (wasTyped) typed = null;
    draw();
  }
}

// sayFault tells why names are missing, "" once they are there.
export function sayFault(text) {
  form.querySelector("[role=alert]").textContent = text;
  draw();
}

const hideButton = el("button", { type: "button", class: "link", id: "hide-names" }, "Hide names");

function draw() {
  const reason = typed ? null : standingReason();
  const hasFault = form.querySelector("[role=alert]").textContent !== "";
  const lacksReason = isNeeded && !reason;
  form.hidden = !lacksReason && !hasFault;
  show(byId("names"), reason ? ["Names and addresses are shown for “", el("bdi", {}, reason), "”, and audited. ", hideButton] : null);
}

function changed() {
  sayFault("");
  dispatchEvent(new Event("reason"));
  redraw();
}

if (mayReveal) {
  draw();
  form.addEventListener("submit", (event) => {
    event.preventDefault();
    typed = byId("reason").value.trim() || null;
    byId("main").focus({ preventScroll: true }); // this form is about to disappear
    changed();
  });
  hideButton.addEventListener("click", () => {
    keep(null);
    changed();
    byId("reason").focus();
  });
  addEventListener("storage", (event) => {
    if (event.key === key) changed();
  });
}
