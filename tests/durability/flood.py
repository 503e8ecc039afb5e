"""Overloads one ledger of each store, beside the workload of ledgers.py."""

import math
import os
import random
import threading
import time

from cluster import CLIENTS
from history import NOT_DELIVERED, OK
from ledger_history import DECLINED, NO_KEY, Step
from ledgers import LISTS, LedgerScenario

FLOODED_KEY = 30
NETWORK_BYTES_MAX = 2 << 20  # a mailbox holds a quarter of this
REQUEST_BYTES = 4000
IN_FLIGHT_MAX = NETWORK_BYTES_MAX // REQUEST_BYTES  # for each store; four mailboxes
READ_MILLISECONDS = 100
WRITES = [Step(FLOODED_KEY, "append"), Step(FLOODED_KEY, "send", -1, LISTS[3])]  # for each slow read
CAPACITY = (1 + len(WRITES)) * 1000 / READ_MILLISECONDS  # requests per second, if only the reads took time
LOAD = 10  # times CAPACITY


def is_shed(attempt):
    return attempt.outcome == NOT_DELIVERED and "the entity's mailbox is full" in attempt.reason


class Flood:
    """Sends requests without retries. They are part of the history, so the checker finds a shed write that has run."""

    def __init__(self, workload, store):
        self.workload, self.store = workload, store
        self.attempts, self.in_flight = [], []
        self._stopped = threading.Event()
        self._thread = threading.Thread(target=self._send, daemon=True)
        self._thread.start()

    def stop(self):
        self._stopped.set()
        self._thread.join()

    def _send(self):
        previous = time.monotonic()
        while not self._stopped.wait(previous + READ_MILLISECONDS / 1000 / LOAD - time.monotonic()):
            now = time.monotonic()
            # A machine that sends slowly gets slower reads, so that the load is still twice the capacity.
            read = Step(FLOODED_KEY, "read", max(READ_MILLISECONDS, round(2000 * (now - previous))))
            previous = now
            self.in_flight = [attempt for attempt in self.in_flight if attempt.end == math.inf]
            if len(self.in_flight) < IN_FLIGHT_MAX:
                # In a fixed order, the first step would take each free place in the mailbox.
                for step in random.sample([read, *WRITES], 1 + len(WRITES)):
                    operation = self.workload.add(self.store, NO_KEY, [step])
                    self.workload.send(operation, random.choice(CLIENTS), REQUEST_BYTES)
                    self.attempts += operation.attempts
                    self.in_flight += operation.attempts

    def has_shed(self, since):
        return any(attempt.begin > since and is_shed(attempt) for attempt in self.attempts)


class FloodScenario(LedgerScenario):
    def __init__(self, plan, cluster):
        super().__init__(plan, cluster)
        cluster.options["gossip.network-bytes-max"] = NETWORK_BYTES_MAX
        self.keys += (FLOODED_KEY,)
        self.floods = []

    def start_floods(self):
        for client in CLIENTS:  # a full pipe would otherwise drop requests of the workload
            os.set_blocking(self.cluster.nodes[client].process.stdin.fileno(), True)
        self.floods = self.workload.floods = [Flood(self.workload, store) for store in self.plan.types]
        self.cluster.callback(self.stop_floods)

    def stop_floods(self):
        for flood in self.floods:
            flood.stop()
        self.workload.floods = []

    def await_overload(self):
        since = time.monotonic()
        self.cluster.count_down("each flooded ledger sheds a request",
                                lambda: sum(not flood.has_shed(since) for flood in self.floods))

    def await_other_messages(self):
        """Waits for the durable messages that were sent so far between ledgers other than the flooded one."""
        missing = {(operation.store, step.receiver, operation.number + 1)
                   for operation in list(self.workload.operations) for step, _ in operation.observations()
                   if step.key != FLOODED_KEY and step.receiver in LISTS}

        def remaining():
            for read in self.workload.perform(*([Step(key, "read")] for key in LISTS)):
                for step, view in read.observations():
                    missing.difference_update((read.store, step.key, value) for value in view.values)
            return len(missing)

        self.cluster.count_down("the messages to other ledgers arrive during the flood", remaining)

    def check_goodput(self, flood):
        attempts = flood.attempts
        end = attempts[-1].begin
        seconds = end - attempts[0].begin
        successes = sum(attempt.outcome == OK and attempt.end < end for attempt in attempts)
        self.check_share(successes, round(CAPACITY * seconds), f"possible responses to the {flood.store} flood")
        self.notes.append(f"{flood.store} flood: {len(attempts) / seconds:.0f}/s for {seconds:.0f} s, "
                          f"{sum(map(is_shed, attempts))} shed, goodput {successes / seconds:.0f} of {CAPACITY:.0f}/s, "
                          f"drained after {max(attempt.end for attempt in attempts) - end:.1f} s")

    def check(self):
        for flood in self.floods:
            self.check_goodput(flood)
        begin, end = self.floods[0].attempts[0].begin, self.floods[0].attempts[-1].begin
        bystanders = [attempt for operation in self.workload.operations for attempt in operation.attempts
                      if operation.steps[0].key != FLOODED_KEY and not operation.has("throw")
                      and begin < attempt.begin < end]
        if shed := list(filter(is_shed, bystanders)):
            self.problems.append(f"{len(shed)} calls to other ledgers were shed, first: {shed[0]}")
        responses = sum(attempt.outcome in (OK, DECLINED) for attempt in bystanders)
        # A full mailbox that migrates can fill the queue of the new owner's shard region, which all ledgers share.
        rejected = sum("limit_reached" in attempt.reason for attempt in bystanders)
        self.notes.append(f"{len(bystanders)} calls to other ledgers meanwhile: {responses} responses, "
                          f"{rejected} rejected at a limit")
        return super().check()
