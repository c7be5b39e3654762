// Lists the customers of a case with their tickets, a page at a time, and exports them.
import { capital, isCampaign } from "./campaign.js";
import { cell } from "./csv.js";
import { el, save, table } from "./dom.js";
import { behaviour, flow } from "./findings.js";
import { identityOfTicket, revealOnce, who } from "./names.js";
import { addressWith, pages, selection } from "./paging.js";
import { standingReason } from "./reason.js";
import { explain, get, Refusal } from "./server.js";
import { ago, count, plural, until } from "./words.js";

const perReveal = 1000; // pseudonyms that a request may have
const firstRows = 10; // until a person asks for more

const viewTitles = {
  all: "All", review: "To review", unsent: "Not sent yet", notified: "Notified", none: "No ticket",
  cleaned: "Cleaned", verified: "Verified", closed: "Closed", left: "Left", outside: "Outside hosts",
};
const colours = { review: "warn", unsent: "warn", verified: "fine" };
const shownView = selection.get("view") || "all";

const muted = (text) => el("span", { class: "muted" }, text);
const when = (time) => time ? ago(time) : muted("unknown");
const state = (text, colour = "") => el("span", { class: `state ${colour}` }, text);

function name(m) {
  const marks = [m.role && "the client", m.dismissed && "dismissed", m.cleaned && !m.ticket && "cleaned"];
  return [who(m.pseudonym), marks.filter(Boolean).map((text) => [" ", state(text)])];
}

const ticket = (m) => m.ticket ? state(m.ticket.label, colours[m.view]) : muted("none");

function line(m) {
  const garden = m.ticket?.garden;
  switch (garden?.state) {
    case "walled": return el("span", { class: "hot" }, "walled");
    case "probation": return [el("span", { class: "warn" }, "on probation"), " ", el("span", { class: "note" }, "ends ", until(garden.until))];
    case "warned": return "warned";
    default: return muted("normal");
  }
}

function evidence(c, m) {
  if (m.view === "verified") return "None since, while the line was in use";
  if (m.view === "cleaned") return "None since the cleanup";
  if (m.finding && !isCampaign(c)) return capital(m.finding);
  const kinds = new Set([...m.server ? ["c2"] : [], ...m.ticket?.kinds ?? []]);
  const parts = [...kinds].map((kind) => behaviour({ kind }));
  const namesOther = [...kinds].some((kind) => kind !== "c2");
  if (m.known_bot && !namesOther) parts.push("Known bot");
  if (isCampaign(c)) return parts.join(" · ") || "Only a client of these servers";
  if (m.partners && !c.key) parts.unshift(`${plural(m.partners, "peer")} in this case`);
  return parts.join(" · ") || "None that counts now";
}

// particulars is the tooltip of the evidence. The host's page has them too.
function particulars(m) {
  if (!joined(m)) return null;
  return el("span", {}, `Bot score ${m.bot_score}`, m.flow ? [". Evidence flow: ", flow(m.flow)] : null).textContent;
}

// lastSeen prefers the ticket of a cleaned customer, which may still use a server that does not count.
function lastSeen(m) {
  const isCleaned = ["cleaned", "verified"].includes(m.view);
  return isCleaned ? m.ticket?.last_seen ?? m.last_contact : m.last_contact ?? m.ticket?.last_seen;
}

// joined is undefined for a customer that only its ticket ties to the case.
export const joined = (m) => Date.parse(m.since) > 0 ? m.since : undefined;

function columnsOf({ case: c, sender, customers }) {
  const isOutside = shownView === "outside";
  const columns = [{ heading: [isOutside || shownView === "left" ? "Host" : "Customer", "name"], draw: name }];
  if (sender.set_up && !isOutside) columns.push({ heading: ["Ticket", "wide"], draw: ticket });
  if (customers.rows.some((m) => m.ticket?.garden)) columns.push({ heading: ["Line", "wide"], draw: line });
  columns.push(
    { heading: ["Evidence", "wide"], draw: (m) => el("span", { title: particulars(m) }, evidence(c, m)) },
    { heading: ["Last seen", "n"], draw: (m) => when(lastSeen(m)) },
    { heading: ["Joined", "n"], draw: (m) => when(joined(m)) });
  if (shownView === "left") columns.push({ heading: ["Left", "n"], draw: (m) => when(m.until) });
  return columns;
}

function views({ counts, sender }) {
  const isUnknown = (view) => view === "none" && !sender.set_up; // another node may have the tickets
  const isOffered = (view) => view === shownView || (view in counts && !isUnknown(view));
  const link = (view) => el("a", { id: `view-${view}`, href: addressWith("members", { view, offset: null }), "aria-current": view === shownView || null },
    `${viewTitles[view]} ${count(counts[view] ?? 0)}`);
  return el("nav", { class: "views", "aria-label": "Customers by state" }, Object.keys(viewTitles).filter(isOffered).map(link));
}

function record(c, m) {
  const { subscriber, address, attribution } = identityOfTicket(m.pseudonym);
  return {
    pseudonym: m.pseudonym, subscriber, address, attribution, ticket: m.ticket?.label, line: m.ticket?.garden?.state,
    dismissed: m.dismissed, evidence: evidence(c, m), last_seen: lastSeen(m), joined: joined(m), left: m.until,
  };
}

// exportView saves all pages of the view. While names are shown, it reveals and audits each customer.
async function exportView(c) {
  const all = await get(`case.json?${selection}&part=export`);
  if (!all.length) throw new Refusal("This view is empty now.");
  for (let i = 0; i < all.length && standingReason(); i += perReveal) {
    const answer = await revealOnce({ pseudonyms: all.slice(i, i + perReveal).map((m) => m.pseudonym) });
    if (!answer) throw new Refusal("The names could not be read, so nothing was saved.");
  }
  const records = all.map((m) => record(c, m));
  const lines = [Object.keys(records[0]).join(","), ...records.map((r) => Object.values(r).map(cell).join(","))];
  save(`flowhound-case-${c.number}.csv`, "text/csv", `${lines.join("\r\n")}\r\n`);
}

const exportState = el("span", { class: "muted", role: "status" }); // outlasts a refresh

function exportButton(c) {
  const button = el("button", { type: "button", class: "link", id: "export" }, "Export CSV");
  button.addEventListener("click", async () => {
    exportState.textContent = "Exporting…";
    exportState.textContent = await exportView(c).then(() => "", explain);
  });
  return el("span", {}, exportState, " ", button);
}

const isCut = ({ total }) => total > firstRows && !selection.has("offset");

function more({ total, size }) {
  const label = total > size ? `Show more of the ${count(total)}` : `Show the other ${total - firstRows}`;
  return el("a", { id: "members-more", href: addressWith("members", { offset: 0 }) }, label);
}

function foot({ case: c, customers, sender }) {
  return el("div", { class: "title after" }, isCut(customers) ? more(customers) : pages("members", "offset", customers),
    el("nav", { class: "views", "aria-label": "Other lists of these customers" },
      c.dismissed ? el("a", { href: "dismissals", id: "dismissals" }, `${count(c.dismissed)} dismissed`) : null,
      c.customers ? el("a", { href: `customers?case=${c.number}`, id: "infected" }, "Infected customers") : null,
      sender.set_up ? el("a", { href: `tickets?case=${c.number}`, id: "tickets" }, "Tickets") : null,
      customers.total ? exportButton(c) : null));
}

// members is the card of a case's customers. Without customer prefixes, any host may be one.
export function members(view) {
  const columns = columnsOf(view);
  const shown = isCut(view.customers) ? view.customers.rows.slice(0, firstRows) : view.customers.rows;
  const rows = shown.map((m) => columns.map((column) => column.draw(m)));
  return el("section", { id: "members", class: "card dense" },
    el("div", { class: "title" }, el("h2", {}, view.case.customers === undefined ? "Hosts" : "Customers"), views(view)),
    view.unread ? el("p", { class: "blind" }, `The list and the counts leave out ${plural(view.unread, "member")} of this very large case.`) : null,
    rows.length ? table("By the state of the ticket, with walled lines first", columns.map((column) => column.heading), rows) : el("p", { class: "muted" }, "Nobody is in this view."),
    foot(view));
}
