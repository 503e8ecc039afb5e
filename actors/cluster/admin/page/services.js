// The open calls to services and transactions.

import { findings_panel } from "./doctor.js";
import { folded, name_of } from "./elements.js";
import { calls, entity_link, is_queue_bad, is_service, missing_hosts, old_seconds, queue_name } from "./figures.js";
import { duration_text, rounded } from "./format.js";
import { messages_panel, next_attempt_text } from "./messages.js";
import { bad_first, link, marked, muted, panel, table, url_of } from "./panels.js";

const count_column = (heading, field, is_fault) =>
  [heading, (queue) => (queue[field] > 0 ? marked(is_fault && is_queue_bad(queue), rounded(queue[field])) : muted("0")), `number ${field}`];

export const queue_table = (queues, is_detailed, empty_text) => table(bad_first(queues, is_queue_bad), ({ type, id }) => [type, id], [
  ["Name", (queue) => entity_link(queue.type, queue), "name"],
  is_detailed && ["Kind", ({ kind }) => kind],
  is_detailed && ["Host", ({ host }) => name_of(host)],
  count_column("Open", "open", false),
  is_detailed && count_column("Running", "running", false),
  count_column("Failing", "failing", true),
  count_column("Overdue", "overdue", true),
  count_column("Parked", "parked", true),
  ["Oldest", ({ open, oldest_seconds }) => (open > 0 ? marked(oldest_seconds >= old_seconds, duration_text(oldest_seconds)) : muted("–")), "number"],
  is_detailed && ["Next attempt", (queue) => next_attempt_text(queue) || muted("–"), "number"],
  ["Last error", ({ last_error }) => folded(last_error), "text"]], empty_text);

const queues_panel = (signal, title, is_shown, empty_text) => panel(signal, { id: "queues", title, sources: [calls] },
  (open) => [queue_table(open.calls.filter(is_shown), true, empty_text), missing_hosts(open)]);

const is_about_calls = ({ types, topic }) => types.some(is_service) || topic === "calls";

export const services_view = (signal) => ({
  panels: [queues_panel(signal, "Services and transactions", () => true, "No member hosts a service, and no transaction has open calls."),
    findings_panel(signal, is_about_calls)],
});

export const calls_view = (signal, { type = "", id = "", after }) => ({
  tab: "services",
  trail: [link(url_of("services"), "Services"), queue_name({ type, id })],
  controls: link(url_of("type", { type }), "Show the hosts"),
  panels: [
    queues_panel(signal, "Status", (queue) => queue.type === type && queue.id === id, "No host reports such calls."),
    findings_panel(signal, (finding) => finding.types.includes(type) && is_about_calls(finding)),
    messages_panel(signal, "Open calls", "calls", { type, id, after })],
});
