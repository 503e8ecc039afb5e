// The first screen: health, findings, and a row for each entity type, service and follower.

import { headlines_panel } from "./doctor.js";
import { count_of, make } from "./elements.js";
import {
  backlogs, calls, feeds, findings, followers_of, has_full_library, hosts, if_full_library, is_follower_bad, is_queue_bad, loads, missing_hosts, type_link,
  type_summaries, type_url,
} from "./figures.js";
import { duration_text, rounded, sum } from "./format.js";
import { membership } from "./members.js";
import { bad_first, bind, element, link, marked, muted, panel, replace_url, short_name, table, url_of } from "./panels.js";
import { queue_table } from "./services.js";
import { type_columns } from "./type.js";

// `describe` returns the figure, a remark, and whether the figure is bad. An old figure must not look healthy.
function tile(signal, title, view, sources, describe) {
  const target = make("a", { id: `${view}-tile`, class: "tile", href: url_of(view) });
  bind(target, sources, signal, (...values) => {
    const [figure, remark, is_bad] = sources[0].problem ? ["Unknown", sources[0].problem]
      : values[0] === undefined ? ["…", "loading"] : describe(...values);
    return [muted(title), element("strong", is_bad === false && !sources[0].is_late ? "good" : "", marked(is_bad, figure)), muted(remark)];
  });
  return target;
}

function health(all_findings, open = { calls: [] }, databases, ...figures) {
  const bad_rows = type_summaries(...figures).filter(({ is_bad }) => is_bad).length + open.calls.filter(is_queue_bad).length
    + followers_of(databases).filter(is_follower_bad).length;
  const is_bad = all_findings.length + bad_rows > 0;
  return [is_bad ? "Needs attention" : "Healthy", `${count_of(all_findings.length, "finding")}, ${count_of(bad_rows, "marked row")}`, is_bad];
}

function service_health({ calls: queues, missing }) {
  const bad_queues = queues.filter(is_queue_bad).length;
  const remark = count_of(sum(queues, "open"), "open call");
  if (bad_queues > 0) return [`${bad_queues} of ${queues.length} ${sum(queues, "failing") > 0 ? "failing" : "delayed"}`, remark, true];
  const figure = queues.length > 0 ? `${queues.length} working` : "None";
  return missing.length > 0 ? ["Unknown", `${count_of(missing.length, "host")} not included`] : [figure, remark, false];
}

const tiles = (signal) => element("div", "tiles wide",
  tile(signal, "Health", "findings", [findings, ...if_full_library(calls, feeds, hosts, loads, backlogs)], health),
  tile(signal, "Members", "cluster", [membership], ({ up, total, not_up }) => [`${up} of ${total} up`, not_up || "none missing", up < total]),
  has_full_library() && tile(signal, "Services", "services", [calls], service_health),
  has_full_library() && tile(signal, "Dead letters", "dead-letters", [backlogs],
    (types) => [rounded(sum(types, "parked")), `in ${count_of(types.filter(({ parked }) => parked).length, "type")}`, sum(types, "parked") > 0]));

function types_panel(signal, filter_text) {
  const filter = make("input", { type: "search", "aria-label": "Filter the types", placeholder: "Filter", value: filter_text });
  filter.oninput = () => replace_url("overview", { filter: filter.value });
  return panel(signal, { id: "types", title: "Entity types", sources: [hosts, loads, backlogs], controls: filter }, (...figures) => {
    const types = type_summaries(...figures);
    const matches = types.filter(({ type }) => type.toLowerCase().includes(filter.value.toLowerCase()));
    return [table(bad_first(matches, ({ is_bad }) => is_bad), ({ type }) => type,
      [[`Type (${matches.length})`, ({ type }) => type_link(type), "name"], ...type_columns],
      types.length > 0 ? "No type matches the filter." : "No member hosts an entity type."), missing_hosts(loads.value)];
  });
}

// An SQL consumer has no inbox.
const inbox_column = (heading, field, is_fault) => [heading, (follower) =>
  (follower.problem || !follower.target_type ? muted("–") : marked(is_fault && follower[field] > 0, rounded(follower[field]))), `number ${field}`];

const oldest_event = ({ problem, lag, waiting, lagging, lag_seconds }) => (problem ? link(url_of("findings"), marked(true, "stopped"))
  : lag + waiting > 0 ? marked(lagging, duration_text(lag_seconds)) : muted("–"));

const follower_table = (databases) => table(bad_first(followers_of(databases), is_follower_bad), ({ name, target_type }) => [name, target_type], [
  ["Follower", ({ name, target_type }) => (target_type ? link(type_url(target_type), short_name(name)) : [short_name(name), muted(" (SQL)")]), "name"],
  ["Lag", ({ problem, lag }) => (problem ? muted("–") : rounded(lag)), "number"],
  inbox_column("Waiting", "waiting", false),
  inbox_column("Parked", "parked", true),
  ["Oldest", oldest_event, "number oldest"]]);

export const overview_view = (signal, { filter = "" }) => ({
  panels: !has_full_library() ? [tiles(signal), headlines_panel(signal)] : [tiles(signal), headlines_panel(signal), types_panel(signal, filter), element("div", "row wide",
    panel(signal, { id: "queues", title: "Services and transactions", sources: [calls] }, (open) => open.calls.length > 0 && [queue_table(open.calls, false), missing_hosts(open)]),
    panel(signal, { id: "followers", title: "Feed followers", sources: [feeds] }, follower_table))],
});
