// Sends a notice that waits for review. It asks first: the rows of a list move while it is read.
import { byId, el } from "./dom.js";
import { behaviour } from "./findings.js";
import { post, refresh, Refusal } from "./server.js";

// release sends only the kinds of findings that the person saw.
function release(ticket) {
  const kinds = ticket.findings.map((p) => p.kind);
  return post(`api/v1/tickets/${ticket.pseudonym}/send`, { kinds });
}

export function askToSend(ticket) {
  const fault = el("p", { class: "hot", role: "alert" });
  const cancel = el("button", { type: "button" }, "Cancel");
  const send = el("button", { type: "button", class: "main" }, "Send notice");
  const dialog = el("dialog", { id: "send", "aria-labelledby": "send-title" },
    el("h2", { id: "send-title" }, "Send this notice?"),
    el("p", { class: "code" }, ticket.pseudonym),
    el("ul", {}, ticket.findings.map((p) => el("li", {}, el("strong", {}, `${behaviour(p)}: `), p.text))),
    el("p", { class: "muted" }, "It goes to your ticket system with the customer's address. The audit file records your login."),
    fault,
    el("menu", {}, cancel, send));

  cancel.addEventListener("click", () => dialog.close());
  dialog.addEventListener("close", () => dialog.remove());
  send.addEventListener("click", async () => {
    send.disabled = true;
    try {
      await release(ticket);
      dialog.close();
      byId(ticket.pseudonym)?.focus(); // the button is about to disappear
    } catch (error) {
      fault.textContent = error instanceof Refusal ? error.message : "FlowHound is not responding.";
      send.disabled = false;
    }
    refresh();
  });
  document.body.append(dialog);
  dialog.showModal();
}
