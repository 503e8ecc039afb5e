"""Drains the backlog of a testbed, and evaluates the samples."""

import bisect
import dataclasses
import math
import time

from testbed import HOSTS, PATIENCE, Testbed

SAMPLE_INTERVAL, PROBE_INTERVAL = 0.05, 0.25  # seconds
KILL_SHARE = 0.25  # of the backlog, after which a host is killed
TAIL_SHARE = 0.75  # of the backlog, after which a host may have run out of messages
RECOVERED_SHARE = 0.8  # of the rate before the kill
WINDOW, OBSERVATION = 2, 20  # seconds over which a rate is averaged, and before and after the kill


@dataclasses.dataclass(frozen=True)
class Sample:
    """All times in this file are seconds since delivery was resumed."""
    time: float
    handled: tuple[int, ...]  # by each host
    memory_mib: float  # of the largest host


@dataclasses.dataclass
class Drain:
    messages: int
    samples: list[Sample] = dataclasses.field(default_factory=list)
    latencies: dict[float, float] = dataclasses.field(default_factory=dict)  # by the time at which the probe was sent
    killed_at: float = math.inf
    victim: int | None = None

    def time_of(self, share: float) -> float:
        """The last sample with at most this share of the messages handled."""
        return max(sample.time for sample in self.samples if sum(sample.handled) <= share * self.messages)

    def rate(self) -> float:
        """From the first handler to the last commit."""
        return self.messages / (self.samples[-1].time - self.time_of(0))

    def peak_mib(self, until_share: float = math.inf) -> float:
        end = self.time_of(until_share)
        return max(sample.memory_mib for sample in self.samples if sample.time <= end)

    def survivor_rate(self, begin: float, end: float) -> float:
        def handled_at(moment: float) -> int:
            sample = self.samples[bisect.bisect_right(self.samples, moment, key=lambda sample: sample.time) - 1]
            return sum(count for host, count in enumerate(sample.handled) if host != self.victim)

        return (handled_at(end) - handled_at(begin)) / (end - begin)

    def rate_before_kill(self) -> float:
        return self.survivor_rate(max(self.time_of(0), self.killed_at - OBSERVATION), self.killed_at)

    def observed_after_kill(self) -> float:
        return max(0, min(OBSERVATION, self.time_of(TAIL_SHARE) - self.killed_at))

    def recovery_seconds(self) -> float:
        """Until the end of the last slow window, because a collapse may begin some seconds after the kill.

        Infinite if the last window is slow. Requires an observation of at least one window."""
        goal = RECOVERED_SHARE * self.rate_before_kill()
        ends = [tenths / 10 for tenths in range(10 * WINDOW, int(10 * self.observed_after_kill()) + 1)]
        slow = [end for end in ends if self.survivor_rate(self.killed_at + end - WINDOW, self.killed_at + end) < goal]
        return math.inf if ends[-1] in slow else max(slow, default=0)


def drain(testbed: Testbed, with_kill: bool) -> Drain:
    result, hosts, handled = Drain(testbed.messages), dict(enumerate(testbed.hosts)), [0] * HOSTS
    probe_times: list[float] = []
    result.samples.append(Sample(0, tuple(handled), max(host.resident_mib() for host in hosts.values())))
    begin, progress_at = time.monotonic(), 0.0
    testbed.resume()
    while True:
        time.sleep(SAMPLE_INTERVAL)
        for index, response in [(index, host.send("handled")) for index, host in hosts.items()]:
            handled[index] = hosts[index].value_of(response)
        now = time.monotonic() - begin
        if tuple(handled) != result.samples[-1].handled:
            progress_at = now
        result.samples.append(Sample(now, tuple(handled), max(host.resident_mib() for host in hosts.values())))
        # The count of a killed host is incomplete. The query is too expensive to run all the time.
        may_be_done = sum(handled) >= testbed.messages or (result.victim is not None and now > progress_at + WINDOW)
        if may_be_done and testbed.is_drained():
            break
        if now > progress_at + PATIENCE:
            raise SystemExit(f"delivery has stopped for {PATIENCE} s, at {sum(handled)} of {testbed.messages} messages")
        if with_kill and result.victim is None and sum(handled) >= KILL_SHARE * testbed.messages:
            result.victim, result.killed_at = handled.index(max(handled)), now
            hosts.pop(result.victim).kill()
        if not may_be_done and (not probe_times or now >= probe_times[-1] + PROBE_INTERVAL):
            probe_times.append(now)
            testbed.send_probe()
    result.latencies = dict(zip(probe_times, testbed.probe_latencies()))
    testbed.verify()
    return result
