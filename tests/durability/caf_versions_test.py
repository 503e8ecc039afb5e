#!/usr/bin/python3
"""Moves entities with reminders from hosts on CAF 0.17.6 to hosts on CAF 1.x, under load. scripts/check_mixed calls it."""

import functools
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS
from runner import compare_programs
from scenario import Plan
from upgrade_test import replace_hosts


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


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node on CAF 0.17.6", "durability_node on CAF 1.x", make_plans))
