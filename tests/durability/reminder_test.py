#!/usr/bin/python3
"""Runs many entities with a reminder each, while hosts come and go and in a quiet cluster. Docs: internals/fault-test.md."""

import functools
import math
import os
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from alarms import REMINDER_TYPES
from cluster import CLIENTS, HOSTS
from faults import kill_all, kill_one
from namespaces import require_virtual_hosts
from runner import argument_parser, can_use_postgres, report, run_all
from scenario import Plan
from timing import longest_stall

PUNCTUAL = 0.1  # seconds


def churn(run, count):
    """A share of the reminders is set before each change, so that some are pending whatever the machine's speed."""
    changes = [lambda: run.cluster.leave(4), lambda: run.cluster.start(4), lambda: kill_one(run)]
    if run.stored_types:
        changes.append(lambda: kill_all(run))
    run.workload.send_alarm = None
    for index, change in enumerate(changes):
        run.alarms.set_many(len(range(index, count, len(changes))), 0.1, 20)
        change()


def quiet(run, count, required):
    """The entities are passivated before their reminders are due."""
    run.workload.stop()
    run.alarms.read_all()
    earlier = {request.key for request in run.cluster.requests.values() if request.type.endswith("-alarms")}
    run.alarms.set_many(count, 10, 20)
    run.alarms.read_all()
    firings = [firing for (_, key), firing in run.cluster.firings.copy().items() if key not in earlier]
    delays = sorted(late for _, late in firings)
    share = sum(late <= PUNCTUAL for late in delays) / count
    run.notes.append(f"{share:.2%} of {count} fired within {PUNCTUAL * 1000:.0f} ms")
    if delays:
        run.notes.append(f"median {delays[len(delays) // 2] * 1000:.1f} ms, maximum {delays[-1] * 1000:.1f} ms")
    if share < required:
        # A stall explains only the delays of the reminders that were due meanwhile.
        excused = sum(late - longest_stall(fired - late, fired) <= PUNCTUAL for fired, late in firings) / count
        run.report_miss(f"too many reminders were late; expected {required:.0%} within {PUNCTUAL * 1000:.0f} ms",
                        0 if excused >= required else math.inf, run.begin)


def main():
    parser = argument_parser(__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    parser.add_argument("--entities", type=int, default=10_000)
    parser.add_argument("--punctual", type=float, default=0.99, help="the share that must fire within 100 ms")
    parser.add_argument("--type", action="append", choices=REMINDER_TYPES, help="only this configuration")
    parser.add_argument("--only", choices=("churn", "quiet"))
    arguments = parser.parse_args()
    require_virtual_hosts()
    scenarios = (("churn", functools.partial(churn, count=arguments.entities), arguments.jobs),
                 ("quiet", functools.partial(quiet, count=arguments.entities, required=arguments.punctual), 1))
    types = [name for name in arguments.type or REMINDER_TYPES if name != "postgres" or can_use_postgres()]
    failed = 0
    for name, fault, jobs in scenarios:
        plans = [Plan(f"{name}-{entity_type}", fault, "majority", [entity_type],
                      [arguments.program] * len(HOSTS + CLIENTS), arguments.rate, reminders=(entity_type,))
                 for entity_type in types if arguments.only in (None, name)]
        for result in run_all(plans, jobs):
            report(result, result.is_clean())
            failed += not result.is_clean()
    return 1 if failed else 0


if __name__ == "__main__":
    sys.exit(main())
