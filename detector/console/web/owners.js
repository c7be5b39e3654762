// Says whose a revealed server is, and where to look it up.
import { el } from "./dom.js";

// The operator's browser asks these sites, after a click. Only the first takes an IPv6 prefix.
const sites = [
  { name: "RIPEstat", url: "https://stat.ripe.net/resource/", takesPrefix: true },
  { name: "VirusTotal", url: "https://www.virustotal.com/gui/ip-address/" },
  { name: "ThreatFox", url: "https://threatfox.abuse.ch/browse.php?search=ioc%3A" },
];

// owner names the autonomous system of a revealed host, "" if it is not known.
export const owner = (h) => [h.asn ? `AS${h.asn}` : null, h.owner].filter(Boolean).join(" ");

// lookUps returns the links for a revealed host, null unless it is certain that it is no customer.
export function lookUps(h) {
  if (!h.outside) return null;
  const isPrefix = h.address.includes("/");
  const link = ({ name, url }) => el("a", { href: url + h.address, target: "_blank", rel: "noreferrer noopener", "aria-label": `${name}: look up ${h.address}` }, name);
  const links = sites.filter((site) => site.takesPrefix || !isPrefix).map(link);
  return el("span", { class: "look-ups" }, links.map((a, i) => [i ? " · " : null, a]));
}
