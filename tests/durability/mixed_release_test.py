#!/usr/bin/python3
"""Runs entities and transactions on the release eddcc26 and on today's code in one cluster.

scripts/check_released calls it. No run may have a violation."""

import functools
import pathlib
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
import previous_release_test  # noqa: E402
from cluster import CLIENTS, HOSTS, Failure, pause_delivery  # noqa: E402
from faults import FAULTS  # noqa: E402
from flood import FLOODED_KEY, FloodScenario  # noqa: E402
from ledger_history import Step  # noqa: E402
from ledgers import LISTS, LedgerScenario  # noqa: E402
from runner import compare_programs  # noqa: E402
from saga_test import rollback_plan  # noqa: E402
from scenario import Plan  # noqa: E402

LONG_INBOX = 300  # messages; more than a host reads at once, and more than 0.5.0 marks after an adoption
TO_EACH_LEDGER = [*LISTS] * 3


def pause_hosts(run, is_paused):
    for host in HOSTS:
        pause_delivery(run.cluster.directory, host, is_paused)


def add_backlog(run, receivers):
    """Pauses all hosts, and sends a message to each of `receivers`, from three senders in turn."""
    pause_hosts(run, True)
    run.workload.perform(*([Step(LISTS[index % 3], "send", -1, receiver)] for index, receiver in enumerate(receivers)))
    for store in run.plan.types:
        if (waiting := run.inbox_size(store)) < len(receivers):
            raise Failure(f"{store}: {waiting} messages wait; expected at least {len(receivers)}")


def roll_with_backlog(run, programs):
    """A rolling restart for each program. Messages wait at each step, and are being delivered at every second one."""
    run.workload.with_maps = True
    for program in programs:
        add_backlog(run, [LISTS[-1]] * LONG_INBOX)
        for host in HOSTS:
            add_backlog(run, TO_EACH_LEDGER)
            pause_hosts(run, host % 2 == 0)
            run.restart(host, program)
    pause_hosts(run, False)


def roll_under_overload(run, program):
    """Each host leaves while messages wait and requests are shed. The flooded ledger has the long inbox."""
    run.workload.with_maps = True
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
    """All hosts crash while two of them deliver. The other release finds what they have left in the inboxes."""
    run.workload.with_maps = True
    run.workload.stop()
    add_backlog(run, TO_EACH_LEDGER + [LISTS[-1]] * LONG_INBOX)
    backlog = {store: run.inbox_size(store) for store in run.plan.types}
    for host in HOSTS[:2]:
        pause_delivery(run.cluster.directory, host, False)
    run.cluster.wait("delivery begins", lambda: all(run.inbox_size(store) < backlog[store] for store in backlog))
    run.cluster.kill(*HOSTS)
    waiting = {store: run.inbox_size(store) for store in run.plan.types}
    if not all(waiting.values()):
        raise Failure(f"expected waiting messages in each store; found {waiting}")
    run.notes.append(f"waiting at the crash: {waiting}")
    run.cluster.programs[:len(HOSTS)] = [program] * len(HOSTS)
    run.cluster.start(*HOSTS)
    run.workload.start()


class MixedFeedScenario(LedgerScenario):
    def __init__(self, plan, cluster):
        super().__init__(plan, cluster)
        self.with_feed = True


def expect_follow(run, failure):
    for store in run.plan.types:
        reason = run.feeds.request(HOSTS[-1], "follow", store)["reason"]
        if failure not in reason or bool(reason) != bool(failure):
            raise Failure(f"follow on {store} has returned '{reason}'; expected '{failure}'")


def roll_with_feed(run, old, new):
    """New nodes use events and traces throughout. Hosts 0 and 1 are upgraded, and host 0 is rolled back once."""
    for host, program in (0, new), (1, new), (0, old), (0, new):
        outdated = [index for index in HOSTS if run.cluster.programs[index] == old]
        expect_follow(run, "runs 0.5.0 or earlier" if outdated else "")
        run.workload.burst()
        run.restart(host, program)
    expect_follow(run, "")
    run.restart(CLIENTS[0], new)
    run.feeds.upgraded = range(run.workload.operations[-1].number + 10, sys.maxsize)
    run.workload.burst()


def common_plans(old, new, rate):
    """For each release from eddcc26 on."""
    def ledgers(name, fault, hosts, scenario=LedgerScenario):
        return Plan(f"ledgers-{name}", fault, "majority", ["sqlite", "postgres"], [*hosts, old, new], rate,
                    scenario=scenario)

    yield from (plan for plan in previous_release_test.make_plans(old, new, rate) if not plan.name.startswith("old-"))
    yield ledgers("mixed-kill-two", FAULTS["kill-two"], [old, new, old, new, new])
    yield ledgers("backlog-upgrade-and-rollback", functools.partial(roll_with_backlog, programs=[new, old]), [old] * 5)
    yield ledgers("overload-upgrade", functools.partial(roll_under_overload, program=new), [old] * 5, FloodScenario)
    yield ledgers("backlog-crash-upgrade", functools.partial(crash_with_backlog, program=new), [old] * 5)
    yield ledgers("backlog-crash-rollback", functools.partial(crash_with_backlog, program=old), [new] * 5)


def make_plans(old, new, rate):
    yield from common_plans(old, new, rate)
    yield Plan("ledgers-feed", functools.partial(roll_with_feed, old=old, new=new), "majority", ["sqlite", "postgres"],
               [old, old, new, new, new, old, new], rate, scenario=MixedFeedScenario)
    yield rollback_plan(old, new, rate)


if __name__ == "__main__":
    sys.exit(compare_programs(__doc__, "durability_node, built against the release", "durability_node of today",
                              make_plans, lambda result: result.is_clean()))
