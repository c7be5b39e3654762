// Saves a request for the addresses of hosts, which whoever holds the key answers.
import { byId, el, save, show } from "./dom.js";
import { checkRemark } from "./remark.js";
import { get, Refusal } from "./server.js";
import { ago, plural } from "./words.js";

const all = 1000000; // members that a request may have
const dialog = byId("request");
const form = dialog.querySelector("form");
const fault = form.querySelector("[role=alert]");
const handed = byId("handed");
let asked; // the case, the one member if it is not about all, and how many answers there were

// requestButton asks why, and saves a request for all hosts of a case, or for a member.
export function requestButton({ number, history }, member) {
  const answers = history.filter((h) => h.what === "revealed");
  const button = el("button", { type: "button", id: "ask" }, member ? "Request IP address" : "Request IP addresses");
  button.addEventListener("click", () => {
    asked = { number, member, answers: answers.length };
    fault.textContent = "";
    form.hidden = false;
    handed.hidden = true;
    dialog.showModal();
  });
  const last = JSON.parse(localStorage.getItem(key(number, member)));
  return el("div", {}, button, el("p", { id: "asked", class: "muted" }, last ? was(last, answers) : null));
}

// What was asked is remembered in this browser: the appliance never hears of it.
const key = (number, member) => `asked ${number} ${member?.pseudonym ?? ""}`;

// mark tells a request from all others. It is part of the reason, which reveal --request
// repeats in the history of the case. Its letters cannot look like an address.
const mark = () => Array.from({ length: 6 }, () => "ghjkmnpqrstvwxz"[Math.floor(Math.random() * 15)]).join("");

const was = (request, answers = []) => ["Requested ", ago(request.time), ` (${request.reason}): ${request.name}. `, outcome(request, answers)];

function outcome(request, answers) {
  const answer = answers.find((h) => h.note === request.reason);
  if (answer) return [el("strong", {}, "✓ Answered"), ` by ${answer.by}, who has the addresses.`];
  if (answers.length > request.answers) return `This request has not been answered yet. ${answers.at(-1).by} has since revealed addresses in this case. Ask whether they include the hosts you need.`;
  return "Not answered yet. The operator with the key sends you the addresses.";
}

// finish says where the file is, to whom it goes, and how the answer is seen.
function finish(name, hosts) {
  const close = el("button", { type: "button", class: "main" }, "Done");
  close.addEventListener("click", () => dialog.close());
  show(handed,
    el("p", {}, "✓ Saved as ", el("strong", {}, name), ` in your downloads, with ${plural(hosts, "pseudonym")}.`),
    el("ol", {},
      el("li", {}, "Send the file to an operator with the pseudonymisation key, by email or in a ticket. The file contains no addresses."),
      el("li", {}, "The operator runs ", el("code", {}, `sudo flowhound reveal --request ${name}`), " on the machine with the key, and sends you the addresses."),
      el("li", {}, "The console shows when the addresses were revealed, but not the addresses themselves. The audit file records the reason.")),
    el("menu", {}, close));
  form.hidden = true;
  handed.hidden = false;
  handed.focus();
}

form.cancel.addEventListener("click", () => dialog.close());
form.addEventListener("submit", async (event) => {
  event.preventDefault();
  const { number, member, answers } = asked;
  try {
    const reason = `${form.reason.value.trim()}, request ${mark()}`;
    checkRemark("reason", reason);
    const found = await get(`api/v1/cases/${number}?top=${all}`);
    if (member) {
      // The case has the host's role and contacts, which a report about it states.
      const listed = [...found.members, ...found.former].find((m) => m.pseudonym === member.pseudonym);
      Object.assign(found, { members: [listed ?? member], former: [] });
    }
    const name = `flowhound-case-${number}${member ? "-host" : ""}.json`;
    save(name, "application/json", JSON.stringify({ reason, ...found }));
    const record = { name, reason, time: new Date().toISOString(), answers };
    localStorage.setItem(key(number, member), JSON.stringify(record));
    show(byId("asked"), was(record));
    finish(name, found.members.length + found.former.length);
  } catch (error) {
    fault.textContent = error instanceof Refusal ? error.message : "FlowHound is not responding.";
  }
});
