"""The requests of the fault test: random background load, and sweeps over all keys."""

import itertools
import math
import random
import threading
import time

from cluster import APPEND, CLIENTS, HOSTS, PATIENCE, READ, THROW, Failure
from history import DELETE, OK
from timing import IS_TIMING_RUN, Progress

KEYS = range(20)  # of each entity type
DELETED_KEYS = range(100, 120)  # further lists; a deletion would hide an earlier loss in those above
THROW_SHARE, DELETED_SHARE = 0.05, 0.1  # further requests, for each request to one of KEYS
ALARM_SHARE = 0.15  # how many reminders are set for each request to a list
SWEEP_IN_FLIGHT = 40
SWEEP_RETRY = 0.5  # seconds
COUNTED_SHARE = 0.4  # roughly the share of the load that `acknowledged` counts
WINDOW = 0.5  # seconds; the load pauses while the requests of this time, at the full rate, are in flight
STUCK_AFTER = 0.75  # seconds, after which a request no longer counts as in flight during a fault


class Workload:
    """Half of the requests are appends. Clients send two thirds of them, and hosts the rest.

    `rate` is an upper limit, so that a slow machine gets less load. A timing run keeps the full rate."""

    def __init__(self, cluster, rate):
        self.cluster, self.rate = cluster, rate
        self.senders = HOSTS + CLIENTS * 5
        self.throws = self.deletes = False
        self.is_fault_active = False
        self.allows_lost_shards = False  # their refusals then complete a sweep
        self.send_alarm = None  # takes the sender
        self.floods = []  # those that run; see flood.py
        self._stopped = threading.Event()
        self._thread = None

    def start(self):
        self._stopped.clear()
        self._thread = threading.Thread(target=self._send, daemon=True)
        self._thread.start()

    def stop(self):
        self._stopped.set()
        if self._thread:
            self._thread.join()

    def is_running(self):
        return not self._stopped.is_set()

    def has_capacity(self):
        """The requests that a fault blocks must not stop the load on the rest of the cluster."""
        since = time.monotonic() - STUCK_AFTER if self.is_fault_active else 0
        flood_requests = sum(attempt.begin >= since for flood in self.floods for attempt in flood.in_flight)
        return IS_TIMING_RUN or self.cluster.in_flight(since) - flood_requests < WINDOW * self.rate

    def acknowledged(self, entity_type):
        return sum(request.type == entity_type and request.value > 0 and request.outcome == OK
                   for request in list(self.cluster.requests.values()))

    def await_acknowledgments(self, seconds):
        """Waits until each type has acknowledged its part of the writes that the full rate sends in this time."""
        count = math.ceil(seconds * self.rate * COUNTED_SHARE / len(self.cluster.types))
        goals = {name: self.acknowledged(name) + count for name in self.cluster.types}

        def missing():
            return {name: max(0, goal - self.acknowledged(name)) for name, goal in goals.items()}

        self.cluster.count_down(lambda: f"the load is acknowledged; missing: {missing()}",
                                lambda: sum(missing().values()))

    def _send(self):
        while not self._stopped.wait(random.expovariate(self.rate)):
            if not self.has_capacity():
                continue
            self._send_one(KEYS, (APPEND, READ))
            if self.throws and random.random() < THROW_SHARE:
                self._send_one(KEYS, (THROW,))
            if self.deletes and random.random() < DELETED_SHARE:
                self._send_one(DELETED_KEYS, (DELETE, DELETE, APPEND, READ))
            if self.send_alarm and random.random() < ALARM_SHARE:
                self.send_alarm(random.choice(self.senders))

    def _send_one(self, keys, values):
        self.cluster.request(*map(random.choice, (self.senders, self.cluster.types, keys, values)))

    def sweep_deleted(self, sender, value):
        """The same as `sweep`, for DELETED_KEYS."""
        return self.complete(list(itertools.product([sender], self.cluster.types, DELETED_KEYS, [value])))

    def burst(self):
        """Appends to every key without waiting, so that the next fault meets writes in flight."""
        for key, entity_type in itertools.product(KEYS, self.cluster.types):
            self.cluster.request(random.choice(CLIENTS), entity_type, key, APPEND)

    def sweep(self, senders, is_append, types=None):
        """Each sender sends a request to each key, and new ones until one succeeds. Returns the successful ones."""
        return self.complete(list(itertools.product(senders, types or self.cluster.types, KEYS,
                                                    [APPEND if is_append else READ])))

    def complete(self, unsent):
        """Sends each (sender, type, key, value) until it succeeds, or throws as planned. Returns those requests."""
        in_flight, succeeded, last_failure = [], [], None
        progress = Progress(PATIENCE)
        while unsent or in_flight:
            self.cluster.check_processes()
            if progress.has_stopped(len(unsent) + len(in_flight)):
                raise Failure(f"{len(unsent) + len(in_flight)} keys are unavailable for {PATIENCE:.0f} s: {last_failure}")
            for request, arguments in [entry for entry in in_flight if entry[0].end < math.inf]:
                if (request.outcome == OK or request.has_thrown()
                        or (self.allows_lost_shards and request.is_of_lost_shard())):
                    succeeded.append(request)
                elif time.monotonic() > request.end + SWEEP_RETRY:
                    unsent.insert(0, arguments)
                    last_failure = request
                else:
                    continue
                in_flight.remove((request, arguments))
            while unsent and len(in_flight) < SWEEP_IN_FLIGHT:
                arguments = unsent.pop()
                in_flight.append((self.cluster.request(*arguments), arguments))
            time.sleep(0.02)
        return succeeded
