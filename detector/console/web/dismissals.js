// All dismissals in force.
import { mayDismiss, undoButton } from "./dismiss.js";
import { byId, el, show, table } from "./dom.js";
import { behaviour } from "./findings.js";
import { get, watch } from "./server.js";
import { help, host, minute, plural } from "./words.js";

const columns = [["Customer", "name wide"], ["Finding", "wide"], ["Reason", "wide all"], ["By", "wide"], ["Since", "wide"], ["Until", "wide"]];

function row(d) {
  const cells = [host(d.pseudonym, `${d.kind}-${d.pseudonym}`), behaviour(d), d.reason, d.by ?? "–", minute(d.since), minute(d.until)];
  return mayDismiss ? [...cells, undoButton(d)] : cells;
}

function draw({ dismissals }) {
  const shown = mayDismiss ? [...columns, ["Action", "wide"]] : columns;
  show(byId("main"),
    el("h1", {}, plural(dismissals.length, "dismissal")),
    el("p", { class: "muted" }, "A ", help("Dismissal", "dismissal"), " stops one kind of finding from counting against one customer. ",
      "To add one, open the customer and press Dismiss at the finding."),
    el("p", {}, el("a", { href: "customers", id: "customers" }, "Infected customers")),
    dismissals.length ? table("The newest dismissal comes first", shown, dismissals.map(row)) : null);
}

watch(() => get("api/v1/dismissals"), draw);
