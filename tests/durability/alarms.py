"""The reminders and remembered entities of the fault test.

Each reminder has an entity of its own, which gets no request between the last set or cancel and the final read. So
only the reminder can activate it."""

import itertools
import math
import random
import time

from alarm_history import CANCEL, check_alarms
from cluster import CLIENTS, PATIENCE
from history import OK
from timing import Progress, backstop

REMINDER_TYPES = ("sqlite", "postgres", "replicas")
REMEMBERED_KEYS = range(8)
DELAY_MAX = 8000  # milliseconds; longer than the idle time of an entity, and than the detection of a crash
SILENCE = backstop(45)  # seconds without a firing, after which the missing reports count as lost with their hosts


def timed_types(types):
    """The entity types that accompany these list types."""
    return [f"{name}-{kind}" for name in types for kind in ("alarms", "remembered")]


class Alarms:
    """`send_next` belongs to the thread of the workload, and the rest to the main thread while that one is stopped."""

    def __init__(self, cluster, workload):
        self.cluster, self.workload = cluster, workload
        self.not_reactivated = set()  # (type, key)
        self._keys = itertools.count()
        self._to_cancel = []

    def _types(self, kind):
        return [name for name in self.cluster.timed_types if name.endswith(kind)]

    def _requests(self, types):
        return [request for request in list(self.cluster.requests.values()) if request.type in types]

    def send_next(self, sender):
        """Sets a new reminder, and cancels one in four after the acknowledgement. Never retries."""
        for request in [request for request in self._to_cancel if request.end < math.inf]:
            self._to_cancel.remove(request)
            if request.outcome == OK:
                self.cluster.request(sender, request.type, request.key, CANCEL)
        request = self.cluster.request(sender, random.choice(self._types("-alarms")), next(self._keys),
                                       random.randint(1, DELAY_MAX))
        if random.random() < 0.25:
            self._to_cancel.append(request)

    def set_many(self, count, earliest, latest):
        """Returns when `count` new reminders of each type are acknowledged. The delays are in seconds."""
        self.workload.complete([(random.choice(CLIENTS), name, next(self._keys),
                                 round(1000 * random.uniform(earliest, latest)))
                                for name in self._types("-alarms") for _ in range(count)])

    def read_all(self):
        """Waits until the reminders have fired, and then reads their entities."""
        requests = self._requests(self._types("-alarms"))
        self.cluster.count_down("all requests complete", self.cluster.in_flight)
        due = {(request.type, request.key): request.end + request.value / 1000
               for request in requests if request.value > 0 and request.outcome == OK}
        expected = due.keys() - {(request.type, request.key) for request in requests
                                 if request.value == CANCEL or request.is_final}
        since = max([time.monotonic(), *due.values()])
        while (any(entity not in self.cluster.firings for entity in expected)
               and time.monotonic() < max(since, self.cluster.last_firing) + SILENCE):
            self.cluster.check_processes()
            time.sleep(0.2)
        entities = {(request.type, request.key) for request in requests}
        for request in self.workload.complete([(random.choice(CLIENTS), *entity, 0) for entity in entities]):
            request.is_final = True

    def _remembered(self):
        return list(itertools.product(self._types("-remembered"), REMEMBERED_KEYS))

    def activate_remembered(self):
        """The only requests that these entities get."""
        self.workload.complete([(CLIENTS[0], *entity, 1) for entity in self._remembered()])

    def await_remembered(self):
        since = time.monotonic()
        waiting = set(self._remembered()) - self.not_reactivated
        progress = Progress(PATIENCE)
        while waiting and not progress.has_stopped(len(waiting)):
            self.cluster.check_processes()
            time.sleep(0.1)
            waiting = {entity for entity in waiting if self.cluster.last_active.get(entity, 0) < since}
        self.not_reactivated |= waiting

    def check(self, types):
        """Returns the findings by entity type."""
        findings = {name: check_alarms(self._requests([name])) for name in types if name.endswith("-alarms")}
        for name, key in sorted(self.not_reactivated):
            findings[name.replace("-remembered", "-alarms")].not_reactivated.append(key)
        return findings
