// Shows a notice that waits, as it will be sent.
import { el, fact, show } from "./dom.js";
import { flow } from "./findings.js";

export function notice(e) {
  const given = (name, value) => value ? fact(name, value) : null;
  return [
    el("p", {}, `${e.message}.`),
    el("dl", { class: "facts" }, fact("Event", e.type), given("Subscriber", e.subscriber), given("Session", e.session), given("Attribution", e.attribution),
      fact("Address", e.address), given("Public address", e.public), fact("Evidence flow", flow(e))),
    e.subscriber_text ? el("p", { class: "letter" }, e.subscriber_text) : null,
    el("pre", { class: "code" }, JSON.stringify(e, null, 1)),
  ];
}

// showNotice fills a fold with an event, or hides it if there is none. A queue has hundreds, so each is
// drawn only while it is open.
export function showNotice(details, event) {
  details.hidden = !event;
  const draw = () => show(details.lastElementChild, event && details.open ? notice(event) : null);
  details.ontoggle = draw;
  draw();
}
