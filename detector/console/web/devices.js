// Names the devices of a notice in a word or two, and lets the agent tick those that were cleaned.
import { capital } from "./campaign.js";
import { el, show } from "./dom.js";

// This pattern is for the built-in English texts. A device of any other text has its number.
const noun = /it is probably .*?(camera|router|network drive|TV box|Windows computer|Mac)/;

const nounOf = (device) => device.guess?.match(noun)?.[1];

export function deviceName(device, devices) {
  const name = nounOf(device);
  const isUnique = devices.filter((other) => nounOf(other) === name).length === 1;
  return name && isUnique ? `the ${name}` : `device ${devices.indexOf(device) + 1}`;
}

export const ticks = el("fieldset", { hidden: "" });

const namesOf = (selector) => [...ticks.querySelectorAll(selector)].map((box) => box.value).join(", ");

// unticked names the devices that are left, "" for none.
export const unticked = () => namesOf("input:not(:checked)");

// ticksInWords is the beginning of a cleanup's note.
export function ticksInWords() {
  const part = (title, names) => names ? `${title}: ${names}. ` : "";
  return part("Cleaned", namesOf(":checked")) + part("Not ticked", unticked());
}

// showTicks keeps what is ticked while the devices stay the same.
export function showTicks(devices = []) {
  const label = (d) => deviceName(d, devices) + (d.guess?.includes("neither, it is probably your router") ? " or router" : "");
  const names = devices.length > 1 ? devices.map(label) : [];
  if (names.join(", ") === namesOf("input")) return;
  const tick = (name) => el("label", { class: "tick" }, el("input", { type: "checkbox", value: name }), capital(name));
  show(ticks, el("legend", {}, "Tick each device that was cleaned"), names.map(tick));
  ticks.hidden = !names.length;
}
