#!/usr/bin/python3
"""Runs sagas against an unreliable payment provider, under the faults of the fault test. Docs: internals/fault-test.md.

Without SCENARIO and --all it runs a selection."""

import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import HOSTS  # noqa: E402
from faults import FAULTS  # noqa: E402
from sagas import SagaScenario  # noqa: E402
from transaction_test import run_scenarios  # noqa: E402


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


SCENARIOS = {"short": short, "provider-outage": provider_outage, **FAULTS}
SELECTION = ("provider-outage", "kill-two", "kill-all", "freeze-15", "partition-20", "one-way", "rolling-restart",
             "database-restart", "unknown-commit", "database-failover")

if __name__ == "__main__":
    sys.exit(run_scenarios(__doc__, "sagas", SagaScenario, SCENARIOS, SELECTION))
