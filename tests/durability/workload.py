"""The requests of the fault test: random background load, and sweeps over all keys."""

import itertools
import math
import random
import threading
import time

from cluster import CLIENTS, HOSTS, PATIENCE, Failure
from history import OK

KEYS = range(20)  # of each entity type
SWEEP_IN_FLIGHT = 40
SWEEP_RETRY = 0.5  # seconds


class Workload:
    """Half of the requests are appends. Clients send two thirds of them, and hosts the rest."""

    def __init__(self, cluster, rate):
        self.cluster, self.rate = cluster, rate
        self.senders = HOSTS + CLIENTS * 5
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
            self.cluster.request(random.choice(self.senders), random.choice(self.cluster.types), random.choice(KEYS),
                                 random.random() < 0.5)

    def burst(self):
        """Appends to every key without waiting, so that the next fault meets writes in flight."""
        for key, entity_type in itertools.product(KEYS, self.cluster.types):
            self.cluster.request(random.choice(CLIENTS), entity_type, key, is_append=True)

    def sweep(self, senders, is_append, types=None):
        """Each sender sends a request to each key, and new ones until one succeeds. Returns the successful ones."""
        unsent = list(itertools.product(senders, types or self.cluster.types, KEYS))
        in_flight, succeeded, last_failure = [], [], None
        deadline = time.monotonic() + PATIENCE
        while unsent or in_flight:
            self.cluster.check_processes()
            if time.monotonic() > deadline:
                raise Failure(f"{len(unsent) + len(in_flight)} keys are unavailable after {PATIENCE} s: {last_failure}")
            for request in [request for request in in_flight if request.end < math.inf]:
                if request.outcome == OK:
                    succeeded.append(request)
                elif time.monotonic() > request.end + SWEEP_RETRY:
                    unsent.insert(0, (request.node, request.type, request.key))
                    last_failure = request
                else:
                    continue
                in_flight.remove(request)
            while unsent and len(in_flight) < SWEEP_IN_FLIGHT:
                in_flight.append(self.cluster.request(*unsent.pop(), is_append))
            time.sleep(0.02)
        return succeeded
