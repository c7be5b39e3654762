// Talks to the appliance, and says loudly when it does not answer.
import { byId, el, show } from "./dom.js";
import { comeBack } from "./place.js";
import { clock } from "./words.js";

const every = 5000; // ms from one answer to the next question
export const patience = 10000; // ms for an answer

// Refusal is an answer of the appliance that says no.
export class Refusal extends Error {}

// explain says why a request has failed.
export const explain = (error) => error instanceof Refusal ? error.message : "FlowHound is not responding.";

async function ask(path, options) {
  const answer = await fetch(path, { ...options, signal: AbortSignal.timeout(patience) });
  const body = await answer.json();
  if (!answer.ok) throw Object.assign(new Refusal(body.error), { status: answer.status });
  return body;
}

export const get = (path) => ask(path);

// unless gives a refusal as an answer: a role may not run here.
export const unless = (answer) => answer.catch(refused);

export const post = (path, body) =>
  ask(path, { method: "POST", headers: { "Content-Type": "application/json" }, body: JSON.stringify(body) });

export const remove = (path) => ask(path, { method: "DELETE" });

let heard = new Date(); // when the appliance answered last
let look = async () => {};

// refresh asks again at once.
export const refresh = () => look();

// watch asks for something again and again, and draws it when it has changed. A
// refusal is shown in its place.
export function watch(read, draw) {
  let drawn;
  look = async () => {
    try {
      const [status, found] = await Promise.all([get("api/v1/status"), read().catch(refused)]);
      const text = JSON.stringify(found);
      if (text !== drawn) {
        drawn = text;
        if (found instanceof Refusal) show(byId("main"), el("h1", {}, "Nothing to show"), el("p", {}, found.message));
        else draw(found);
        comeBack();
      }
      answered(status);
    } catch (error) {
      console.info(error.message);
      silent();
    }
  };
  const again = () => look().then(() => setTimeout(again, every));
  again();
}

function refused(error) {
  if (error instanceof Refusal) return error;
  throw error;
}

function answered(status) {
  heard = new Date();
  document.documentElement.classList.remove("silent");
  byId("heard").textContent = "Updated " + clock(heard);
  say("alarm", []);
  say("notice", status.ready ? status.notices : ["Not ready: " + status.reason, ...status.notices]);
}

// say shows lines above the page. Screen readers read them out when they change.
function say(id, lines) {
  if (byId(id).textContent !== lines.join("")) show(byId(id), lines.map((line) => el("p", {}, line)));
}

function silent() {
  document.documentElement.classList.add("silent");
  byId("heard").textContent = "";
  say("alarm", [`FlowHound is not responding. This page was last updated at ${clock(heard)}.`]);
}
