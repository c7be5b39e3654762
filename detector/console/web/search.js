// Keeps addresses and names out of URLs. A search for ports, pseudonyms and keywords goes to the list.
// Any other text goes to the key holder's route, or stays in the browser. The appliance says which is which.
import { byId, el, show } from "./dom.js";
import { get, post, Refusal, unless } from "./server.js";
import { second, zoneName } from "./words.js";

const pseudonym = /^p1\.\d+\.[a-z2-7]{26}$/;

const dialog = byId("lookup"); // null for a login without the right
const form = dialog?.querySelector("form");

// mayBePersonal says whether a search may be an address or a subscriber's name. It fetches the pattern of
// the other searches, so that the text need not leave the browser.
export async function mayBePersonal(text) {
  try {
    const { pattern } = await get("console/searches");
    return !new RegExp(pattern).test(text.trim().toLowerCase());
  } catch {
    return true;
  }
}

const hostPage = (name) => `host?pseudonym=${encodeURIComponent(name)}`;

// begin asks for the reason of a search, or says why this login cannot search.
function begin(text) {
  if (!dialog) {
    byId("unsearched").showModal();
    return;
  }
  form.search.value = text;
  form.time.value = "";
  showZone();
  clear();
  dialog.showModal();
}

// showZone says in which zone the time is read. With daylight saving time, that depends on the date.
function showZone() {
  byId("time-zone").textContent = zoneName(form.time.value ? new Date(form.time.value) : new Date());
}

function clear() {
  form.querySelector("[role=alert]").textContent = "";
  show(byId("looked-up"));
}

const titles = {
  found: "Several hosts",
  clean: "No findings",
  no_traffic: "No traffic",
  outside: "Not a customer",
  unknown_name: "Unknown name",
  uncertain: "Subscriber not certain",
  unchecked: "Not checked",
};

const lists = { infected: "infected", watch: "on the watch list" };

// tenure says when a subscriber held the address.
function tenure(t) {
  if (!t) return null;
  const end = t.until ? [" until ", second(t.until), t.last_record ? " at the latest" : null] : " with no end so far";
  return el("p", { class: "muted" }, `Had this address (${t.attribution})`, t.session ? `, session ${t.session}` : null, ":",
    t.from ? [" from ", second(t.from)] : null, end, t.last_record ? [", last record ", second(t.last_record)] : null);
}

function match(host, result) {
  const name = host.subscriber ? `Subscriber ${host.subscriber}` : `Address ${host.address}`;
  if (result === "unchecked") return [`${name}: `, el("span", { class: "code" }, host.pseudonym)];
  if (host.hasTicket) return [el("a", { href: hostPage(host.pseudonym) }, name), ": no traffic, but a ticket"];
  if (!host.known) return `${name}: no traffic`;
  const standing = result === "outside" ? "an outside host" : lists[host.list] ?? "no findings";
  return [el("a", { href: hostPage(host.pseudonym) }, name), `: ${standing}`];
}

// answered goes to the page of the one host that was found, unless a time was given: that page does not
// say who held the address then. After a key rotation a host has two pseudonyms.
function answered({ result, says, hosts }, time) {
  const [first] = hosts;
  const isOneHost = result === "found" && hosts.every((host) => host.address === first.address && host.subscriber === first.subscriber);
  if (isOneHost && !time) {
    dialog.close();
    location.assign(hostPage(first.pseudonym));
    return;
  }
  const list = hosts.length ? el("ul", {}, hosts.map((host) => el("li", {}, match(host, result), tenure(host.tenure)))) : null;
  show(byId("looked-up"), el("div", { class: "blind" }, el("strong", {}, isOneHost ? "Found" : titles[result]), el("p", {}, says), list));
}

// markTickets finds the hosts that the detector has forgotten, and whose ticket is still remembered.
async function markTickets({ result, hosts }) {
  if (result !== "no_traffic") return;
  for (const host of hosts) {
    const page = await unless(get(`api/v1/tickets?host=${host.pseudonym}`));
    host.hasTicket = Boolean(page.host?.ticket);
  }
}

async function lookUp(event) {
  event.preventDefault();
  clear();
  const time = form.time.value ? new Date(form.time.value) : undefined;
  try {
    const found = await post("api/v1/lookup", { search: form.search.value, reason: form.reason.value, time });
    await markTickets(found);
    answered(found, time);
  } catch (error) {
    form.querySelector("[role=alert]").textContent = error instanceof Refusal ? error.message : "FlowHound is not responding.";
  }
}

async function search(event) {
  const box = event.target;
  const field = box.querySelector("#search");
  if (!field) return;
  event.preventDefault();
  const text = field.value.trim();
  const findsCustomers = box.classList.contains("customer");
  if (findsCustomers && pseudonym.test(text)) {
    location.assign(hostPage(text));
  } else if (await mayBePersonal(text)) {
    begin(text);
  } else {
    field.value = text; // not what was typed while the pattern was loaded
    box.submit();
  }
}

// enableSearch lets somebody type into the search box, once watchSearch keeps the text out of the URL.
export function enableSearch() {
  byId("search")?.removeAttribute("disabled");
}

// watchSearch takes over the search box of the page.
export function watchSearch() {
  const main = byId("main");
  main.addEventListener("submit", search);
  main.addEventListener("click", ({ target }) => {
    if (target.id === "as-name") begin(byId("search").value);
  });
  form?.addEventListener("submit", lookUp);
  form?.time.addEventListener("input", showZone);
  form?.cancel.addEventListener("click", () => dialog.close());
}
