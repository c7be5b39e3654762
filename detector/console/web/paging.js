// Links to other parts of a case's lists. The address of the page says which are shown.
import { el } from "./dom.js";
import { count } from "./words.js";

// selection has only the known parameters, in case a person has typed a name into another.
export const selection = new URLSearchParams([...new URLSearchParams(location.search)]
  .filter(([name]) => ["number", "view", "offset", "servers", "each"].includes(name)));

// addressWith returns that of a section of this page, with some parameters changed. null removes one.
export function addressWith(section, changes) {
  const query = new URLSearchParams(selection);
  for (const [name, value] of Object.entries(changes)) {
    if (value === null) query.delete(name);
    else query.set(name, value);
  }
  return `case?${query}#${section}`;
}

// pages links to the first, previous, next and last page of a section's list, as far as these are others.
export function pages(section, parameter, { rows, offset, size, total }) {
  if (rows.length === total) return null;
  const last = Math.floor((total - 1) / size) * size;
  const link = (id, label, to) => el("a", { id: `${section}-${id}`, href: addressWith(section, { [parameter]: to }) }, label);
  return el("nav", { class: "views", "aria-label": `Pages of the ${section}` },
    el("span", { class: "muted" }, `${count(offset + 1)} to ${count(offset + rows.length)} of ${count(total)}`),
    offset > 0 ? [link("first", "First", 0), link("previous", "← Previous", Math.max(0, offset - size))] : null,
    offset + size < total ? [link("next", "Next →", offset + size), link("last", "Last", last)] : null);
}
