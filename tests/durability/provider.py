"""A payment provider on a Unix socket. It applies each key once, and is slow, fails and loses responses."""

import collections
import contextlib
import itertools
import socketserver
import threading
import time

from saga_history import CARD_DECLINED, Payment

LATE = 1.5  # seconds; longer than the service's timeout in saga.hpp
FLAWS = ("lost response", "error", "late response", "late effect", "slow")
FLAWED_ATTEMPTS_MAX = 2  # for one key, outside an outage


class Provider(socketserver.ThreadingUnixStreamServer):
    """A request is the line "KEY TRIP CENTS FATE". The response is a receipt, "declined" or "error"."""

    request_queue_size = 128

    def __init__(self, path):
        super().__init__(str(path), None)
        self.is_down = False
        self.payments = {}  # by key
        self.attempts = collections.Counter()  # by key
        self.flaws = collections.Counter()
        self.held = 0  # calls that have waited in `holding`, and then get a good response
        self.repeated = set()  # the keys that were called again after a good response
        self._answered = set()
        self._is_open = threading.Event()
        self._is_open.set()
        self._script = itertools.cycle(entry for flaw in FLAWS for entry in (flaw, None))
        self._lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        """Waits for late effects."""
        self.shutdown()
        self.server_close()

    @contextlib.contextmanager
    def holding(self):
        """Delays the good responses until the end of the block."""
        self.held = 0
        self._is_open.clear()
        try:
            yield
        finally:
            self._is_open.set()

    def finish_request(self, request, client_address):
        try:
            with request.makefile() as lines:
                if (line := lines.readline()).endswith("\n"):
                    request.sendall(self._respond(*line.split()).encode())
        except ConnectionError:  # the host was killed
            pass

    def _respond(self, key, trip, cents, fate):
        with self._lock:
            self.attempts[key] += 1
            flaw = next(self._script) if self.attempts[key] <= FLAWED_ATTEMPTS_MAX else None
            flaw = "error" if self.is_down else flaw
            self.flaws[flaw] += 1
            self.repeated |= self._answered & {key}
            if flaw is None:
                self._answered.add(key)
                self.held += not self._is_open.is_set()
        if flaw is None:
            self._is_open.wait()
        if flaw == "error":
            return flaw
        time.sleep({"late effect": LATE, "slow": 0.2}.get(flaw, 0))
        with self._lock:
            payment = Payment(int(trip), int(cents), f"r{len(self.payments)}")
            response = fate if fate == CARD_DECLINED else self.payments.setdefault(key, payment).receipt
        time.sleep(LATE if flaw == "late response" else 0)
        return "" if flaw == "lost response" else response
