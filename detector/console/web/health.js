// The path from packet to notice, and how far behind each part of it is.
import { byId, el, listCard, show } from "./dom.js";
import { named, showNames } from "./names.js";
import { get, Refusal, unless, watch } from "./server.js";
import { noticeStage, readTickets } from "./ticket.js";
import { clock, count, now, plural, span } from "./words.js";

const age = (time) => (now() - Date.parse(time)) / 1000;

// Each stage tells its name, what it does, how far it is behind, the topic of its
// problems, and whether it is unused.
const routers = (exporters) => {
  const heard = exporters.filter((e) => e.records);
  const newest = Math.min(...heard.map((e) => e.last_seen_seconds));
  return ["Routers", heard.length ? `${count(heard.length)} active` : "no flows received",
    heard.length ? `last packet ${span(newest)} ago` : "", "flows", !heard.length];
};

const collector = (c) => ["Collector", `${plural(c.records, "flow record")} read from ${plural(c.packets, "packet")}`,
  c.queued_flushes ? `${plural(c.queued_contacts, "contact")} queued for the contact log` : "queue is empty", "collector"];

const accounting = (a) => ["Accounting", `${plural(a.leases, "lease")} of addresses and ports`, "", "accounting"];

const log = (c, spool) => spool
  ? ["Contact log", spool.remote_up ? "forwarding to the detector" : `the detector's log is unreachable: ${spool.reason}`,
    `${span(spool.lag_seconds)} behind`, "log"]
  : ["Contact log", c.log_failing_seconds ? "not responding" : "accepting writes",
    c.log_failing_seconds ? `for ${span(c.log_failing_seconds)}` : "", "log"];

const graph = (d) => ["Graph", `${plural(d.links, "link")} between ${plural(d.hosts, "host")}${d.window_incomplete ? ", part of the window is missing" : ""}`,
  d.lag ? `${plural(d.lag, "message")} behind` : "up to date with the contact log", "graph"];

// A window that still fills after the first start is no fault.
const held = (d) => ["Window", `holds ${span(d.window_held_seconds)} of ${span(d.window_seconds)}`,
  heldNote(d), "window"];

const heldNote = (d) => {
  if (d.window_limited) return "links were dropped for lack of memory";
  return d.window_held_seconds < d.window_seconds ? "still filling" : "";
};

const ranking = (d) => {
  if (!d.epoch) return ["Analysis", "waiting for the first slice to end", `runs every ${span(d.slice_seconds)}`, "analysis"];
  const took = Object.values(d.epoch.seconds).reduce((a, b) => a + b, 0);
  return ["Analysis", `took ${took.toFixed(1)} s, runs every ${span(d.slice_seconds)}`,
    `covers traffic up to ${span(age(d.epoch.end))} ago`, "analysis"];
};

const cases = (c) => ["Cases", c instanceof Refusal ? c.message : `${count(c.open)} open of ${count(c.total)}`, "", "cases"];

function stageState(look, unused) {
  if (look) return el("span", { class: "state hot" }, "needs attention");
  return unused ? el("span", { class: "state" }, "not in use") : el("span", { class: "state fine" }, "OK");
}

const stage = ([name, text, behind, , unused], look) => el("li", { class: look ? "card look" : "card" },
  el("div", { class: "title" }, el("h2", {}, name), stageState(look, unused)),
  el("p", {}, text), el("p", { class: "behind" }, look ? named(look.title) : behind));

function step(p, i) {
  const isElsewhere = p.page && p.page !== "health";
  return el("li", { class: p.level },
    el("div", {}, el("h3", {}, named(p.title)), el("p", {}, named(p.text ?? ""), p.command ? el("code", {}, p.command) : null)),
    isElsewhere ? el("a", { class: "button", href: p.page, id: `step-${i}` }, p.action ?? "Show") : null);
}

const checklist = (problems) => listCard(el("h2", {}, "What to do first"),
  problems.length ? el("ol", { class: "steps" }, problems.map(step)) : el("p", {}, "Nothing to do."));

const collectors = (d) => listCard(el("h2", {}, "Collectors"),
  el("ul", {}, d.collectors.map((c) => el("li", {}, c.name, c.left_out ? ": late, the analysis does not wait for it" : ": on time"))));

// ring lists the detectors that share the hosts; one that is alone has none.
const ring = (members) => members?.length ? listCard(el("h2", {}, "Detectors"),
  el("ul", {}, members.map((m) => el("li", {}, `${m.name}: ${plural(m.hosts, "host")} in ${plural(m.shards, "shard")}, `,
    m.missed ? el("strong", { class: "hot" }, `missing for ${span(age(m.missed))}: ${m.why}`)
      : m.heard > "1970" ? `last seen ${span(age(m.heard))} ago` : el("strong", { class: "hot" }, "unreachable"))))) : null;

function draw([status, exporters, found, { members }, tickets, { problems }]) {
  const { collector: c, detector: d } = status.roles;
  const next = d?.epoch && new Date(Date.parse(d.epoch.end) + 1000 * d.slice_seconds + (Date.parse(d.epoch.ranked) - Date.parse(d.epoch.end)));
  const stages = [...(c ? [routers(exporters), collector(c), log(c, status.spool)] : []), ...(d ? [graph(d), held(d), ranking(d), cases(found)] : [])];
  if (c?.accounting) stages.splice(1, 0, accounting(c.accounting));
  if (d || tickets.service.state !== "not_set_up") stages.push(noticeStage(tickets));
  // Every problem of the notices holds them up, also one that is no fault.
  const problemOf = ([, , , topic, unused]) =>
    problems.find((p) => p.topic === topic && (p.level === "fault" || topic === "notices" && !unused));
  const faulty = stages.filter(problemOf).map(([name]) => name);
  show(byId("main"),
    el("h1", {}, status.ready ? "FlowHound is processing new data" : "FlowHound is not ready",
      status.ready && faulty.length ? [", but ", el("span", { class: "hot" }, `these stages need attention: ${faulty.join(", ")}`)] : null),
    next > now() ? el("p", { class: "muted" }, `Flows exported now will appear in cases at about ${clock(next)}.`) : null,
    el("ol", { class: "path" }, stages.map((s) => stage(s, problemOf(s)))),
    checklist(problems),
    d ? collectors(d) : null, ring(members),
    el("p", { class: "muted" }, `Version ${status.version}. Monitoring endpoints: `,
      el("a", { href: "metrics" }, "metrics"), ", ", el("a", { href: "api/v1/status" }, "status")));
  showNames();
}

// The time makes every answer new: ages grow also where all else stands still.
watch(() => Promise.all([get("api/v1/status"), unless(get("api/v1/exporters")), unless(get("api/v1/cases?top=0")),
  unless(get("api/v1/members")), readTickets({ top: 0 }), get("api/v1/problems"), Date.now()]), draw);
