// Panels, and the tables and links in them. All content enters the page as text nodes.

import { beginning, make, name_of, set_text } from "./elements.js";

const rows_max = 500;

const identity = (node) => `${node.nodeName} ${node.item_key}`;

// Makes the children of `parent` equal to `nodes`. Nodes are reused, so that the focus, open folds and selections stay.
// A node with an `item_key` is reused only for that key, so that a focused button never passes to another row.
function update(parent, nodes) {
  const unused = [...parent.childNodes];
  const children = nodes.map((node) => {
    const index = unused.findIndex((candidate) => identity(candidate) === identity(node));
    return index < 0 ? node : copy_into(unused.splice(index, 1)[0], node);
  });
  for (const node of unused) node.remove();
  children.forEach((child, index) => child === parent.childNodes[index] || parent.insertBefore(child, parent.childNodes[index] || null));
}

function copy_into(target, node) {
  if (node.nodeType === Node.TEXT_NODE) {
    if (target.data !== node.data) target.data = node.data;
    return target;
  }
  for (const name of target.getAttributeNames()) if (name !== "open" && !node.hasAttribute(name)) target.removeAttribute(name);
  for (const { name, value } of node.attributes) if (target.getAttribute(name) !== value) target.setAttribute(name, value);
  target.onclick = node.onclick;
  update(target, [...node.childNodes]);
  return target;
}

// Flattens nested content, and omits the results of false conditions.
const parts_of = (content) => [content].flat(Infinity).filter(Boolean);

export const element = (name, style, ...content) => make(name, style ? { class: style } : {}, ...parts_of(content));

// Redraws `target` whenever a source changes, until `signal` aborts. Returns the function that redraws.
export function bind(target, sources, signal, draw) {
  const redraw = () => {
    const focused = document.activeElement;
    update(target, parts_of(draw(...sources.map(({ value }) => value))));
    if (focused !== document.activeElement) focused.focus({ preventScroll: true }); // Its row has moved.
  };
  for (const input of sources) input.watch(redraw, signal);
  redraw();
  return redraw;
}

// Adds a line to a section that says why its data are missing or old.
export function show_status(section, sources, signal) {
  const line = section.appendChild(element("p", "status"));
  const redraw = () => set_text(line, [...new Set(sources.map((input) => input.status()))].filter(Boolean).join(" · "));
  for (const input of sources) input.watch(redraw, signal);
  signal.addEventListener("abort", () => line.remove());
}

// `draw` gets the values of the sources once the first source has a value; the others may be undefined.
// If it returns nothing, the panel is hidden. Input in `controls` redraws the panel.
export function panel(signal, { id, title, sources, style = "wide", controls = [] }, draw) {
  const body = element("div", "body");
  const section = make("section", { id, class: style, "aria-label": title }, element("div", "title", element("h2", "", title), controls), body);
  section.oninput = bind(body, sources, signal,
    (...values) => (values[0] !== undefined ? draw(...values) : hint(sources[0].problem ? "Not available." : "Loading…")));
  show_status(section, sources, signal);
  return section;
}

export const hint = (...content) => element("p", "hint", content);

export const muted = (...content) => element("span", "muted", content);

// Highlights a value that needs attention. The style adds a symbol, for readers who cannot tell the color.
export const marked = (is_bad, ...content) => element(is_bad ? "mark" : "span", "", content);

export const button = (label, onclick, style = "") => Object.assign(make("button", { type: "button", class: style }, label), { onclick });

// Omits empty parameters, which the routes reject.
export const query_of = (parameters) => String(new URLSearchParams(Object.entries(parameters).filter(([, value]) => value)));

export const url_of = (view, parameters = {}) => [`#${view}`, query_of(parameters)].filter(Boolean).join("?");

// Notes a selection within the current view, for a reload or a bookmark.
export const replace_url = (view, parameters) => history.replaceState(null, "", url_of(view, parameters));

export const link = (url, ...content) => make("a", { href: url }, ...parts_of(content));

export const short_name = (name) => name_of(beginning(name, 60));

// A column is [heading, content_of(row), style].
export function table(rows, key_of, columns, empty_text) {
  if (rows.length === 0) return empty_text && hint(empty_text);
  const shown = columns.filter(Boolean);
  const head = element("tr", "", shown.map(([heading, , style = ""]) => make("th", { scope: "col", class: style }, heading)));
  const cells_of = (row) => shown.map(([heading, content_of, style = ""]) => make("td", { class: style, "data-heading": heading }, ...parts_of(content_of(row))));
  const body = rows.slice(0, rows_max).map((row, index) => Object.assign(element("tr", "", cells_of(row)), { item_key: String(key_of(row, index)) }));
  return [element("div", "table", element("table", "", element("thead", "", head), element("tbody", "", body))),
    rows.length > rows_max && hint(`Showing the first ${rows_max} of ${rows.length}.`)];
}

// A description list of the non-empty values of an object.
export const fields = (values) => element("dl", "", Object.entries(values).filter(([, value]) => value)
  .map(([name, value]) => element("div", "", element("dt", "", name), element("dd", "", value))));

// Sorts the rows that need attention to the top, and otherwise keeps the order.
export const bad_first = (rows, is_bad) => [...rows.filter(is_bad), ...rows.filter((row) => !is_bad(row))];
