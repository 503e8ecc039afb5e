"""The requests of the fault test: random background load, and sweeps over all keys."""

import itertools
import math
import random
import threading
import time

from cluster import APPEND, CLIENTS, HOSTS, PATIENCE, READ, THROW, Failure
from history import DELETE, OK

KEYS = range(20)  # of each entity type
DELETED_KEYS = range(100, 120)  # further lists; a deletion would hide an earlier loss in those above
THROW_SHARE, DELETED_SHARE = 0.05, 0.1  # further requests, for each request to one of KEYS
ALARM_SHARE = 0.15  # how many reminders are set for each request to a list
SWEEP_IN_FLIGHT = 40
SWEEP_RETRY = 0.5  # seconds
PROGRESS_PATIENCE = 10  # seconds; a long sweep may exceed PATIENCE while its requests succeed


class Workload:
    """Half of the requests are appends. Clients send two thirds of them, and hosts the rest."""

    def __init__(self, cluster, rate):
        self.cluster, self.rate = cluster, rate
        self.senders = HOSTS + CLIENTS * 5
        self.throws = self.deletes = False
        self.send_alarm = None  # takes the sender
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

    def _send(self):
        while not self._stopped.wait(random.expovariate(self.rate)):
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
        """Sends each (sender, type, key, value) until it succeeds. Returns the successful requests."""
        in_flight, succeeded, last_failure = [], [], None
        deadline = time.monotonic() + PATIENCE
        while unsent or in_flight:
            self.cluster.check_processes()
            if time.monotonic() > deadline:
                raise Failure(f"{len(unsent) + len(in_flight)} keys are unavailable after {PATIENCE} s: {last_failure}")
            for request, arguments in [entry for entry in in_flight if entry[0].end < math.inf]:
                if request.outcome == OK:
                    succeeded.append(request)
                    deadline = max(deadline, time.monotonic() + PROGRESS_PATIENCE)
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
