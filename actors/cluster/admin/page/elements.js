// Elements of the page, and texts that others have chosen.

export const at = (id) => document.getElementById(id);

const of_svg = ["svg", "polyline", "g", "circle", "ellipse", "line", "text", "title"];

// Control characters other than tabs and line feeds, and the bidirectional controls that reorder later text.
export const controls = /[^\P{Cc}\t\n]|[\u202a-\u202e\u2066-\u2069]/gu;

const escaped = (text) => String(text).replace(controls, (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`);

// Keeps the pairs that `isolated` adds, which cannot affect the text around them.
const displayed = (text) => String(text).split(/\u2068([^\u2068\u2069]*)\u2069/).map((part, i) => (i % 2 ? `\u2068${escaped(part)}\u2069` : escaped(part))).join("");

export function make(name, attributes = {}, ...children) {
  const result = of_svg.includes(name) ? document.createElementNS("http://www.w3.org/2000/svg", name) : document.createElement(name);
  for (const [key, value] of Object.entries(attributes)) result.setAttribute(key, value);
  result.append(...children.map((child) => (typeof child === "string" ? displayed(child) : child)));
  return result;
}

// Makes `parent` show one element for each item, filled by `fill(element, item)`. What has not changed stays as it is, and
// with it the focus, open folds and the text that somebody has selected.
export function draw_list(parent, name, items, key_of, fill) {
  const old = new Map([...parent.children].map((element) => [element.item_key, element]));
  const wanted = items.map((item) => [key_of(item), item]);
  const keys = new Set(wanted.map(([key]) => key));
  const focused = document.activeElement;
  for (const [key, element] of old) if (!keys.has(key)) element.remove();
  let next = parent.firstElementChild;
  for (const [key, item] of wanted) {
    const element = old.get(key) ?? Object.assign(make(name), { item_key: key });
    const content = JSON.stringify(item);
    if (element.item_content !== content) {
      element.item_content = content;
      fill(element, item);
    }
    if (element === next) next = next.nextElementSibling;
    else parent.insertBefore(element, next);
  }
  if (focused !== document.activeElement) focused.focus({ preventScroll: true }); // Its row has moved.
}

export function set_text(element, text) {
  const content = displayed(text ?? "");
  if (element.textContent !== content) element.textContent = content; // screen readers read it again
}

// Returns the beginning of a text, without half a letter at its end.
export function beginning(text, length) {
  return text.length <= length ? text : `${text.slice(0, length).replace(/[\ud800-\udbff]$/, "")}…`;
}

// A name or value that is written from right to left must not turn round what stands beside it.
export const name_of = (text) => make("bdi", {}, escaped(text));

// The same for texts that cannot have elements.
export const isolated = (text) => (/^[ -~]*$/.test(text) ? text : `\u2068${escaped(text)}\u2069`);

// A long text is folded, so that it does not push everything else away.
export function folded(text) {
  const shown = 200;
  if (text.length <= shown) return name_of(text);
  return make("details", {}, make("summary", {}, name_of(beginning(text, shown))), name_of(text));
}

// Returns "1 shard" or "4,096 shards".
export const count_of = (count, noun) => `${count.toLocaleString("en")} ${noun}${count === 1 ? "" : "s"}`;

export const cell = (...children) => make("td", {}, ...children);

// `is_bad` highlights a value that needs attention.
export const number_cell = (value, is_bad = false) =>
  make("td", { class: `number ${is_bad ? "bad" : value === 0 ? "muted" : ""}` }, value.toLocaleString("en"));

// Shows the first rows of a table, and returns a note if it has more. `fill(element, row)` must depend only on its row.
export function fill_rows(body, rows, key_of, fill) {
  const rows_max = 500;
  const headings = body.parentElement.tHead.rows[0].cells;
  draw_list(body, "tr", rows.slice(0, rows_max), key_of, (element, row) => {
    fill(element, row);
    for (const { dataset, cellIndex } of element.cells) dataset.heading = headings[cellIndex].textContent; // for narrow screens
  });
  return rows.length > rows_max ? `Showing the first ${rows_max} of ${rows.length}.` : "";
}

export const draw_rows = (body, rows, key_of, cells_of) => fill_rows(body, rows, key_of, (element, row) => element.replaceChildren(...cells_of(row)));

// Texts that may contain any separator each get a frame.
export const tags = (texts) => texts.map((text) => make("span", { class: "tag" }, name_of(text)));

// Fills a description list with the non-empty values of an object, which are texts or arrays of texts.
export const draw_fields = (list, fields) =>
  draw_list(list, "div", Object.entries(fields).filter(([, value]) => value?.length), ([name]) => name, (element, [name, value]) =>
    element.replaceChildren(make("dt", {}, name), make("dd", {}, ...(Array.isArray(value) ? tags(value) : [name_of(value)]))));

// Sorts "node2" before "node10".
export const compare_names = new Intl.Collator(undefined, { numeric: true }).compare;

// Returns a map from each key to its items, in the order of the items.
export function group_by(items, key_of) {
  const groups = new Map();
  for (const item of items) {
    const key = key_of(item);
    if (!groups.has(key)) groups.set(key, []);
    groups.get(key).push(item);
  }
  return groups;
}
