// One entity type: its load, the entities that stand out, its messages and its hosts.

import { findings_panel } from "./doctor.js";
import { compare_names, count_of, folded, make, name_of } from "./elements.js";
import {
  backlogs, entity_link, failures_of, has_store_problem, host_problem, hosts, is_service, json_source, load_source, missing_hosts, refusal_rate,
  slow_seconds, stages_of, trend_length, type_link, type_summaries, type_text, type_url,
} from "./figures.js";
import { duration_text, listed, rounded, sum } from "./format.js";
import { membership, zone_of } from "./members.js";
import { messages_panel, pager } from "./messages.js";
import { bad_first, element, hint, link, marked, muted, panel, query_of, table, url_of } from "./panels.js";

const profile_key = "caf.hosts";

const count = (value) => (value > 0 ? rounded(value) : muted("0"));
const percent = (share) => `${rounded(100 * share)} %`;
const timed = (seconds) => marked(seconds >= slow_seconds, duration_text(seconds));

function sparkline(rates) {
  const highest = Math.max(...rates) || 1;
  const points = rates.map((rate, index) => `${2 * (trend_length - rates.length + index)},${(15 - (14 * rate) / highest).toFixed(1)}`);
  return make("svg", { class: "trend", viewBox: `0 0 ${2 * trend_length} 16`, "aria-hidden": true }, make("polyline", { points: points.join(" ") }));
}

// A bad value leads to its explanation. A dash means that the figure is unknown.
const figure_column = (heading, name, content_of, url_for = type_url) => [heading,
  (row) => (row.bad[name] ? link(url_for(row.type), marked(true, content_of(row))) : content_of(row) || muted("–")), `number ${name}`];

// For the rows of `type_summaries`.
export const type_columns = [
  figure_column("Messages/s", "rate", ({ load }) => load && [sparkline(load.trend), element("span", "", count(load.rate))]),
  figure_column("Failures", "failures", ({ load, failures }) => load && (failures.length > 0 ? percent(sum(failures, "share")) : count(0))),
  figure_column("Latency p99", "latency", ({ latency }) => latency && [muted(latency.stage, " "), duration_text(latency.p99)]),
  figure_column("Slowest turn", "slowest", ({ load, slowest }) => slowest && listed(load.stuck && `${load.stuck} stuck`, duration_text(slowest.seconds))),
  figure_column("Backlog", "backlog", ({ backlog }) => backlog
    && [count(backlog.waiting), backlog.waiting > 0 && backlog.oldest_seconds > 0 && `, ${duration_text(backlog.oldest_seconds)} old`]),
  figure_column("Dead letters", "parked", ({ backlog }) => backlog && count(backlog.parked), (type) => url_of("dead-letters", { type })),
  figure_column("Active", "active", (row) => count(sum(row.hosts, "running"))),
  figure_column("Hosts", "hosts", (row) => listed(row.hosts.length, row.bad.hosts)),
];

const store_text = (host) => listed(
  host.store_failing && "failing",
  host.scan_failing && "the inbox scan fails",
  host.store_delay_ms && `slow (${host.store_delay_ms / 1000} s or more)`,
  host.store_failures && count_of(host.store_failures, "failure"),
  host.store_conflicts && count_of(host.store_conflicts, "conflict"),
  host.unreadable && `${host.unreadable} unreadable`,
  (has_store_problem(host) || host.problem) && host.unsaved && `${host.unsaved} unsaved`); // A healthy store has writes in flight too.

const host_columns = [
  ["Host", (host) => marked(host.problem, name_of(host.member))],
  ["Zone", (host) => name_of(zone_of(host.member))],
  ["Shards", (host) => count(host.slots), "number"],
  ["Migrating shards", ({ coming, going, stalled_shards }) =>
    marked(stalled_shards, listed(coming && `${coming} in`, going && `${going} out`, stalled_shards && `${stalled_shards} stalled`) || muted("none"))],
  ...Object.entries({ Activations: "running", Buffered: "waiting", Rejected: "refused", Dropped: "dropped" })
    .map(([heading, field]) => [heading, (host) => count(host[field]), "number"]),
  ["Overdue reminders", (host) => marked(host.overdue_reminders, count(host.overdue_reminders)), "number"],
  ["Store problems", (host) => marked(host_problem(host) === "store", store_text(host) || muted("none"))],
];

function draw_hosts(type, all_hosts, profiles = []) {
  const rows = all_hosts.filter(({ kind }) => kind === type).sort((a, b) => compare_names(a.member, b.member));
  const states = sum(rows, "states");
  return [
    hint(listed(count_of(rows.length, "host"), count_of(sum(rows, "slots"), "shard"), count_of(sum(rows, "running"), "activation"),
      states && `${count_of(states, "state")} in memory`, ...new Set(profiles.filter(({ map_key }) => map_key === type).map(({ text }) => text)))),
    table(bad_first(rows, host_problem), ({ member }) => member, host_columns),
    element("ul", "problems", rows.filter(({ problem }) => problem).map(({ member, problem }) => element("li", "", name_of(member), ": ", name_of(problem))))];
}

function load_panels(signal, type, top) {
  const load_panel = (id, title, style, draw) =>
    panel(signal, { id, title, style, sources: [top] }, ({ types: [load] }) => (load ? draw(load) : hint("No host has reported.")));
  const ranking = (name, title, style, columns) => load_panel(name, title, style, (load) => table(load[name], ({ host, id }) => [host, id],
    [["Entity", (entity) => entity_link(type, entity)], ["Ran on", ({ host }) => name_of(host)], ...columns], "No recent turns."));
  return [
    ranking("slowest", "Slowest turns", "", [["Message", ({ message = "" }) => folded(message)], ["Time", ({ seconds }) => timed(seconds), "number"]]),
    load_panel("latency", "Latency and failures", "", (load) => [
      table(stages_of(load), ({ stage }) => stage,
        [["Stage", ({ stage }) => `${stage} time`], ["p50", ({ p50 }) => duration_text(p50), "number"],
          ["p99", ({ p99, is_bad }) => marked(is_bad, duration_text(p99)), "number"]]),
      table(failures_of(load), ({ cause }) => cause, [["Failure", ({ cause }) => cause], ["Per second", ({ rate }) => rounded(rate), "number"],
        ["Share", ({ share, is_bad }) => marked(is_bad, percent(share)), "number"]], "No recent failures."),
      refusal_rate(load) > 0 && hint(`The handlers refuse ${rounded(refusal_rate(load))} requests a second, with errors of their own.`),
      load.retries_per_second > 0 && hint(`The library retries ${rounded(load.retries_per_second)} attempts a second.`)]),
    ranking("busiest", "Busiest entities", "", [["Turns/s", ({ per_second }) => rounded(per_second), "number"]]),
    ranking("largest", "Largest states", "", [["Peak bytes", ({ bytes }) => rounded(bytes), "number"]])];
}

function lookup_form(type) {
  const id = make("input", { id: "lookup-id", "aria-label": "Entity id", placeholder: "Entity id", required: "" });
  const form = element("form", "", link(url_of("entities", { type }), "List the entities"), id, element("button", "", "Look up"));
  form.onsubmit = (event) => {
    event.preventDefault();
    location.hash = url_of("entity", { type, id: id.value });
  };
  return form;
}

export function type_view(signal, { type = "" }) {
  const top = load_source({ type, limit: 5 });
  return {
    trail: [type_text(type)],
    controls: lookup_form(type),
    panels: [
      panel(signal, { id: "load", title: "Load", sources: [hosts, top, backlogs] }, (...figures) => [
        table(type_summaries(...figures).filter((row) => row.type === type), () => type, type_columns, !is_service(type) && "No member hosts this type."),
        missing_hosts(top.value)]),
      findings_panel(signal, (finding) => finding.types.includes(type)),
      ...(is_service(type) ? [] : load_panels(signal, type, top)),
      messages_panel(signal, "Durable messages", "messages", { type, limit: 5 }),
      panel(signal, { id: "hosts", title: "Hosts", sources: [hosts, json_source(`/v1/state/${profile_key}`), membership] },
        (all_hosts, profiles) => draw_hosts(type, all_hosts, profiles))],
  };
}

export function entities_view(signal, { type = "", after }) {
  const ids = json_source(`/v1/entities/${encodeURIComponent(type)}?${query_of({ after, limit: 100 })}`);
  return {
    trail: [type_link(type), "Entities"],
    controls: lookup_form(type),
    panels: [panel(signal, { id: "ids", title: "Ids", sources: [ids] }, ({ entities, next }) => [
      entities.length > 0 ? element("ul", "ids", entities.map((entity) => element("li", "", entity_link(type, entity)))) : hint("No entities."),
      pager("entities", { type, after }, next)])],
  };
}
