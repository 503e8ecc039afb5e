// The members: a ring, a table, their zones, and the history of the selected member.

import { at, beginning, cell, compare_names, draw_fields, draw_list, group_by, isolated, make, name_of, set_text } from "./elements.js";
import { draw_events, read_events } from "./events.js";
import { get_json } from "./requests.js";
import { source } from "./source.js";

const recent_milliseconds = 60_000;
const drawn_max = 30; // the names of more would overlap
const unfolded_max = 20;
const labels_length_max = 60; // in the table; the selected member shows all
const urgency = ["dead", "suspect", "leaving", "joining", "up"];

let members = []; // by zone and id, with the dead ones
let zones = new Map(); // by member id
let chosen = null;
let drawn = null;
let links = []; // who has reported whom, and when

const is_recent = (what) => Date.now() - what.at < recent_milliseconds;
const is_healthy = (member) => member.status === "up";
const labels_text = (member) => Object.entries(member?.labels ?? {}).map(([key, value]) => `${key}=${value}`).join(", ");

export const zone_of = (id) => zones.get(id) ?? "";

// Returns "3 suspect, 297 up".
function count_by_status(all) {
  const counts = new Map();
  for (const { status } of all) counts.set(status, (counts.get(status) ?? 0) + 1);
  return [...counts].map(([status, count]) => `${count} ${status}`);
}

// -- the picture ------------------------------------------------------------------------------------

// Returns all members, or of many those that need attention and those that have reported them.
function members_to_draw(by_urgency) {
  if (members.length <= drawn_max) return members;
  const reporters = new Set(links.map((link) => link.from));
  const wanted = [...by_urgency.filter((one) => !is_healthy(one)), ...by_urgency.filter((one) => is_healthy(one) && reporters.has(one.id))];
  const chosen_ids = new Set(wanted.slice(0, drawn_max).map((one) => one.id));
  return members.filter((one) => chosen_ids.has(one.id));
}

function draw_node(member, [x, y]) {
  const anchor = x > 1 ? "start" : x < -1 ? "end" : "middle";
  const node = make("g", { "data-id": member.id },
    make("title", {}, `${isolated(member.id)}: ${member.status}`),
    make("circle", { cx: x, cy: y, r: is_healthy(member) ? 4 : 6, class: member.status }),
    make("text", { x: x * 1.12, y: y * 1.17 + 3.5, "text-anchor": anchor }, isolated(beginning(member.id, 12))));
  node.classList.toggle("chosen", member.id === chosen);
  return node;
}

function draw_ring(by_urgency) {
  const shown = members_to_draw(by_urgency);
  const picture = JSON.stringify([shown, links, chosen, members.length]);
  if (picture === drawn) return;
  drawn = picture;
  const place = new Map(shown.map((member, i) => {
    const angle = (2 * Math.PI * i) / shown.length - Math.PI / 2;
    return [member.id, [80 * Math.cos(angle), 80 * Math.sin(angle)]];
  }));
  const lines = links.filter((link) => place.has(link.from) && place.has(link.to)).map(({ from, to }) => {
    const [[x1, y1], [x2, y2]] = [place.get(from), place.get(to)];
    return make("line", { x1, y1, x2, y2 }, make("title", {}, `${isolated(from)} has reported ${isolated(to)}`));
  });
  const counts = count_by_status(by_urgency).map((text, i, all) =>
    make("text", { class: "count", x: 0, y: 17 * (i - (all.length - 1) / 2) + 3 }, text));
  at("ring").replaceChildren(...lines, ...shown.map((member) => draw_node(member, place.get(member.id))), ...counts);
}

// -- the list ---------------------------------------------------------------------------------------

// The button stays, so that it keeps the focus.
function fill_row(row, [member, is_chosen]) {
  if (!row.firstElementChild) row.append(cell(make("button", { type: "button" }, name_of(member.id)), make("span", { class: "muted" })));
  const [first, ...others] = row.children;
  row.dataset.id = member.id;
  first.firstElementChild.setAttribute("aria-pressed", is_chosen);
  set_text(first.lastElementChild, member.oldest ? "oldest" : "");
  for (const outdated of others) outdated.remove();
  row.append(cell(make("i", { class: `dot ${member.status}` }), member.status), cell(name_of(member.zone)), cell(member.address),
    cell(name_of(member.roles.join(", "))), cell(name_of(beginning(labels_text(member), labels_length_max))));
}

const draw_items = (body, all) =>
  draw_list(body, "tr", all.map((member) => [member, member.id === chosen]), ([member]) => member.id, fill_row);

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
  const is_small = members.length <= unfolded_max;
  const first = is_small ? by_urgency : by_urgency.filter((one) => !is_healthy(one)).slice(0, unfolded_max);
  const others = by_urgency.slice(first.length);
  draw_items(at("members"), first);
  at("others").hidden = others.length === 0;
  set_text(at("others-count"), `${first.length > 0 ? "others: " : ""}${count_by_status(others).join(", ")}`);
  draw_items(at("other-members"), at("others").open ? others : []);
  draw_ring(by_urgency);
  draw_zones();
}

// -- one member -------------------------------------------------------------------------------------

async function refresh_member() {
  const id = chosen;
  if (id === null) return;
  const show = (fields, history = []) => {
    if (id !== chosen) return; // another one was chosen meanwhile
    draw_fields(at("fields"), fields);
    draw_events(at("history"), history);
  };
  if (at("member").dataset.id !== id) show({ id });
  at("member").dataset.id = id;
  try {
    const { status, cause, informant, history } = await get_json(`/v1/members/${encodeURIComponent(id)}`);
    const listed = members.find((member) => member.id === id);
    show({ id, status: listed?.status ?? status, cause, informant, labels: labels_text(listed) }, history.reverse());
  } catch (failure) {
    show({ id, problem: failure.message });
  }
}

function choose(event) {
  const node = event.target.closest("[data-id]");
  if (!node) return;
  chosen = node.dataset.id;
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
  return { summary, is_ready: node.ready, up, total: members.length, not_up: not_up.join(", ") };
});

function take_events(events) {
  for (const event of events) {
    if (event.by && ["suspect", "dead"].includes(event.event)) links.push({ from: event.by, to: event.member, at: event.at });
  }
}

for (const id of ["ring", "members", "other-members"]) at(id).addEventListener("click", choose);
at("others").addEventListener("toggle", draw_members);
