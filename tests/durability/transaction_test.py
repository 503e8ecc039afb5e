#!/usr/bin/python3
"""Runs transactions, keyed requests and durable messages under the faults of the fault test.
Docs: internals/fault-test.md.

Without SCENARIO and --all it runs a selection."""

import math
import os
import pathlib
import random
import resource
import signal
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS, PATIENCE, Bootstrap, Failure  # noqa: E402
from durability_test import STRATEGIES  # noqa: E402
from faults import BOOTSTRAPS, DATABASE_FAULTS, FAULTS, database_failover, timed  # noqa: E402
from feeds import open_transaction  # noqa: E402
from ledger_history import CHOSEN, NO_KEY, Step  # noqa: E402
from ledgers import AUDIT, LISTS, LedgerScenario  # noqa: E402
from namespaces import require_virtual_hosts  # noqa: E402
from runner import argument_parser, can_use_postgres, report, run_all  # noqa: E402
from scenario import Plan  # noqa: E402
from skipping import require_programs  # noqa: E402
from timing import Progress  # noqa: E402

COORDINATOR = 0  # has the lowest node id
RESUME_MAX = 2  # seconds
CRASHES_MAX = 4
WIDE_KEYS = range(100, 140)
WIDE_MAX = 30  # seconds


def short(run):
    run.restarts_at_end = False
    run.cluster.kill(COORDINATOR)
    run.cluster.start(COORDINATOR)


@timed
def kill_coordinator(run):
    """Measures from the kill to the response to a transaction over all accounts, on the slower store."""
    delays = []
    for _ in range(3):
        begin = time.monotonic()
        run.cluster.kill(COORDINATOR)
        delays.append(max(audit.attempts[-1].end for audit in run.workload.perform(AUDIT)) - begin)
        if delays[-1] > RESUME_MAX:
            run.report_miss(f"transactions resumed after {delays[-1]:.2f} s; expected at most {RESUME_MAX} s",
                            delays[-1] - RESUME_MAX, begin)
        run.cluster.start(COORDINATOR)
        run.cluster.await_members()
        time.sleep(3)
        run.workload.burst()
    run.notes.append(f"transactions resumed after {', '.join(f'{delay:.2f}' for delay in delays)} s")


def completes_while_busy(run, store):
    """Runs a transaction over ledgers that each spend half of their time in an `await` of 0.1 to 0.3 s."""
    workload, reads, periods = run.workload, {}, {}
    transaction = workload.add(store, CHOSEN, [Step(key, "append") for key in WIDE_KEYS])
    begin = time.monotonic() + 2  # when the ledgers are out of step with each other
    while not transaction.responses() and (now := time.monotonic()) < begin + WIDE_MAX:
        for key in WIDE_KEYS:
            if key not in reads or now > reads[key].attempts[-1].end + periods[key]:
                busy_milliseconds = random.randint(100, 300)
                periods[key] = busy_milliseconds / 1000 + random.uniform(0.1, 0.3)
                reads[key] = workload.add(store, NO_KEY, [Step(key, "read", busy_milliseconds)])
                workload.send(reads[key], CLIENTS[0])
        if now > begin and all(attempt.end < math.inf for attempt in transaction.attempts):
            workload.send(transaction, CLIENTS[1])
        time.sleep(0.01)
    has_completed = bool(transaction.responses())
    workload.repeat([transaction])
    return has_completed


@timed
def wide(run):
    run.restarts_at_end = False
    run.workload.stop()
    store, begin = run.plan.types[0], time.monotonic()
    starvation = f"a transaction over {len(WIDE_KEYS)} busy entities had no result in {WIDE_MAX} s"
    if completes_while_busy(run, store):
        run.notes.append(f"the wide transaction has completed after {time.monotonic() - begin:.1f} s")
    else:
        run.report_miss(starvation, WIDE_MAX, begin)
    for read in run.workload.repeat([run.workload.add(store, CHOSEN, [Step(key, "read")]) for key in WIDE_KEYS]):
        read.is_final = True
    run.workload.start()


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
    crashes, reads, progress = 0, [], Progress(PATIENCE)
    while not any(messages[1].number + 1 in view.values for read in reads for _, view in read.observations()):
        crashes += restart_aborted(run.cluster)
        if crashes > CRASHES_MAX or progress.has_stopped(CRASHES_MAX - crashes):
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


SCENARIOS = {"short": short, "kill-coordinator": kill_coordinator, "poison": poison, "wide": wide,
             "open-transaction": open_transaction, **FAULTS}
SELECTION = ("open-transaction", "kill-coordinator", "poison", "wide", "kill-two", "kill-all", "freeze-3",
             "freeze-15", "partition-20", "bridge", "one-way", "flapping", "rolling-restart", "database-restart",
             "database-unreachable", "unknown-commit", "database-failover")


def run_scenarios(description, prefix, scenario, faults, selection):
    """The main function of a test on ledgers. Returns the exit code."""
    parser = argument_parser(description)
    parser.add_argument("program", type=os.path.abspath, help="the path of durability_node")
    parser.add_argument("scenarios", nargs="*", metavar="SCENARIO", help=", ".join(faults))
    parser.add_argument("--all", action="store_true", help="every scenario")
    parser.add_argument("--in-partition", choices=STRATEGIES, default="everybody",
                        help="default: everybody, which gives each side of a partition a coordinator")
    parser.add_argument("--pgbouncer", action="store_true", help="connect through a transaction pooler")
    parser.add_argument("--without-postgres", action="store_true", help="for a build without libpq")
    arguments = parser.parse_intermixed_args()
    if unknown := set(arguments.scenarios) - set(faults):
        parser.error(f"unknown scenario {', '.join(sorted(unknown))}; expected one of {', '.join(faults)}")
    require_virtual_hosts()
    resource.setrlimit(resource.RLIMIT_CORE, (0, 0))  # `poison` aborts hosts
    stores = ["sqlite", "postgres"] if can_use_postgres(not arguments.without_postgres) else ["sqlite"]
    plans = [Plan(f"{prefix}-{name}", faults[name], arguments.in_partition, stores,
                  [arguments.program] * len(HOSTS + CLIENTS), arguments.rate, scenario=scenario,
                  with_standby=faults[name] is database_failover, bootstrap=BOOTSTRAPS.get(name, Bootstrap()),
                  with_pooler=arguments.pgbouncer or faults[name] is open_transaction)
             for name in (faults if arguments.all else arguments.scenarios or selection)
             if "postgres" in stores or faults[name] not in (*DATABASE_FAULTS, open_transaction)]
    if any(plan.with_pooler for plan in plans):
        require_programs("pgbouncer")
    begin, passed = time.monotonic(), 0
    for result in run_all(plans, arguments.jobs):
        report(result, result.is_clean())
        passed += result.is_clean()
    print(f"{passed} of {len(plans)} runs passed in {time.monotonic() - begin:.0f} s")
    return 0 if plans and passed == len(plans) else 1


if __name__ == "__main__":
    sys.exit(run_scenarios(__doc__, "ledgers", LedgerScenario, SCENARIOS, SELECTION))
