// The review queue and the other tickets.
import { byId } from "./dom.js";
import { live } from "./live.js";
import { askToSend } from "./send.js";

byId("main").addEventListener("click", ({ target }) => {
  if (target.dataset.send) askToSend(JSON.parse(target.dataset.send));
});

live();
