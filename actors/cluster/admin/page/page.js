// The dashboard of a node. It uses the public HTTP API. The fragment of the URL selects a view: #entity?type=order&id=17

import { refresh_actors } from "./actors.js";
import { data_view } from "./data.js";
import { findings_view } from "./doctor.js";
import { at, set_text } from "./elements.js";
import { entity_view } from "./entity.js";
import { on_news } from "./events.js";
import { api, has_full_library } from "./figures.js";
import { membership, select_members } from "./members.js";
import { dead_letters_view, messages_view } from "./messages.js";
import { overview_view } from "./overview.js";
import { element, hint, link, short_name, show_status, url_of } from "./panels.js";
import { refresh_peers } from "./peers.js";
import { on_login } from "./requests.js";
import { calls_view, services_view } from "./services.js";
import { refresh_all, source } from "./source.js";
import { refresh_state, select_state } from "./state.js";
import { refresh_traffic } from "./traffic.js";
import { entities_view, type_view } from "./type.js";

// For the sections of index.html, which their sources draw. The keys are ids in these sections.
const fixed_view = (sources, select = () => {}) => (signal, parameters) => {
  select(parameters);
  for (const [id, input] of Object.entries(sources)) {
    if (!at(id).closest(".cluster-only .full-library")) show_status(at(id).closest("section"), [input], signal);
  }
  return {};
};

const full_library_view = (view) => (signal, parameters) => (has_full_library() ? view(signal, parameters)
  : { trail: ["Not available"], panels: [hint("This view needs a node that links caf_gossip::actors.")] });

const counters = new source(refresh_traffic);

// A view gets a signal that aborts when the user leaves, and the parameters of its URL.
const views = new Map(Object.entries({
  overview: overview_view,
  findings: findings_view,
  type: full_library_view(type_view),
  entities: full_library_view(entities_view),
  entity: full_library_view(entity_view),
  messages: full_library_view(messages_view),
  services: full_library_view(services_view),
  calls: full_library_view(calls_view),
  "dead-letters": full_library_view(dead_letters_view),
  cluster: fixed_view({ members: membership, events: membership, actors: new source(refresh_actors) }, select_members),
  network: fixed_view({ peers: new source(refresh_peers), messages: counters, traffic: counters }),
  "shared-state": fixed_view({ state: new source(refresh_state) }, select_state),
  data: data_view,
}));

const unknown_view = () => ({ trail: ["Not found"], panels: [hint("This address names no view of the dashboard.")] });

let visit = new AbortController();

function show_view() {
  if (!api.value) return;
  const [, name, query] = /^#([^?]*)(.*)$/.exec(location.hash || url_of("overview"));
  const previous = visit;
  visit = new AbortController();
  const { tab = name, trail, controls, panels = [] } = (views.get(name) || unknown_view)(visit.signal, Object.fromEntries(new URLSearchParams(query)));
  previous.abort(); // The sources that both views need keep running.
  const tabs = [...at("tabs").children];
  const current = tabs.find(({ hash }) => hash === url_of(tab)) || tabs[0];
  for (const anchor of tabs) anchor.setAttribute("aria-current", anchor === current && "page");
  const steps = (trail || []).map((step) => element("li", "", typeof step === "string" ? short_name(step) : step));
  document.title = `${steps.map((step) => step.textContent).join(" › ") || current.textContent} · caf_gossip`;
  at("view").replaceChildren(...panels);
  if (trail) {
    const home = current === tabs[0] && element("li", "", link(url_of("overview"), "Overview"));
    at("view").prepend(element("div", "title wide", element("ol", "trail", home, steps), controls));
  }
  for (const section of document.querySelectorAll("[data-view]")) section.hidden = section.dataset.view !== name;
}

// Finds out which library the node has, and then shows the view.
function start() {
  const loading = new AbortController();
  api.watch(() => {
    if (api.status()) return;
    loading.abort();
    document.body.classList.toggle("cluster-only", !has_full_library());
    show_view();
  }, loading.signal);
}

let process = null; // Another program may take over the node's port.

const listen = on_news(() => document.hidden || membership.refresh());
membership.watch(() => {
  const status = membership.status();
  set_text(at("summary"), status || membership.value.summary);
  at("summary").classList.toggle("bad", Boolean(status) || !membership.value.is_ready);
  if (status) return;
  listen();
  if (process && process !== membership.value.process) start();
  process = membership.value.process;
}, new AbortController().signal);

addEventListener("hashchange", () => {
  at("dialog").close();
  set_text(at("outcome"), "");
  show_view();
  at("content").focus({ preventScroll: true });
  scrollTo(0, 0);
});
document.addEventListener("visibilitychange", () => document.hidden || refresh_all());
on_login(refresh_all);
start();
