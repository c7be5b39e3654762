// Says what a host sent and received: by service, over time, and peer by peer.
import { el, table } from "./dom.js";
import { behaviour, convicting } from "./findings.js";
import { fold } from "./fold.js";
import { nameOf } from "./names.js";
import { during, timeline } from "./timeline.js";
import { ago, bytes, count, help, hostPage, listed, minute, plural, service, short } from "./words.js";

const name = (s) => `${s.other ? "other services" : service(s.proto, s.port)}${s.inbound ? ", inbound" : ""}`;

const newest = (s) => s.last_contacts.at(-1).time;

// history draws the findings that convict a host above its traffic.
export function history(h, now) {
  const joined = (p) => h.joined?.find((j) => j.case === p.case)?.time;
  const found = convicting(h).filter((p) => p.time).map((p) => during(el("strong", {}, behaviour(p)), p.time, joined(p) ?? h.first_seen));
  if (h.state === "quiet" && h.last_seen) found.unshift(during(el("strong", {}, "Infected"), h.last_seen, h.first_seen));
  const traffic = (h.services ?? []).map((s) => ({
    label: name(s), counts: s.last_contacts.map((c) => [c.time, c.peers]), text: `${plural(s.peers, "peer")}, last contact at ${minute(newest(s)).textContent}` }));
  return found.length + traffic.length ? [el("h3", {}, "Timeline"), timeline([...found, ...traffic], now, [
    found.length ? "A line runs from the first to the last evidence. " : "", traffic.length ? "Bars show the number of peers per service. Each peer is counted once, at its last contact." : ""])] : null;
}

// services sums up a host's traffic.
export function services(h) {
  if (!h.services?.length) return null;
  const summed = h.services.reduce((n, s) => n + s.peers, 0);
  const thinned = h.customer && h.findings.some((p) => p.kind === "scan");
  return [el("h3", {}, "Traffic by service"),
    table(`${summed < h.peers_total ? `${count(summed)} of ` : ""}${plural(h.peers_total, "peer")} in the window.${h.customer ? " By default, most web visits are only counted, and are missing here." : ""}${thinned ? " FlowHound keeps only a sample of scan targets, so a finding may report a higher number." : ""}`,
      [["Service", "name wide"], ["Peers", "n"], ["No reply", "n"], ["Flows", "n"], ["Bytes", "n"], ["Last contact", "n wide"]],
      h.services.map((s) => [name(s), count(s.peers), count(s.unanswered), count(s.flows), bytes(s.bytes), ago(newest(s))]))];
}

const what = (p) => p.seed ? el("strong", { class: "hot" }, `feed match${listed(p.feeds)}`) : p.same_cluster ? "same case" : p.suspect ? "in a case" : "";

const direction = (p) => (p.out && p.in ? "both" : p.out ? "outbound" : "inbound") + (p.answered ? "" : ", no reply");

// link names a peer only if it bears on an infection: a customer's other peers are its private matter.
const link = (pseudonym, isNamed) => el("a", { href: hostPage(pseudonym) }, isNamed ? nameOf(pseudonym) : el("code", {}, short(pseudonym)));

function peerTable(h) {
  const isNamed = (p) => h.seed || p.seed || p.suspect || p.same_cluster;
  return table(`${count(h.peers.length)} of ${count(h.peers_total)}. Members of the same case come first. Only peers that bear on a case or a feed are named.`,
    [["Peer", "name wide"], ["Note", ""], ["Direction", ""], ["Service", ""], ["Flows", "n"], ["Bytes", "n"], ["Last seen", ""]],
    h.peers.map((p) => [link(p.pseudonym, isNamed(p)), what(p), direction(p), service(p.proto, p.port), count(p.flows), bytes(p.bytes), ago(p.last_seen)]));
}

// peers lists single peers, for whoever asks.
export const peers = (h) => h.peers.length ? fold("peers", "Individual peers", () => peerTable(h)) : null;

const beat = (b) => el("li", {}, b.calls ? "to " : "from ", link(b.peer, true), `, ${service(b.proto, b.port)}, ${b.says}`);

const beatList = (h) => [el("p", {}, "Many benign programs also ", help("Beacon", "beacon"), "."), el("ul", {}, h.beats.map(beat))];

// beacons lists a host's regular connections.
export const beacons = (h) => h.beats.length ? fold("beacons", `Beacons (${h.beats.length})`, () => beatList(h)) : null;
