// Records that a customer has cleaned its devices, and shows that on its page.
import { mayDismiss, undo } from "./dismiss.js";
import { el } from "./dom.js";
import { behaviour } from "./findings.js";
import { mayReveal } from "./reason.js";
import { explain, post, refresh } from "./server.js";
import { help, minute, zoneName } from "./words.js";

// cleanedAt returns the time of a host's cleanup, unless it was infected again since. Its ticket may be undefined.
export function cleanedAt(h, ticket) {
  if (ticket?.cleaned) return ticket.cleaned;
  if (!h.cleanup) return undefined;
  const isLater = (time) => new Date(time) > new Date(h.cleanup.time);
  const hasReturned = isLater(h.last_seen) || isLater(ticket?.last_notice);
  return hasReturned ? undefined : h.cleanup.time;
}

function ask(pseudonym) {
  const time = el("input", { name: "time", type: "datetime-local" });
  const note = el("input", { name: "note", maxlength: "1000", autocomplete: "off" });
  const zone = el("strong", {}, zoneName(new Date()));
  const fault = el("p", { class: "hot", role: "alert" });
  const cancel = el("button", { type: "button" }, "Cancel");
  const save = el("button", { class: "main" }, "Record cleanup");
  const form = el("form", { method: "dialog" },
    el("h2", { id: "cleanup-title" }, "Record a cleanup"),
    el("p", {}, "The ticket ends. A walled line is freed on probation, unless it has made too many false claims. Evidence from before the cleanup stops counting."),
    el("p", {}, "Unlike Dismiss, this retracts nothing, and newer evidence opens a new ticket."),
    el("label", {}, el("span", {}, "Time of the cleanup (default: now), in ", zone), time),
    el("label", {}, "Note (optional; only logins that may see names can read it)", note),
    fault,
    el("menu", {}, cancel, save));
  const dialog = el("dialog", { id: "record-cleanup", "aria-labelledby": "cleanup-title" }, form);

  // Without a time, the appliance's clock counts: that of the browser may be wrong.
  const chosen = () => time.value ? new Date(time.value) : undefined;

  time.addEventListener("input", () => {
    zone.textContent = zoneName(chosen() ?? new Date());
  });
  cancel.addEventListener("click", () => dialog.close());
  dialog.addEventListener("close", () => dialog.remove());
  form.addEventListener("submit", async (event) => {
    event.preventDefault();
    save.disabled = true;
    try {
      await post("api/v1/cleanups", { pseudonym, time: chosen(), note: note.value.trim() });
      dialog.close();
    } catch (error) {
      fault.textContent = explain(error);
      save.disabled = false;
    }
    refresh();
  });
  document.body.append(dialog);
  dialog.showModal();
}

// offerCleanup has the button, for a host that is infected or has an open ticket.
export function offerCleanup(h, ticket) {
  const isDue = h.list === "infected" || Boolean(ticket?.wait);
  if (!isDue || !mayDismiss) return null;
  const button = el("button", { type: "button", id: "offer-cleanup" }, "Record cleanup");
  button.addEventListener("click", () => ask(h.pseudonym));
  return el("p", {}, "Has the customer cleaned the device? ", button);
}

const earlier = (finding) => el("li", { class: "card" },
  el("p", {}, el("strong", {}, behaviour(finding)), " ", el("span", { class: "state" }, "before the cleanup")),
  el("p", {}, `This host ${finding.text}.`),
  finding.time ? el("p", { class: "muted" }, "Last seen ", minute(finding.time)) : null);

// lastCleanup is the section of a host's page, null without a cleanup.
export function lastCleanup({ cleanup, list, before_cleanup: findings }) {
  if (!cleanup) return null;
  const author = cleanup.by ? `, recorded by ${cleanup.by}` : "";
  const effect = list === "infected" ? "There is newer evidence, so the customer is still infected." : "Only newer evidence counts.";
  return el("section", { id: "cleanup" },
    el("h2", {}, "Last cleanup"),
    el("p", {}, help("Cleanup", "Cleaned"), " at ", minute(cleanup.time), `${author}. ${effect} `,
      undo("undo-cleanup", "Undo the cleanup", `api/v1/cleanups/${cleanup.pseudonym}`)),
    mayReveal ? el("p", { class: "muted" }, "If it has a note, that is shown with the address.") : null,
    findings ? el("ul", { class: "findings" }, findings.map(earlier)) : null);
}
