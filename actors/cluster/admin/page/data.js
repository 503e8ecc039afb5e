// The replicated tables of this node, and their rows.

import { finding_list } from "./doctor.js";
import { folded, make } from "./elements.js";
import { json_source } from "./figures.js";
import { rounded, time_text } from "./format.js";
import { pager } from "./messages.js";
import { bad_first, element, hint, link, marked, muted, panel, query_of, short_name, table, url_of } from "./panels.js";
import { get_contents } from "./requests.js";
import { source } from "./source.js";

const page_size = 100;

const tables = json_source("/v1/data");

const has_problems = ({ problems }) => problems.length > 0;

function size_text(bytes) {
  const [size, unit] = [[2 ** 20, "MiB"], [2 ** 10, "KiB"]].find(([least]) => bytes >= least) || [1, "B"];
  return `${rounded(bytes / size)} ${unit}`;
}

const draw_tables = (shown, empty_text) => [table(bad_first(shown, has_problems), ({ name }) => name, [
  ["Table", ({ name }) => link(url_of("data", { table: name }), short_name(name)), "name"],
  ["Kind", ({ kind, durable }) => [kind.replace("_", " "), !durable && muted(" in memory")], "short"],
  ["State", ({ ready, loaded }) => marked(!ready, ready ? "ready" : loaded ? "unready" : "loading"), "short"],
  ["Rows", ({ rows }) => rounded(rows), "number"],
  ["Size", ({ bytes }) => size_text(bytes), "number"],
  ["Replicas", ({ replicas }) => rounded(replicas), "number"],
  ["Lag", ({ lag }) => (lag > 0 ? rounded(lag) : muted("0")), "number"],
  ["Problems", ({ problems }) => (problems.length > 0 ? marked(true, rounded(problems.length)) : muted("0")), "number"]], empty_text),
shown.some(has_problems) && finding_list(shown.flatMap(({ problems }) => problems), false)];

// The node sends bytes that are no UTF-8 in hexadecimal.
const text_or_bytes = (text, hex) => (hex === undefined ? folded(text) : [muted("bytes "), element("code", "", folded(hex))]);

// Totals and times can be of the type BigInt.
const content_column = (row) => ("total" in row ? ["Total", ({ total }) => total.toLocaleString("en"), "number"]
  : "expires" in row ? ["Expires", ({ expires }) => time_text(Number(expires)), "short"]
    : ["Value", ({ value, value_hex, error }) => [text_or_bytes(value, value_hex), error && element("div", "", marked(true, error))], "text"]);

async function load_rows({ table: name, key, prefix, after }, signal) {
  const path = `/v1/data/${encodeURIComponent(name)}?`;
  if (!key) return get_contents(path + query_of({ prefix, after, limit: page_size }), signal, false);
  try {
    return { rows: [await get_contents(path + query_of({ key }), signal, false)] };
  } catch (failure) {
    if (failure.code === "state_not_found") return { rows: [] };
    throw failure;
  }
}

function search_form({ table: name, key, prefix }) {
  const text = make("input", { id: "row-search", type: "search", "aria-label": "Key or prefix", placeholder: "Key or prefix", value: key || prefix || "" });
  const form = element("form", "", text, make("button", { value: "prefix" }, "Find prefix"), make("button", { value: "key" }, "Find key"));
  form.onsubmit = (event) => {
    event.preventDefault();
    location.hash = url_of("data", { table: name, [event.submitter.value]: text.value });
  };
  return form;
}

const draw_rows = (selection, { rows, next }) => [
  rows.length === 0 ? hint(selection.after ? "No further rows." : selection.key || selection.prefix ? "No key matches." : "No rows.")
    : table(rows, ({ key, key_hex }) => JSON.stringify([key, key_hex]), [["Key", ({ key, key_hex }) => text_or_bytes(key, key_hex), "text"], content_column(rows[0])]),
  pager("data", selection, next)];

export function data_view(signal, { table: name, key, prefix, after }) {
  const tables_panel = (title, draw) => panel(signal, { id: "tables", title, sources: [tables] }, draw);
  if (!name) return { panels: [tables_panel("Replicated tables", (all) => draw_tables(all, "This node has opened no replicated table."))] };
  const selection = { table: name, key, prefix, after };
  return {
    trail: [link(url_of("data"), "Data"), name],
    panels: [
      tables_panel("Status", (all) => draw_tables(all.filter((row) => row.name === name), "This node has not opened this table.")),
      panel(signal, { id: "rows", title: "Rows, in no particular order", sources: [new source((request) => load_rows(selection, request))], controls: search_form(selection) },
        (page) => draw_rows(selection, page))],
  };
}
