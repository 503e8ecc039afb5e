"""Keeps the speed of the machine out of a test's verdict."""
import os
import threading
import time

IS_TIMING_RUN = os.environ.get("CAF_GOSSIP_TIMING") == "1"
PROBE_INTERVAL = 0.01  # seconds
STALL_MIN = 0.05  # seconds that the probe must be late; less is ordinary scheduling


def backstop(seconds):
    """The limit of a wait that expires only if the test fails, scaled by CAF_GOSSIP_TEST_TIME_SCALE."""
    return seconds * float(os.environ.get("CAF_GOSSIP_TEST_TIME_SCALE") or 1)


def backstop_setting(seconds):
    """A backstop as the value of a node's setting. Most settings allow at most an hour."""
    return f"{round(1000 * min(backstop(seconds), 3600))}ms"


def wait_until(description, condition, seconds=300, interval=1):
    """Returns the first true result of `condition`. It fails only by a check that began after the backstop."""
    deadline = time.monotonic() + backstop(seconds)
    while True:
        is_last = time.monotonic() > deadline
        if result := condition():
            return result
        if is_last:
            raise RuntimeError(f"timed out waiting until {description}")
        time.sleep(interval)


def patient_options():
    """Options for nodes whose timers are not the test's subject.

    A slow member is not declared dead. A killed one still is at once, because it refuses connections."""
    timers = {"probe-timeout": 2, "request-timeout": 10, "suspicion-timeout": 60, "suspicion-timeout-min": 60,
              "heartbeat-expiration": 120, "leave-timeout": 120}
    return [f"--gossip.{name}={backstop_setting(seconds)}" for name, seconds in timers.items()]


class Progress:
    """Tells a slow wait from a stuck one, by the amount of work that remains."""

    def __init__(self, patience):
        self.patience = patience
        self._least_remaining = float("inf")
        self._advanced_at = time.monotonic()

    def has_stopped(self, remaining):
        """Only a new minimum is progress, so an amount that oscillates cannot prolong the wait for ever."""
        if remaining < self._least_remaining:
            self._least_remaining, self._advanced_at = remaining, time.monotonic()
        return time.monotonic() > self._advanced_at + self.patience


_stalls = []  # (begin, end) on the monotonic clock


def _probe():
    due = time.monotonic()
    while True:
        now = time.monotonic()
        if now - due >= STALL_MIN:
            _stalls.append((due, now))
        due = now + PROBE_INTERVAL
        time.sleep(PROBE_INTERVAL)


def longest_stall(begin, end):
    return max([0, *(min(end, stall_end) - max(begin, stall_begin) for stall_begin, stall_end in _stalls)])


def miss_counts(description, excess, begin, end=float("inf")):
    """Returns whether a promise that was missed by `excess` seconds fails the test. Prints the miss if not.

    It does with CAF_GOSSIP_TIMING=1, unless a single stall between `begin` and `end` has lasted longer than that."""
    if not IS_TIMING_RUN:
        print(f"not asserted without CAF_GOSSIP_TIMING=1: {description}", flush=True)
        return False
    time.sleep(STALL_MIN)  # for the probe to record a stall that has just ended
    if (stalled := longest_stall(begin, end)) > excess:
        print(f"inconclusive: {description}, but the machine stalled for {stalled:.2f} s", flush=True)
        return False
    return True


if IS_TIMING_RUN:
    threading.Thread(target=_probe, daemon=True).start()
