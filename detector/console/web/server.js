// Talks to the appliance, and says loudly when it does not answer.
import { byId, el, show } from "./dom.js";
import { comeBack } from "./place.js";
import { clock, setClock } from "./words.js";

const every = 5000; // ms from one answer to the next question
export const patience = 10000; // ms for an answer

// Refusal is an answer of the appliance that says no.
export class Refusal extends Error {}

// explain says why a request has failed.
export const explain = (error) => error instanceof Refusal ? error.message : "FlowHound is not responding.";

// fromScript keeps the appliance from asking for a password with the browser's dialog. It also names the
// page's session, because a login in another tab replaces the cookie.
export const fromScript = { "X-Requested-With": "console" };
const hasSession = Boolean(byId("log-out"));
if (hasSession) fromScript["X-Console-Session"] = document.body.dataset.session;

async function ask(path, options) {
  const headers = { ...fromScript, ...options?.headers };
  const answer = await fetch(path, { ...options, headers, signal: AbortSignal.timeout(patience) });
  if (answer.status === 401) location.reload(); // the session has ended: this address now has the login page
  if (answer.status === 204) return null;
  setClock(answer.headers.get("Date"));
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
let drawn; // the answer that the page shows
let look = async () => {};

// refresh asks again at once.
export const refresh = () => look();

// redraw also draws what has not changed.
export function redraw() {
  drawn = undefined;
  return look();
}

// A support login may not read the status. The request still tells whether the session lasts.
async function readStatus() {
  if (!("support" in document.body.dataset)) return get("api/v1/status");
  await unless(get("api/v1/login"));
  return { ready: true, notices: [] };
}

// watch asks for something again and again, and draws it when it has changed. A
// refusal is shown in its place.
export function watch(read, draw) {
  let asked = 0;
  let newest = 0; // of the questions that were answered
  look = async () => {
    const question = ++asked;
    try {
      const [status, found] = await Promise.all([readStatus(), read().catch(refused)]);
      if (question < newest) return;
      newest = question;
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
