// One entity: its state, reminders, inbox, open requests and history.

import { findings_panel } from "./doctor.js";
import { count_of, folded, make, name_of } from "./elements.js";
import { backlogs, entity_link, load_source, service_url, slow_seconds, type_after, type_link } from "./figures.js";
import { duration_text, json_text, listed, rounded, time_text } from "./format.js";
import { messages_panel } from "./messages.js";
import { element, fields, hint, link, marked, muted, panel, query_of, table, url_of } from "./panels.js";
import { get_contents } from "./requests.js";
import { source } from "./source.js";

const events_max = 50;

const by_index = (_, index) => index;

// White space around an id belongs to it, but is invisible, and often comes from pasting.
const visible_id = (id) => (id === id.trim() ? id : JSON.stringify(id));

const absence_text = (type, id) => ["does not exist",
  id !== id.trim() && id.trim() && ["; its id begins or ends with white space, so try ", entity_link(type, { id: id.trim() })]];

const draw_status = (type, id, entity) => fields(!entity.exists && !entity.active ? { status: absence_text(type, id), problem: entity.problem } : {
  status: entity.active ? "active" : "passivated",
  id: entity.id.startsWith("hex:") && name_of(entity.label),
  owner: name_of(entity.owner),
  state: listed(count_of(entity.bytes, "byte"), entity.version && `version ${entity.version}`),
  topics: entity.topics.join(", "),
  problem: entity.problem && marked(true, entity.problem),
});

// The hosts report this even while the entity is stuck.
function draw_activity(id, [load = { slowest: [], busiest: [] }]) {
  const [turn, busy] = [load.slowest, load.busiest].map((ranking) => ranking.find((entity) => entity.id === id));
  return !turn && !busy ? hint("Not among the busiest or slowest entities of the last minute.") : fields({
    "slowest turn": turn && [marked(turn.seconds >= slow_seconds, duration_text(turn.seconds)), " on ", name_of(turn.host)],
    "its message": turn && folded(turn.message || ""),
    "turns/s": busy && rounded(busy.per_second),
  });
}

const draw_state = ({ state, state_problem }) => (state === null ? hint(state_problem || "No state.")
  : make("pre", { role: "region", "aria-label": "State as JSON", tabindex: 0 }, json_text(state, "")));

const draw_reminders = ({ reminders }) => table(reminders, ({ name }) => name, [
  ["Name", ({ name }) => folded(name)],
  ["Due", ({ due }) => time_text(Number(due))],
  ["Repeats", ({ period_ms }) => (period_ms > 0 ? `every ${duration_text(Number(period_ms) / 1000)}` : muted("no"))]], "No reminders.");

// `peer` is "entity TYPE ID", "service NAME", "transaction NAME" or the kind of a request.
function peer_link(peer) {
  const type = type_after("entity", peer);
  if (type) return [name_of(type), " ", entity_link(type, { id: peer.slice(`entity ${type} `.length) })];
  if (peer.startsWith("service ")) return link(service_url(peer.slice("service ".length)), name_of(peer));
  return peer.startsWith("transaction ") ? link(url_of("services"), name_of(peer)) : name_of(peer);
}

function draw_requests({ waits_problem, open_requests, waits_for, open_replies, owes_replies_to }) {
  if (waits_problem) return hint(waits_problem);
  const since = ["Since", (request) => time_text(request.since)];
  const [shown, total] = [waits_for.length + owes_replies_to.length, open_requests + open_replies];
  return total === 0 ? hint("No open requests.") : [
    table(waits_for, by_index, [["Waits for", ({ target }) => peer_link(target)], ["Message", ({ message_type }) => folded(message_type)], since]),
    table(owes_replies_to, by_index, [["Owes a reply to", ({ caller }) => peer_link(caller)], since]),
    shown < total && hint(`Showing ${shown} of ${total}.`)];
}

const event_columns = [
  ["Position", ({ position }) => String(position), "number"],
  ["Time", ({ time }) => time_text(time), "short"],
  ["Event", ({ name, deleted }) => (deleted ? muted("the entity was deleted") : folded(name))],
  ["Data", ({ data, erased }) => (erased ? muted("erased") : data !== null && element("code", "", folded(json_text(data)))), "text"]];

// Without a cursor, the panel shows the latest events.
function history_panel(signal, type, id, cursor) {
  const page = new source((request) => get_contents(`/v1/feed-events?${query_of({ type, id, after: cursor, limit: events_max })}`, request));
  const page_link = (events_after, text) => link(url_of("entity", { type, id, events_after }), text);
  return panel(signal, { id: "entity-history", title: "History", sources: [page] }, ({ events = [], next, unsupported }) => [
    table(cursor ? events : [...events].reverse(), ({ position }) => position, event_columns, unsupported || "No events in the feed."),
    element("p", "pager", cursor && page_link("", "Latest events"),
      // Large events shorten a page, so a short page need not be the last.
      events.length > 0 && (cursor ? page_link(next, "Next page") : page_link("start", "Read from the start")))]);
}

export function entity_view(signal, { type = "", id = "", after, events_after }) {
  const entity = new source((request) => get_contents(`/v1/entity/${encodeURIComponent(type)}?${query_of({ id })}`, request, false));
  const half = (name, title, sources, draw) => panel(signal, { id: name, title, sources, style: "" }, draw);
  return {
    trail: [type_link(type), visible_id(id)],
    panels: [
      findings_panel(signal, (finding) => finding.types.includes(type) && finding.entities.includes(id)),
      element("div", "column", half("entity", "Entity", [entity], (found) => draw_status(type, id, found)), half("entity-state", "State", [entity], draw_state)),
      element("div", "column",
        half("activity", "Activity", [load_source({ type, limit: 100 })], ({ types }) => draw_activity(id, types)),
        half("requests", "Open requests", [entity, backlogs], draw_requests),
        half("reminders", "Reminders", [entity], draw_reminders)),
      messages_panel(signal, "Inbox", "entity", { type, id, after }),
      history_panel(signal, type, id, events_after)],
  };
}
