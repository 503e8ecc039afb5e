#!/usr/bin/python3
"""Runs the fault test on the previous release and on today's code in one cluster. Docs: internals/fault-test.md.

scripts/check_released calls it. Each cluster has a client of each version, and no run may have a violation."""

import functools
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from alarms import REMINDER_TYPES  # noqa: E402
from cluster import CLIENTS, HOSTS, Bootstrap, Failure, pause_delivery  # noqa: E402
from faults import FAULTS, THREE_SEEDS  # noqa: E402
from flood import FLOODED_KEY, FloodScenario  # noqa: E402
from ledger_history import Step  # noqa: E402
from ledgers import LISTS, LedgerScenario  # noqa: E402
from runner import compare_programs  # noqa: E402
from sagas import SagaScenario  # noqa: E402
from scenario import Plan  # noqa: E402

STORES = ["sqlite", "postgres"]
LONG_INBOX = 300  # messages; more than a host reads at once
TO_EACH_LEDGER = [*LISTS] * 3


def replace_hosts(run, programs):
    """A rolling restart for each of the programs."""
    for program in programs:
        for host in HOSTS:
            run.restart(host, program)
        run.expect_service(CLIENTS[1])


def pause_hosts(run, is_paused):
    for host in HOSTS:
        pause_delivery(run.cluster.directory, host, is_paused)


def backlog(run):
    """Counts the messages to ledgers in each store. Its inbox table also holds events."""
    return {store: run.inbox_size(store, f"{column} LIKE '%-ledger-%'")
            for store, column in (("sqlite", "CAST(type AS TEXT)"), ("postgres", "type"))}


def add_backlog(run, receivers):
    """Pauses all hosts, and sends a message to each of `receivers`, from three senders in turn."""
    pause_hosts(run, True)
    run.workload.perform(*([Step(LISTS[index % 3], "send", -1, receiver)] for index, receiver in enumerate(receivers)))
    if min((waiting := backlog(run)).values()) < len(receivers):
        raise Failure(f"expected at least {len(receivers)} waiting messages in each store; found {waiting}")


def roll_with_backlog(run, programs):
    """A rolling restart for each program. Messages wait at each step, and are being delivered at every second one."""
    for program in programs:
        add_backlog(run, [LISTS[-1]] * LONG_INBOX)
        for host in HOSTS:
            add_backlog(run, TO_EACH_LEDGER)
            pause_hosts(run, host % 2 == 0)
            run.restart(host, program)
    pause_hosts(run, False)


def roll_under_overload(run, program):
    """Each host leaves while messages wait and requests are shed. The flooded ledger has the long inbox."""
    add_backlog(run, [FLOODED_KEY] * LONG_INBOX)
    run.start_floods()
    for host in HOSTS:
        add_backlog(run, TO_EACH_LEDGER)
        run.await_overload()
        pause_hosts(run, host % 2 == 1)
        run.restart(host, program)
    pause_hosts(run, False)
    run.await_other_messages()
    run.await_overload()
    run.stop_floods()


def crash_with_backlog(run, program):
    """All hosts crash while two of them deliver. The other version finds what they have left in the inboxes."""
    run.workload.stop()
    add_backlog(run, TO_EACH_LEDGER + [LISTS[-1]] * LONG_INBOX)
    before = backlog(run)
    for host in HOSTS[:2]:
        pause_delivery(run.cluster.directory, host, False)
    run.cluster.wait("delivery begins", lambda: all(count < before[store] for store, count in backlog(run).items()))
    run.cluster.kill(*HOSTS)
    if not all((waiting := backlog(run)).values()):
        raise Failure(f"expected waiting messages in each store; found {waiting}")
    run.notes.append(f"waiting at the crash: {waiting}")
    run.cluster.programs[:len(HOSTS)] = [program] * len(HOSTS)
    run.cluster.start(*HOSTS)
    run.workload.start()


def make_plans(old, new, rate):
    def plan(name, fault, hosts, types=STORES, in_partition="majority", is_patient=True, rate=rate, **fields):
        return Plan(name, fault, in_partition, types, [*hosts, old, new], rate, is_patient=is_patient, **fields)

    all_old, all_new, mixed = [old] * len(HOSTS), [new] * len(HOSTS), [old, new, old, new, new]
    upgrade_and_rollback = functools.partial(replace_hosts, programs=[new, old])
    lists = functools.partial(plan, types=[*STORES, "replicas"], reminders=REMINDER_TYPES)
    # `volatile` has neither a store nor a replica, so only the handoff keeps its states.
    yield lists("lists-upgrade-and-rollback", upgrade_and_rollback, all_old, types=[*STORES, "replicas", "volatile"])
    defaults = functools.partial(plan, types=[*STORES, "replicas"], in_partition="auto", with_defaults=True,
                                 bootstrap=Bootstrap(THREE_SEEDS))
    yield defaults("defaults-upgrade-and-rollback", upgrade_and_rollback, all_old)
    yield defaults("defaults-kill-one", FAULTS["kill-one"], mixed)
    yield lists("lists-kill-two", FAULTS["kill-two"], [old, old, new, new, new])
    # Both sides write the same rows and compete for the same leases.
    yield lists("lists-partition-20", FAULTS["partition-20"], mixed, in_partition="everybody", is_patient=False)

    # An operation on ledgers is more work than an append, and a trip has several.
    ledgers = functools.partial(plan, scenario=LedgerScenario, rate=rate / 2)
    yield ledgers("ledgers-upgrade-and-rollback", functools.partial(roll_with_backlog, programs=[new, old]), all_old)
    yield ledgers("ledgers-kill-two", FAULTS["kill-two"], mixed)
    yield ledgers("ledgers-crash-upgrade", functools.partial(crash_with_backlog, program=new), all_old)
    yield ledgers("ledgers-crash-rollback", functools.partial(crash_with_backlog, program=old), all_new)
    yield ledgers("ledgers-overload", functools.partial(roll_under_overload, program=new), all_old,
                  scenario=FloodScenario)
    yield plan("sagas-upgrade-and-rollback", upgrade_and_rollback, all_old, scenario=SagaScenario, rate=rate / 8)

    # The link between the first two hosts breaks, so one of the other three is their relay.
    relay = functools.partial(plan, fault=FAULTS["broken-link"], types=["replicas"], is_patient=False)
    yield relay("relay-old-between-new", hosts=[new, new, old, old, old])
    yield relay("relay-old-between-both", hosts=[old, new, old, old, old], security="signatures")
    yield relay("relay-new-between-both", hosts=[old, new, new, new, new], security="certificates")


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node of the previous release", "durability_node of today",
                              make_plans))
