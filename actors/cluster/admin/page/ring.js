// A picture of the members, with a line from each member to those that it has reported as failed.

import { at, group_by, isolated, make } from "./elements.js";

const drawn_max = 30; // the names of more would overlap
const radius = 100;
const name_length_max = 16;

let drawn = null;

export const is_healthy = (member) => member.status === "up";

// Returns ["3 suspect", "297 up"].
export const count_by_status = (all) => [...group_by(all, ({ status }) => status)].map(([status, { length }]) => `${length} ${status}`);

// Returns all members, or of many those that need attention and those that have reported them.
function members_to_draw(members, by_urgency, links) {
  if (members.length <= drawn_max) return members;
  const reporters = new Set(links.map((link) => link.from));
  const wanted = [...by_urgency.filter((one) => !is_healthy(one)), ...by_urgency.filter((one) => is_healthy(one) && reporters.has(one.id))];
  const chosen_ids = new Set(wanted.slice(0, drawn_max).map((one) => one.id));
  return members.filter((one) => chosen_ids.has(one.id));
}

// Generated names differ at their end, or before a common domain. So a long name loses that domain, and then its beginning.
function short_id(id, members) {
  if (id.length <= name_length_max) return id;
  const [domain] = /\.\D.*$|$/s.exec(id);
  const name = members.every((other) => other.id.endsWith(domain)) ? id.slice(0, id.length - domain.length) : id;
  const letters = [...name];
  return letters.length <= name_length_max ? name : `…${letters.slice(1 - name_length_max).join("")}`;
}

// Clockwise from the top. The members of each side have equal vertical distances, so that each name has a line of its own.
function place_of(index, count) {
  const right_count = Math.ceil(count / 2);
  const [side, line, lines] = index < right_count ? [1, index, right_count] : [-1, index - right_count, count - right_count];
  const y = side * radius * ((2 * line + 1) / lines - 1);
  return [side * Math.sqrt(radius ** 2 - y ** 2), y];
}

const draw_node = (member, name, [x, y], is_chosen) => make("g", { "data-id": member.id, class: is_chosen ? "chosen" : "" },
  make("title", {}, `${isolated(member.id)}: ${member.status}`),
  make("circle", { cx: x, cy: y, r: is_healthy(member) ? 4 : 6, class: member.status }),
  make("text", { x: x + 10 * Math.sign(x), y: y + 3.5, "text-anchor": x > 0 ? "start" : "end" }, isolated(name)));

// `by_urgency` has the same members, and `chosen` is an id.
export function draw_ring(members, by_urgency, links, chosen) {
  const shown = members_to_draw(members, by_urgency, links);
  const picture = JSON.stringify([shown, links, chosen, members.length]);
  if (picture === drawn) return;
  drawn = picture;
  const place = new Map(shown.map((member, index) => [member.id, place_of(index, shown.length)]));
  const lines = links.filter((link) => place.has(link.from) && place.has(link.to)).map(({ from, to }) => {
    const [[x1, y1], [x2, y2]] = [place.get(from), place.get(to)];
    return make("line", { x1, y1, x2, y2 }, make("title", {}, `${isolated(from)} has reported ${isolated(to)}`));
  });
  const nodes = shown.map((member) => draw_node(member, short_id(member.id, members), place.get(member.id), member.id === chosen));
  const counts = count_by_status(by_urgency).map((text, i, all) =>
    make("text", { class: "count", x: 0, y: 17 * (i - (all.length - 1) / 2) + 3 }, text));
  at("ring").replaceChildren(make("ellipse", { rx: radius, ry: radius }), ...lines, ...nodes, ...counts);
}
