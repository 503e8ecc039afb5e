#!/usr/bin/python3
"""Runs transactions, keyed requests and durable messages under the faults of the fault test. Docs: fault-test.md.

Without SCENARIO and --all it runs a selection."""

import functools
import math
import os
import pathlib
import resource
import signal
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS, PATIENCE, Bootstrap, Failure  # noqa: E402
from durability_test import STRATEGIES  # noqa: E402
from faults import BOOTSTRAPS, DATABASE_FAULTS, FAULTS, database_failover  # noqa: E402
from ledger_history import CHOSEN, NO_KEY, Step  # noqa: E402
from ledgers import AUDIT, LISTS, LedgerScenario  # noqa: E402
from runner import argument_parser, report, require_namespaces, run_all  # noqa: E402
from scenario import Plan  # noqa: E402

COORDINATOR = 0  # has the lowest node id
RESUME_MAX = 2  # seconds
CRASHES_MAX = 3


def short(run):
    """Has no time limit, so that it passes with sanitizers on a busy machine."""
    run.restarts_at_end = False
    run.cluster.kill(COORDINATOR)
    run.cluster.start(COORDINATOR)


def kill_coordinator(run):
    """Measures from the kill to the response to a transaction over all accounts, on the slower store."""
    delays = []
    for _ in range(3):
        begin = time.monotonic()
        run.cluster.kill(COORDINATOR)
        delays.append(max(audit.attempts[-1].end for audit in run.workload.perform(AUDIT)) - begin)
        run.cluster.start(COORDINATOR)
        run.cluster.await_members()
        time.sleep(3)
        run.workload.burst()
    run.notes.append(f"transactions resumed after {', '.join(f'{delay:.2f}' for delay in delays)} s")
    if max(delays) > RESUME_MAX:
        run.problems.append(f"expected transactions to resume within {RESUME_MAX} s")


def restart_aborted(cluster):
    aborted = [host for host in HOSTS if cluster.nodes[host].process.poll() == -signal.SIGABRT]
    for host in aborted:
        cluster.nodes.pop(host).close_input()
    cluster.spawn(*aborted)
    return len(aborted)


def count_poison_crashes(run, store):
    """Returns when the sender's next message has arrived, which shows that the poison is parked."""
    receiver, sender = LISTS[:2]
    messages = [run.workload.add(store, CHOSEN, [Step(sender, action, 0, receiver)]) for action in ("poison", "send")]
    crashes, reads, deadline = 0, [], time.monotonic() + PATIENCE
    while not any(messages[1].number + 1 in view.values for read in reads for _, view in read.observations()):
        crashes += restart_aborted(run.cluster)
        if crashes > CRASHES_MAX or time.monotonic() > deadline:
            raise Failure(f"{store}: the poison is not parked after {crashes} crashes")
        message = next((message for message in messages if not message.responses()), None)
        if message is None:
            reads.append(run.workload.add(store, NO_KEY, [Step(receiver, "read")]))
            run.workload.send(reads[-1], CLIENTS[0])
        elif all(attempt.end < math.inf for attempt in message.attempts):
            run.workload.send(message, CLIENTS[0])
        time.sleep(0.2)
    return crashes


def poison(run):
    for store in run.plan.types:
        run.notes.append(f"{store}: parked after {count_poison_crashes(run, store)} crashes")
        run.parked[store] += 1
        run.cluster.await_members()


def upgrade(run, new):
    for host in HOSTS:
        run.restart(host, new)
    run.workload.with_maps = True
    time.sleep(3)


def upgrade_plan(old, new, rate):
    """The clients use the new calls from the start."""
    return Plan("ledgers-upgrade", functools.partial(upgrade, new=new), "majority", ["sqlite", "postgres"],
                [old] * len(HOSTS) + [new] * len(CLIENTS), rate, scenario=LedgerScenario)


SCENARIOS = {"short": short, "kill-coordinator": kill_coordinator, "poison": poison, **FAULTS}
SELECTION = ("kill-coordinator", "poison", "kill-two", "kill-all", "freeze-3", "freeze-15", "partition-20", "bridge",
             "one-way", "flapping", "rolling-restart", "database-restart", "database-unreachable", "unknown-commit",
             "database-failover")


def main():
    parser = argument_parser(__doc__)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help=", ".join(SCENARIOS))
    parser.add_argument("--all", action="store_true", help="every scenario")
    parser.add_argument("--in-partition", choices=STRATEGIES, default="everybody",
                        help="default: everybody, which gives each side of a partition a coordinator")
    parser.add_argument("--without-postgres", action="store_true", help="for a build without libpq")
    arguments = parser.parse_intermixed_args()
    if unknown := set(arguments.scenarios) - set(SCENARIOS):
        parser.error(f"unknown scenario {', '.join(sorted(unknown))}; expected one of {', '.join(SCENARIOS)}")
    require_namespaces()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # `poison` aborts hosts
    stores = ["sqlite"] if arguments.without_postgres else ["sqlite", "postgres"]
    plans = [Plan(f"ledgers-{name}", SCENARIOS[name], arguments.in_partition, stores,
                  [arguments.program] * len(HOSTS + CLIENTS), arguments.rate, scenario=LedgerScenario,
                  with_standby=SCENARIOS[name] is database_failover, bootstrap=BOOTSTRAPS.get(name, Bootstrap()))
             for name in (SCENARIOS if arguments.all else arguments.scenarios or SELECTION)
             if "postgres" in stores or SCENARIOS[name] not in DATABASE_FAULTS]
    begin, passed = time.monotonic(), 0
    timed = [plan for plan in plans if plan.fault is kill_coordinator]
    for group in (timed, [plan for plan in plans if plan not in timed]):
        for result in run_all(group, arguments.jobs):
            report(result, result.is_clean())
            passed += result.is_clean()
    print(f"{passed} of {len(plans)} runs passed in {time.monotonic() - begin:.0f} s")
    return 0 if plans and passed == len(plans) else 1


if __name__ == "__main__":
    sys.exit(main())
