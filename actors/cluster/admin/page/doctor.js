// The findings of `gossipctl doctor`.

import { count_of, group_by, make, name_of } from "./elements.js";
import { findings, type_link, type_url } from "./figures.js";
import { element, hint, link, panel, url_of } from "./panels.js";

const findings_max = 100;
const headlines_max = 4;
const links_max = 6;

// Findings quote commands in backticks. A backtick inside the shell's single quotes belongs to a name.
const command = /`((?:\\.|'[^']*'|[^`'\\])*|[^`]*)[`]/;
const with_code = (text) => text.split(command).map((part, i) => (i % 2 === 1 ? make("code", {}, part) : part));

export const finding_list = (all, has_links) => [
  element("ul", "findings", all.slice(0, findings_max).map(({ what, advice, types = [] }) => element("li", "",
    element("strong", "", name_of(what)), hint(with_code(advice), has_links && types.slice(0, links_max).map((type) => [" → ", type_link(type)]))))),
  all.length > findings_max && hint(`Showing the first ${findings_max} of ${all.length}.`)];

const findings_panel_with = (signal, draw) =>
  panel(signal, { id: "findings", title: "Findings", sources: [findings] }, draw);

// Hidden unless a finding is relevant.
export const findings_panel = (signal, is_relevant) =>
  findings_panel_with(signal, (all) => all.some(is_relevant) && finding_list(all.filter(is_relevant), false));

// A text with types starts with their names.
function headline({ what, types }) {
  const subject_end = types.length > 0 ? what.indexOf(": ") + 1 : 0;
  return element("li", "", link(types.length === 1 ? type_url(types[0]) : url_of("findings"),
    element("strong", "", name_of(what.slice(0, subject_end))), name_of(what.slice(subject_end))));
}

// Each type gets a line before any type gets a second line.
export const headlines_panel = (signal) => findings_panel_with(signal, (all) => {
  const groups = [...group_by(all, ({ types }) => types[0]).values()];
  const ordered = [...groups.map(([first]) => first), ...groups.flatMap((group) => group.slice(1))];
  return all.length === 0 ? hint("No problems found.") : [element("ul", "headlines", ordered.slice(0, headlines_max).map(headline)),
    element("p", "corner", link(url_of("findings"), `Show ${count_of(all.length, "finding")} with advice`))];
});

export const findings_view = (signal) => ({
  trail: ["Findings"],
  panels: [findings_panel_with(signal, (all) => (all.length > 0 ? finding_list(all, true) : hint("No problems found.")))],
});
