// Lists the hosts of a case, a page at a time.
import { part } from "./campaign.js";
import { el, table } from "./dom.js";
import { flow } from "./findings.js";
import { nameOf, namesBar } from "./names.js";
import { count, help, host, minute } from "./words.js";

export const perPage = 100;

const known = (value, say) => value ? say(value) : "unknown";

// role names the part of a case's central host. The API calls the client of a fan-out beacon its caller.
const role = (m) => m.role === "caller" ? "client" : m.role;

const dismissed = (m) => m.dismissed ? [" ", el("span", { class: "state" }, "dismissed")] : null;

const cleaned = (m) => m.cleaned ? [" ", el("span", { class: "state" }, "cleaned")] : null;

const hostColumn = { heading: ["Host", "name wide"], cell: (m) => [nameOf(m.pseudonym), host(m.pseudonym), dismissed(m), cleaned(m)] };
const customerColumn = { heading: ["Customer", "wide"], cell: (m) => m.customer ? el("strong", {}, "yes") : "no" };
const partColumn = { heading: ["Role", "wide"], cell: (m) => m.known_bot ? el("strong", {}, part(m)) : part(m) };
const scoreColumn = { heading: ["Bot score", "n wide", () => help("Bot score")], cell: (m) => String(m.bot_score) };

// findingColumns say what each host of a rule's case did.
const findingColumns = [
  { heading: ["Finding", "wide"], cell: (m) => m.role ? `the ${role(m)}` : m.finding ?? "" },
  { heading: ["Last seen", "wide"], cell: (m) => m.flow ? flow(m.flow) : known(m.last_contact, minute) },
];

// contactColumns say how each host of a group is linked with the others.
const contactColumns = [
  { heading: ["Peers", "n wide"], cell: (m) => [known(m.partners, count), m.role ? ` (the ${role(m)})` : null] },
  { heading: ["First contact", "wide"], cell: (m) => known(m.first_contact, minute) },
  { heading: ["Last contact", "wide"], cell: (m) => known(m.last_contact, minute) },
];

const joinedColumn = { heading: ["Joined", "wide"], cell: (m) => minute(m.since) };
const leftColumn = { heading: ["Left", "wide"], cell: (m) => minute(m.until) };

const knowsCustomers = (c) => c.customers !== undefined;

function hostTable(c, hosts, caption, timeColumn) {
  const columns = [hostColumn];
  if (c.servers) columns.push(partColumn);
  else if (knowsCustomers(c)) columns.push(customerColumn);
  columns.push(scoreColumn, ...(c.key ? findingColumns : contactColumns), timeColumn);
  const rows = hosts.map((m) => columns.map((column) => column.cell(m)));
  return table(caption, columns.map((column) => column.heading), rows);
}

// pages links to the first, previous, next and last page, as far as these are others.
function pages(c, offset) {
  if (c.hosts <= perPage && offset === 0) return null;
  const last = Math.floor((c.hosts - 1) / perPage) * perPage;
  const link = (id, label, to) => [el("a", { id: `members-${id}`, href: `case?number=${c.number}&offset=${to}#members` }, label), " "];
  const previous = Math.max(0, Math.min(offset - perPage, last));
  return el("nav", { class: "pages", "aria-label": "Pages of the members" },
    offset > 0 ? [link("first", "First", 0), link("previous", "← Previous", previous)] : null,
    offset < last ? [link("next", "Next →", offset + perPage), link("last", "Last", last)] : null);
}

// members lists one page of a case's hosts, which begins after so many others.
export function members(c, hosts, offset) {
  const isWhole = hosts.length >= c.hosts;
  const range = `${count(offset + 1)} to ${count(offset + hosts.length)} of `;
  const order = knowsCustomers(c) ? "Customers before outside hosts, and the newest first" : "Hosts that joined most recently come first";
  const centre = hosts[0]?.role ? `. The ${role(hosts[0])} is at the top` : "";
  const explanation = el("p", {}, "The table shows how many ", help("Peers", "peers"), " each host has in this case, and its ",
    help("First contact", "first"), " and ", help("Last contact", "last contact"), " with them.");
  return [
    el("h2", { id: "members" }, `Members (${isWhole || !hosts.length ? "" : range}${count(c.hosts)})`),
    c.key ? null : explanation,
    namesBar(),
    hosts.length ? hostTable(c, hosts, order + centre, joinedColumn) : el("p", {}, "This page is empty."),
    pages(c, offset),
  ];
}

// former lists the hosts that have left a case.
export function former(c) {
  if (!c.former.length) return null;
  const more = c.former.length < perPage ? "" : " or more";
  return [
    el("h2", {}, `Hosts that left in the last week (${count(c.former.length)}${more})`),
    hostTable(c, c.former, "Hosts that left most recently come first", leftColumn),
  ];
}
