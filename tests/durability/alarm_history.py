"""Checks a history of requests to entities with one reminder each. It does no I/O.

A request sets the reminder (a delay in milliseconds), cancels it, or reads. Each response lists the times at which the
reminder has changed the state, in nanoseconds of the monotonic clock."""

import collections
import dataclasses

from history import NOT_DELIVERED, OK

CANCEL = -1
CLOCK_TOLERANCE = 0.01  # seconds; reminders use the system clock, in whole milliseconds


@dataclasses.dataclass
class AlarmFindings:
    """The lists hold keys."""
    acknowledged: int = 0
    cancelled: int = 0  # before the reminder fired
    fired: int = 0
    never_fired: list = dataclasses.field(default_factory=list)  # or only once the final read activated the entity
    fired_twice: list = dataclasses.field(default_factory=list)
    fired_after_cancel: list = dataclasses.field(default_factory=list)
    fired_early: list = dataclasses.field(default_factory=list)
    not_reactivated: list = dataclasses.field(default_factory=list)  # remembered entities; the workload fills it

    def violations(self):
        return {name: value for name, value in vars(self).items() if isinstance(value, list) and value}


def check_alarms(requests):
    """Checks the requests to one entity type. A cancel must begin after the last request that sets the reminder."""
    findings = AlarmFindings()
    by_key = collections.defaultdict(list)
    for request in requests:
        by_key[request.key].append(request)
    for key, history in by_key.items():
        _check_alarm(key, history, findings)
    return findings


def _check_alarm(key, history, findings):
    if not any(request.is_final for request in history):
        raise ValueError(f"the history of key {key} has no final read")
    sets = [request for request in history if request.value > 0]
    cancels = [request for request in history if request.value == CANCEL and request.outcome != NOT_DELIVERED]
    reads = [request for request in history if request.value == 0]
    # Two different times are two changes of the state, also if no response has both.
    responses = [request.values for request in history if request.outcome == OK]
    times = sorted({time / 1e9 for values in responses for time in values})
    is_acknowledged = any(request.outcome == OK for request in sets)
    is_cancelled = any(request.outcome == OK and not request.values for request in cancels)
    findings.acknowledged += is_acknowledged
    findings.cancelled += is_cancelled
    findings.fired += bool(times)
    if len(times) > 1 or any(len(values) > 1 for values in responses):
        findings.fired_twice.append(key)
    if times and is_cancelled:
        findings.fired_after_cancel.append(key)
    if times and times[0] < min(request.begin + request.value / 1000 for request in sets) - CLOCK_TOLERANCE:
        findings.fired_early.append(key)
    is_missing = any(request.is_final and not request.values for request in reads)
    if is_acknowledged and not cancels and (is_missing or times[0] > min(request.begin for request in reads)):
        findings.never_fired.append(key)
