// The exporters: who is heard, who is not, and what to do about it.
import { byId, el, listCard, show, table } from "./dom.js";
import { get, watch } from "./server.js";
import { count, help, percent, plural, span } from "./words.js";

const columns = [["Exporter", "name"], ["State", "wide"], ["Last packet", "n"], ["Protocol", "line"], ["Records/s", "n"], ["Records", "n"],
  ["Lost", "n", () => help("Lost")], ["Dropped", "n", () => help("Dropped")], ["Sampling", "n", () => help("Sampling")],
  ["Directions", "line", () => help("Directions")], ["Clock skew", "n", () => help("Clock skew")]];

const subscribersColumn = ["Known subscribers", "n", () => help("Known subscribers")];

const protocol = (version) => ({ 10: "IPFIX", 105: "sFlow" })[version] ?? `NetFlow v${version}`;

const state = (e) => e.problem || e.advice
  ? [el("strong", { class: e.problem ? "hot" : "warn" }, e.problem || "warning"), " ", e.advice ?? ""]
  : [el("span", { class: "state fine" }, "OK")];

const notes = (e) => (e.notes ?? []).map((text) => el("div", {}, el("small", {}, text)));

const directions = (e) => (e.reverse_share == null ? ""
  : ({ outbound: "outbound only", inbound: "inbound only", unknown: "one direction only" })[e.one_direction] ?? `both (${percent(e.reverse_share)})`);

const lost = (e) => (e.lost ? `${count(e.lost)} (${percent(e.lost / (e.lost + e.arrived))})` : "0");

const clock = (e) => (!e.records ? "" : Math.abs(e.clock_skew) < 2 ? "none" : `${span(Math.abs(e.clock_skew))} ${e.clock_skew < 0 ? "behind" : "ahead"}`);

const row = (e) => [
  el("span", {}, e.name), el("span", {}, ...state(e), ...notes(e)), e.last_seen_seconds == null ? "never" : `${span(e.last_seen_seconds)} ago`,
  e.versions.map(protocol).join(", "), count(e.rate), count(e.records), lost(e), count(e.dropped),
  e.sampling ? `1:${e.sampling}` : "", directions(e), clock(e),
];

const measured = (e) => e.subscriber_coverage != null;

const coverage = (e) => (measured(e) ? percent(e.subscriber_coverage) : "");

// exporters has a column for the known subscribers only where they are measured.
function exporters(all) {
  const caption = "Exporters. Any with problems come first.";
  if (!all.some(measured)) return table(caption, columns, all.map(row));
  return table(caption, [...columns, subscribersColumn], all.map((e) => [...row(e), coverage(e)]));
}

// From this share of records with no customer at either end the prefixes need a look, as in
// flowhound exporters.
const manyWithoutCustomer = 0.2;

const code = (text) => el("code", {}, text);

// customers says what is lost without collector.customers, or how well its prefixes fit.
function customers({ prefixes, probes, share }) {
  if (prefixes == null) return null;
  const propose = [" ", code("flowhound customers"), " proposes prefixes from the traffic. It needs the pseudonymisation key."];
  return listCard(el("h2", {}, "Customers"), prefixes === 0
    ? el("p", { class: "blind" }, code("collector.customers"), " is empty. Inbound probes fill the graph and the contact log, which shortens the window. ",
      "Cases cannot distinguish customers from outside hosts.", propose)
    : el("p", {}, `Prefixes: ${count(prefixes)}. Probes dropped: ${count(probes)}. Records with no customer at either end: ${percent(share)}.`),
  share >= manyWithoutCustomer
    ? el("p", { class: "blind" }, "That share is high: ", code("collector.customers"), " is wrong or incomplete, or the routers export transit traffic.", propose)
    : null);
}

async function read() {
  const [all, status] = await Promise.all([get("api/v1/exporters"), get("api/v1/status")]);
  const c = status.roles?.collector ?? {};
  return { all, prefixes: c.customer_prefixes, probes: c.probes_dropped, share: c.no_customer_share };
}

function draw({ all, ...fit }) {
  const look = all.filter((e) => e.problem || e.advice);
  const fine = all.filter((e) => !look.includes(e));
  show(byId("main"),
    el("h1", {}, look.length ? `${count(look.length)} of ${plural(all.length, "router")} ${look.length === 1 ? "needs" : "need"} attention`
      : all.length > 1 ? `All ${count(all.length)} routers are exporting flows` : all.length ? "The router is exporting flows" : "No flows received yet"),
    all.length ? listCard(exporters([...look, ...fine]))
      : el("p", {}, "Configure a router to export NetFlow, IPFIX or sFlow to this machine."),
    customers(fit));
}

watch(read, draw);
