// Says a time as one does on the phone: "yesterday, 16:42".
import { el } from "./dom.js";
import { now, second } from "./words.js";

const dayLength = 86_400_000; // ms

const midnight = (time) => new Date(time).setHours(0, 0, 0, 0);

function dayOf(t) {
  const days = Math.round((midnight(t) - midnight(now())) / dayLength);
  if (Math.abs(days) <= 1) return new Intl.RelativeTimeFormat("en", { numeric: "auto" }).format(days, "day");
  return t.toLocaleDateString("en-GB", Math.abs(days) < 7 ? { weekday: "long" } : { dateStyle: "medium" });
}

export function spoken(text) {
  const t = new Date(text);
  return el("time", { datetime: text, title: second(text).textContent }, `${dayOf(t)}, ${t.toLocaleTimeString("en-GB", { timeStyle: "short" })}`);
}
