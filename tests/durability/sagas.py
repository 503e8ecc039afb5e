"""The trip bookings of the fault test, and the scenario that runs them."""

import collections
import itertools
import random
import time

from cluster import CLIENTS, HOSTS
from history import OK
from ledger_history import Attempt, Step
from ledgers import REPEATED_SHARE, LedgerScenario, LedgerWorkload
from provider import FLAWS, Provider
from saga_history import BOOKED, FATES, REFUSAL, SAGA_LEDGERS, Trip, check_sagas, is_given_up
from scenario import Scenario
from timing import backstop
from workload import Workload

RETRY_SECONDS = round(backstop(300))  # outlasts every fault
OPEN_CALLS_MAX = 100  # the provider completes only about 20 calls a second


class SagaWorkload(LedgerWorkload):
    """Books trips, each with a chosen key. Its only operations are the reads of the ledgers."""

    def __init__(self, cluster, rate):
        super().__init__(cluster, rate)
        self.trips = []
        self._variants = itertools.cycle(itertools.product((BOOKED, *FATES), cluster.types))

    def has_capacity(self):
        return super().has_capacity() and self.cluster.in_flight() < OPEN_CALLS_MAX

    def acknowledged(self, entity_type):
        return sum(trip.store == entity_type and bool(trip.responses()) for trip in self.trips)

    def burst(self):
        Workload.burst(self)
        self.book(self.add_each_fate())

    def add_trip(self, fate, store):
        trip = Trip(store, 10 * next(self._ids), fate)
        self.trips.append(trip)
        return trip

    def add_each_fate(self):
        return [self.add_trip(fate, store) for fate in FATES for store in self.cluster.types]

    def book(self, trips):
        for trip in trips:
            self.send(trip, random.choice(CLIENTS))
        return trips

    def _send_random(self):
        trip = self.add_trip(*next(self._variants))
        for _ in range(2 if random.random() < REPEATED_SHARE else 1):
            self.send(trip, random.choice(self.senders))

    def send(self, operation, sender, padded_size=0):
        if not isinstance(operation, Trip):
            super().send(operation, sender, padded_size)
        elif node := self.cluster.nodes.get(sender):
            number = next(self._ids)
            self._attempts[number] = Attempt(node.name, time.monotonic())
            operation.attempts.append(self._attempts[number])
            node.send_request(("ledger", number),
                              f"trip {number} {operation.store} {operation.number} {operation.fate}")

    def _on_result(self, event):
        response = REFUSAL if REFUSAL in event.get("reason", "") else event.get("response")
        super()._on_result(event if response is None else event | {"event": OK, "reason": response})


class SagaScenario(LedgerScenario):
    def __init__(self, plan, cluster):
        super().__init__(plan, cluster)
        self.workload = SagaWorkload(cluster, plan.rate)
        self.provider = None
        self.clients = set()
        self.ledgers = {}

    def launch(self):
        cluster, path = self.cluster, self.cluster.directory / "provider"
        self.provider = Provider(path)
        cluster.callback(self.provider.close)
        cluster.options |= {"provider": path, "retry-seconds": RETRY_SECONDS}
        super().launch()
        self.clients = {cluster.nodes[index].name for index in CLIENTS}

    def execute(self):
        cluster, workload = self.cluster, self.workload
        self.launch()
        cluster.callback(workload.stop)
        cluster.await_members()
        self.expect_service(CLIENTS[0])
        self.load_and_inject_fault()
        cluster.await_members()
        workload.stop()
        # No request helps the trips: their callers only wait.
        cluster.count_down(lambda: f"{cluster.in_flight()} calls get their outcome", cluster.in_flight)
        workload.repeat([trip for trip in workload.trips if not trip.responses()] + workload.add_each_fate())
        for store in self.plan.types:
            cluster.count_down(lambda: f"{store}: {self.inbox_size(store)} stranded or parked messages arrive",
                               lambda: self.inbox_size(store))
        if self.restarts_at_end:
            cluster.kill(*HOSTS)
            cluster.start(*HOSTS)
            cluster.await_members()
        workload.repeat(workload.trips)
        self.read_ledgers()
        for read in workload.sweep(CLIENTS[:1], is_append=False):
            read.is_final = True

    def read_ledgers(self):
        for read in self.workload.perform(*([Step(key, "read")] for key in SAGA_LEDGERS)):
            self.ledgers[read.store, read.steps[0].key] = read.attempts[-1].views[0].values

    def history(self):
        return [*super().history(), *self.workload.trips, *(self.provider.payments.items() if self.provider else ())]

    def check(self):
        trips, provider = self.workload.trips, self.provider
        for violation, examples in check_sagas(trips, provider.payments.values(), self.ledgers, self.clients).items():
            self.problems.append(f"sagas: {len(examples)} {violation}, first: {examples[0]}")
        self.problems += [f"no call to the provider met the flaw '{flaw}'"
                          for flaw in FLAWS if not provider.flaws[flaw]]
        given_up = sum(is_given_up(attempt) for trip in trips for attempt in trip.attempts)
        self.notes.append(f"trips: {dict(collections.Counter(trip.store for trip in trips))}, "
                          f"{len(provider.payments)} payments in {provider.attempts.total()} calls, "
                          f"{len(provider.repeated)} keys repeated after a response, "
                          f"{given_up} calls given up after three lost connections")
        return Scenario.check(self)
