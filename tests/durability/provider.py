"""A payment provider on a Unix socket. It applies each key once, and is slow, fails and loses responses."""

import collections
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
        self._script = itertools.cycle(entry for flaw in FLAWS for entry in (flaw, None))
        self._lock = threading.Lock()
        threading.Thread(target=self.serve_forever, daemon=True).start()

    def close(self):
        """Waits for late effects."""
        self.shutdown()
        self.server_close()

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
        if flaw == "error":
            return flaw
        time.sleep({"late effect": LATE, "slow": 0.2}.get(flaw, 0))
        with self._lock:
            payment = Payment(int(trip), int(cents), f"r{len(self.payments)}")
            response = fate if fate == CARD_DECLINED else self.payments.setdefault(key, payment).receipt
        time.sleep(LATE if flaw == "late response" else 0)
        return "" if flaw == "lost response" else response
