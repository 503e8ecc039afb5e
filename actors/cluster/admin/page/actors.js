// The cluster-wide actor registry: published actors, singletons and topics.

import { at, cell, compare_names, draw_rows, folded, group_by, make, name_of, set_text } from "./elements.js";
import { get_pages } from "./requests.js";

// The library publishes its own actors under these prefixes (actors/remoting/directory/published_actor.hpp).
const singleton_prefix = "caf.singleton/";
const topic_prefix = "caf.topic/";
const entity_prefix = "caf.entities/";

// Returns "a, b ×3".
const member_list = (entries) => [...group_by(entries, ({ member }) => member)]
  .sort(([a], [b]) => compare_names(a, b))
  .map(([member, { length }]) => (length > 1 ? `${member} ×${length}` : member))
  .join(", ");

// Each candidate for a singleton publishes a manager; the running instance has the plain name.
function rows_of(entries) {
  const by_name = group_by(entries, ({ name }) => name);
  const rows = [];
  for (const [name, actors] of by_name) {
    if (name.startsWith(singleton_prefix)) {
      const plain_name = name.slice(singleton_prefix.length);
      const instances = by_name.get(plain_name) ?? [];
      const standby = actors.filter((manager) => !instances.some(({ member }) => member === manager.member));
      rows.push({ name: plain_name, kind: "singleton", running: member_list(instances), standby: member_list(standby), is_bad: instances.length !== 1 });
    } else if (name.startsWith(topic_prefix)) {
      rows.push({ name: name.slice(topic_prefix.length), kind: "topic", running: member_list(actors), standby: "" });
    } else if (!name.startsWith(entity_prefix) && !by_name.has(singleton_prefix + name)) {
      rows.push({ name, kind: "actor", running: member_list(actors), standby: "" });
    }
  }
  return rows.sort((a, b) => compare_names(a.name, b.name));
}

export async function refresh_actors() {
  const { entries, has_more } = await get_pages("/v1/actors");
  const rows = rows_of(entries);
  const note = draw_rows(at("actors"), rows, ({ kind, name }) => `${kind} ${name}`, ({ name, kind, running, standby, is_bad }) => [
    cell(name_of(name)), cell(kind), make("td", { class: is_bad ? "bad" : "" }, folded(running || "not running")), cell(folded(standby))]);
  const partial_note = has_more && `Only the first ${entries.length} actors are loaded; gossipctl actors prints all.`;
  set_text(at("actors-note"), rows.length === 0 ? "None published." : [note, partial_note].filter(Boolean).join(" "));
}
