#!/usr/bin/python3
"""Runs entities, the feed and sagas on a release from 19e2a6c7 on and on today's code in one cluster.

scripts/check_released calls it. Both versions use all features, and no run may have a violation."""

import functools
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import mixed_release_test  # noqa: E402
from cluster import CLIENTS, HOSTS  # noqa: E402
from compatibility_test import replace_hosts  # noqa: E402
from ledgers import LedgerScenario  # noqa: E402
from runner import compare_programs  # noqa: E402
from sagas import SagaScenario  # noqa: E402
from scenario import Plan  # noqa: E402


def roll_back_and_upgrade(run, old, new):
    # The scenario enables the feed or the sagas only in the program that its clients run.
    run.cluster.program_options[old] = run.cluster.program_options[new]
    replace_hosts(run, [old, new])


def make_plans(old, new, rate):
    yield from mixed_release_test.common_plans(old, new, rate)
    for name, scenario in ("feed", LedgerScenario), ("sagas", SagaScenario):
        yield Plan(f"{name}-rollback-and-upgrade", functools.partial(roll_back_and_upgrade, old=old, new=new),
                   "majority", ["sqlite", "postgres"], [new] * len(HOSTS + CLIENTS), rate, scenario=scenario)


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node, built against the release", "durability_node of today",
                              make_plans, lambda result: result.is_clean()))
