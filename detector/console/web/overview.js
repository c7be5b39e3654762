// The first page, which gets its trend here: times are those of whoever looks.
import { curve } from "./curve.js";
import { byId, el, show } from "./dom.js";
import { live } from "./live.js";

live(() => {
  const place = byId("trend");
  if (!place) return;
  const points = JSON.parse(place.dataset.points).map((p) => [p.time, p.infected]);
  show(place, points.length > 1 ? curve(points, points.at(-1)[0], "infected") : el("p", { class: "note" }, "The trend appears after the next analysis."));
});
