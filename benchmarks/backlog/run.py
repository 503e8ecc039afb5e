#!/usr/bin/python3
"""Drains a small and a large backlog of durable messages on PostgreSQL, and the large one again with a kill.

It starts its own servers on loopback, with their files in TMPDIR. It exits with 1 if delivery stops, or if a message
has not taken effect once and in order. A missed goal is only printed. Docs: docs/reference/benchmarks.md.
"""

import argparse
import os
import pathlib
import statistics

from drain import RECOVERED_SHARE, WINDOW, Drain, drain
from testbed import SENDERS, Testbed

RECOVERY_GOAL = 5  # seconds


def print_latencies(label: str, latencies: list[float]) -> None:
    if latencies:
        print(f"  new message to an idle entity{label}: median {statistics.median(latencies):.2f} s, "
              f"longest {max(latencies):.2f} s of {len(latencies)} (goal: under 1 s)", flush=True)


def measure(options: argparse.Namespace, messages: int, with_kill: bool = False) -> Drain:
    print(f"{messages} messages for {options.receivers} receivers{', with a kill' * with_kill}; "
          f"load average {os.getloadavg()[0]:.1f}", flush=True)
    with Testbed(options.program, messages, options.receivers) as testbed:
        testbed.prepare()
        result = drain(testbed, with_kill)
    print(f"  {result.rate():.0f} messages/s, the first after {result.time_of(0):.1f} s; each once and in order")
    print(f"  largest host: {result.samples[0].memory_mib:.0f} MiB at first; peak until the end of each quarter:",
          ", ".join(f"{result.peak_mib(quarter / 4):.0f}" for quarter in range(1, 5)))
    # A probe of the last second may still be on its way at the kill.
    failover = {sent for sent in result.latencies if -1 <= sent - result.killed_at < RECOVERY_GOAL}
    print_latencies("", [latency for sent, latency in result.latencies.items() if sent not in failover])
    print_latencies(", around the kill", [result.latencies[sent] for sent in failover])
    return result


def compare_sizes(options: argparse.Namespace) -> None:
    small = [measure(options, options.small) for _ in range((options.rounds + 1) // 2)]
    large = measure(options, options.large)
    small += [measure(options, options.small) for _ in range(options.rounds // 2)]
    small_rate = statistics.median(result.rate() for result in small)
    print(f"rate: large {large.rate():.0f}/s, small {small_rate:.0f}/s, ratio {large.rate() / small_rate:.2f} "
          "(goal: at least 0.8)")
    print(f"peak memory: large {large.peak_mib():.0f} MiB, small {max(result.peak_mib() for result in small):.0f} MiB "
          "(goal: flat)")


def recover_from_kill(options: argparse.Namespace) -> None:
    result = measure(options, options.large, with_kill=True)
    if result.observed_after_kill() < RECOVERY_GOAL + WINDOW:
        print("recovery: not measured, because the backlog ended too soon after the kill; raise --large")
    elif not result.rate_before_kill():
        print("recovery: not measured, because only the killed host had messages; raise --receivers")
    else:
        starts = [result.killed_at + second for second in range(int(result.observed_after_kill()))]
        print(f"  remaining hosts: {result.rate_before_kill():.0f}/s before the kill; in each second after it:",
              " ".join(f"{result.survivor_rate(start, start + 1):.0f}" for start in starts))
        print(f"recovery: back to {RECOVERED_SHARE} of their rate after {result.recovery_seconds():.1f} s "
              f"(goal: within {RECOVERY_GOAL} s)")


def main() -> None:
    parts = {"sizes": compare_sizes, "kill": recover_from_kill}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("program", type=lambda path: pathlib.Path(path).resolve(), help="bench_backlog_node")
    parser.add_argument("--small", type=int, default=10_000, help="messages; default: %(default)s")
    parser.add_argument("--large", type=int, default=1_000_000, help="messages; default: %(default)s")
    parser.add_argument("--receivers", type=int, default=1000, help="default: %(default)s")
    parser.add_argument("--rounds", type=int, default=3, help="of the small backlog; default: %(default)s")
    parser.add_argument("--only", choices=parts)
    options = parser.parse_args()
    if not options.program.is_file():
        parser.error(f"{options.program} is not a file; expected the path of bench_backlog_node")
    for name in "small", "large", "receivers", "rounds":
        if not 1 <= getattr(options, name) <= 100_000_000:
            parser.error(f"--{name} must be between 1 and 100000000")
    if options.small % SENDERS or options.large % SENDERS:
        parser.error(f"--small and --large must be multiples of {SENDERS}, the number of senders")
    for name in [options.only] if options.only else parts:
        parts[name](options)


if __name__ == "__main__":
    main()
