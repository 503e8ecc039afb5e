// Charts of this node's counters, as rates per second.

import { at } from "./elements.js";
import { send } from "./requests.js";

const seconds_min = 60;
const seconds_max = 300;

const colour = (name) => () => getComputedStyle(document.documentElement).getPropertyValue(name).trim();

class rate_chart {
  plot = null;
  #previous = null;

  // Each series has a `label`, a `stroke` and the `metrics` whose sum it shows.
  constructor(id, series) {
    this.element = at(id);
    this.series = series;
    this.samples = [[], ...series.map(() => [])];
  }

  add(seconds, value_of) {
    const counters = this.series.map(({ metrics }) => metrics.reduce((sum, name) => sum + value_of(name), 0));
    const previous = this.#previous;
    this.#previous = { seconds, counters };
    // The counters of a restarted node begin at 0.
    if (!previous || counters.some((value, i) => value < previous.counters[i])) return;
    const [times, ...rates] = this.samples;
    times.push(Date.now() / 1000);
    rates.forEach((values, i) => values.push((counters[i] - previous.counters[i]) / (seconds - previous.seconds)));
    while (times[0] < times.at(-1) - seconds_max) this.samples.forEach((values) => values.shift());
    this.#draw();
  }

  #draw() {
    const size = { width: this.element.clientWidth, height: 150 };
    const axis = { stroke: colour("--muted"), grid: { stroke: colour("--line"), width: 1 } };
    const clock_times = (_, ticks) => ticks.map((tick) => new Date(1000 * tick).toLocaleTimeString());
    this.plot ??= new uPlot({
      ...size,
      cursor: { y: false },
      scales: {
        x: { range: (_, oldest, newest) => [Math.max(Math.min(oldest, newest - seconds_min), newest - seconds_max), newest] },
        y: { range: (_, __, most) => [0, Math.max(1.1 * most, 10)] },
      },
      series: [{ label: "time" }, ...this.series.map(({ label, stroke }) => ({ label, stroke: colour(stroke), width: 2, points: { show: false } }))],
      axes: [{ ...axis, size: 30, space: 110, values: clock_times }, { ...axis, size: 70 }],
    }, this.samples, this.element);
    this.plot.setSize(size);
    this.plot.setData(this.samples);
  }
}

export const charts = [
  new rate_chart("traffic", [
    { label: "sent, B/s", stroke: "--sent", metrics: ["network_bytes_sent"] },
    { label: "received, B/s", stroke: "--received", metrics: ["network_bytes_received"] }]),
  new rate_chart("messages", [
    { label: "sent/s", stroke: "--sent", metrics: ["actors_messages_sent"] },
    { label: "received/s", stroke: "--received", metrics: ["actors_messages_received"] },
    { label: "errors/s", stroke: "--dead", metrics: ["actors_messages_failed", "actors_requests_failed", "actors_messages_refused"] }]),
];

export async function refresh_traffic() {
  const text = await (await send("/metrics")).text();
  const value_of = (name) => Number(text.match(new RegExp(`^caf_gossip_${name}_total (\\S+)`, "m"))?.[1] ?? 0);
  const seconds = performance.now() / 1000;
  for (const chart of charts) chart.add(seconds, value_of);
}
