// What has happened in the cluster.

import { at, beginning, controls, draw_list, make, name_of } from "./elements.js";
import { authorization, send } from "./requests.js";

const shown = 200;
const text_length = 400;

let events = []; // the newest first
let taken = 0;
let last = "0";

function time_of(event) {
  const when = new Date(event.at);
  const is_today = when.toDateString() === new Date().toDateString();
  return make("time", { datetime: when.toISOString() }, is_today ? when.toLocaleTimeString() : when.toLocaleString());
}

// Returns the sentence of an event, with its foreign names apart from the rest. In the sentence, controls are "?".
function sentence_of(event) {
  const names = [event.member, event.by, ...(event.members ?? [])].filter((name) => name && /[^ -~]/.test(name));
  return names.reduce(
    (parts, name) => parts.flatMap((part) => (typeof part !== "string" ? [part]
      : part.split(name.replace(controls, "?")).flatMap((piece, i) => (i === 0 ? [piece] : [name_of(name), piece])))),
    [beginning(event.text ?? event.event, text_length)]);
}

export const draw_events = (list, all) =>
  draw_list(list, "li", all, (event) => event.number ?? JSON.stringify(event),
    (element, event) => element.replaceChildren(time_of(event), ...sentence_of(event)));

// Returns a field of a server-sent event. Only "\n" ends a line there, while `.` and `$` of a regular expression also stop at
// U+2028, which may stand in every text.
const field = (lines, name) => lines.find((line) => line.startsWith(`${name}: `))?.slice(name.length + 2);

// Returns the events since the last call, the oldest first.
export async function read_events() {
  const text = await (await send("/v1/events?follow=false", { headers: { "Last-Event-ID": last } })).text();
  const news = [];
  for (const block of text.split("\n\n")) {
    const lines = block.split("\n");
    const data = field(lines, "data");
    last = field(lines, "id") ?? last;
    // What is missing was observed at no time.
    if (data) news.push({ at: Date.now(), ...JSON.parse(data), number: ++taken });
  }
  events = [...news.filter((event) => event.text).reverse(), ...events].slice(0, shown);
  draw_events(at("events"), events);
  return news;
}

// Calls `then` as soon as there are new events. All tabs of the browser share one connection for this, because a browser opens
// only six to a node. Without it the page still asks now and then.
export function on_news(then) {
  if (!window.SharedWorker) return () => {};
  const { port } = new SharedWorker("/page/news.js");
  port.onmessage = then;
  return () => port.postMessage(authorization());
}
