// The findings of `gossipctl doctor`.

import { count_of, group_by, make, name_of } from "./elements.js";
import { backlogs, findings, if_full_library, type_after, type_link, type_url } from "./figures.js";
import { element, hint, link, panel, short_name, url_of } from "./panels.js";

const findings_max = 100;
const headlines_max = 4;

// Findings quote commands in backticks.
const with_code = (text) => text.split("`").map((part, i) => (i % 2 === 1 ? make("code", {}, part) : part));

const with_types = (all) => all.map((finding) => ({ ...finding, type: type_after("entity type", finding.what) }));

const finding_list = (all, has_links) => [
  element("ul", "findings", all.slice(0, findings_max).map(({ what, advice, type }) => element("li", "",
    element("strong", "", name_of(what)), hint(with_code(advice), has_links && type && [" → ", type_link(type)])))),
  all.length > findings_max && hint(`Showing the first ${findings_max} of ${all.length}.`)];

const findings_panel_with = (signal, draw) =>
  panel(signal, { id: "findings", title: "Findings", sources: [findings, ...if_full_library(backlogs)] }, (all) => draw(with_types(all)));

// Hidden unless a finding is relevant.
export const findings_panel = (signal, is_relevant) =>
  findings_panel_with(signal, (all) => all.some(is_relevant) && finding_list(all.filter(is_relevant), false));

const headline = ({ what, type }) => element("li", "", link(type ? type_url(type) : url_of("findings"),
  element("strong", "", short_name(type || "cluster")), " ", name_of(type ? what.slice(`entity type ${type} `.length).replace(/ \[whole type: [^\]]*\]$/, "") : what)));

// Each type gets a line before any type gets a second line.
export const headlines_panel = (signal) => findings_panel_with(signal, (all) => {
  const groups = [...group_by(all, ({ type }) => type).values()];
  const ordered = [...groups.map(([first]) => first), ...groups.flatMap((group) => group.slice(1))];
  return all.length === 0 ? hint("No problems found.") : [element("ul", "headlines", ordered.slice(0, headlines_max).map(headline)),
    element("p", "corner", link(url_of("findings"), `Show ${count_of(all.length, "finding")} with advice`))];
});

export const findings_view = (signal) => ({
  trail: ["Findings"],
  panels: [findings_panel_with(signal, (all) => (all.length > 0 ? finding_list(all, true) : hint("No problems found.")))],
});
