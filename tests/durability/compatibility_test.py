#!/usr/bin/python3
"""Runs entities on the release 7245f65 and on today's code in one cluster. scripts/check_released calls it.

It also shows that the fault test finds the losses of that release: the runs named old-* must lose appends."""

import contextlib
import functools
import pathlib
import sqlite3
import sys
import time

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from cluster import CLIENTS, HOSTS, PATIENCE
from faults import FAILOVER_TIME, FAULTS, await_requests_since, between, frozen, lasting
from history import OK
from runner import compare_programs
from scenario import Plan

TYPES = ["sqlite", "sqlite-replicas", "replicas"]
# The fault, and the entity type that must lose acknowledged appends in it on the old release.
KNOWN_LOSSES = {"kill-all": "sqlite", "freeze-15-quiet": "sqlite-replicas", "shifting-partition": "replicas"}


def replace_hosts(run, programs):
    """A rolling restart for each of the programs."""
    for program in programs:
        for host in HOSTS:
            run.restart(host, program)
        run.expect_service(CLIENTS[1])


def kill_new_host(run, new):
    """Old hosts take over shards that a new host has left fenced. Then the upgrade goes on."""
    run.cluster.kill(4)
    with lasting(5):
        run.expect_service(CLIENTS[0])
    run.cluster.start(4)
    run.cluster.await_members()
    for host in (0, 1):
        run.restart(host, new)


def delete_tags(run):
    """The step of docs/operate/upgrading.md."""
    with contextlib.closing(sqlite3.connect(run.cluster.directory / "entities.db", timeout=PATIENCE)) as file, file:
        file.execute("DELETE FROM caf_gossip_tags")


def kill_only_new_host(run, new):
    """No new host is left to unfence the shards, so the operator does it before the upgrade goes on."""
    run.cluster.kill(4)
    with lasting(5):
        run.expect_service(CLIENTS[0])
    delete_tags(run)
    time.sleep(3)
    run.cluster.start(4)
    run.cluster.await_members()
    for host in HOSTS[:4]:
        run.restart(host, new)


def roll_back_offline(run, old):
    """The steps of docs/operate/upgrading.md, after a crash of all new hosts."""
    run.cluster.kill(*HOSTS)
    delete_tags(run)
    run.cluster.programs[:len(HOSTS)] = [old] * len(HOSTS)
    run.cluster.start(*HOSTS)


def freeze_old_host(run):
    """Host 0 is frozen with unsaved states, and saves them after new hosts have written the same rows.

    The old release is write-behind, so it may lose what it has acknowledged itself, but nothing later."""
    run.workload.senders = CLIENTS
    run.expect_service(CLIENTS[0])
    with frozen(run, 0):
        run.durable_since = time.monotonic()
        with lasting(13):
            run.expect_service(CLIENTS[1])
        run.stop_writes()
        time.sleep(2)


def break_link_to_old_host(run):
    """An old host accepts no relayed connection, so requests may fail until the repair. Nothing may be lost."""
    run.network.block(between([0], [1]))
    begin = time.monotonic() + FAILOVER_TIME
    run.cluster.wait("the workload has sent requests for 8 s after the failover time",
                     lambda: any(request.begin >= begin + 8 for request in list(run.cluster.requests.values())))
    requests = await_requests_since(run, begin)
    failed = [request for request in requests if request.outcome != OK]
    run.notes.append(f"{len(failed)} of {len(requests)} requests failed, to the types "
                     f"{sorted({request.type for request in failed})}")
    run.network.block()


def make_plans(old, new, rate):
    def plan(name, fault, hosts, clients, types=TYPES):
        return Plan(name, fault, "majority", types, [*hosts, *clients], rate, with_old_nodes=True)

    yield plan("upgrade-and-rollback", functools.partial(replace_hosts, programs=[new, old]), [old] * 5, [old, new])
    yield plan("upgrade", functools.partial(replace_hosts, programs=[new]), [old] * 5, [old, new])
    yield plan("killed-new-host", functools.partial(kill_new_host, new=new), [old] * 2 + [new] * 3, [old, new])
    yield plan("killed-only-new-host", functools.partial(kill_only_new_host, new=new), [old] * 4 + [new], [old, new])
    yield plan("offline-rollback", functools.partial(roll_back_offline, old=old), [new] * 5, [old, new], TYPES[:2])
    yield plan("frozen-old-host", freeze_old_host, [old] + [new] * 4, [old, new])
    yield plan("broken-link-between-new-hosts", FAULTS["broken-link"], [new] * 3 + [old] * 2, [old, new])
    yield plan("broken-link-to-old-host", break_link_to_old_host, [old] + [new] * 4, [old, new])
    for name, entity_type in KNOWN_LOSSES.items():
        yield plan(f"old-{name}", FAULTS[name], [old] * 5, [old] * 2, [entity_type])


def is_expected(result):
    if result.plan.name.startswith("old-"):
        return any(found.lost for found in result.findings.values())
    return result.is_clean()


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node, built against 7245f65", "durability_node of today", make_plans,
                              is_expected))
