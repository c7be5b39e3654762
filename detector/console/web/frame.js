// What every page has: the search, logout, and times that stay current.
import { byId } from "./dom.js";
import { forgetReason, mayReveal } from "./reason.js";
import { watchSearch } from "./search.js";
import { remove } from "./server.js";
import { relative } from "./words.js";

const every = 10_000; // ms

async function logOut({ target }) {
  try {
    await remove("api/v1/login");
  } catch {
    target.textContent = "Not logged out: try again";
    return;
  }
  forgetReason();
  location.replace("./");
}

function age() {
  for (const time of document.querySelectorAll("time.ago, time.until")) {
    const text = relative[time.className](time.dateTime);
    if (time.textContent !== text) time.textContent = text;
  }
}

watchSearch();
byId("log-out")?.addEventListener("click", logOut);
setInterval(age, every);
// A page from the browser's cache would show its names without an audit line, even after logout.
addEventListener("pageshow", ({ persisted }) => {
  if (persisted && mayReveal) location.reload();
});
