// The review queue and the other tickets.
import { exportTickets } from "./csv.js";
import { askToDismiss } from "./dismiss.js";
import { byId } from "./dom.js";
import { live } from "./live.js";
import { nameOfTicket } from "./names.js";
import { askToSend } from "./send.js";
import { count, plural } from "./words.js";

const main = byId("main");
const selected = new Map(); // tickets by pseudonym, as they were when ticked: a later finding was not reviewed
let outcome = ""; // of the last decision

const boxes = () => [...main.querySelectorAll("tbody input[type=checkbox]")];

const ticketAt = (element) => JSON.parse(element.closest("[data-ticket]").dataset.ticket);

// drawSelection ticks the selected rows, and forgets those that have left the queue.
function drawSelection() {
  const all = boxes();
  const present = new Set(all.map((box) => box.value));
  for (const pseudonym of selected.keys()) {
    if (!present.has(pseudonym)) selected.delete(pseudonym);
  }
  for (const box of all) box.checked = selected.has(box.value);
  if (byId("outcome")) byId("outcome").textContent = outcome;
  if (byId("export")) byId("export").textContent = selected.size ? `Export ${count(selected.size)} as CSV` : "Export page as CSV";
  if (!byId("select-all")) return;
  byId("select-all").checked = selected.size > 0 && selected.size === all.length;
  byId("select-all").indeterminate = selected.size > 0 && selected.size < all.length;
  byId("selected").textContent = `${count(selected.size)} selected`;
  byId("send-selected").disabled = byId("dismiss-selected").disabled = !selected.size;
}

// decided returns the function that takes some tickets out of the selection, and says what became of them.
const decided = (say) => (pseudonyms) => {
  for (const pseudonym of pseudonyms) selected.delete(pseudonym);
  outcome = pseudonyms.length ? say(pseudonyms.length) : "";
  drawSelection();
};

const sent = decided((n) => `Released ${plural(n, "notice")}. Each leaves this queue once it is sent.`);
const dismissed = decided((n) => `Dismissed the findings of ${plural(n, "customer")}. The next poll updates the queue.`);

function dismissSelected() {
  const customer = (t) => ({ pseudonym: t.pseudonym, host: t.listed_as, name: nameOfTicket(t.pseudonym), kinds: t.findings.map((p) => p.kind) });
  askToDismiss([...selected.values()].map(customer), dismissed);
}

function exportSelected() {
  const tickets = [...main.querySelectorAll("[data-ticket]")].map(ticketAt);
  exportTickets(selected.size ? tickets.filter((t) => selected.has(t.pseudonym)) : tickets);
}

main.addEventListener("change", ({ target }) => {
  for (const box of target.id === "select-all" ? boxes() : [target]) {
    if (target.checked) selected.set(box.value, ticketAt(box));
    else selected.delete(box.value);
  }
  drawSelection();
});

main.addEventListener("click", ({ target }) => {
  if ("send" in target.dataset) askToSend([ticketAt(target)], sent);
  else if (target.id === "send-selected") askToSend([...selected.values()], sent);
  else if (target.id === "dismiss-selected") dismissSelected();
  else if (target.id === "export") exportSelected();
});

live(drawSelection);
