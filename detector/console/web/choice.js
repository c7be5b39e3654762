// Lets a person choose, in the dialog for a verdict, which servers of a case it lists. It shows a page of them,
// and keeps the ticks of all.
import { ports, reasons } from "./campaign.js";
import { byId, el, show } from "./dom.js";
import { nameOf, ownerOf, showNames } from "./names.js";
import { explain, get } from "./server.js";
import { count, plural } from "./words.js";

const place = byId("judge-servers");

// choice is that of the open dialog, null if it has none. Of its servers, ticked are to be confirmed, and own have a
// tick that the person has set or removed. parents are by successor.
let choice = null;

const read = (number, offset) => get(`case.json?number=${number}&part=choice&servers=${offset}`);

// tick also gives the successors of a server its tick, unless the person has set theirs.
function tick(server, isTicked) {
  if (isTicked) choice.ticked.add(server);
  else choice.ticked.delete(server);
  for (const [successor, parent] of Object.entries(choice.parents)) {
    if (parent === server && !choice.own.has(successor)) tick(successor, isTicked);
  }
}

// option is one server with all its ports. One without a port cannot be listed.
function option(s) {
  const box = el("input", { type: "checkbox", name: "server", value: s.pseudonym, id: `choose-${s.pseudonym}` });
  box.checked = choice.ticked.has(s.pseudonym);
  box.disabled = !s.port && !s.more_ports;
  box.addEventListener("change", () => {
    choice.own.add(s.pseudonym);
    tick(s.pseudonym, box.checked);
    draw();
  });
  const use = s.clients ? plural(s.clients, "client") : "its bots have left";
  return el("label", { class: "tick" }, box,
    el("span", {}, el("strong", {}, nameOf(s.pseudonym)), " ", ownerOf(s.pseudonym), el("small", {}, `${ports(s)}, ${use}`), reasons(s)));
}

// tool is a button that changes the choice, which may take a request.
function tool(id, label, change) {
  const button = el("button", { type: "button", class: "link", id }, label);
  button.addEventListener("click", async () => {
    const changed = choice;
    try {
      await change(changed);
      if (changed === choice) draw();
    } catch (error) {
      place.form.querySelector("[role=alert]").textContent = explain(error);
    }
  });
  return button;
}

const turnTo = (offset) => async (changed) => {
  const { servers } = await read(changed.number, offset);
  changed.page = servers;
};

function pages({ rows, offset, size, total }) {
  if (rows.length === total) return null;
  return el("div", { class: "pages" },
    el("span", { class: "muted" }, `${count(offset + 1)} to ${count(offset + rows.length)}`),
    offset > 0 ? tool("choice-previous", "← Previous", turnTo(offset - size)) : null,
    offset + size < total ? tool("choice-next", "Next →", turnTo(offset + size)) : null,
    tool("choice-none", "Untick all", ({ ticked }) => ticked.clear()));
}

function draw() {
  const { page, ticked } = choice;
  show(place, el("legend", {}, `Confirm as C2 servers: ${count(ticked.size)} of ${count(page.total)}`), page.rows.map(option), pages(page));
  showNames();
}

// offer reads the servers of a case.
export async function offer(number) {
  const offered = { number, own: new Set() };
  choice = offered;
  const { servers, ticked, parents } = await read(number, 0);
  Object.assign(offered, { page: servers, ticked: new Set(ticked), parents });
}

// withdrawOffer forgets them.
export function withdrawOffer() {
  choice = null;
}

// reveal shows the choice, if there is one and the verdict takes it. Hidden servers get no audit line.
export function reveal(isTaken) {
  place.hidden = !isTaken || !choice?.page?.total;
  if (place.hidden) show(place);
  else draw();
}

// chosen returns the pseudonyms of the ticked servers, undefined if the dialog shows none.
export const chosen = () => place.hidden ? undefined : [...choice.ticked];

// vouched returns the successors that the person has ticked, undefined if there are none.
export function vouched() {
  const successors = chosen()?.filter((server) => choice.own.has(server) && choice.parents[server]);
  return successors?.length ? successors : undefined;
}
