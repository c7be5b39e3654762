// What each situation of a customer means, in the words of somebody who knows nothing of networks.
import { activeSigns, afterCleanup, checks, whileInfected } from "./activity.js";
import { el } from "./dom.js";
import { restriction } from "./line.js";
import { ago, hostPage } from "./words.js";

const otherCause = "If the caller has a problem, treat it as an ordinary fault.";

const noAccusation = () => el("strong", {}, "Do not tell the caller that a device is infected.");

// withLine begins a sentence with the state of the line, if that is news.
function withLine(call, joint, rest) {
  const { clause } = restriction(call);
  return clause ? `${clause}, ${joint} ${rest}.` : `${rest[0].toUpperCase()}${rest.slice(1)}.`;
}

function infection(call, where) {
  const isActive = activeSigns(call).length > 0;
  const number = call.advice?.devices.length ?? 1;
  if (call.isOnlyReported) return `another organisation has reported a problem with ${number > 1 ? "devices" : "a device"} on ${where}`;
  if (number === 1) return `a device on ${where} appears to be infected${isActive ? ", and is still active" : ""}`;
  return `${number === 2 ? "two" : "several"} devices on ${where} appear to be infected${isActive ? ", and at least one is still active" : ""}`;
}

const jointOf = (call) => restriction(call).isWalled ? "because" : "but";

const infected = (call) => ({
  tone: "hot", needsCleanup: true, bot: whileInfected(call),
  says: withLine(call, jointOf(call), infection(call, restriction(call).clause ? "it" : "this line")),
});

function relapse({ advice }) {
  const number = advice?.devices.length;
  const devices = number > 1 ? `. ${number} devices need cleaning` : "";
  return `the infection has shown again since the last cleanup${devices}`;
}

const returned = (call) => ({
  ...infected(call),
  says: withLine(call, jointOf(call), relapse(call)),
  say: "The last cleanup has not solved it: a step may have been missed, or it is another device.",
});

const untold = (call) => ({
  ...infected(call), tone: "warn",
  says: "This line shows signs of an infection, but no notice about them was sent from here.",
  caution: [noAccusation(), " Offer the steps only if the caller has had a warning, or asks for them."],
});

function cleaned(call) {
  const canCheck = checks(call).length > 0;
  const doubt = canCheck ? "it is too early to tell whether it has worked" : "FlowHound cannot verify it";
  const check = canCheck ? "Please leave the cleaned devices switched on, so that we can check." : "We cannot confirm that it has worked.";
  return {
    tone: "warn", hasSteps: true, bot: afterCleanup(call),
    says: [restriction(call).clause, `A cleanup is recorded, but ${doubt}.`].filter(Boolean).join(". "),
    say: `We have recorded your cleanup. ${check}`,
    caution: "Do not say that the line is clean.",
  };
}

const verified = (call) => ({
  tone: "fine",
  says: withLine(call, "and", "the cleanup is verified: the infection has stopped"),
  bot: { word: "Yes", tone: "fine", detail: call.isOnlyReported ? "Later reports have not named this line." : "It has not shown again, while the line was in use." },
  say: "The cleanup has worked, and there is nothing more to do. A device that was only unplugged must be cleaned before it is used again.",
});

const quiet = (call) => ({
  hasSteps: true,
  says: withLine(call, "and", "the infection has not shown for some time, so the matter is closed"),
  bot: { word: "Probably", rest: call.lastSeen ? [", last seen ", ago(call.lastSeen)] : null, detail: "No cleanup explains it, so the device may only be switched off." },
  say: "We no longer see the problem. If nobody has cleaned the device, it can come back, so the steps are still worth doing.",
});

function mistake(call) {
  const cleared = { tone: "fine", bot: { word: "No bot is known", tone: "fine" } };
  if (!call.ticket.incident) return { ...cleared, says: "A suspicion about this line was dismissed as a false alarm.", say: "There is nothing to clean.", caution: otherCause };
  return {
    ...cleared,
    says: withLine(call, "and", "our notice was a mistake: nothing stands against this customer"),
    say: "We are sorry: we have taken our notice back. You can ignore it, and have nothing to clean.",
  };
}

const waits = {
  review: "A specialist has yet to check it.",
  accounting: "It is not certain yet that it came from this customer.",
  released: "A specialist has approved the notice, which is about to be sent.",
  held: "The notice is held back until a specialist has checked it.",
  discarded: "A specialist has decided to send no notice.",
};

const waiting = (call) => ({
  tone: "warn", needsCleanup: restriction(call).isWalled,
  says: withLine(call, "and", `there is a ${call.ticket.incident ? "new " : ""}suspicion about this line, but no notice about it was sent`),
  bot: { word: "Only a suspicion", detail: waits[call.ticket.state] ?? "No notice is decided on." },
  caution: [noAccusation(), " Do not call the line clean either."],
  say: "We will get in touch if there is something to do.",
});

const moved = ({ holder }) => ({
  tone: "warn",
  says: "What was seen at this address belongs to a customer who had it then, and who may not be the caller.",
  bot: { word: "Not known" },
  caution: [
    noAccusation(), " Addresses pass from one customer to the next. Ask for the name of the caller's line, and search for that. ",
    holder && !("support" in document.body.dataset) ? el("a", { href: hostPage(holder), id: "holder" }, "Open that customer's page") : null,
  ],
});

const clean = ({ lastTraffic }) => ({
  tone: "fine",
  says: "FlowHound sees no sign of an infection on this line.",
  bot: { word: "No bot is known", tone: "fine", detail: [lastTraffic ? ["The line was seen in use ", ago(lastTraffic), ". "] : null, "Not every infection can be seen."] },
  say: "We know of no infection, and there is nothing to clean.",
  caution: otherCause,
});

const watched = (call) => ({
  ...clean(call),
  says: "This line does not count as infected.",
  bot: { word: "No bot is known", detail: "The line is only on the watch list, for something that harmless programs do too." },
});

const unseen = ({ service }) => ({
  says: `Nothing is known against this line, but FlowHound ${service.blind ? "may be missing its traffic" : "has seen no recent traffic from it"}.`,
  bot: { word: "No bot is known", detail: "Without traffic, FlowHound cannot tell whether there is one." },
  say: "We know of no infection, but cannot confirm that your line is clean.",
  caution: otherCause,
});

const unreadable = () => ({
  tone: "warn",
  says: "FlowHound cannot tell at present whether this customer got a notice.",
  bot: { word: "Not known" },
  caution: "Offer to call back, and ask the abuse team.",
});

const situations = { infected, returned, untold, cleaned, verified, quiet, mistake, waiting, moved, clean, watched, unseen, unreadable };

// meaning returns the state in a sentence, its tone, whether the bot has stopped, what to say to the caller, and
// a caution for the agent.
export const meaning = (call) => situations[call.situation](call);
