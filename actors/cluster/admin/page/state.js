// The key/value state that the members have published.

import { at, cell, draw_rows, folded, name_of, set_text } from "./elements.js";
import { get_pages } from "./requests.js";

let rows = []; // member, key, value
let is_partial = false;

const is_internal = ([, key]) => key.startsWith("caf.");

function draw_state() {
  const wanted = at("search").value.toLowerCase();
  const matches = rows.filter((row) => row.join("\n").toLowerCase().includes(wanted));
  const shown = at("internal").checked ? matches : matches.filter((row) => !is_internal(row));
  const note = draw_rows(at("state"), shown, ([member, key]) => JSON.stringify([member, key]),
    ([member, key, value]) => [cell(name_of(member)), cell(name_of(key)), cell(folded(value))]);
  set_text(at("internal-count"), `Show internal keys (${matches.filter(is_internal).length})`);
  const partial_note = is_partial && `Only the first ${rows.length} entries are loaded and searched; gossipctl state list prints all.`;
  set_text(at("found"), [note && `${note} Search to narrow the list.`, partial_note].filter(Boolean).join(" "));
}

export async function refresh_state() {
  const { entries, has_more } = await get_pages("/v1/state");
  is_partial = has_more;
  rows = entries.map(({ member, key, map_key, text }) => [member, map_key === undefined ? key : `${key} / ${map_key}`, text]);
  draw_state();
}

at("search").addEventListener("input", draw_state);
at("internal").addEventListener("change", draw_state);
