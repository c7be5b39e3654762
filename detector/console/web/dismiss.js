// Dismisses one kind of finding for one host, and undoes that.
import { signIn } from "./author.js";
import { byId, el, show } from "./dom.js";
import { behaviour, convicting } from "./findings.js";
import { checkRemark } from "./remark.js";
import { explain, post, refresh, remove } from "./server.js";
import { plural } from "./words.js";

const dialog = byId("dismiss");
const form = dialog.querySelector("form");
const fault = form.querySelector("[role=alert]");
const failures = byId("dismiss-failures");
let asked; // the customers that the dialog is about, each with its pseudonym, name and kinds of findings
let done; // is told the pseudonyms of those that were dismissed

export const mayDismiss = !("readOnly" in document.body.dataset);

// effect says what follows from dismissing a finding of a host.
function effect(h, finding) {
  const isCovered = (p) => p.kind === finding.kind || finding.kind === "c2" && p.case === finding.case;
  const others = new Set(convicting(h).filter((p) => !isCovered(p)).map(behaviour));
  if (others.size) return `The finding stops counting at once, but this customer stays on the infected list for: ${[...others].join(", ")}.`;
  return "The finding stops counting for this customer at once, and if a notice was sent, your ticket system gets a retraction.";
}

function open(title, says, customers, then) {
  asked = customers;
  done = then;
  byId("dismiss-title").textContent = title;
  byId("dismiss-effect").textContent = says;
  form.reset();
  fault.textContent = "";
  show(failures);
  signIn(form.by).catch((error) => console.info(error.message));
  dialog.showModal();
}

// holdFocus moves the focus from a button that is about to disappear to the part of the page around it.
function holdFocus(place) {
  dialog.close();
  place.focus({ preventScroll: true });
}

function ask(h, finding, place) {
  const customer = { pseudonym: h.pseudonym, kinds: [finding.kind] };
  open(`Dismiss “${behaviour(finding)}” for this customer`, effect(h, finding), [customer], () => holdFocus(place));
}

// askToDismiss opens the dialog for the findings of several customers.
export function askToDismiss(customers, then) {
  const kinds = new Set(customers.flatMap((c) => c.kinds).map((kind) => behaviour({ kind })));
  const says = `These findings stop counting at once, and cause no notice: ${[...kinds].join(", ")}.`;
  open(`Dismiss the findings of ${plural(customers.length, "customer")}`, says, customers, then);
}

// dismissButton opens the dialog for a finding of a host. The rank has none: it follows its group.
export function dismissButton(h, finding) {
  if (!mayDismiss || finding.kind === "rank") return null;
  const twins = h.findings.filter((p) => p.kind === finding.kind);
  const suffix = twins.indexOf(finding) > 0 ? `-${twins.indexOf(finding)}` : "";
  const button = el("button", { type: "button", id: `dismiss-${finding.kind}${suffix}`, "aria-label": `Dismiss ${behaviour(finding)}` }, "Dismiss…");
  button.addEventListener("click", () => ask(h, finding, button.closest("[tabindex]")));
  return button;
}

// undoButton ends a dismissal. A refusal is shown beside it.
export function undoButton(d) {
  if (!mayDismiss) return null;
  const refused = el("span", { class: "hot", role: "alert" });
  const button = el("button", { type: "button", id: `undo-${d.kind}-${d.pseudonym}`, "aria-label": `Undo the dismissal of ${behaviour(d)}` }, "Undo");
  button.addEventListener("click", async () => {
    try {
      await remove(`api/v1/dismissals/${d.pseudonym}/${d.kind}`);
    } catch (error) {
      refused.textContent = ` ${explain(error)}`;
    }
    refresh();
  });
  return [button, refused];
}

// dismiss returns why a customer could not be dismissed, "" if it was. It throws what would fail for all.
async function dismiss({ pseudonym, host, kinds }, dismissal) {
  const isAboutCustomer = (error) => error.status === 404 || error.status === 409;
  let why = "";
  for (const kind of new Set(kinds)) {
    try {
      await post("api/v1/dismissals", { pseudonym: host ?? pseudonym, kind, ...dismissal });
    } catch (error) {
      if (!isAboutCustomer(error)) throw error;
      why = error.message;
    }
  }
  return why;
}

// save leaves the customers that have failed in asked, so that another try is only for them.
async function save() {
  const reason = form.reason.value.trim();
  const by = form.by.value.trim();
  checkRemark("reason", reason);
  checkRemark("name", by);
  const all = asked;
  const dismissed = [];
  try {
    for (const customer of all) {
      if (!dialog.open) break;
      const why = await dismiss(customer, { reason, by, days: Number(form.days.value) });
      if (why) failures.append(el("li", {}, customer.name ? `${customer.name}: ` : null, why));
      else dismissed.push(customer.pseudonym);
      if (all.length > 1) form.save.textContent = `Dismissed ${dismissed.length} of ${all.length}`;
    }
  } finally {
    asked = all.filter((customer) => !dismissed.includes(customer.pseudonym));
    if (dismissed.length) done(dismissed);
  }
  if (!form.by.readOnly) localStorage.setItem("name", by);
}

form.cancel.addEventListener("click", () => dialog.close());
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  form.save.disabled = true;
  fault.textContent = "";
  show(failures);
  try {
    await save();
    if (asked.length) fault.textContent = `${plural(asked.length, "customer")} could not be dismissed:`;
    else dialog.close();
  } catch (error) {
    fault.textContent = explain(error);
  }
  form.save.textContent = "Dismiss";
  form.save.disabled = false;
  refresh();
});
