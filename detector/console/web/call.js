// Works out where a customer stands. The detector knows of a cleanup, an undo or a dismissal at once, and the
// ticket only after the sender's next poll, so neither tells the truth alone.
import { convicting } from "./findings.js";

const instant = (time) => time ? Date.parse(time) : 0;

export const isAfter = (a, b) => instant(a) > instant(b);

// newest returns the latest of some times, undefined for none.
export const newest = (times) => times.reduce((a, b) => isAfter(b, a) ? b : a, undefined);

export const isNotice = (step) => ["infected", "still_infected", "returned"].includes(step.type);

export const isGardenStep = (step) => ["walled", "released"].includes(step.type);

export const isReport = ({ kind }) => kind === "listed";

const waitingStates = ["review", "released", "held", "accounting", "discarded"];

const isUndone = (h, time) => (h.past_cleanups ?? []).some((c) => c.undone && c.time === time);

// cleanupsOf returns all that are remembered, the latest first. A ticket may remember them for longer than the detector.
function cleanupsOf(h, ticket, shown) {
  if (h.listed_as) return []; // the detector gives those of the address's holder
  const known = [h.cleanup ?? [], h.past_cleanups ?? []].flat();
  const steps = (ticket.history ?? []).filter((step) => step.type === "cleaned");
  const times = new Set([...known, ...steps, { time: ticket.cleaned }].map((c) => c.time).filter(Boolean));
  const at = (list, time) => list?.find((c) => c.time === time);
  return [...times]
    .sort((a, b) => instant(b) - instant(a))
    .map((time) => ({ time, ...at(known, time), note: at(shown?.cleanup_notes, time)?.text }));
}

// activitiesOf returns those of a ticket. A stop says nothing about a cleanup that the ticket does not know yet.
function activitiesOf({ activities = [], cleaned }, cleanup) {
  const isOutdated = (a) => a.state === "stopped" && isAfter(cleanup?.time, newest([cleaned, a.last]));
  return activities.map((a) => isOutdated(a) ? { ...a, state: "unknown" } : a);
}

const withdrawnOf = (h) => [h.withdrawn ?? [], h.dismissals ?? []].flat();

// isWithdrawn reports whether a finding of a ticket has ceased to count.
export function isWithdrawn(h, { kind }) {
  const hasKind = (findings) => findings.some((p) => p.kind === kind);
  return hasKind(withdrawnOf(h)) && !hasKind(convicting(h));
}

// isMistake reports whether all that stood against the customer was taken back.
function isMistake({ h, ticket, activities, isInfected, lastSeen }) {
  if (ticket.retracted && !waitingStates.includes(ticket.state)) return !isInfected || !isAfter(lastSeen, ticket.retracted);
  const withdrawn = withdrawnOf(h);
  if (isInfected || !withdrawn.length) return false;
  if (!ticket.findings) return withdrawn.some((w) => w.by !== "exemption"); // that is listed without any suspicion
  return [...ticket.findings, ...activities].every((sign) => isWithdrawn(h, sign));
}

// hasReturned reports whether the bot was seen after the latest cleanup. One that went on only while the
// customer was cleaning does not count, once the ticket has settled that.
function hasReturned({ ticket, activities, cleanup, isInfected, lastSeen }) {
  if (!isInfected && !isAfter(lastSeen, cleanup.time)) return false;
  const knowsAll = ticket.cleaned === cleanup.time && !isAfter(lastSeen, newest(activities.map((a) => a.last)));
  return !knowsAll || activities.some((a) => a.state === "goes_on");
}

// situationOf returns a key of the table in situations.js.
function situationOf(call) {
  const { h, ticket, cleanup, isInfected, lastSeen } = call;
  const isReopening = isUndone(h, ticket.cleaned) && ticket.reason === "cleaned";
  const isClosed = !ticket.incident || Boolean(ticket.quiet ?? ticket.retracted);
  const isOpen = !isClosed || isReopening;
  const isVerified = ticket.verified && ticket.cleaned === cleanup?.time;
  const isMoved = call.isOfHolder || ticket.reason === "merged";
  const hasEnded = ticket.quiet ? !isAfter(lastSeen, ticket.quiet) : h.state === "quiet";
  const isCleanupCurrent = Boolean(cleanup) && (isOpen || !hasEnded || ticket.cleaned === cleanup.time);

  if (isMoved && !isOpen) return "moved";
  if (isMistake(call)) return "mistake";
  if (waitingStates.includes(ticket.state) && !isOpen) return "waiting";
  if (cleanup && !hasReturned(call)) return isVerified ? "verified" : "cleaned";
  if (isCleanupCurrent) return "returned";
  if (isOpen) return "infected";
  if (hasEnded) return "quiet";
  if (call.service.state === "unreadable") return "unreadable";
  if (isInfected) return call.mayGetTicket ? "waiting" : "untold";
  if (call.service.blind) return "unseen";
  if (h.list) return "watched";
  return h.out + h.in > 0 ? "clean" : "unseen";
}

// lineOf returns a key of the table in line.js.
function lineOf({ h, ticket, service, steps, cleanup, situation, isAddress }) {
  const { garden } = ticket;
  const order = steps.findLast(isGardenStep);
  if (situation === "moved" || service.state === "unreadable") return "unknown";
  if (service.state === "not_set_up") return "elsewhere";
  if (order?.type === "released" && order.undelivered) return "freeing";
  if (order?.type === "walled" && garden?.state !== "walled") return "abandoned";
  if (!garden && !service.garden) return service.outputs.length ? "unmanaged" : "unknown";
  if (!garden) return isAddress ? "unnamed" : "open";
  if (garden.state === "walled") {
    const earnsProbation = isAfter(cleanup?.time, garden.claimed) && garden.claims_left > 0;
    if (earnsProbation || situation === "mistake") return "freeing";
    return order?.undelivered ? "walling" : "walled";
  }
  if (situation === "mistake") return "open";
  if (garden.state === "probation" && !isUndone(h, garden.claimed)) return "probation";
  if (!garden.since || garden.state === "warned") return "warned";
  return ["infected", "returned"].includes(situation) ? "due" : "released";
}

// assess joins a host, the page of its tickets, and what was revealed of it, which may be undefined.
export function assess(h, { service, host: found, advice }, shown) {
  const ticket = found?.status === "own" ? found.ticket : {};
  const cleanups = cleanupsOf(h, ticket, shown);
  const cleanup = cleanups.find((c) => !c.undone);
  const activities = activitiesOf(ticket, cleanup);
  const signs = [...activities, ...convicting(h), ...h.before_cleanup ?? []];
  const lastInfected = h.state === "quiet" ? h.last_seen : undefined;
  const call = {
    h, ticket, service, shown, activities, cleanups, cleanup, signs,
    steps: ticket.history ?? [],
    isOfHolder: found?.status === "holder" || Boolean(h.listed_as),
    holder: found?.status === "holder" ? found.ticket?.pseudonym : h.listed_as, // a support login does not get that ticket
    isAddress: Boolean(shown?.address) && !shown.subscriber,
    mayGetTicket: ["running", "blind", "stopped"].includes(service.state) && found?.status !== "no_evidence",
    isInfected: h.list === "infected",
    isOnlyReported: signs.length > 0 && signs.every(isReport),
    lastSeen: newest([...activities.map((a) => a.last), ...convicting(h).map((p) => p.time)]) ?? lastInfected,
    lastTraffic: newest((h.services ?? []).filter((s) => !s.inbound).map((s) => s.last_contacts.at(-1).time)),
  };
  call.situation = situationOf(call);
  call.line = lineOf(call);
  const hasNotice = shown?.advice && call.situation !== "untold"; // else its text is about something that has ended
  call.advice = hasNotice ? shown.advice : advice;
  return call;
}
