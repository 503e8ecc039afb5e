"""Checks a history of requests to append-only lists, and one of lease holders. It does no I/O.

All times are seconds of one monotonic clock."""

import bisect
import collections
import dataclasses
import itertools
import math

OK, FAILED, NOT_DELIVERED = "ok", "failed", "not_delivered"
VIOLATIONS = ("lost", "duplicated", "stale", "dirty", "reordered", "phantom", "not_delivered_present", "resurrected",
              "not_rolled_back")
DELETE = -1


@dataclasses.dataclass
class Request:
    """Appends a unique `value` to a list, or reads the list if `value` is 0. Both return the whole list.

    DELETE deletes the list. A lower value is appended by a handler that then throws.
    A request that has no result counts as failed."""
    node: int
    type: str
    key: int
    value: int
    begin: float
    end: float = math.inf
    outcome: str = FAILED
    values: tuple = ()
    reason: str = "no result"
    is_final: bool = False  # a read after the fault, which must contain every acknowledged value

    def must_fail(self):
        return self.value < DELETE

    def has_thrown(self):
        return self.must_fail() and "runtime_error" in self.reason

    def is_of_lost_shard(self):
        """No reachable host has a replica of the entity's shard."""
        return self.outcome == NOT_DELIVERED and "accept-loss" in self.reason


@dataclasses.dataclass
class Findings:
    """The lists hold values, except `stale` and `reordered`, which hold requests."""
    acknowledged: int = 0
    reads: int = 0
    failed: int = 0
    deletions: int = 0  # acknowledged
    thrown: int = 0  # requests that got the exception of their handler
    resurrected: list = dataclasses.field(default_factory=list)  # read after it was known to be deleted
    not_rolled_back: list = dataclasses.field(default_factory=list)  # of a handler that has thrown, but visible
    lost: list = dataclasses.field(default_factory=list)  # acknowledged, but missing from a later final read
    duplicated: list = dataclasses.field(default_factory=list)  # twice in one response
    stale: list = dataclasses.field(default_factory=list)  # lacks a value that an earlier response had
    dirty: list = dataclasses.field(default_factory=list)  # never acknowledged, but read and then lost
    reordered: list = dataclasses.field(default_factory=list)  # disagrees with the last read on the order
    phantom: list = dataclasses.field(default_factory=list)  # read, but not appended to that list before
    not_delivered_present: list = dataclasses.field(default_factory=list)
    failed_present: list = dataclasses.field(default_factory=list)  # allowed: the outcome was unknown

    def violations(self):
        return {name: getattr(self, name) for name in VIOLATIONS if getattr(self, name)}


def check_lists(requests):
    """Checks the requests to one entity type."""
    findings = Findings()
    by_key = collections.defaultdict(list)
    for request in requests:
        by_key[request.key].append(request)
    for history in by_key.values():
        _check_list(history, findings)
    return findings


def _check_list(history, findings):
    deletions = [request for request in history if request.value == DELETE and request.outcome != NOT_DELIVERED]
    history = [request for request in history if request.value != DELETE]
    findings.deletions += sum(request.outcome == OK for request in deletions)
    findings.thrown += sum(request.has_thrown() for request in history)
    appends = {request.value: request for request in history if request.value}
    responses = sorted((request for request in history if request.outcome == OK), key=lambda request: request.end)
    finals = [response for response in responses if response.is_final]
    if not finals:
        raise ValueError(f"the history of key {history[0].key} has no final read")
    findings.acknowledged += sum(response.value != 0 for response in responses)
    findings.reads += sum(response.value == 0 for response in responses)
    findings.failed += sum(request.outcome != OK and not request.must_fail() for request in history)

    first_seen = {}  # in the order of time
    for response in responses:
        for value in (*response.values, response.value):
            if value:
                first_seen.setdefault(value, response.end)
    findings.duplicated += {value for response in responses if len(set(response.values)) < len(response.values)
                            for value, count in collections.Counter(response.values).items() if count > 1}

    surviving = {}
    for value, time in first_seen.items():
        append = appends.get(value)
        if append is None or time < append.begin:
            findings.phantom.append(value)
            continue
        if append.must_fail():
            findings.not_rolled_back.append(value)
            continue
        if append.outcome != OK:
            (findings.failed_present if append.outcome == FAILED else findings.not_delivered_present).append(value)
        # A deletion with an unknown outcome may take effect at any later time.
        if later := [deletion for deletion in deletions if deletion.outcome != OK or deletion.end > append.begin]:
            _check_deleted(append, time, later, responses, findings)
        elif any(final.begin > time and value not in final.values for final in finals):
            (findings.lost if append.outcome == OK else findings.dirty).append(value)
        else:
            surviving[value] = time
    _check_order(responses, surviving, finals[-1], findings)


def _check_deleted(append, first_seen, deletions, responses, findings):
    """The value must stay until one of the deletions begins. Once it is known to be gone, it must stay gone."""
    missed = min((response.end for response in responses
                  if response.begin > first_seen and append.value not in response.values), default=math.inf)
    if missed < min(deletion.begin for deletion in deletions):
        (findings.lost if append.outcome == OK else findings.dirty).append(append.value)
        return
    gone = min([missed, *(deletion.end for deletion in deletions
                          if deletion.outcome == OK and deletion.begin > first_seen)])
    if any(response.begin > gone and append.value in response.values for response in responses):
        findings.resurrected.append(append.value)


def _check_order(responses, surviving, last_read, findings):
    """Considers only values that were not lost, so that one loss is not counted again for each later read."""
    values, times = list(surviving), list(surviving.values())
    order = [value for value in last_read.values if value in surviving]
    known = set(order)
    for response in responses:
        visible = [value for value in response.values if value in known]
        required = values[:bisect.bisect_left(times, response.begin)]
        if not set(response.values).issuperset(required):
            findings.stale.append(response)
        elif visible != order[:len(visible)]:
            findings.reordered.append(response)


@dataclasses.dataclass(frozen=True)
class LeaseTick:
    """The singleton was running in this process, with this fencing token."""
    time: float
    process: str
    token: int


def check_leases(ticks, excused=()):
    """Returns the violations of one singleton as strings.

    `excused` has (process, begin, end) for each time in which a process was frozen or had only just woken up."""
    counted = sorted((tick for tick in ticks
                      if not any(tick.process == process and begin <= tick.time <= end
                                 for process, begin, end in excused)), key=lambda tick: tick.time)
    # If two holders overlap, their ticks alternate, and one of the changes does not raise the token.
    return [f"{before.process} ran with token {before.token}, and then {after.process} with token {after.token}"
            for before, after in itertools.pairwise(counted)
            if after.token < before.token or (after.token == before.token and after.process != before.process)]
