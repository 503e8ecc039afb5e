#!/usr/bin/python3
"""Runs sagas against an unreliable payment provider, under the faults of the fault test. Docs: internals/fault-test.md.

Without SCENARIO and --all it runs a selection."""

import functools
import pathlib
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import HOSTS, Failure, pause_delivery  # noqa: E402
from faults import FAULTS  # noqa: E402
from sagas import SagaScenario  # noqa: E402
from scenario import Plan  # noqa: E402
from timing import backstop  # noqa: E402
from transaction_test import run_scenarios  # noqa: E402

PARKING_MAX = backstop(400)  # seconds; the ten attempts of 0.5.0 take under five minutes


def start_outage(run):
    """Returns when further trips wait for the provider."""
    run.provider.is_down = True
    known = len(run.provider.attempts)
    goal = known + len(run.workload.book(run.workload.add_each_fate()))
    run.cluster.count_down("the trips call the provider", lambda: max(0, goal - len(run.provider.attempts)))


def short(run):
    """All hosts are killed while a payment is new, so its saga is unfinished."""
    run.restarts_at_end = False
    run.workload.stop()
    paid = len(run.provider.payments)
    run.workload.book(run.workload.add_each_fate())
    run.cluster.wait("a card is charged", lambda: len(run.provider.payments) > paid)
    run.cluster.kill(*HOSTS)
    run.cluster.start(*HOSTS)


def provider_outage(run):
    """Lasts for more attempts than would park a message, and across a kill of all hosts."""
    start_outage(run)
    FAULTS["kill-all"](run)
    run.cluster.count_down("a call has 20 attempts", lambda: max(0, 20 - max(list(run.provider.attempts.values()))))
    run.provider.is_down = False


def expect_rollback(run, old_host):
    """Books trips beside an old host of the ledgers. Returns them as if they had never been sent."""
    trips = run.workload.book(run.workload.add_each_fate())
    run.cluster.count_down("the bookings fail", run.cluster.in_flight)
    for trip in trips:
        if trip.responses() or f"n{old_host}" not in trip.attempts[0].reason:
            raise Failure(f"expected an error that names n{old_host}: {trip}")
    run.notes.append(f"beside an old host: {trips[0].attempts[0].reason}")
    run.read_ledgers()
    if run.provider.attempts or any(run.ledgers.values()) or any(map(run.inbox_size, run.plan.types)):
        raise Failure(f"a failed booking has left a payment, a message or a ledger entry: {run.ledgers}")
    for trip in trips:
        trip.attempts.clear()
    return trips


def upgrade_and_roll_back(run, old, new):
    """Host 0 is old at first. The rollback meets open calls to the provider, and waiting requests to ledgers."""
    cluster, workload = run.cluster, run.workload
    trips = expect_rollback(run, 0)
    run.restart(0, new)
    workload.repeat(trips)
    start_outage(run)
    for host in HOSTS:
        pause_delivery(cluster.directory, host, True)

    def requests(condition="true"):
        return sum(run.inbox_size(store, f"{condition} AND {column} LIKE '%-ledger-%'")
                   for store, column in (("sqlite", "CAST(type AS TEXT)"), ("postgres", "type")))

    waiting = len(workload.book(workload.add_each_fate()))
    cluster.count_down("the requests are stored", lambda: waiting - requests())
    cluster.kill(*HOSTS)
    cluster.programs[:len(HOSTS)] = [old] * len(HOSTS)
    cluster.start(*HOSTS)
    run.provider.is_down = False
    run.clients.clear()  # their calls may fail while no host has trips
    deadline = time.monotonic() + PARKING_MAX
    while (parked := requests("mark = 3")) < waiting:
        if time.monotonic() > deadline:
            raise Failure(f"the old hosts have parked {parked} requests; expected {waiting}")
        cluster.check_processes()
        time.sleep(2)
    for host in HOSTS:
        run.restart(host, new)


class ScriptedScenario(SagaScenario):
    def load_and_inject_fault(self):
        self.plan.fault(self)


def rollback_plan(old, new, rate):
    return Plan("sagas-upgrade-and-rollback", functools.partial(upgrade_and_roll_back, old=old, new=new), "majority",
                ["sqlite", "postgres"], [old] + [new] * 6, rate, scenario=ScriptedScenario)


SCENARIOS = {"short": short, "provider-outage": provider_outage, **FAULTS}
SELECTION = ("provider-outage", "kill-two", "kill-all", "freeze-15", "partition-20", "one-way", "rolling-restart",
             "database-restart", "unknown-commit", "database-failover")

if __name__ == "__main__":
    sys.exit(run_scenarios(__doc__, "sagas", SagaScenario, SCENARIOS, SELECTION))
