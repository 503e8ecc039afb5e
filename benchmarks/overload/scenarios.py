"""The overloads and the local faults, and the figures that they yield."""

import concurrent.futures
import dataclasses
import time

from testbed import PATIENCE, Phase, Sample, Testbed

BOTTLENECKS = ("slow handlers", "slow database")
FAULTS = ("flooded entity", "stuck entity", "locked row")
HANDLER_MS = 20
ROW_MS = 5
ATTEMPTS = 3
NORMAL_LOAD = 0.4  # of the capacity
# The name, the load as a multiple of the capacity, and the seconds.
LOADS = (("before", NORMAL_LOAD, 4), ("2x", 2, 12), ("10x", 10, 12), ("after", NORMAL_LOAD, 24))
CAPACITY_SECONDS = 6
FAULT_SECONDS = 8
BYSTANDER_RATE = 400  # requests per second to the other entities
FLOOD_RATE = 10_000
FOR_EVER_MS = 3_600_000


def success_rate(samples: list[Sample]) -> float:
    """Per second. The first third is left out, because queues are still filling."""
    steady = samples[len(samples) // 3:]
    return sum(sample.successes for sample in steady) / sum(sample.seconds for sample in steady)


@dataclasses.dataclass(frozen=True)
class Overload:
    capacity: float  # responses per second
    phases: dict[str, list[Sample]]

    def share(self, phase: str) -> float:
        return success_rate(self.phases[phase]) / self.capacity

    def memory_mib(self, phase: str) -> float:
        return max(sample.memory_mib for sample in self.phases[phase])

    def normal_p99_ms(self) -> float:
        """Twice the worst sample before the overload, and 50 ms for the noise of a shared machine."""
        return 2 * max(sample.p99_ms for sample in self.phases["before"]) + 50

    def recovery_seconds(self) -> float | None:
        """From the drop of the load until no request fails and all latencies are normal; None if that never lasts."""
        elapsed = recovered = 0.0
        for sample in self.phases["after"]:
            elapsed += sample.seconds
            if sample.failures or not sample.successes or sample.p99_ms > self.normal_p99_ms():
                recovered = elapsed
        return recovered if recovered < elapsed else None


def measure_overload(testbed: Testbed, bottleneck: str, scale: float) -> Overload:
    work_ms = HANDLER_MS if bottleneck == "slow handlers" else 0
    if bottleneck == "slow database":
        testbed.database.query(f"""
            CREATE FUNCTION delay() RETURNS trigger LANGUAGE plpgsql AS
              $$ BEGIN PERFORM pg_sleep({ROW_MS / 1000}); RETURN NULL; END $$;
            CREATE TRIGGER delay AFTER INSERT OR UPDATE ON caf_gossip_states FOR EACH ROW EXECUTE FUNCTION delay()""")
    capacity = success_rate(testbed.run(Phase(scale * CAPACITY_SECONDS, in_flight=32, work_ms=work_ms)))
    if capacity == 0:
        raise RuntimeError("no request has succeeded while the capacity was measured")
    testbed.settle()
    return Overload(capacity, {
        name: testbed.run(Phase(scale * seconds, load * capacity, work_ms=work_ms, attempts=ATTEMPTS))
        for name, load, seconds in LOADS})


def measure_isolation(testbed: Testbed, fault: str, scale: float) -> tuple[int, int]:
    """Returns how many requests to other entities have succeeded without a retry, and how many were sent."""
    victim_rate, victim_work_ms = {"flooded entity": (FLOOD_RATE, HANDLER_MS),
                                   "stuck entity": (FLOOD_RATE, FOR_EVER_MS),
                                   "locked row": (20, 0)}[fault]
    phase = Phase(scale * FAULT_SECONDS, BYSTANDER_RATE, victim_rate=victim_rate, victim_work_ms=victim_work_ms)
    with concurrent.futures.ThreadPoolExecutor() as sessions:
        if fault == "locked row":
            lock_victim(testbed, sessions, phase.seconds + 2)
        samples = testbed.run(phase) + testbed.settle()
    successes = sum(sample.successes for sample in samples)
    return successes, successes + sum(sample.failures for sample in samples)


def lock_victim(testbed: Testbed, sessions: concurrent.futures.Executor, seconds: float) -> None:
    session = sessions.submit(testbed.database.query, rf"""
        WITH victim AS MATERIALIZED (SELECT FROM caf_gossip_states WHERE key = '\x00000000' FOR UPDATE)
        SELECT pg_sleep({seconds}) FROM victim""")
    deadline = time.monotonic() + PATIENCE
    while testbed.database.query("SELECT count(*) FROM pg_stat_activity WHERE wait_event = 'PgSleep'") == "0":
        if session.done() or time.monotonic() > deadline:
            raise RuntimeError(f"cannot lock the victim's row: {session.exception(0) or 'it does not exist'}")
        time.sleep(0.05)
