"""The bank and list-append workloads of the fault test, and the scenario that runs them."""

import collections
import contextlib
import itertools
import random
import sqlite3
import time

from cluster import CLIENTS, HOSTS, PATIENCE, READ
from feeds import Feeds
from history import OK
from ledger_history import ACCOUNTS, CHOSEN, DECLINED, GENERATED, NO_KEY, Attempt, Operation, Step, View, check_ledgers
from scenario import Scenario
from timing import IS_TIMING_RUN
from workload import SWEEP_IN_FLIGHT, SWEEP_RETRY, Workload

LISTS, DELETED_LISTS = range(10, 20), range(20, 24)
ALL_KEYS = (*ACCOUNTS, *LISTS, *DELETED_LISTS)
AUDIT = [Step(key, "read") for key in ACCOUNTS]
AUDIT_LOAD = 40  # acknowledgments on each store, for which the load continues during the last audit
AUDIT_MAX = 45  # seconds; less than PATIENCE
REPEATED_SHARE = 0.3  # of the operations with a chosen key; a second node sends them at the same time
ORDINARY_SHARE = 0.2  # requests to the lists of workload.py, for each operation


def bank_steps():
    payer, payee = random.sample(ACCOUNTS, 2)
    amount = random.randint(1, 15)
    return random.choices([[Step(payee, "append", amount), Step(payer, "withdraw", -amount)], AUDIT,
                           [Step(payer, random.choice(("read", "append")))]], (4, 1, 2))[0]


def list_steps():
    *others, key = random.sample((*LISTS, *DELETED_LISTS), random.choice((1, 1, 1, 2, 3, 4)))
    actions = ["read", "append", "send", "send"] * 2 + ["bounce", "throw"]
    if not others:
        actions += ["index"] * 2 + ["delete"] * (4 * (key in DELETED_LISTS))
    last = Step(key, random.choice(actions))
    if last.action in ("send", "bounce", "throw"):
        # Few receivers, so that the messages of one pair queue up.
        last = Step(key, last.action, -random.randint(1, 9), random.choice((*LISTS[:3], DELETED_LISTS[0])))
    return [*(Step(other, random.choice(("read", "append"))) for other in others), last]


class LedgerWorkload(Workload):
    """Also sends some ordinary requests to lists, by which the faults observe the cluster."""

    def __init__(self, cluster, rate):
        super().__init__(cluster, rate)
        self.operations = []
        self._attempts = {}
        self._ids = itertools.count(1)
        cluster.on_ledger_result = self._on_result

    def _send_one(self, keys, values):
        self._send_random()
        if random.random() < ORDINARY_SHARE:
            super()._send_one(keys, values)

    def acknowledged(self, entity_type):
        """Counts only generated keys, because the test itself repeats chosen keys until they succeed."""
        return sum(operation.store == entity_type and operation.keying == GENERATED and bool(operation.responses())
                   for operation in self.operations)

    def burst(self):
        super().burst()
        for _ in range(40):
            self._send_random()

    def _send_random(self):
        steps = bank_steps() if random.random() < 0.35 else list_steps()
        keying = random.choice((GENERATED, CHOSEN) if len(steps) > 1 else (GENERATED, CHOSEN, NO_KEY))
        # The checker needs the response to each deletion.
        operation = self.add(random.choice(self.cluster.types), CHOSEN if steps[0].action == "delete" else keying,
                             steps)
        for _ in range(2 if keying == CHOSEN and random.random() < REPEATED_SHARE else 1):
            self.send(operation, random.choice(self.senders))

    def add(self, store, keying, steps):
        operation = Operation(store, 10 * next(self._ids), keying, steps)
        self.operations.append(operation)
        return operation

    def send(self, operation, sender, padded_size=0):
        if node := self.cluster.nodes.get(sender):
            number = next(self._ids)
            self._attempts[number] = Attempt(node.name, time.monotonic())
            operation.attempts.append(self._attempts[number])
            key = operation.number if operation.keying == CHOSEN else operation.keying
            words = ("ledger", number, operation.store, key, operation.number, *itertools.chain(*operation.steps))
            node.send_request(("ledger", number), " ".join(map(str, words)).ljust(padded_size))

    def _on_result(self, event):
        attempt = self._attempts[event["attempt"]]
        attempt.views = tuple(View(*view) for view in event.get("views", ()))
        attempt.reason = event.get("reason", "")
        attempt.outcome = DECLINED if "insufficient funds" in attempt.reason else event["event"]
        attempt.end = event["time"] / 1e9  # last, because the main thread polls it

    def repeat(self, operations, on_poll=lambda: None):
        """Sends these operations with chosen keys until each has a new response."""
        def remaining():
            on_poll()
            waiting[:] = [operation for operation in waiting if operation.attempts[-1].outcome not in (OK, DECLINED)]
            for operation in waiting:
                if time.monotonic() > operation.attempts[-1].end + SWEEP_RETRY:
                    self.send(operation, random.choice(CLIENTS))
            while unsent and len(waiting) < SWEEP_IN_FLIGHT:
                waiting.append(unsent.popleft())
                self.send(waiting[-1], random.choice(CLIENTS))
            return len(waiting) + len(unsent)

        waiting, unsent = [], collections.deque(operations)
        self.cluster.count_down(lambda: f"{waiting[0]} has a response", remaining)
        return operations

    def perform(self, *step_lists):
        """Completes an operation for each list of steps, on each store."""
        return self.repeat([self.add(store, CHOSEN, steps) for store in self.cluster.types for steps in step_lists])

    def resolve(self):
        """Awaits the calls of running nodes. Then repeats the chosen keys without a response, and some others."""
        self.cluster.count_down("all operations complete", self.cluster.in_flight)
        self.repeat([operation for operation in self.operations if operation.keying == CHOSEN
                     and not operation.has("throw") and (not operation.responses() or random.random() < 0.1)])


class LedgerScenario(Scenario):
    def __init__(self, plan, cluster):
        super().__init__(plan, cluster)
        self.workload = LedgerWorkload(cluster, plan.rate)
        self.parked = collections.Counter()  # by store: the poison that the fault has sent
        self.restarts_at_end = True
        self.keys = ALL_KEYS  # of the final reads
        self.feeds = None

    def launch(self):
        self.cluster.launch(self.plan.with_standby, self.plan.with_pooler)

    def execute(self):
        self.feeds = Feeds(self)
        self.launch()
        self.cluster.callback(self.workload.stop)
        self.cluster.await_members()
        self.expect_service(CLIENTS[0])
        self.feeds.start_watchers()
        self.load_and_inject_fault()
        self.cluster.await_members()
        self.workload.perform([Step(LISTS[0], "bounce", -1, LISTS[1])], [Step(DELETED_LISTS[0], "delete")])
        self.workload.await_acknowledgments(1)
        self.audit_under_load()
        self.workload.stop()
        self.workload.resolve()
        for store in self.plan.types:
            self.cluster.count_down(lambda: f"{store}: {self.inbox_size(store)} stranded or parked messages arrive",
                                    lambda: abs(self.inbox_size(store) - self.parked[store]))
        if self.restarts_at_end:
            self.cluster.kill(*HOSTS)
            self.cluster.start(*HOSTS)
            self.cluster.await_members()
        for read in (self.workload.perform(*([Step(key, "read")] for key in self.keys))
                     + self.workload.sweep(CLIENTS[:1], is_append=False)
                     + self.workload.sweep_deleted(CLIENTS[1], READ)):
            read.is_final = True
        self.feeds.read_all()

    def audit_under_load(self):
        """On a slow machine any load can starve the audit, so the load ends if the audit takes too long."""
        workload, begin = self.workload, time.monotonic()
        goals = {store: workload.acknowledged(store) + AUDIT_LOAD for store in self.plan.types}

        def limit_load():
            if workload.is_running() and time.monotonic() > begin + AUDIT_MAX:
                self.report_miss(f"the audit had no result in {AUDIT_MAX} s under load", AUDIT_MAX, begin)
                workload.stop()
            elif not IS_TIMING_RUN and all(workload.acknowledged(store) >= goal for store, goal in goals.items()):
                workload.stop()

        workload.repeat([workload.add(store, CHOSEN, AUDIT) for store in self.plan.types], limit_load)

    def inbox_size(self, store, condition="true"):
        return int(self.query(store, f"SELECT count(*) FROM caf_gossip_inbox WHERE {condition}"))

    def query(self, store, statement):
        """Returns one column, with a line for each row."""
        if store == "postgres":
            return self.cluster.databases[-1].query(statement)
        with contextlib.closing(sqlite3.connect(self.cluster.directory / "entities.db", timeout=PATIENCE)) as file:
            return "\n".join(str(value) for value, in file.execute(statement))

    def history(self):
        return [*super().history(), *self.workload.operations, *(self.feeds.final.items() if self.feeds else ())]

    def check(self):
        for store in self.plan.types:
            operations = [operation for operation in self.workload.operations if operation.store == store]
            for violation, examples in check_ledgers(operations).items():
                self.problems.append(f"{store} ledgers: {len(examples)} {violation}, first: {examples[0]}")
            done = [operation for operation in operations if operation.observations()]
            # The test itself repeats chosen keys until they succeed.
            generated = [bool(operation.responses()) for operation in operations if operation.keying == GENERATED]
            self.check_share(sum(generated), len(generated), f"keyed calls on {store} had a response")
            self.notes.append(f"{store}: {len(done)} of {len(operations)} operations acknowledged, "
                              f"{sum(len(operation.steps) > 1 for operation in done)} transactions, "
                              f"{sum(operation.steps[-1].receiver >= 0 for operation in done)} messages, "
                              f"{sum(operation.has('delete') for operation in done)} deletions")
            self.feeds.check(store, operations)
        return super().check()
