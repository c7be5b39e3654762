// The one thing in a case that waits for a person.
import { isCampaign, isConfirmed, some } from "./campaign.js";
import { el } from "./dom.js";
import { judgeButton } from "./judge.js";
import { revealOnce } from "./names.js";
import { addressWith } from "./paging.js";
import { askToSend } from "./send.js";
import { explain, get, refresh } from "./server.js";
import { about, help, plural, until } from "./words.js";

const mostSent = 100; // notices that one dialog lists
const mayAct = !("readOnly" in document.body.dataset);

const card = (title, text, ...actions) => el("section", { id: "decision", class: "card ask" },
  el("div", {}, el("h2", {}, title), el("p", {}, text)), actions);

const repeatButton = (c, label) => judgeButton(c, label, { id: "decide", class: "main" }, { repeats: true });

// needsVerdict says that the card has the button for the first verdict.
export const needsVerdict = (c) => c.state === "open" && !isConfirmed(c);

function verdict({ case: c, review, proposes }) {
  const button = judgeButton(c, "Set verdict…", { id: `judge-${c.number}`, class: "main" });
  if (c.usage === "browses") {
    return card("The feed entry may be wrong",
      ["Most clients use the server like a web site. If it is legitimate, set the verdict ", el("strong", {}, "harmless: mistake"), "."], button);
  }
  if (isCampaign(c) && !proposes) {
    return card("This case proposes no server", "Each is left out for the reason below. If you know a C2 server among them, tick it in the verdict.", button);
  }
  const sends = review.count ? " The verdict botnet sends the waiting notices of the case's present members." : null;
  const mayClearOne = mayAct && !isCampaign(c) && c.customers !== 0;
  const clearOne = [" To clear only one customer, open it below and ", help("Dismissal", "dismiss"), " its finding."];
  return card("This case waits for a verdict", [about(c).advice, sends, mayClearOne ? clearOne : null], button);
}

const renewal = (c) => card([`The confirmation ${c.expired ? "expired" : "expires"} `, until(c.expires), ", but bots remain"],
  "Check that the servers still have the same owners, and repeat the verdict.", repeatButton(c, "Renew verdict…"));

function newServers(c) {
  const title = c.state === "open"
    ? "The bots have moved, and the verdict does not cover their new server"
    : `${plural(c.unreviewed_servers, "server")} joined after the verdict`;
  return card(title, "Only a confirmed server puts its clients on the infected list. Check the owner, and tick the C2 servers.", repeatButton(c, "Decide on servers…"));
}

// receipt confirms that notices were released. It outlasts a refresh.
export const receipt = el("p", { id: "receipt", class: "card fine", role: "status", tabindex: "-1" });

function confirmSent(released) {
  if (!released.length) return;
  receipt.textContent = `You have released ${plural(released.length, "notice")} for sending. A ticket below says “notified” once its notice is delivered.`;
  queueMicrotask(() => receipt.focus()); // after the dialog has closed
}

async function send(c) {
  const { tickets } = await get(`api/v1/tickets?case=${c.number}&state=review&top=${mostSent}`);
  if (!tickets.length) return refresh(); // a colleague has sent them
  await revealOnce({ tickets: tickets.map((t) => t.pseudonym) });
  return askToSend(tickets, confirmSent);
}

const sendFault = el("span", { class: "hot", role: "alert" }); // outlasts a refresh

function sendButton(c, waiting) {
  const label = waiting > mostSent ? `Send the first ${mostSent} notices` : `Send ${plural(waiting, "notice")}`;
  const button = el("button", { type: "button", id: "decide", class: "main" }, label);
  button.addEventListener("click", async () => {
    sendFault.textContent = await send(c).then(() => "", explain);
  });
  return button;
}

function notices({ case: c, review }) {
  const s = review.count === 1 ? "s" : "";
  const why = review.at_successor === review.count
    ? ` use${s} a new server, which FlowHound confirmed by itself. Check its owner first.`
    : ` get${s} no notice about this case until a person sends it.`;
  return card(`${plural(review.count, "customer")} wait${s} for your review`, [some(review), why, " ", sendFault],
    el("a", { class: "button", id: "show-waiting", href: addressWith("members", { view: "review", offset: null }) }, "Show them"),
    mayAct ? sendButton(c, review.count) : null);
}

// decision returns the card of what is most urgent, null if nothing waits.
export function decision(view) {
  const c = view.case;
  if (needsVerdict(c)) return verdict(view);
  if (c.expired) return renewal(c);
  if (c.unreviewed_servers) return newServers(c);
  if (c.expires) return renewal(c);
  const hasNotices = view.review.count > 0 && c.state !== "harmless";
  return hasNotices ? notices(view) : null;
}
