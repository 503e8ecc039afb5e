// The key/value state that the members have published.

import { at, cell, draw_rows, folded, name_of, set_text } from "./elements.js";
import { replace_url } from "./panels.js";
import { get_pages } from "./requests.js";

let rows = null; // member, key, value
let is_partial = false;

const is_internal = ([, key]) => key.startsWith("caf.");

function draw_state() {
  if (!rows) return;
  const wanted = at("search").value.toLowerCase();
  const matches = rows.filter((row) => row.join("\n").toLowerCase().includes(wanted));
  const shown = at("internal").checked ? matches : matches.filter((row) => !is_internal(row));
  const note = draw_rows(at("state"), shown, ([member, key]) => JSON.stringify([member, key]),
    ([member, key, value]) => [cell(name_of(member)), cell(name_of(key)), cell(folded(value))]);
  set_text(at("internal-count"), `Show internal keys (${matches.filter(is_internal).length})`);
  const partial_note = is_partial && `Only the first ${rows.length} entries are loaded and searched; gossipctl state list prints all.`;
  const empty_note = shown.length === 0 && (!wanted ? "No keys." : matches.length > 0 ? "Only internal keys match." : "Nothing matches the search.");
  set_text(at("found"), [empty_note, note && `${note} Search to narrow the list.`, partial_note].filter(Boolean).join(" "));
}

export async function refresh_state() {
  const { entries, has_more } = await get_pages("/v1/state");
  is_partial = has_more;
  rows = entries.map(({ member, key, map_key, text }) => [member, map_key === undefined ? key : `${key} / ${map_key}`, text]);
  draw_state();
}

// Takes the search from the parameters of the URL.
export function select_state({ search = "", internal }) {
  at("search").value = search;
  at("internal").checked = internal === "true";
  draw_state();
}

for (const id of ["search", "internal"]) {
  at(id).addEventListener("input", () => {
    replace_url("shared-state", { search: at("search").value, internal: at("internal").checked });
    draw_state();
  });
}
