// A fold whose content is made only while it is open, so that nobody is revealed and audited unseen.
import { byId, el } from "./dom.js";
import { redraw } from "./server.js";

export const isOpen = (id) => Boolean(byId(id)?.open);

export function fold(id, summary, content) {
  const wasOpen = isOpen(id);
  const details = el("details", { id }, el("summary", { id: `${id}-summary` }, summary), wasOpen ? content() : null);
  details.addEventListener("toggle", () => {
    if (details.open && !wasOpen) redraw();
  });
  return details;
}
