// Saves tickets as CSV (RFC 4180), with the names and addresses that the page shows.
import { save } from "./dom.js";
import { identityOfTicket } from "./names.js";

// formula finds what a spreadsheet would evaluate, also behind a semicolon, where many begin a cell.
const formula = /(^|;)([\p{Z}"]*[-=+@＝＋－＠])/gu;

// cell quotes a value, and keeps it from being a formula: subscribers choose some of their names.
export function cell(value) {
  const text = String(value ?? "").replace(/\p{Cc}/gu, " ").replace(formula, "$1'$2");
  return `"${text.replaceAll('"', '""')}"`;
}

function row(t) {
  const who = identityOfTicket(t.pseudonym);
  const flow = who.flow ?? t.findings[0]?.flow ?? {};
  const each = (field) => t.findings.map((p) => p[field]).filter(Boolean);
  return {
    pseudonym: t.pseudonym, subscriber: who.subscriber, address: who.address, public_address: who.public_address,
    session: who.session, attribution: who.attribution,
    flow_time: flow.time, flow_proto: flow.proto, src_port: flow.src_port, dst_port: flow.dst_port, victim: who.victim,
    state: t.state, since: t.since, score: t.score, kinds: each("kind").join(" "), cases: each("case").join(" "),
    findings: each("text").join(" / "), incident: t.incident, reason: t.reason,
  };
}

// exportTickets saves at least one ticket into the downloads.
export function exportTickets(tickets) {
  const rows = tickets.map(row);
  const lines = [Object.keys(rows[0]).join(","), ...rows.map((r) => Object.values(r).map(cell).join(","))];
  save("flowhound-tickets.csv", "text/csv", `${lines.join("\r\n")}\r\n`);
}
