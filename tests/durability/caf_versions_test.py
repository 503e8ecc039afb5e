#!/usr/bin/python3
"""Moves entities with reminders from hosts on CAF 0.17.6 to hosts on CAF 1.x, under load. scripts/check_mixed calls it."""

import functools
import os
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS
from compatibility_test import replace_hosts
from runner import argument_parser, report, require_namespaces, run_all
from scenario import Plan


def replace_hosts_offline(run, programs):
    """All hosts crash at once, so their successors have only what the store has."""
    for program in programs:
        run.alarms.set_many(10, 0.5, 4)
        run.cluster.kill(*HOSTS)
        run.cluster.programs[:len(HOSTS)] = [program] * len(HOSTS)
        run.cluster.start(*HOSTS)
        run.cluster.await_members()
        run.expect_service(CLIENTS[1])


def make_plans(old, new, rate):
    def plan(name, fault, entity_type):
        return Plan(name, fault, "majority", [entity_type], [*[old] * len(HOSTS), old, new], rate, reminders=(entity_type,))

    for entity_type in ("replicas", "postgres"):
        yield plan(f"rolling-{entity_type}", functools.partial(replace_hosts, programs=[new]), entity_type)
    yield plan("offline-sqlite", functools.partial(replace_hosts_offline, programs=[new, old]), "sqlite")


def main():
    parser = argument_parser(__doc__)
    parser.add_argument("old", type=os.path.abspath, help="durability_node on CAF 0.17.6")
    parser.add_argument("new", type=os.path.abspath, help="durability_node on CAF 1.x")
    parser.add_argument("--only", default="", help="run the scenarios whose names start with this")
    arguments = parser.parse_args()
    require_namespaces()
    plans = [plan for plan in make_plans(arguments.old, arguments.new, arguments.rate)
             if plan.name.startswith(arguments.only)]
    passed = 0
    for result in run_all(plans, arguments.jobs):
        report(result, result.is_clean())
        passed += result.is_clean()
    print(f"{passed} of {len(plans)} runs passed")
    return 0 if plans and passed == len(plans) else 1


if __name__ == "__main__":
    sys.exit(main())
