// The members: a table, their zones, and the history of the selected member.

import { at, cell, compare_names, draw_fields, draw_list, fill_rows, group_by, isolated, make, name_of, set_text, tags } from "./elements.js";
import { draw_events, read_events } from "./events.js";
import { replace_url } from "./panels.js";
import { get_json } from "./requests.js";
import { count_by_status, draw_ring, is_healthy } from "./ring.js";
import { source } from "./source.js";

const recent_milliseconds = 60_000;
const urgency = ["dead", "suspect", "leaving", "joining", "up"];

let members = []; // by zone and id, with the dead ones
let zones = new Map(); // by member id
let chosen = "";
let links = []; // who has reported whom, and when

const is_recent = (what) => Date.now() - what.at < recent_milliseconds;
const labels_of = (member) => Object.entries(member?.labels ?? {}).map(([key, value]) => `${key}=${value}`);

export const zone_of = (id) => zones.get(id) ?? "";

// -- the list ---------------------------------------------------------------------------------------

// The button stays, so that it keeps the focus.
function fill_row(row, { member, labels, is_chosen, is_tab_stop }) {
  if (!row.firstElementChild) row.append(make("td", { class: "name" }, make("button", { type: "button" }, name_of(member.id)), make("span", { class: "muted" })));
  const [first, ...others] = row.children;
  row.dataset.id = member.id;
  first.firstElementChild.setAttribute("aria-pressed", is_chosen);
  first.firstElementChild.tabIndex = is_tab_stop ? 0 : -1;
  set_text(first.lastElementChild, member.oldest ? "oldest" : "");
  for (const outdated of others) outdated.remove();
  row.append(cell(make("i", { class: `dot ${member.status}` }), member.status), member.zone ? cell(name_of(member.zone)) : cell(), cell(member.address),
    member.roles.length > 0 ? cell(make("div", {}, ...tags(member.roles))) : cell(), cell(...tags(labels)));
}

// The rows omit these labels, so that they have room for the labels that tell members apart.
function draw_common_labels() {
  const [first, ...others] = members.map(labels_of);
  const common = others.length > 0 ? first.filter((label) => others.every((labels) => labels.includes(label))) : [];
  draw_list(at("common-labels"), "span", common.length > 0 ? [common] : [], () => "", (element) => element.replaceChildren("All members: ", ...tags(common)));
  return common;
}

// The list is one stop for the Tab key, and the arrow keys move within it.
function draw_table(by_urgency) {
  const common = draw_common_labels();
  const wanted = at("member-filter").value.trim().toLowerCase();
  const matches = by_urgency.filter((member) => [member.id, member.status, member.zone, member.address, ...member.roles, ...labels_of(member)]
    .some((text) => text.toLowerCase().includes(wanted)));
  const tab_stop = matches.find(({ id }) => id === chosen) ?? matches[0];
  const rows = matches.map((member) => (
    { member, labels: labels_of(member).filter((label) => !common.includes(label)), is_chosen: member.id === chosen, is_tab_stop: member === tab_stop }));
  const note = fill_rows(at("members"), rows, ({ member }) => member.id, fill_row);
  set_text(at("members-note"), wanted && rows.length === 0 ? "No member matches the filter." : note);
}

function move_focus(event) {
  const row = event.target.closest("tr");
  const next = { ArrowUp: row.previousElementSibling, ArrowDown: row.nextElementSibling }[event.key];
  if (!next) return;
  event.preventDefault();
  next.querySelector("button").focus();
}

// A cluster without zones shows none.
function draw_zones() {
  const counts = [...group_by(members, ({ zone }) => zone)].map(([zone, all]) => [zone, all.filter(is_healthy).length, all.length]);
  draw_list(at("zones"), "li", counts.some(([zone]) => zone) ? counts : [], ([zone]) => zone, (element, [zone, up, total]) => {
    const status = up === total ? "up" : up > 0 ? "suspect" : "dead";
    element.replaceChildren(make("i", { class: `dot ${status}` }), name_of(zone || "no zone"), `: ${up} of ${total} up`);
  });
}

function draw_members() {
  const by_urgency = [...members].sort((a, b) => urgency.indexOf(a.status) - urgency.indexOf(b.status));
  draw_table(by_urgency);
  draw_ring(members, by_urgency, links, chosen);
  draw_zones();
}

// -- one member -------------------------------------------------------------------------------------

async function refresh_member() {
  const id = chosen;
  const show = (fields, history = []) => {
    if (id !== chosen) return; // another one was chosen meanwhile
    draw_fields(at("fields"), fields);
    draw_events(at("history"), history);
  };
  if (at("member").dataset.id !== id) show({ id });
  at("member").dataset.id = id;
  if (!id) return;
  try {
    const { status, cause, informant, history } = await get_json(`/v1/members/${encodeURIComponent(id)}`);
    const listed = members.find((member) => member.id === id);
    show({ id, status: listed?.status ?? status, cause, informant, roles: listed?.roles, labels: labels_of(listed) }, history.reverse());
  } catch (failure) {
    show({ id, problem: failure.message });
  }
}

const save_selection = () => replace_url("cluster", { member: chosen, filter: at("member-filter").value });

async function choose(event) {
  const node = event.target.closest("[data-id]");
  if (!node) return;
  chosen = node.dataset.id;
  save_selection();
  draw_members();
  await refresh_member();
  at("member").scrollIntoView({ block: "nearest" });
}

// Takes the selection from the parameters of the URL.
export function select_members({ member = "", filter = "" }) {
  chosen = member;
  at("member-filter").value = filter;
  draw_members();
  refresh_member();
}

// -- what happens -----------------------------------------------------------------------------------

// The value has the summary for the header. A dead member counts until it is replaced or removed, as in `gossipctl members`.
export const membership = new source(async () => {
  take_events(await read_events());
  const [node, all] = await Promise.all([get_json("/v1/node"), get_json("/v1/members?dead=true"), refresh_member()]);
  links = links.filter(is_recent);
  members = all.sort((a, b) => compare_names(a.zone, b.zone) || compare_names(a.id, b.id));
  zones = new Map(members.map(({ id, zone }) => [id, zone]));
  draw_members();
  const not_up = count_by_status(members.filter((member) => !is_healthy(member)));
  const up = members.filter(is_healthy).length;
  const counts = [`${up} of ${members.length} members up`, ...not_up].join(", ");
  const summary = `Node ${isolated(node.id)} at ${node.address} is ${node.ready ? "ready" : `not ready (${node.why_not_ready})`}: ${counts}`;
  return { summary, process: JSON.stringify([node.id, node.incarnation]), is_ready: node.ready, up, total: members.length, not_up: not_up.join(", ") };
});

function take_events(events) {
  for (const event of events) {
    if (event.by && ["suspect", "dead"].includes(event.event)) links.push({ from: event.by, to: event.member, at: event.at });
  }
}

for (const id of ["ring", "members"]) at(id).addEventListener("click", choose);
at("members").addEventListener("keydown", move_focus);
at("member-filter").addEventListener("input", () => {
  save_selection();
  draw_members();
});
