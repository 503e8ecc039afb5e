#!/usr/bin/python3
"""Runs entities on the release adfde30 and on today's code in one cluster. scripts/check_released calls it.

It also shows that the fault test finds the faults of that release: the runs named old-* must have violations."""

import dataclasses
import functools
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from alarms import REMINDER_TYPES  # noqa: E402
from cluster import Bootstrap  # noqa: E402
from compatibility_test import replace_hosts  # noqa: E402
from faults import BOOTSTRAPS, FAULTS  # noqa: E402
from runner import compare_programs  # noqa: E402
from scenario import Plan  # noqa: E402
from transaction_test import upgrade_plan  # noqa: E402

TYPES = ["sqlite", "postgres", "replicas"]
KNOWN_VIOLATIONS = {"restart-seeds": "lost", "restart-in-partition": "lost", "restart-in-partition-state-dir": "lost",
                    "delete-in-partition": "resurrected"}


def make_plans(old, new, rate):
    def plan(name, fault, in_partition, hosts):
        return Plan(name, fault, in_partition, TYPES, [*hosts, old, new], rate, reminders=REMINDER_TYPES)

    yield plan("mixed-upgrade-and-rollback", functools.partial(replace_hosts, programs=[new, old]), "majority",
               [old] * 5)
    yield plan("mixed-kill-two", FAULTS["kill-two"], "majority", [old, old, new, new, new])
    # Both sides write the same rows and compete for the same leases.
    yield plan("mixed-partition-20", FAULTS["partition-20"], "everybody", [old, new, old, new, new])
    yield upgrade_plan(old, new, rate)
    for name in KNOWN_VIOLATIONS:
        bootstrap = dataclasses.replace(BOOTSTRAPS.get(name, Bootstrap()), expect=0)  # adfde30 lacks the setting
        yield Plan(f"old-{name}", FAULTS[name], "majority", ["replicas"], [old] * 7, rate, bootstrap=bootstrap)


def is_expected(result):
    if violation := KNOWN_VIOLATIONS.get(result.plan.name.removeprefix("old-")):
        return any(violation in found.violations() for found in result.findings.values())
    return result.is_clean()


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node, built against adfde30", "durability_node of today", make_plans,
                              is_expected))
