// Says whether the bot of a line, or of one of its devices, has stopped.
import { isAfter, isReport, newest } from "./call.js";
import { capital } from "./campaign.js";
import { deviceName } from "./devices.js";
import { el } from "./dom.js";
import { ago, now, span } from "./words.js";

const lately = 3_600_000; // ms; a shorter silence proves no stop

const deeds = {
  scan: "searching for devices to break into",
  "brute-force": "guessing other people's passwords",
  spam: "sending junk email",
  flood: "attacking other people's services",
};

const list = new Intl.ListFormat("en");

// A sign is an activity of the ticket, or a finding.
const timeOf = (sign) => sign.last ?? sign.time;

const lastOf = (signs) => newest(signs.map(timeOf));

const haveStopped = (activities) => activities.length > 0 && activities.every((a) => a.state === "stopped");

// activeSigns returns those that the line's own traffic has shown lately, and since its cleanup.
export function activeSigns({ signs, cleanup }) {
  const isFresh = (sign) => now() - Date.parse(timeOf(sign)) < lately;
  return signs.filter((sign) => !isReport(sign) && isFresh(sign) && isAfter(timeOf(sign), cleanup?.time));
}

export const onlyReported = "Known only from another organisation's report, so FlowHound cannot verify a cleanup itself.";

const switchedOff = "A device that is switched off looks like a clean one.";

const deedsOf = (signs) => list.format(new Set(signs.map((sign) => deeds[sign.kind] ?? "contacting computers that criminals control")));

const sharesKind = (device, devices) => devices.some((other) => other !== device && other.kinds.some((kind) => device.kinds.includes(kind)));

// whoIsActive speaks of each of several devices, if the kinds of activity tell them apart.
function whoIsActive({ advice, activities }, active) {
  const devices = advice?.devices ?? [];
  const own = (signs, device) => sharesKind(device, devices) ? [] : signs.filter((sign) => device.kinds.includes(sign.kind));
  const canTellApart = devices.length > 1 && devices.some((device) => own(active, device).length);
  if (!canTellApart) return `It was ${deedsOf(active)}.`;
  function say(device) {
    const name = deviceName(device, devices);
    if (own(active, device).length) return `${capital(name)} is still active.`;
    if (haveStopped(own(activities, device))) return `${capital(name)} has probably stopped.`;
    return `For ${name}, FlowHound cannot tell.`;
  }
  return devices.map(say).join(" ");
}

// whileInfected is the answer for a line without a cleanup that holds.
export function whileInfected(call) {
  const active = activeSigns(call);
  if (active.length) return { word: "No", tone: "hot", rest: [", last seen ", ago(lastOf(active))], detail: whoIsActive(call, active) };
  const last = (verb) => call.lastSeen ? [`, last ${verb} `, ago(call.lastSeen)] : null;
  if (call.isOnlyReported) return { word: "Cannot tell", rest: last("reported"), detail: onlyReported };
  if (haveStopped(call.activities)) return { word: "Probably", rest: last("seen"), detail: switchedOff };
  return { word: "Not known", rest: last("seen"), detail: "Infected devices often pause, so the steps are still needed." };
}

// checks returns the activities whose end more time can still show.
export const checks = (call) => call.activities.filter((a) => a.state !== "stopped" && a.needed_seconds);

// afterCleanup is the answer for a cleanup that is neither verified nor disproved.
export function afterCleanup(call) {
  if (call.isOnlyReported) return { word: "Cannot tell", detail: onlyReported };
  if (haveStopped(call.activities)) return { word: "Probably", detail: switchedOff };
  if (!checks(call).length) {
    const hasPartlyStopped = call.activities.some((a) => a.state === "stopped");
    if (hasPartlyStopped) return { word: "Partly verified", detail: "Some of its activity has stopped. FlowHound cannot check the rest." };
    return { word: "Cannot tell", detail: "It was not seen since the cleanup, but that proves nothing here." };
  }
  const isCounting = call.ticket.cleaned === call.cleanup.time; // else the silence is that before the cleanup
  const left = (a) => a.needed_seconds - (isCounting ? a.silent_seconds : 0);
  const seconds = Math.max(...checks(call).map(left));
  const wait = seconds > 0 ? `That takes another ${span(seconds)} with the line in use.` : "The line must be in use for that.";
  return { word: "Too early to tell", detail: `${wait} ${switchedOff}` };
}

// deviceState is the badge of a device of the notice.
export function deviceState(call, device) {
  const badge = (tone, ...words) => el("span", { class: `state ${tone}` }, words);
  const isOwn = (sign) => device.kinds.includes(sign.kind);
  const isShared = sharesKind(device, call.advice.devices);
  const last = lastOf(call.signs.filter(isOwn));
  const activities = call.activities.filter(isOwn);
  if (isShared || !last) return null; // activity is known by its kind, not by device
  if (call.signs.filter(isOwn).every(isReport)) return badge("", "reported ", ago(last));
  if (call.situation === "cleaned" && checks(call).some(isOwn)) return badge("warn", "being checked");
  if (activeSigns(call).some(isOwn)) return badge("hot", "active ", ago(last));
  if (haveStopped(activities)) return badge("fine", "stopped");
  return badge("", "last seen ", ago(last));
}
