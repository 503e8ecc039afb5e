// The dashboard of a node. It is read-only and uses the public HTTP API.

import { refresh_actors } from "./actors.js";
import { refresh_doctor } from "./doctor.js";
import { at, set_text } from "./elements.js";
import { refresh_entities, refresh_load } from "./entities.js";
import { on_news, read_events } from "./events.js";
import { refresh_members, take_events } from "./members.js";
import { refresh_peers } from "./peers.js";
import { on_login } from "./requests.js";
import { refresh_state } from "./state.js";
import { refresh_traffic } from "./traffic.js";

// Returns a function that runs `what` now, and otherwise after each pause. Runs never overlap,
// and a slow one makes the pause `ease` times as long as itself.
function every(milliseconds, what, ease = 0) {
  let timer = null;
  let is_running = false;
  let is_wanted = false;
  const run = async () => {
    is_wanted = true;
    if (is_running) return;
    is_running = true;
    clearTimeout(timer);
    const begun = performance.now();
    while (is_wanted) {
      is_wanted = false;
      await what().catch(console.warn);
    }
    is_running = false;
    const pause = Math.max(milliseconds, Math.min(ease * (performance.now() - begun), 60000));
    timer = setTimeout(run, document.hidden ? 10 * pause : pause);
  };
  run();
  return run;
}

async function refresh_cluster() {
  try {
    take_events(await read_events());
    set_text(at("summary"), await refresh_members());
    at("content").classList.remove("stale");
    listen();
  } catch (failure) {
    set_text(at("summary"), failure.message);
    at("content").classList.add("stale");
    throw failure;
  }
}

const listen = on_news(() => document.hidden || refreshes[0]());
const refreshes = [
  every(2000, refresh_cluster),
  every(2000, refresh_traffic),
  every(3000, refresh_state, 10),
  every(2000, refresh_load, 3),
  ...[refresh_doctor, refresh_entities, refresh_actors, refresh_peers].map((refresh_part) => every(2000, refresh_part, 10)),
];
const refresh = () => refreshes.forEach((run) => run());
on_login(refresh);
document.addEventListener("visibilitychange", () => document.hidden || refresh());
