#!/usr/bin/python3
"""Measures the event feed on two hosts, a client and PostgreSQL, which it starts on loopback.

It exits with 1 if an event is missing or misplaced, or if a program without events queries the feed. A missed goal
for speed or memory is only printed. Docs: docs/reference/benchmarks.md.
"""

import argparse
import contextlib
import json
import os
import pathlib
import re
import statistics
import sys
import tempfile
import time
from collections.abc import Callable
from typing import Any

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "backlog"))
from testbed import PATIENCE, PostgresServer, Process, connection_string  # type: ignore[import]  # noqa: E402

SOURCES = 1000  # as in node.cpp
FILLED = 10 * SOURCES  # events that the hosts add for a rebuild
IDLE_SECONDS = 12  # longer than any poll interval
# The tables, and the receiver of unnumbered events as a parameter.
FEED_IN_LOG = re.compile(r"caf_gossip_(feed|events|followers|lock_feed)|0166656564")
REPEAT_EVENTS = f"""
INSERT INTO caf_gossip_events (position, stamp, batch_end, time_ms, inbox_position, is_deletion, type, key_hash, key,
                               payload)
SELECT position + shift, stamp, batch_end + shift, time_ms, inbox_position, is_deletion, type, key_hash, key, payload
FROM generate_series({FILLED}, {{}} - 1, {FILLED}) shift, caf_gossip_events ORDER BY 1"""


def ask(process: Process, command: str) -> Any:
    return process.value_of(process.send(command))


def await_count(name: str, count: Callable[[], int], goal: int, interval: float = 0.01) -> None:
    last, changed_at = 0, time.monotonic()
    while (current := count()) < goal:
        if current > last:
            last, changed_at = current, time.monotonic()
        if current < 0 or time.monotonic() > changed_at + PATIENCE:
            raise SystemExit(f"{name} is {current}; expected {goal}")
        time.sleep(interval)


class FeedTestbed(contextlib.ExitStack):
    def start(self, program: pathlib.Path, has_events: bool = True, logs_statements: bool = False) -> None:
        directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="caf-gossip-feed-")))
        self.database = self.enter_context(PostgresServer())
        if logs_statements:
            self.database.query("ALTER DATABASE postgres SET log_statement = 'all'")
        nodes: list[Process] = []
        for name, mode in ("n0", "member"), ("n1", "member"), ("client", "client"):
            nodes.append(Process(name, [
                str(program), f"--postgres={connection_string(self.database)}", *["--events"] * has_events,
                f"--gossip.node-id={name}", f"--gossip.mode={mode}", "--gossip.bind-address=127.0.0.1",
                "--gossip.port=0", f"--gossip.seeds={json.dumps([node.address for node in nodes])}",
                "--gossip.log-file=stderr"], directory))
            self.callback(nodes[-1].kill)
        self.hosts, self.client = nodes[:-1], nodes[-1]
        time.sleep(2)  # for the shards to spread
        ask(self.client, f"plain {SOURCES}")

    def head(self) -> int:
        return int(self.database.query("SELECT coalesce(max(position), 0) FROM caf_gossip_events"))

    def write_rate(self, command: str, count: int) -> float:
        """Includes the time until the events are in the feed."""
        goal, begin = self.head() + count * (command == "event"), time.monotonic()
        ask(self.client, f"{command} {count}")
        await_count("the head of the feed", self.head, goal)
        return count / (time.monotonic() - begin)


def writes(testbed: FeedTestbed, options: argparse.Namespace) -> None:
    testbed.start(options.program)
    rounds = [[testbed.write_rate(command, options.writes) for command in ("plain", "event")] for _ in range(5)]
    ratios = [event / plain for plain, event in rounds]
    plain, event = (statistics.median(rates) for rates in zip(*rounds))
    print(f"writes: {plain:.0f}/s plain, {event:.0f}/s with one event; ratio {statistics.median(ratios):.2f}, "
          f"from {min(ratios):.2f} to {max(ratios):.2f} (goal: at least 0.6)")
    for name, process in ("host", testbed.hosts[0]), ("client", testbed.client):
        latencies = ask(process, "watch 100")
        print(f"from a request to a watcher on a {name}: median {statistics.median(latencies) / 1000:.1f} ms, "
              f"longest {max(latencies) / 1000:.1f} ms (goal: median under 100 ms)")


def rebuild(testbed: FeedTestbed, options: argparse.Namespace) -> None:
    testbed.start(options.program)
    ask(testbed.client, f"fill {FILLED // SOURCES}")
    await_count("the head of the feed", testbed.head, FILLED)
    testbed.database.query(REPEAT_EVENTS.format(options.events))
    samples = []

    def sample() -> int:
        handled = sum(int(ask(host, "handled")) for host in testbed.hosts)
        samples.append((handled, max(host.resident_mib() for host in testbed.hosts)))
        return handled

    sample()
    begin = time.monotonic()
    for host in testbed.hosts:
        ask(host, "follow")
    await_count("the number of handled events", sample, options.events, 0.2)
    await_count("the follower's count", lambda: int(ask(testbed.client, "total")), options.events)
    peaks = [max(mib for handled, mib in samples if min(handled / options.events, 1) <= quarter / 4)
             for quarter in range(1, 5)]
    print(f"rebuild from {options.events} events: {options.events / (time.monotonic() - begin):.0f}/s; largest host "
          f"{samples[0][1]:.0f} MiB at first, peak until the end of each quarter:",
          ", ".join(f"{peak:.0f}" for peak in peaks), "(goal: flat)")
    before, begin = testbed.client.resident_mib(), time.monotonic()
    if (counts := [ask(testbed.client, command) for command in ("scan", "total")]) != [options.events] * 2:
        raise SystemExit(f"the reader and the follower have counted {counts}; expected {options.events}")
    print(f"read_events: {options.events / (time.monotonic() - begin):.0f}/s; {before:.0f} MiB before, "
          f"{testbed.client.resident_mib():.0f} MiB after")


def unused(testbed: FeedTestbed, options: argparse.Namespace) -> None:
    """The run with events shows that the log reveals the feed's statements."""
    for has_events in False, True:
        testbed.start(options.program, has_events, logs_statements=True)
        time.sleep(0 if has_events else IDLE_SECONDS)
        statements = re.split(r"LOG:  (?:execute|statement)", (testbed.database.directory / "log").read_text())[1:]
        found = list(filter(FEED_IN_LOG.search, statements))
        print(f"events = {has_events}: {len(found)} of {len(statements)} statements concern the feed")
        if bool(found) != has_events:
            raise SystemExit(f"expected no such statement: {found[0][:2000]}" if found else "expected such statements")
        testbed.close()


def main() -> None:
    parts = {part.__name__: part for part in (writes, rebuild, unused)}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=lambda path: pathlib.Path(path).resolve(), help="bench_feed_node")
    parser.add_argument("--writes", type=int, default=20_000, help="in each of ten runs; default: %(default)s")
    parser.add_argument("--events", type=int, default=1_000_000, help="of the rebuild; default: %(default)s")
    parser.add_argument("--only", choices=parts)
    options = parser.parse_args()
    if not options.program.is_file():
        parser.error(f"{options.program} is not a file; expected the path of bench_feed_node")
    if not 1 <= options.writes <= 200_000:
        parser.error("--writes must be between 1 and 200000")
    if options.events < FILLED or options.events % FILLED:
        parser.error(f"--events must be a positive multiple of {FILLED}")
    for name in [options.only] if options.only else parts:
        print(f"-- {name}; load average {os.getloadavg()[0]:.1f}", flush=True)
        with FeedTestbed() as testbed:
            parts[name](testbed, options)


if __name__ == "__main__":
    main()
