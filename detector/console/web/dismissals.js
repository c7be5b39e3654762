// All dismissals in force.
import { mayDismiss, undoButton } from "./dismiss.js";
import { byId, el, listCard, show, table } from "./dom.js";
import { behaviour } from "./findings.js";
import { showNames, who } from "./names.js";
import { get, watch } from "./server.js";
import { ago, help, plural, until } from "./words.js";

const columns = [["Customer", "name wide"], ["Finding", "wide"], ["Reason", "wide all"], ["By", "wide"], ["Dismissed", "when"], ["Ends", "when"]];

function row(d) {
  const cells = [who(d.pseudonym), behaviour(d), d.reason, d.by ?? "–", ago(d.since), until(d.until)];
  return mayDismiss ? [...cells, undoButton(d)] : cells;
}

const perPage = 50;
const offset = Math.max(0, Math.trunc(new URLSearchParams(location.search).get("offset")) || 0);

function pages(total) {
  if (total <= perPage && !offset) return null;
  return el("nav", { class: "pages", "aria-label": "Pages of the list" },
    offset ? el("a", { href: `dismissals?offset=${Math.max(0, offset - perPage)}`, id: "previous" }, "← Previous") : null,
    offset + perPage < total ? el("a", { href: `dismissals?offset=${offset + perPage}`, id: "next" }, "Next →") : null);
}

function draw({ dismissals }) {
  const shown = mayDismiss ? [...columns, ["Action", "act"]] : columns;
  const rows = dismissals.slice(offset, offset + perPage).map(row);
  show(byId("main"),
    el("div", { class: "top" },
      el("div", { class: "title" }, el("h1", {}, plural(dismissals.length, "dismissal")), el("a", { href: "customers", id: "customers" }, "Infected customers")),
      el("p", { class: "muted" }, "A ", help("Dismissal", "dismissal"), " stops one kind of finding from counting against one customer. ",
        "To add one, open the customer's evidence and press Dismiss at the finding.")),
    dismissals.length ? listCard(table("The newest dismissal comes first", shown, rows), pages(dismissals.length)) : null);
  showNames();
}

watch(() => get("api/v1/dismissals"), draw);
