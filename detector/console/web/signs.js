// Says how sure it is that a case is a botnet, and why.
import { capital } from "./campaign.js";
import { el } from "./dom.js";
import { count, help } from "./words.js";

// suspected is what the indicators are about: one host is no botnet.
const suspected = (c) => c.confidence?.endsWith("infected") ? "an infection" : "a botnet";

// wording keeps the first figure on a vendor's cloud, and folds the others, which may argue either way.
function wording(c, { id, text }) {
  const figure = text.match(/: (.+?) are not known bots/)?.[1];
  if (id !== "vendor-cloud" || !figure) return text;
  const name = `sign-${c.number}-${id}`;
  return [`${figure} are suspect only for this traffic, as with a vendor's cloud`,
    el("details", { id: name, class: "note" }, el("summary", { id: `${name}-summary` }, "Does that apply here?"), `${capital(text)}.`)];
}

const item = (c, s) => el("li", { class: s.for ? "for" : "against" },
  el("span", {}, s.for ? `For ${suspected(c)}: ` : "Against: "), wording(c, s), s.remark ? el("div", { class: "note" }, s.remark) : null);

// signs lists what speaks for a botnet and what against it, first what decided.
export const signs = (c) => c.signs.length
  ? el("ul", { class: "signs" }, c.signs.toSorted((a, b) => (c.level === "probably harmless" ? a.for - b.for : b.for - a.for)).map((s) => item(c, s)))
  : el("p", {}, "There are no indicators for or against a botnet.");

// sure explains the numbers behind a case, for whoever asks.
export const sure = (c, ...numbers) => el("details", { id: "sure" },
  el("summary", {}, "Confidence and significance"),
  c.key ? el("p", {}, "Each host was flagged for its own traffic, so the case has no significance value.") : el("p", {}, "“Likely a botnet” requires two independent indicators or a feed match. The ", help("Significance", "significance"), ` is ${count(c.gain)}: the probability that such a group arises by chance is at most e^−${count(c.gain)}. `
    + "A significant group is not necessarily malicious. File-sharing swarms are significant too."),
  ...numbers);
