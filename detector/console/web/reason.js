// Asks a login with the right why it wants to see addresses.
import { byId } from "./dom.js";
import { explain } from "./server.js";

const dialog = byId("reveal"); // null for a login without the right
const form = dialog?.querySelector("form");
const key = "reason";
const lasts = 3_600_000; // ms
let act; // with the reason

export const mayReveal = Boolean(dialog);

// standingReason returns the reason for which the lists of this tab show names, or null. The appliance has
// accepted it, so it has no name or address itself.
export function standingReason() {
  const kept = JSON.parse(sessionStorage.getItem(key));
  return mayReveal && kept?.until > Date.now() ? kept.reason : null;
}

export const keepReason = (reason) => sessionStorage.setItem(key, JSON.stringify({ reason, until: Date.now() + lasts }));

export const forgetReason = () => sessionStorage.removeItem(key);

// askReason opens the dialog. It stays open with the error if action fails, and else then is called.
export function askReason(title, action, then) {
  act = { action, then };
  byId("reveal-title").textContent = title;
  form.reason.value ||= standingReason() ?? "";
  form.querySelector("[role=alert]").textContent = "";
  dialog.showModal();
}

form?.cancel.addEventListener("click", () => dialog.close());
form?.addEventListener("submit", async (event) => {
  event.preventDefault();
  try {
    await act.action(form.reason.value.trim());
  } catch (error) {
    form.querySelector("[role=alert]").textContent = explain(error);
    return;
  }
  dialog.close();
  act.then();
});
