// Lists of durable messages: inboxes, open calls and dead letters.

import { bulk_buttons, message_buttons } from "./commands.js";
import { folded, name_of } from "./elements.js";
import { backlogs, entity_link, is_queue, json_source, missing_hosts, type_link, type_text } from "./figures.js";
import { duration_text, json_text, listed, rounded } from "./format.js";
import { element, hint, link, marked, muted, panel, query_of, short_name, table, url_of } from "./panels.js";
import { get_contents, get_json } from "./requests.js";
import { source } from "./source.js";

const page_size = 50;
// A page can be empty although more follow, because a request examines a limited number of messages.
const requests_max = 10;
// The list for all types has the first messages of the first types.
const sampled_types = 5;
const sample_size = 10;

async function load_messages({ type, limit = page_size, after, ...filter }, signal) {
  let page = { messages: [], next: after };
  let requests = 0;
  do {
    const query = query_of({ ...filter, limit, after: page.next });
    page = { messages: [], ...await get_contents(`/v1/messages/${encodeURIComponent(type)}?${query}`, signal) };
  } while (page.messages.length === 0 && page.next && ++requests < requests_max);
  return { ...page, messages: page.messages.map((message) => ({ ...message, type })) };
}

const detail = (...content) => element("div", "muted", content);

// A value that its host cannot read has other fields.
const values_text = (values) => values.map((part) => ("value" in part ? `${part.type} ${json_text(part.value)}` : json_text(part))).join(", ");

const content_of = ({ content, content_problem, context, message_type, kind }) => [
  element("code", "", folded(content ? values_text(content) : message_type)),
  detail(folded(listed(kind !== "message" && kind, context && `context ${values_text(context)}`, content_problem)))];

// Empty if no call waits, or if its host cannot tell.
export const next_attempt_text = ({ next_attempt_ms = null }) =>
  (next_attempt_ms === null ? "" : next_attempt_ms === 0 ? "due" : `in ${duration_text(Math.ceil(next_attempt_ms / 1000))}`);

// With an `id`, all messages have that receiver.
const message_table = (messages, id, empty_text) => table(messages, (message) => [message.type, message.id, message.position], [
  !id && ["To", (message) => [short_name(type_text(message.type)), " ", entity_link(message.type, message)]],
  ["From", ({ sender_type, sender_id }) => [short_name(type_text(sender_type)), " ", entity_link(sender_type, { id: sender_id })]],
  ["State", ({ state, position }) => [marked(state === "parked", state), detail(`position ${position}`)], "short"],
  ["Age", ({ age_ms }) => (age_ms === null ? muted("–") : duration_text(age_ms / 1000)), "number"],
  ["Attempts", ({ attempts }) => rounded(attempts), "number"],
  id && is_queue(id) && ["Next attempt", (call) => (call.running === true ? "running" : next_attempt_text(call) || muted("–")), "number"],
  ["Last error", ({ last_error }) => folded(last_error), "text"],
  ["Content", (message) => [content_of(message), is_queue(message.id) && detail("key ", message.idempotency_key)], "text"],
  ["Actions", message_buttons, "actions"]], empty_text);

export const pager = (view, parameters, next) => element("p", "pager",
  parameters.after && link(url_of(view, { ...parameters, after: "" }), "First page"),
  next && link(url_of(view, { ...parameters, after: next }), "Next page"));

// `view` shows the further pages.
export function messages_panel(signal, title, view, selection) {
  const { type, id, after } = selection;
  return panel(signal, { id: "inbox", title, sources: [new source((request) => load_messages(selection, request))] },
    ({ messages, next, unsupported }) =>
      [message_table(messages, id, unsupported || (next ? "None on this page." : "None.")), pager(view, { type, id, after }, next)]);
}

export const messages_view = (signal, { type = "", after }) => ({
  trail: [type_link(type), "Durable messages"],
  panels: [messages_panel(signal, "Waiting and parked", "messages", { type, after })],
});

// A type whose store fails must not hide the other types.
async function load_dead_letters(signal) {
  const types = (await get_json("/v1/messages", signal)).filter(({ parked }) => parked > 0);
  const pages = [];
  for (const { type } of types.slice(0, sampled_types)) {
    const page = await load_messages({ type, state: "parked", limit: sample_size }, signal).catch(({ message }) => ({ messages: [], problem: message }));
    pages.push({ type, problem: page.unsupported, ...page });
  }
  return { pages, is_complete: types.length <= sampled_types && !pages.some(({ next, problem }) => next || problem) };
}

const draw_dead_letters = ({ pages, is_complete }) => pages.length > 0 && [
  message_table(pages.flatMap(({ messages }) => messages), "", is_complete && "None."),
  pages.map(({ type, problem }) => problem && element("p", "status", name_of(type_text(type)), ": ", problem)),
  !is_complete && hint("Select a type to see all its dead letters.")];

export function dead_letters_view(signal, { type, after }) {
  const is_selected = (row) => !type || row.type === type;
  const draw_counts = (types) => table(types.filter((row) => is_selected(row) && row.parked > 0), (row) => row.type, [
    ["Type", (row) => (type ? type_link(type) : link(url_of("dead-letters", { type: row.type }), short_name(type_text(row.type)))), "name"],
    ["Parked at the last scan", ({ parked }) => marked(true, rounded(parked)), "number"],
    ["Waiting", ({ waiting }) => rounded(waiting), "number"],
    ["Actions", bulk_buttons, "actions"]], "No dead letters at the last scan.");
  const draw_entities = (parked) => [table(parked.entities.filter(is_selected), (entity) => [entity.type, entity.id], [
    ["Entity", (entity) => [short_name(type_text(entity.type)), " ", entity_link(entity.type, entity)]],
    ["Host", ({ host }) => name_of(host)],
    ["Reason", ({ reason }) => folded(reason), "text"]]), missing_hosts(parked)];
  return {
    trail: type && [link(url_of("dead-letters"), "Dead letters"), type_text(type)],
    panels: [
      panel(signal, { id: "parked-types", title: "Dead letters", sources: [backlogs] }, draw_counts),
      type ? messages_panel(signal, "Messages", "dead-letters", { type, after, state: "parked" })
        : panel(signal, { id: "inbox", title: "Messages", sources: [new source(load_dead_letters)] }, draw_dead_letters),
      panel(signal, { id: "parked-entities", title: "Entities with parked messages or wakeups", sources: [json_source("/v1/parked")] }, draw_entities)],
  };
}
