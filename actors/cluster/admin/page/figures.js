// The cluster-wide figures that several views share, and the rules for marking them.

import { compare_names, count_of, group_by, isolated } from "./elements.js";
import { listed, sum } from "./format.js";
import { hint, link, query_of, short_name, url_of } from "./panels.js";
import { get_json } from "./requests.js";
import { source } from "./source.js";

// The thresholds of `doctor`.
export const slow_seconds = 1;
export const old_seconds = 15;
const delay_seconds = 5;
// A handler occupies a worker, so its p99 has a lower limit.
const slow_handler_seconds = 0.1;
const failure_share_max = 0.01;
// A handler's own error is a business refusal, and no failure.
const refusal_cause = "application_error";

const service_prefix = "service:";
const queue_prefix = "hex:calls:";

export const is_service = (type) => type.startsWith(service_prefix);
export const is_queue = (id) => id.startsWith(queue_prefix);

export const type_url = (type) => (is_service(type) ? url_of("calls", { type, id: queue_prefix }) : url_of("type", { type }));
export const service_url = (name) => type_url(service_prefix + name);
export const type_text = (type) => (is_service(type) ? `service ${type.slice(service_prefix.length)}` : type);
export const type_link = (type) => link(type_url(type), short_name(type_text(type)));

export const queue_name = ({ type, id }) =>
  (is_service(type) ? type.slice(service_prefix.length) : `${id.slice(queue_prefix.length) || "keyed calls"} from ${type}`);

// A very long id is ranked with only a label.
export const entity_link = (type, { id, label }) => (!id ? short_name(label || "")
  : is_queue(id) ? link(url_of("calls", { type, id }), short_name(queue_name({ type, id })))
    : link(url_of("entity", { type, id }), short_name(label || id)));

export const json_source = (path) => new source((signal) => get_json(path, signal));

// A node of caf_gossip::cluster alone has no routes for remote actors and entities. Views are drawn after `api` has loaded.
export const api = json_source("/v1/openapi.json");
export const has_full_library = () => "/v1/entities" in api.value.paths;
export const if_full_library = (...sources) => (has_full_library() ? sources : []);

export const backlogs = json_source("/v1/messages");
export const calls = json_source("/v1/calls");
export const feeds = json_source("/v1/feed?poll=true");
// Without `poll`, this request would consume the counter findings that `gossipctl doctor` has not reported yet.
export const findings = json_source("/v1/doctor?poll=true");

// Store errors count since a host has started, so they are marked only while they rise.
export const hosts = new source(async (signal) => {
  const key_of = (host) => JSON.stringify([host.kind, host.member]);
  const errors_of = (host) => host.store_failures + host.store_conflicts;
  const before = new Map((hosts.value || []).map((host) => [key_of(host), errors_of(host)]));
  return (await get_json("/v1/entities", signal)).map((host) => ({ ...host, has_new_store_errors: errors_of(host) > before.get(key_of(host)) }));
});

// Returns the known type whose name follows `prefix` in `text`. Names can contain spaces.
export const type_after = (prefix, text) => (backlogs.value || []).map(({ type }) => type)
  .filter((type) => text.startsWith(`${prefix} ${type} `)).sort((a, b) => b.length - a.length)[0];

export const trend_length = 30;
let trends = new Map(); // the last rates of each type

// Adds the `rate` of requests and durable messages to each type. Each load asks all hosts.
export const load_source = (parameters) => new source(async (signal) => {
  const top = await get_json(`/v1/top?${query_of(parameters)}`, signal);
  const previous = trends;
  if (!parameters.type) trends = new Map();
  for (const load of top.types) {
    load.rate = load.requests_per_second + sum(top.durable_messages.filter(({ type }) => type === load.type), "delivered_per_second");
    load.trend = [...(previous.get(load.type) || []), load.rate].slice(-trend_length);
    trends.set(load.type, load.trend);
  }
  return top;
});

export const loads = load_source({ limit: 3 });

export const missing_hosts = ({ missing = [] } = {}) => missing.length > 0 && hint(`These figures omit ${count_of(missing.length, "host")}: `,
  listed(...missing.slice(0, 5).map(({ host, reason }) => `${isolated(host)} (${isolated(reason)})`)));

export const has_store_problem = (host) =>
  Boolean(host.store_failing || host.store_delay_ms || host.unreadable || host.has_new_store_errors || host.is_store_problem);

export const host_problem = (host) => (has_store_problem(host) || host.scan_failing ? "store"
  : host.lost_shards ? "lost shards"
  : host.stalled_shards ? "stalled" : host.overdue_reminders ? "reminders" : host.problem ? "problem" : "");

export const is_queue_bad = (queue) => queue.overdue + queue.parked > 0 || queue.oldest_seconds >= (queue.failing > 0 ? delay_seconds : old_seconds);

// Returns the followers of all feeds. A stopped follower has a `problem`, and no figures.
export const followers_of = (databases = []) => databases.flatMap(({ followers, stopped_followers }) =>
  [...stopped_followers, ...followers.filter(({ name }) => !stopped_followers.some((stopped) => stopped.name === name))]);

export const is_follower_bad = ({ problem, lagging, parked }) => Boolean(problem || lagging || parked);

// The highest rate first. A failed durable message or timer is no request, so the failures can exceed the `rate`.
export function failures_of(load) {
  const causes = Object.entries(load.failures_per_second).filter(([cause]) => cause !== refusal_cause)
    .map(([cause, rate]) => ({ cause, rate })).sort((a, b) => b.rate - a.rate);
  const total = Math.max(load.rate, sum(causes, "rate"));
  return causes.map(({ cause, rate }) => ({ cause, rate, share: rate / total, is_bad: rate / total >= failure_share_max }));
}

export const refusal_rate = (load) => load.failures_per_second[refusal_cause] || 0;

// The quantiles are estimated from histograms, so the slowest turn limits those of the handlers.
export const stages_of = (load) => ["mailbox", "handler", "commit"].filter((stage) => load[`${stage}_seconds`]).map((stage) => {
  const limit = stage === "handler" && load.slowest.length > 0 ? load.slowest[0].seconds : Infinity;
  const [p50, p99] = ["p50", "p99"].map((quantile) => Math.min(load[`${stage}_seconds`][quantile], limit));
  return { stage, p50, p99, is_bad: p99 >= (stage === "handler" ? slow_handler_seconds : slow_seconds) };
});

function summarize(type, type_hosts, load, backlog) {
  const failures = load ? failures_of(load) : [];
  const [latency] = load ? stages_of(load).sort((a, b) => b.is_bad - a.is_bad || b.p99 - a.p99) : [];
  const [slowest] = load ? load.slowest : [];
  const bad = {
    hosts: type_hosts.map(host_problem).find(Boolean) || (backlog && backlog.hosts === 0 && "no host"),
    failures: failures.some(({ is_bad }) => is_bad),
    latency: latency && latency.is_bad,
    slowest: slowest && slowest.seconds >= slow_seconds,
    backlog: backlog && backlog.waiting > 0 && backlog.oldest_seconds >= (backlog.delayed > 0 ? delay_seconds : old_seconds),
    parked: backlog && backlog.parked > 0,
  };
  return { type, hosts: type_hosts, load, backlog, failures, latency, slowest, bad, is_bad: Object.values(bad).some(Boolean) };
}

// Returns a row for each entity type, from the sources that have loaded.
export function type_summaries(all_hosts = [], top = { types: [] }, all_backlogs = []) {
  const hosts_by_type = group_by(all_hosts, ({ kind }) => kind);
  const types = new Set([...hosts_by_type.keys(), ...all_backlogs.map(({ type }) => type)]);
  return [...types].filter((type) => !is_service(type)).sort(compare_names).map((type) => {
    const has_type = (row) => row.type === type;
    return summarize(type, hosts_by_type.get(type) || [], top.types.find(has_type), all_backlogs.find(has_type));
  });
}
