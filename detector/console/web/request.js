// Saves a request for the addresses of hosts, which whoever holds the key answers.
import { byId, el, show } from "./dom.js";
import { checkRemark } from "./remark.js";
import { get, Refusal } from "./server.js";
import { minute, plural } from "./words.js";

const all = 1000000; // members that a request may have
const dialog = byId("request");
const form = dialog.querySelector("form");
const fault = form.querySelector("[role=alert]");
const handed = byId("handed");
let asked; // the case, the one member if it is not about all, and how many answers there were

// requestButton asks why, and saves a request for all hosts of a case, or for a member.
export function requestButton({ number, history }, member) {
  const answers = history.filter((h) => h.what === "revealed");
  const button = el("button", { type: "button", id: "ask" }, "Ask for ", member ? "its address" : "their addresses");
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

const was = (request, answers = []) => ["Asked ", minute(request.time), ` (${request.reason}): ${request.name}. `, outcome(request, answers)];

function outcome(request, answers) {
  const answer = answers.find((h) => h.note === request.reason);
  if (answer) return [el("strong", {}, "✓ Answered"), ` by ${answer.by}, who has the addresses.`];
  if (answers.length > request.answers) return `No answer to this file yet. Since then ${answers.at(-1).by} named hosts of this case: ask whether yours are among them.`;
  return "Not answered yet: the addresses come from whoever holds the key, not to this page.";
}

// finish says where the file is, to whom it goes, and how the answer is seen.
function finish(name, hosts) {
  const close = el("button", { type: "button", class: "main" }, "Done");
  close.addEventListener("click", () => dialog.close());
  show(handed,
    el("p", {}, "✓ Saved as ", el("strong", {}, name), ` among your downloads, with ${plural(hosts, "pseudonym")}.`),
    el("ol", {},
      el("li", {}, "Send it to whoever holds the key of the collector: by mail or as a file in the ticket. It has no address in it."),
      el("li", {}, "They run ", el("code", {}, `sudo flowhound reveal --request ${name}`), " on the machine with the key, and send you the list."),
      el("li", {}, "This page never shows the addresses. It says when they were named, and why stands in the audit file.")),
    el("menu", {}, close));
  form.hidden = true;
  handed.hidden = false;
  handed.focus();
}

function save(name, text) {
  const link = el("a", { href: URL.createObjectURL(new Blob([text], { type: "application/json" })), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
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
    save(name, JSON.stringify({ reason, ...found }));
    const record = { name, reason, time: new Date().toISOString(), answers };
    localStorage.setItem(key(number, member), JSON.stringify(record));
    show(byId("asked"), was(record));
    finish(name, found.members.length + found.former.length);
  } catch (error) {
    fault.textContent = error instanceof Refusal ? error.message : "FlowHound does not answer.";
  }
});
