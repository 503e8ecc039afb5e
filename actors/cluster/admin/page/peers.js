// Message rates and errors between this node and each peer.

import { at, cell, compare_names, count_of, draw_rows, make, name_of, number_cell, set_text } from "./elements.js";
import { get_json } from "./requests.js";

const error_nouns = {
  messages_failed: "undelivered message", requests_failed: "unanswered request",
  messages_refused: "refused message", connections_lost: "lost connection",
};

let previous = { seconds: 0, peers: new Map() };

function row_of(peer, before, seconds) {
  // A peer that is new, or has restarted, has no rate until the next sample.
  const rate = (counter) => (before && peer[counter] >= before[counter] ? (peer[counter] - before[counter]) / seconds : 0);
  const rounded = (value) => Number(value.toFixed(value < 10 ? 1 : 0));
  const errors = Object.entries(error_nouns).filter(([counter]) => peer[counter] > 0);
  return {
    id: peer.peer,
    connection: peer.client ? "client" : peer.connection,
    sent: rounded(rate("messages_sent")),
    received: rounded(rate("messages_received")),
    errors: errors.map(([counter, noun]) => count_of(peer[counter], noun)).join(", "),
    error_rate: rounded(errors.reduce((sum, [counter]) => sum + rate(counter), 0)),
  };
}

const cells_of = ({ id, connection, sent, received, errors, error_rate }) => [
  cell(name_of(id)), cell(connection), number_cell(sent), number_cell(received),
  make("td", { class: error_rate > 0 ? "bad" : errors ? "" : "muted" }, errors || "none", error_rate > 0 ? ` (+${error_rate}/s)` : "")];

export async function refresh_peers() {
  const peers = await get_json("/v1/traffic");
  const seconds = performance.now() / 1000;
  const rows = peers.map((peer) => row_of(peer, previous.peers.get(peer.peer), seconds - previous.seconds));
  previous = { seconds, peers: new Map(peers.map((peer) => [peer.peer, peer])) };
  rows.sort((a, b) => Number(!a.errors) - Number(!b.errors) || compare_names(a.id, b.id));
  const note = draw_rows(at("peers"), rows, ({ id }) => id, cells_of);
  set_text(at("peers-note"), rows.length === 0 ? "No connections." : note);
}
