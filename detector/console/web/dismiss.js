// Dismisses one kind of finding for one host, and undoes that.
import { byId, el } from "./dom.js";
import { behaviour, convicting } from "./findings.js";
import { signIn } from "./login.js";
import { checkRemark } from "./remark.js";
import { post, refresh, Refusal, remove } from "./server.js";

const dialog = byId("dismiss");
const form = dialog.querySelector("form");
const fault = form.querySelector("[role=alert]");
let asked; // the pseudonym and the kind that the dialog is about

export const mayDismiss = !("readOnly" in document.body.dataset);

const explain = (error) => error instanceof Refusal ? error.message : "FlowHound is not responding.";

// effect says what follows from dismissing a finding of a host.
function effect(h, finding) {
  const isCovered = (p) => p.kind === finding.kind || finding.kind === "c2" && p.case === finding.case;
  const others = new Set(convicting(h).filter((p) => !isCovered(p)).map(behaviour));
  if (others.size) return `The finding stops counting at once, but this customer stays on the infected list for: ${[...others].join(", ")}.`;
  return "The finding stops counting for this customer at once, and if a notice was sent, your ticket system gets a retraction.";
}

function ask(h, finding) {
  asked = { pseudonym: h.pseudonym, kind: finding.kind };
  byId("dismiss-title").textContent = `Dismiss “${behaviour(finding)}” for this customer`;
  byId("dismiss-effect").textContent = effect(h, finding);
  form.reset();
  fault.textContent = "";
  signIn(form.by).catch((error) => console.info(error.message));
  dialog.showModal();
}

// dismissButton opens the dialog for a finding of a host. The rank has none: it follows its group.
export function dismissButton(h, finding) {
  if (!mayDismiss || finding.kind === "rank") return null;
  const twins = h.findings.filter((p) => p.kind === finding.kind);
  const suffix = twins.indexOf(finding) > 0 ? `-${twins.indexOf(finding)}` : "";
  const button = el("button", { type: "button", id: `dismiss-${finding.kind}${suffix}`, "aria-label": `Dismiss ${behaviour(finding)}` }, "Dismiss");
  button.addEventListener("click", () => ask(h, finding));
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

async function save() {
  const reason = form.reason.value.trim();
  const by = form.by.value.trim();
  checkRemark("reason", reason);
  checkRemark("name", by);
  if (!form.by.readOnly) localStorage.setItem("name", by);
  await post("api/v1/dismissals", { ...asked, reason, by, days: Number(form.days.value) });
}

form.cancel.addEventListener("click", () => dialog.close());
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  form.save.disabled = true;
  try {
    await save();
    dialog.close();
    refresh();
  } catch (error) {
    fault.textContent = explain(error);
  }
  form.save.disabled = false;
});
