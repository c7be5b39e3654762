// The exporters: who is heard, who is not, and what to do about it.
import { byId, el, show, table } from "./dom.js";
import { get, watch } from "./server.js";
import { count, help, percent, plural, span } from "./words.js";

const columns = [["Exporter", "name"], ["State", "wide"], ["Heard", "n"], ["Protocol", "line"], ["Records/s", "n"], ["Records", "n"],
  ["Lost", "n", () => help("Lost")], ["Dropped", "n", () => help("Dropped")], ["Sampling", "n", () => help("Sampling")], ["Clock", "n", () => help("Router's clock", "Clock")]];

const protocol = (version) => ({ 10: "IPFIX", 105: "sFlow" })[version] ?? `NetFlow v${version}`;

const state = (e) => e.problem || e.advice
  ? [el("strong", { class: e.problem ? "hot" : "warn" }, e.problem || "needs a look"), " ", e.advice ?? ""]
  : [el("span", { class: "fine" }, "✓ read")];

const lost = (e) => (e.lost ? `${count(e.lost)} (${percent(e.lost / (e.lost + e.arrived))})` : "0");

const clock = (e) => (!e.records ? "" : Math.abs(e.clock_skew) < 2 ? "right" : `${span(Math.abs(e.clock_skew))} ${e.clock_skew < 0 ? "behind" : "ahead"}`);

const row = (e) => [
  e.name, el("span", {}, ...state(e)), e.last_seen_seconds == null ? "never" : `${span(e.last_seen_seconds)} ago`,
  e.versions.map(protocol).join(", "), count(e.rate), count(e.records), lost(e), count(e.dropped),
  e.sampling ? `1:${e.sampling}` : "", clock(e),
];

function draw(all) {
  const look = all.filter((e) => e.problem || e.advice);
  const fine = all.filter((e) => !look.includes(e));
  show(byId("main"),
    el("h1", {}, look.length ? `${count(look.length)} of ${plural(all.length, "router")} to look at`
      : all.length > 1 ? `All ${count(all.length)} routers are heard` : all.length ? "The router is heard" : "No router is heard yet"),
    all.length ? table("Exporters, those that need a look first", columns, [...look, ...fine].map(row))
      : el("p", {}, "No export packet has arrived. Point a router's NetFlow, IPFIX or sFlow at this machine."));
}

watch(() => get("api/v1/exporters"), draw);
