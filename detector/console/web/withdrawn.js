// The findings of a host that do not count, and why: what a desk tells a customer who was cleared.
import { dismissButton, mayDismiss, undoButton } from "./dismiss.js";
import { el } from "./dom.js";
import { behaviour } from "./findings.js";
import { ago, until } from "./words.js";

const head = (finding, state) => el("p", {}, el("strong", {}, behaviour(finding)), " ", el("span", { class: "state" }, state));

const did = (finding) => el("p", { class: "muted" }, `This host ${finding.text}.`);

// dismissal shows one with the findings that it covers now.
function dismissal(d, withdrawn) {
  const covered = withdrawn.filter((finding) => finding.dismissal === d.kind);
  return el("li", { class: "card" },
    head(d, "dismissed"),
    el("p", {}, `Reason: ${d.reason}`),
    covered.map(did),
    el("p", { class: "muted" }, "Dismissed ", d.by ? `by ${d.by} ` : "", ago(d.since), ". It counts again ", until(d.until), "."),
    mayDismiss ? el("p", {}, undoButton(d)) : null);
}

const harmless = (finding) => el("li", { class: "card" },
  head(finding, "harmless"),
  did(finding),
  el("p", {}, "It does not count, because ", el("a", { href: `case?number=${finding.case}` }, `case ${finding.case}`), " is marked harmless."));

const exempt = (finding) => el("li", { class: "card" },
  head(finding, "exempt"),
  el("p", {}, "This host is not checked for it, because ", el("code", {}, "collector.harmless.exempt"), " names the host."));

// withdrawn is the section of a host's page, null if all its findings count.
export function withdrawn({ dismissals = [], withdrawn: findings = [] }) {
  const by = (cause) => findings.filter((finding) => finding.by === cause);
  const cards = [...dismissals.map((d) => dismissal(d, findings)), ...by("verdict").map(harmless), ...by("exemption").map(exempt)];
  if (!cards.length) return null;
  return el("section", { id: "withdrawn" },
    el("h3", {}, "Findings that do not count"),
    el("ul", { class: "findings" }, cards),
    dismissals.length ? el("p", {}, el("a", { href: "dismissals", id: "dismissals" }, "All dismissals")) : null);
}

// offerForQuiet lets a person dismiss what a quiet customer did in its last case, which may be null.
export function offerForQuiet(h, c) {
  if (h.state !== "quiet" || !c || !mayDismiss) return null;
  return el("p", {}, "Was this customer never infected? ", dismissButton(h, { kind: c.kind }));
}
