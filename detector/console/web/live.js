// Keeps a page current that the appliance writes.
import { byId, show } from "./dom.js";
import { showNames } from "./names.js";
import { comeBack } from "./place.js";
import { enableSearch } from "./search.js";
import { fromScript, patience, watch } from "./server.js";
import { ago, until } from "./words.js";

const main = byId("main");
let fresh; // the page as it is now, unless it is as before

// Drawing the page again would end a selection, so it waits for a while after one was made.
const copying = 20_000; // ms
let selected = -Infinity;
document.addEventListener("selectionchange", () => { selected = performance.now(); });
const isBeingCopied = () => !getSelection().isCollapsed && performance.now() - selected < copying;

// read asks for the page again, and returns the tag of what it says. As a document nothing
// of it runs.
const read = () => new Promise((done, fail) => {
  if (isBeingCopied()) {
    fresh = null;
    done(main.dataset.tag);
    return;
  }
  const ask = new XMLHttpRequest();
  ask.open("GET", location.href);
  ask.responseType = "document";
  ask.timeout = patience;
  ask.setRequestHeader("If-None-Match", main.dataset.tag);
  for (const [name, value] of Object.entries(fromScript)) ask.setRequestHeader(name, value);
  ask.onload = () => {
    fresh = ask.status === 200 ? ask.response?.getElementById("main") : null;
    if (fresh || ask.status === 304) done(fresh?.dataset.tag ?? main.dataset.tag);
    else fail(new Error(`status ${ask.status}`));
  };
  ask.onerror = ask.ontimeout = () => fail(new Error("no answer"));
  ask.send();
});

// local turns times into those of whoever looks.
function local() {
  for (const time of main.querySelectorAll("time")) {
    const say = { ago, until }[time.className];
    time.replaceWith(say(time.dateTime));
  }
}

function draw(tag) {
  if (fresh) {
    const form = main.querySelector("form"); // somebody may be writing there
    if (form) fresh.querySelector("form")?.replaceWith(form);
    show(main, ...fresh.childNodes);
    main.dataset.tag = tag;
    enableSearch();
    local();
  }
}

// live keeps the page current, and calls finish whenever it was written anew.
export function live(finish = () => {}) {
  enableSearch();
  local();
  finish();
  showNames();
  comeBack();
  watch(read, (tag) => {
    draw(tag);
    finish();
    showNames();
  });
}
