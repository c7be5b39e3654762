// Makes elements. What comes from the API becomes text, never markup.

// given leaves out what is not there, so that a page can say `condition ? … : null`.
const given = (children) => children.flat(Infinity).filter((child) => child != null);

function maker(create) {
  return (tag, attributes, ...children) => {
    const element = create(tag);
    for (const name in attributes) {
      if (attributes[name] != null) element.setAttribute(name, attributes[name]);
    }
    element.append(...given(children));
    return element;
  };
}

export const el = maker((tag) => document.createElement(tag));
export const svg = maker((tag) => document.createElementNS("http://www.w3.org/2000/svg", tag));

export const byId = (id) => document.getElementById(id);

// show replaces what is in a place. Whoever was at an element there by keyboard stays
// at the one with the same id, or else at the place. Details that were open stay so.
export function show(place, ...children) {
  const at = document.activeElement;
  const inside = place.contains(at);
  const open = [...place.querySelectorAll("details[open]")];
  place.replaceChildren(...given(children));
  for (const { id } of open) byId(id)?.setAttribute("open", "");
  if (!inside) return;
  place.focus({ preventScroll: true });
  (at.isConnected ? at : byId(at.id))?.focus({ preventScroll: true });
}

// table makes a table. Each column is [title, class, help], the last a function that
// returns the title as a button, if it needs explaining; each row is a list of cells, which
// are texts or elements. On a phone a row is a card, and each cell tells its title.
export function table(caption, columns, rows) {
  const cell = ([title, kind, help], content) => el("td", { class: kind, "data-title": help ? null : title, role: "cell" },
    help ? el("span", { class: "title-of" }, help(), " ") : null, content);
  return el("table", { role: "table" },
    el("caption", {}, caption),
    el("thead", { role: "rowgroup" }, el("tr", { role: "row" },
      columns.map(([title, kind, help]) => el("th", { class: kind, scope: "col", role: "columnheader" }, help ? help() : title)))),
    el("tbody", { role: "rowgroup" }, rows.map((row) => el("tr", { role: "row" }, row.map((content, i) => cell(columns[i], content))))));
}

// listCard is a card around a list or a table.
export const listCard = (...children) => el("section", { class: "card list" }, children);

// fact is one entry of a list of facts.
export const fact = (name, ...value) => el("div", {}, el("dt", {}, name), el("dd", {}, value));

// save puts a text into the downloads.
export function save(name, type, text) {
  const link = el("a", { href: URL.createObjectURL(new Blob([text], { type })), download: name });
  link.click();
  setTimeout(() => URL.revokeObjectURL(link.href), 60000);
}
