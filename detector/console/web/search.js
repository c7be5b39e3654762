// Keeps addresses and names out of URLs. A search for ports, pseudonyms and keywords goes to the list.
// Any other text goes to the key holder's route, or stays in the browser. The appliance says which is which.
import { byId, el, show } from "./dom.js";
import { postWithReason, standingReason } from "./reason.js";
import { explain, get } from "./server.js";
import { hostPage, second, zoneName } from "./words.js";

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

// isAddress is true from the first signs of one. Only an address can be searched at an earlier time.
const isAddress = (text) => /^\d+\.\d+\.|:.*:/.test(text);

// begin searches for a name or an address, or says why this login cannot. It first asks for the reason, if the
// session has none, and for the time of an address, which may have changed hands.
function begin(text) {
  if (!dialog) {
    byId("unsearched").showModal();
    return;
  }
  const reason = standingReason();
  form.search.value = text;
  form.reason.value = reason ?? form.reason.defaultValue;
  form.reason.closest("label").hidden = Boolean(reason);
  form.time.value = "";
  offerTime();
  showZone();
  clear();
  dialog.showModal();
  if (!reason) form.reason.select();
  else if (!isAddress(text)) form.requestSubmit();
}

function offerTime() {
  const isOffered = isAddress(form.search.value.trim());
  form.time.closest("label").hidden = !isOffered;
  if (!isOffered) form.time.value = "";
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
  similar: "Is it one of these?",
  too_many: "Too many customers",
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
  const link = el("a", { href: hostPage(host.pseudonym) }, el("bdi", {}, name));
  if (result === "similar") return link;
  if (!host.known) return [result === "outside" ? name : link, ": no traffic"];
  const standing = result === "outside" ? "an outside host" : lists[host.list] ?? "no findings";
  return [link, `: ${standing}`];
}

// A customer without findings or traffic has a page too: its line may still be walled.
const hasPage = (result) => ["found", "clean", "no_traffic"].includes(result);

// answered goes to the page of the one host that was found, unless a time was given: that page does not
// say who held the address then. After a key rotation a host has two pseudonyms.
function answered({ result, says, hosts }, time) {
  const [first] = hosts;
  const isSame = (host) => host.address === first.address && host.subscriber === first.subscriber;
  const isOneHost = hosts.length > 0 && hosts.every(isSame);
  if (isOneHost && hasPage(result) && !time) {
    dialog.close();
    location.assign(hostPage(first.pseudonym));
    return;
  }
  const list = hosts.length ? el("ul", {}, hosts.map((host) => el("li", {}, match(host, result), tenure(host.tenure)))) : null;
  const title = isOneHost && result === "found" ? "Found" : titles[result];
  show(byId("looked-up"), el("div", { class: "blind" }, el("strong", {}, title), el("p", {}, says), list));
  if (result === "similar") byId("looked-up").querySelector("a").focus();
}

async function lookUp(event) {
  event.preventDefault();
  clear();
  const time = form.time.value ? new Date(form.time.value) : undefined;
  try {
    const found = await postWithReason("api/v1/lookup", { search: form.search.value, time, partial: true }, form.reason.value.trim());
    answered(found, time);
  } catch (error) {
    form.querySelector("[role=alert]").textContent = explain(error);
  }
}

// find looks for one customer. For a login with the right, 4711 is a part of a name, and no port.
async function find(text) {
  if (pseudonym.test(text)) {
    location.assign(hostPage(text));
    return;
  }
  const isForKeyHolder = Boolean(dialog) && !/^p1\.\d/.test(text);
  if (isForKeyHolder || await mayBePersonal(text)) begin(text);
  else location.assign(`customers?search=${encodeURIComponent(text)}`);
}

// filter narrows the list of the page.
async function filter(box, text) {
  if (await mayBePersonal(text)) {
    begin(text);
    return;
  }
  box.search.value = text; // not what was typed while the pattern was loaded
  box.submit();
}

function search(event) {
  const box = event.target;
  if (!box.matches(".find, .filter")) return;
  event.preventDefault();
  const text = box.querySelector("[type=search]").value.trim();
  if (box.matches(".find")) find(text);
  else filter(box, text);
}

// enableSearch lets somebody type into the filter of a list, once watchSearch keeps the text out of the URL.
export function enableSearch() {
  byId("search")?.removeAttribute("disabled");
}

// watchSearch takes over the search boxes of the page.
export function watchSearch() {
  document.addEventListener("submit", search);
  byId("main").addEventListener("click", ({ target }) => {
    if (target.id === "as-name") begin(byId("search").value);
  });
  form?.addEventListener("submit", lookUp);
  form?.search.addEventListener("input", offerTime);
  form?.time.addEventListener("input", showZone);
  form?.cancel.addEventListener("click", () => dialog.close());
}
