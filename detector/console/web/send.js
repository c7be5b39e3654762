// Sends notices that wait for review. It asks first: the rows of a list move while it is read.
import { byId, el, show } from "./dom.js";
import { behaviour } from "./findings.js";
import { nameOfTicket } from "./names.js";
import { explain, post, refresh } from "./server.js";
import { plural } from "./words.js";

// release sends only the kinds of findings that the person saw, and returns the result for each ticket.
async function release(tickets) {
  const seen = tickets.map((t) => ({ pseudonym: t.pseudonym, kinds: t.findings.map((p) => p.kind) }));
  const { results } = await post("api/v1/tickets/send", { tickets: seen });
  return results;
}

const item = (t) => el("li", {}, el("strong", {}, nameOfTicket(t.pseudonym)),
  t.findings.map((p) => el("div", { class: "note" }, `${behaviour(p)}: ${p.text}`)));

const failure = (result) => el("li", {}, el("strong", {}, nameOfTicket(result.pseudonym)), `: ${result.error}`);

// askToSend opens the dialog, and calls done with the pseudonyms of the tickets that were released.
export function askToSend(tickets, done = () => {}) {
  const isOne = tickets.length === 1;
  const list = el("ul", { class: "several", tabindex: "0", "aria-label": "Customers" }, tickets.map(item));
  const fault = el("p", { class: "hot", role: "alert" });
  const cancel = el("button", { type: "button" }, "Cancel");
  const send = el("button", { type: "button", class: "main" }, isOne ? "Send notice" : `Send ${plural(tickets.length, "notice")}`);
  const dialog = el("dialog", { id: "send", "aria-labelledby": "send-title" },
    el("h2", { id: "send-title" }, isOne ? "Send this notice?" : `Send these ${plural(tickets.length, "notice")}?`),
    list,
    el("p", { class: "muted" }, "A notice goes to your ticket system with the customer's address. The audit file records your login."),
    fault,
    el("menu", {}, cancel, send));

  function answered(results) {
    const failed = results.filter((result) => result.error);
    done(results.filter((result) => !result.error).map((result) => result.pseudonym));
    if (!failed.length) {
      dialog.close();
      byId(tickets[0].pseudonym)?.focus(); // the button is about to disappear
      return;
    }
    show(list, failed.map(failure));
    fault.textContent = `${plural(failed.length, "notice")} of ${results.length} could not be sent.`;
    cancel.textContent = "Close";
    send.remove();
  }

  cancel.addEventListener("click", () => dialog.close());
  dialog.addEventListener("close", () => dialog.remove());
  send.addEventListener("click", async () => {
    send.disabled = true;
    try {
      answered(await release(tickets));
    } catch (error) {
      fault.textContent = explain(error);
      send.disabled = false;
    }
    refresh();
  });
  document.body.append(dialog);
  dialog.showModal();
}
