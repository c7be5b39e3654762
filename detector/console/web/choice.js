// Lets a person choose, in the dialog for a verdict, which servers of a case it lists.
import { reasons } from "./campaign.js";
import { byId, el, show } from "./dom.js";
import { revealedAs } from "./owners.js";
import { plural, service } from "./words.js";

const place = byId("judge-servers");

// passOn gives the successors of a server its tick, unless the person has set theirs.
function passOn(parent) {
  for (const box of place.querySelectorAll(`[data-parent="${parent.value}"]:not([data-own])`)) {
    box.checked = parent.checked;
    passOn(box);
  }
}

// option is one server with all its ports. One without a port cannot be listed.
function option(c, ports) {
  const [s] = ports;
  const box = el("input", { type: "checkbox", name: "server", value: s.pseudonym });
  box.checked = ports.some((p) => p.proposed || p.listed_by === c.number);
  box.disabled = ports.every((p) => !p.port);
  if (s.parent) box.dataset.parent = s.parent;
  box.addEventListener("change", () => {
    box.dataset.own = "true";
    passOn(box);
  });
  const use = [service(s.proto, s.port), ports.length > 1 ? ` and ${plural(ports.length - 1, "more port")}` : null, s.clients ? `, ${plural(s.clients, "client")}` : ", its bots have left"];
  return el("label", { class: "tick" }, box, " ", el("strong", { class: "code" }, revealedAs(s.pseudonym) ?? `${s.pseudonym.slice(0, 13)}…`), " ", use,
    el("span", { class: "muted why" }, reasons(s)));
}

// offer shows the servers of a case, or none.
export function offer(c) {
  const byHost = Map.groupBy(c?.servers ?? [], (s) => s.pseudonym);
  show(place, byHost.size ? [el("legend", {}, "Confirm as C2 servers"), [...byHost.values()].map((ports) => option(c, ports))] : null);
}

// reveal shows the choice, if there is one and the verdict takes it.
export function reveal(isTaken) {
  place.hidden = !isTaken || !place.childElementCount;
}

// chosen returns the pseudonyms of the ticked servers, undefined if the dialog shows none.
export const chosen = () => place.hidden ? undefined : [...place.querySelectorAll(":checked")].map((box) => box.value);

// vouched returns the successors that the person has ticked, undefined if there are none.
export function vouched() {
  const boxes = [...place.querySelectorAll("[data-parent][data-own]:checked")];
  return place.hidden || !boxes.length ? undefined : boxes.map((box) => box.value);
}
