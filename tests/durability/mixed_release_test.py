#!/usr/bin/python3
"""Runs entities and transactions on a release from eddcc26 on and on today's code in one cluster.

scripts/check_released calls it. No run may have a violation."""

import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import previous_release_test  # noqa: E402
from faults import FAULTS  # noqa: E402
from ledgers import LedgerScenario  # noqa: E402
from runner import compare_programs  # noqa: E402
from scenario import Plan  # noqa: E402


def make_plans(old, new, rate):
    yield from (plan for plan in previous_release_test.make_plans(old, new, rate) if not plan.name.startswith("old-"))
    yield Plan("ledgers-mixed-kill-two", FAULTS["kill-two"], "majority", ["sqlite", "postgres"],
               [old, new, old, new, new, old, new], rate, scenario=LedgerScenario)


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node, built against the release", "durability_node of today",
                              make_plans, lambda result: result.is_clean()))
