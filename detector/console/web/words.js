// Says numbers, times and ports as people read them.
import { byId, el } from "./dom.js";

const whole = new Intl.NumberFormat("en", { maximumFractionDigits: 0 });

export const count = (n) => whole.format(n);

export const plural = (n, one, many = one + "s") => `${count(n)} ${n === 1 ? one : many}`;

// percent has two digits that matter: 0.0012, 37, 100.
export const percent = (share) => `${Number((100 * share).toPrecision(2))} %`;

export function bytes(n) {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let i = 0;
  for (; n >= 1000 && i < units.length - 1; i++) n /= 1000;
  return `${Number(n.toPrecision(3))} ${units[i]}`;
}

export function span(seconds) {
  if (seconds < 100) return `${Math.max(0, Math.round(seconds))} s`;
  if (seconds < 6000) return `${Math.round(seconds / 60)} min`;
  if (seconds < 48 * 3600) return `${Math.round(seconds / 3600)} h`;
  return `${Math.round(seconds / 86400)} days`;
}

const two = (n) => String(n).padStart(2, "0");

// zone says how far the clock of whoever looks is from UTC at a time: +02:00 in summer.
export function zone(t) {
  const ahead = -t.getTimezoneOffset();
  const away = Math.abs(ahead);
  return ahead ? `${ahead < 0 ? "-" : "+"}${two(Math.floor(away / 60))}:${two(away % 60)}` : "UTC";
}

// zoneName names that zone for a field in which a time is typed: "UTC+02:00 (Europe/Berlin)".
export function zoneName(t) {
  const offset = zone(t);
  const place = Intl.DateTimeFormat().resolvedOptions().timeZone;
  return offset === "UTC" ? offset : `UTC${offset} (${place})`;
}

export const clock = (t) => `${two(t.getHours())}:${two(t.getMinutes())}:${two(t.getSeconds())} ${zone(t)}`;

// minute says a time of the API by the clock of whoever looks, with its zone: people look
// for it in the logs of other machines. Its title has UTC.
export const minute = (text) => time(text, (t) => `${two(t.getHours())}:${two(t.getMinutes())} ${zone(t)}`);

// second is minute for the time of a flow.
export const second = (text) => time(text, clock);

function time(text, ofDay) {
  const t = new Date(text);
  return el("time", { datetime: text, title: text }, `${t.getFullYear()}-${two(t.getMonth() + 1)}-${two(t.getDate())} ${ofDay(t)}`);
}

// skew is how far the appliance's clock is ahead of the browser's, in ms.
let skew = Number(document.body.dataset.now) - Date.now();

// now is the appliance's time in ms: a desk's wrong clock must not make an active bot look old.
export const now = () => Date.now() + skew;

// setClock takes the Date header of an answer.
export function setClock(date) {
  if (date) skew = Date.parse(date) - Date.now();
}

const length = (seconds) => seconds < 100 ? "1 min" : span(seconds);

// distance says how long ago something was. A contact has the end of its slice, which may be yet to come.
export function distance(text) {
  const seconds = (now() - Date.parse(text)) / 1000;
  return seconds < 60 ? "just now" : `${length(seconds)} ago`;
}

// remaining says how far away a deadline is.
function remaining(text) {
  const seconds = (Date.parse(text) - now()) / 1000;
  if (seconds <= 0) return distance(text);
  return seconds < 60 ? "within a minute" : `in ${length(seconds)}`;
}

// relative has the words for each class of times that the frame keeps current.
export const relative = { ago: distance, until: remaining };

const relativeTime = (kind, text) => el("time", { class: kind, datetime: text, title: second(text).textContent }, relative[kind](text));

// ago shows the time of an event, and until that of a deadline. Their titles have the exact time.
export const ago = (text) => relativeTime("ago", text);
export const until = (text) => relativeTime("until", text);

const protocols = { 1: "ICMP", 6: "TCP", 17: "UDP", 58: "ICMPv6" };

export const service = (proto, port) =>
  port ? `${protocols[proto] ?? "protocol " + proto} ${port}` : protocols[proto] ?? "protocol " + proto;

// services names the ports that most links use; a port below 10 % says nothing.
export function services(ports) {
  const used = ports.filter((p) => p.share >= 0.1).map((p) => `${service(p.proto, p.port)} (${percent(p.share)})`);
  return used.length ? used.join(", ") : "many ports";
}

// help is a word that explains itself to whoever presses it, in other words if a text is
// given. The explanations are on every page.
export const help = (word, text = word) => el("button", {
  type: "button", class: "help", popovertarget: `help-${word.toLowerCase().replaceAll(" ", "-").replace(/[?']/g, "")}`,
}, text);

// about is what the page says of a case's kind, beside its explanation: what it is, its title, advice and centre.
// A case that a later release left may be of a kind that the page does not have.
export const about = (c) => byId(`help-${c.kind}`)?.dataset ?? { is: "a kind of case from a newer release" };

// kind explains why the hosts of a case belong together; those on a clock have its pace.
export const kind = (c) => [help(c.kind, about(c).title), `: ${about(c).is}${c.period_seconds ? `, ${span(c.period_seconds)}` : ""}`];

// listed says which lists have known bots.
export const listed = (feeds) => feeds ? `, named by ${feeds.join(", ")}` : "";

// short is the beginning of a pseudonym, which the lists' search takes too.
export const short = (pseudonym) => pseudonym.replace(/(\.[a-z2-7]{6})[a-z2-7]{20}$/, "$1");

export const hostPage = (pseudonym) => `host?pseudonym=${encodeURIComponent(pseudonym)}`;

export const caseLink = (number) => el("a", { href: `case?number=${number}`, id: `case-${number}` }, `Case ${number}`);
