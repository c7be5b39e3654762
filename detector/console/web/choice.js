// Lets a person choose, in the dialog for a verdict, which servers of a case it lists. It shows a page of them,
// and keeps the ticks of all.
import { capital, ports, reasons } from "./campaign.js";
import { byId, el, show } from "./dom.js";
import { nameOf, ownerOf, showNames } from "./names.js";
import { explain, get } from "./server.js";
import { count, plural } from "./words.js";

const place = byId("judge-servers");

// choice is that of the open dialog, null if it has none. Of its servers, ticked are to be confirmed, and own have a
// tick that the person has set or removed. parents are by successor, and pools has the servers of each row.
let choice = null;

const read = ({ number, showsEach }, offset) => get(`case.json?number=${number}&part=choice&servers=${offset}${showsEach ? "&each=1" : ""}`);

// tick also gives the successors of a server its tick, unless the person has set theirs.
function tick(server, isTicked) {
  if (isTicked) choice.ticked.add(server);
  else choice.ticked.delete(server);
  for (const [successor, parent] of Object.entries(choice.parents)) {
    if (parent === server && !choice.own.has(successor)) tick(successor, isTicked);
  }
}

function describeServer(s) {
  const use = s.clients ? plural(s.clients, "client") : "its bots have left";
  return [el("strong", {}, nameOf(s.pseudonym)), " ", ownerOf(s.pseudonym), el("small", {}, `${ports(s)}, ${use}`)];
}

function describePool(s, ticks) {
  const isPartial = ticks > 0 && ticks < s.count;
  return [el("strong", {}, `A pool of ${plural(s.count, "server")}`), isPartial ? `, ${count(ticks)} ticked` : null,
    el("small", {}, `${capital(ports(s))}, each with up to ${plural(s.clients, "client")}`),
    el("small", {}, "Such as ", s.named.map((pseudonym, i) => [i ? " · " : null, nameOf(pseudonym), " ", ownerOf(pseudonym)]))];
}

// option is one server with all its ports, or a pool. One without a port cannot be listed.
function option(s) {
  const servers = choice.pools[s.pseudonym];
  const ticks = servers.filter((server) => choice.ticked.has(server)).length;
  const box = el("input", { type: "checkbox", name: "server", value: s.pseudonym, id: `choose-${s.pseudonym}` });
  box.checked = ticks === servers.length;
  box.indeterminate = ticks > 0 && !box.checked;
  box.disabled = !s.port && !s.more_ports;
  box.addEventListener("change", () => {
    for (const server of servers) {
      choice.own.add(server);
      tick(server, box.checked);
    }
    draw();
  });
  return el("label", { class: "tick" }, box, el("span", {}, s.count > 1 ? describePool(s, ticks) : describeServer(s), reasons(s)));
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
  const { servers, pools } = await read(changed, offset);
  Object.assign(changed, { page: servers, pools });
};

// poolSwitch changes between a row for each pool and one for each server. The ticks stay.
function poolSwitch({ page, all, showsEach }) {
  if (!showsEach && page.total >= all) return null;
  return tool("choice-each", showsEach ? "Show a pool as one row" : "Show each server", (changed) => {
    changed.showsEach = !showsEach;
    return turnTo(0)(changed);
  });
}

function caution({ proposes }) {
  const nothing = proposes ? null : el("strong", {}, "This case proposes no server. ");
  return el("p", { id: "choice-caution" }, nothing,
    "A vendor's cloud can look like a C2 server. Check the owners: the clients of a confirmed server count as infected.");
}

function pages({ rows, offset, size, total }) {
  if (rows.length === total) return null;
  return el("div", { class: "pages" },
    el("span", { class: "muted" }, `${count(offset + 1)} to ${count(offset + rows.length)}`),
    offset > 0 ? tool("choice-previous", "← Previous", turnTo(offset - size)) : null,
    offset + size < total ? tool("choice-next", "Next →", turnTo(offset + size)) : null,
    tool("choice-none", "Untick all", ({ ticked }) => ticked.clear()));
}

function draw() {
  const { page, ticked, all } = choice;
  show(place, el("legend", {}, `Confirm as C2 servers: ${count(ticked.size)} of ${count(all)}`),
    caution(choice), page.rows.map(option), pages(page), poolSwitch(choice));
  showNames();
}

// offer reads the servers of a case.
export async function offer(number) {
  const offered = { number, own: new Set() };
  choice = offered;
  const { servers, ticked, parents, pools, count: all } = await read(offered, 0);
  Object.assign(offered, { page: servers, ticked: new Set(ticked), parents, pools, all, proposes: ticked?.length > 0 });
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
