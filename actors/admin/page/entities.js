// Entity types with their hosts and their load, and the lookup of a single entity.

import { at, cell, compare_names, count_of, draw_fields, draw_list, draw_rows, folded, group_by, isolated, make, name_of, number_cell, set_text } from "./elements.js";
import { zone_of } from "./members.js";
import { get, get_json } from "./requests.js";
import { host_profiles } from "./state.js";

let previous = new Map(); // the hosts of the last refresh, by `key_of`
let lookups = 0;

const key_of = (host) => JSON.stringify([host.kind, host.member]);
const sum = (hosts, field) => hosts.reduce((total, host) => total + host[field], 0);
const listed = (...parts) => parts.filter(Boolean).join(", ");
const needs_attention = (host) =>
  Boolean(host.problem || host.unreadable || host.overdue_reminders || host.stalled_shards || host.store_delay_ms || host.store_failing);

// -- hosts ------------------------------------------------------------------------------------------

function migration_cell({ coming, going, stalled_shards }) {
  const text = listed(coming && `${coming} in`, going && `${going} out`, stalled_shards && `${stalled_shards} stalled`);
  return make("td", { class: stalled_shards ? "bad" : text ? "" : "muted" }, text || "none");
}

// Failures and conflicts count since the host has started, so they are highlighted only while they rise.
function store_cell(host) {
  const is_bad = host.store_failing || host.store_delay_ms || host.unreadable || host.has_new_store_errors || (host.problem && host.store_failures);
  const text = listed(
    host.store_failing && "failing",
    host.store_delay_ms && `slow (${host.store_delay_ms / 1000} s or more)`,
    host.store_failures && count_of(host.store_failures, "failure"),
    host.store_conflicts && count_of(host.store_conflicts, "conflict"),
    host.unreadable && `${host.unreadable} unreadable`,
    (is_bad || host.problem) && host.unsaved && `${host.unsaved} unsaved`); // A healthy store has writes in flight too.
  return make("td", { class: is_bad ? "bad" : text ? "" : "muted" }, text || "none");
}

const cells_of = (host) => [
  make("td", { class: host.problem ? "bad" : "" }, name_of(host.member)),
  cell(name_of(host.zone)),
  make("td", { class: "shards" }, make("progress", { max: host.all_shards || 1, value: host.slots, "aria-hidden": true }), host.slots.toLocaleString("en")),
  migration_cell(host),
  number_cell(host.running), number_cell(host.waiting), number_cell(host.refused), number_cell(host.dropped),
  number_cell(host.overdue_reminders, host.overdue_reminders > 0),
  store_cell(host)];

function fill_type(element, { type, hosts, profile }) {
  if (!element.firstElementChild) element.append(at("entity-type").content.cloneNode(true));
  const part = (selector) => element.querySelector(selector);
  element.dataset.type = type;
  set_text(part("h3"), type);
  set_text(part(".profile"), profile);
  const note = draw_rows(part(".hosts tbody"), hosts, ({ member }) => member, cells_of);
  const states = sum(hosts, "states");
  const migrating = Math.max(sum(hosts, "coming"), sum(hosts, "going"));
  set_text(part(".totals"), listed(count_of(hosts.length, "host"), count_of(sum(hosts, "slots"), "shard"), migrating && `${migrating} migrating`,
    count_of(sum(hosts, "running"), "activation"), states && `${count_of(states, "state")} in memory`, note));
  draw_list(part(".problems"), "li", hosts.filter(({ problem }) => problem).map(({ member, problem }) => [member, problem]), ([member]) => member,
    (item, [member, problem]) => item.replaceChildren(name_of(member), ": ", name_of(problem)));
}

function type_of([type, hosts]) {
  const all_shards = sum(hosts, "slots");
  const store_errors = (host) => host.store_failures + host.store_conflicts;
  const rows = hosts.map(({ coming_slots, going_slots, ...host }) => ({
    ...host, all_shards, zone: zone_of(host.member),
    has_new_store_errors: store_errors(host) > store_errors(previous.get(key_of(host)) ?? host),
  }));
  rows.sort((a, b) => Number(needs_attention(b)) - Number(needs_attention(a)) || compare_names(a.member, b.member));
  return { type, hosts: rows, profile: host_profiles(type).join("; ") };
}

export async function refresh_entities() {
  const hosts = await get_json("/v1/entities");
  const types = [...group_by(hosts, ({ kind }) => kind)].map(type_of);
  previous = new Map(hosts.map((host) => [key_of(host), host]));
  at("no-entities").hidden = types.length > 0;
  at("lookup").hidden = types.length === 0;
  draw_list(at("entity-types"), "article", types, ({ type }) => type, fill_type);
  draw_list(at("lookup-type"), "option", types.map(({ type }) => type), (type) => type,
    (option, type) => set_text(Object.assign(option, { value: type }), type));
}

// -- load -------------------------------------------------------------------------------------------

const slow_turn_seconds = 1;

const rounded = (value) => value.toLocaleString("en", value < 100 ? { maximumSignificantDigits: 2 } : { maximumFractionDigits: 0 });
const duration_text = (seconds) =>
  (seconds >= 1 ? `${rounded(seconds)} s` : seconds >= 1e-3 ? `${rounded(seconds * 1e3)} ms` : `${rounded(seconds * 1e6)} µs`);
const latency_text = (latency) => latency && `p50 ${duration_text(latency.p50)}, p99 ${duration_text(latency.p99)}`;

// Returns rows of a name, a text, and whether the text needs attention.
function summary_of(load) {
  const failures = Object.entries(load.failures_per_second).sort(([, a], [, b]) => b - a);
  return [
    ["requests", `${rounded(load.requests_per_second)}/s`],
    ["failures", listed(...failures.map(([cause, rate]) => `${rounded(rate)}/s ${cause}`)) || "none", failures.length > 0],
    ["entities", listed(load.stuck && `${load.stuck} stuck`, load.parked && `${load.parked} parked`), true],
    ["mailbox time", latency_text(load.mailbox_seconds)],
    ["handler time", latency_text(load.handler_seconds)],
    ["commit time", latency_text(load.commit_seconds)],
  ].filter(([, text]) => text);
}

function fill_load(element, load) {
  element.hidden = !load;
  if (!load) return;
  draw_list(element.querySelector("dl"), "div", summary_of(load), ([name]) => name,
    (row, [name, text, is_bad]) => row.replaceChildren(make("dt", {}, name), make("dd", { class: is_bad ? "bad" : "" }, text)));
  const draw_ranking = (name, values_of) => draw_rows(element.querySelector(`.${name} tbody`), load[name], ({ host, id }) => JSON.stringify([host, id]),
    (entity) => [cell(folded(entity.label ?? entity.id)), cell(name_of(entity.host)), ...values_of(entity)]);
  draw_ranking("busiest", ({ per_second }) => [make("td", { class: "number" }, rounded(per_second))]);
  draw_ranking("slowest", ({ seconds, message }) =>
    [make("td", { class: `number ${seconds >= slow_turn_seconds ? "bad" : ""}` }, duration_text(seconds)), cell(folded(message ?? ""))]);
  draw_ranking("largest", ({ bytes }) => [number_cell(bytes)]);
}

// Each call asks all hosts. A node without remoting cannot, and says so.
export async function refresh_load() {
  const articles = at("entity-types").children;
  const { types = [], missing = [], failure } = articles.length === 0 ? {} : await get_json("/v1/top?limit=5").catch((error) => ({ failure: error }));
  const notes = missing.slice(0, 5).map(({ host, reason }) => `${isolated(host)} (${isolated(reason)})`);
  set_text(at("load-note"), failure ? `No load figures: ${failure.message}`
    : missing.length > 0 ? `The load figures omit ${count_of(missing.length, "host")}: ${listed(...notes)}` : "");
  for (const article of articles) fill_load(article.querySelector(".load"), types.find(({ type }) => type === article.dataset.type));
}

// -- one entity -------------------------------------------------------------------------------------

const reminder_text = ({ name, due, period_ms }) =>
  `${name} at ${new Date(due).toLocaleString()}${period_ms > 0 ? `, then every ${period_ms / 1000} s` : ""}`;

const fields_of = (entity) => (!entity.exists && !entity.active ? { status: "does not exist", problem: entity.problem } : {
  status: entity.active ? "active" : "passivated",
  owner: entity.owner,
  state: listed(count_of(entity.bytes, "byte"), entity.version && `version ${entity.version}`),
  reminders: entity.reminders.map(reminder_text).join("; ") || "none",
  topics: entity.topics.join(", "),
  problem: entity.problem,
  "no JSON": entity.state_problem,
});

// Cuts the state out of the indented response, because parsing would round 64-bit integers.
const state_text = (response) => (/\n {2}"state": ([^]*?),\n {2}(?=")/.exec(response)?.[1] ?? "").replaceAll("\n  ", "\n");

at("lookup").addEventListener("submit", async (event) => {
  event.preventDefault();
  const [type, id] = [at("lookup-type").value, at("lookup-id").value];
  const lookup = ++lookups;
  const show = (fields, state = "") => {
    if (lookup !== lookups) return;
    draw_fields(at("entity"), { entity: `${type} ${id}`, ...fields });
    set_text(at("entity-state"), state);
    at("entity-state").hidden = !state;
  };
  show({});
  try {
    const response = await (await get(`/v1/entity/${encodeURIComponent(type)}?id=${encodeURIComponent(id)}`)).text();
    const entity = JSON.parse(response);
    show(fields_of(entity), entity.state === null ? "" : state_text(response));
  } catch (failure) {
    show({ error: failure.message });
  }
});
