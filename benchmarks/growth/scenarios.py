"""The measurements. Each yields rows of the table, as a label and a value."""

import pathlib
import time
from collections.abc import Iterator

from testbed import Cost, Testbed, pooled_database

Rows = Iterator[tuple[str, str]]
ACTIVE_IDS = range(200)
LIGHT_LOAD = 20  # requests a second
AFTERMATH = 1  # seconds after a migration that still count towards its cost
REST = 35  # seconds until unused gossip and actor connections have closed
STEADY = 10  # seconds of each measured rate


def cold_start(testbed: Testbed, hosts: int, wave: int = 0) -> Cost:
    with testbed.measure() as cost:
        for first in range(0, hosts, wave or hosts):
            testbed.start(range(hosts)[first:first + (wave or hosts)])
        time.sleep(AFTERMATH)
    return cost


def start_text(cost: Cost) -> str:
    return (f"{cost.bytes / 1e6:.1f} MB ({cost.gossip_bytes / 1e6:.1f} of gossip), {cost.cpu_seconds:.1f} CPU s, "
            f"{cost.seconds - AFTERMATH:.1f} s")


def require_no_failure(testbed: Testbed) -> None:
    failed, deaths = testbed.requester.ask("status")["failed"], testbed.reported_deaths()
    if failed or deaths:
        raise RuntimeError(f"{failed} of {testbed.requests} requests failed, and members reported {deaths} deaths:\n"
                           + testbed.requester.node.log.read_text()[-2000:])


def first_requests(testbed: Testbed) -> Rows:
    with testbed.measure() as cost:
        testbed.write(ACTIVE_IDS, 50)
    yield f"first request to an entity, {len(testbed.hosts)} hosts", f"{cost.messages / len(ACTIVE_IDS):.1f} messages"


def starts(program: pathlib.Path, hosts: int) -> Rows:
    costs, memory = {}, {}
    for types, label in (0, "no entity type"), (1, "one type"), (10, "ten types"):
        with Testbed(program, types) as testbed:
            costs[types] = cold_start(testbed, hosts)
            memory[types] = testbed.megabytes_per_host()
        yield f"cold start of {hosts} hosts, {label}", start_text(costs[types])
    yield "ten types, beside one type", f"{costs[10].bytes / costs[1].bytes:.1f} × the bytes"
    yield "memory of a host for each further type", f"{(memory[10] - memory[1]) / 9:.1f} MB"


def double(program: pathlib.Path, hosts: int) -> Rows:
    with Testbed(program, 1) as testbed:
        yield f"cold start of {2 * hosts} hosts, one type", start_text(cold_start(testbed, 2 * hosts))
        yield from first_requests(testbed)


def small(program: pathlib.Path, _hosts: int) -> Rows:
    with Testbed(program, 1) as testbed:
        cold_start(testbed, 3)
        yield from first_requests(testbed)
        ids = range(50)
        testbed.write(ids, 50, 100_000)
        with testbed.measure() as cost:
            testbed.write([*ids] * 4, 50, 100_000)
        require_no_failure(testbed)
    yield "8 bytes change in a replicated state of 100 kB", f"{cost.bytes / len(ids) / 4e3:.1f} kB"


def running(program: pathlib.Path, hosts: int) -> Rows:
    with Testbed(program, 1) as testbed:
        cold_start(testbed, hosts)
        testbed.write(ACTIVE_IDS, 100)
        time.sleep(REST)
        with testbed.measure() as cost:
            time.sleep(STEADY)
        member_seconds = cost.seconds * (hosts + 1)
        yield (f"an idle member among {hosts} hosts",
               f"{cost.bytes / member_seconds:.0f} bytes/s, {100 * cost.cpu_seconds / member_seconds:.2f} % of a core")
        with testbed.measure() as cost:
            testbed.write(range(1000, 1000 + 100 * STEADY), 100)
        yield f"gossip at 100 new ids a second, {hosts} hosts", f"{cost.gossip_bytes / cost.seconds / 1e3:.0f} kB/s"
        with testbed.measure() as cost, testbed.load(ACTIVE_IDS, 100):
            testbed.hosts.pop(0).kill()
            testbed.settle()
            time.sleep(AFTERMATH)
        yield (f"one of {hosts} is killed at 100 requests/s: messages; longest request",
               f"{cost.messages:.0f}; {cost.longest_ms:.0f} ms")


def rolling(program: pathlib.Path, hosts: int, restarts: int, wave: int) -> Rows:
    """Raises an error if a request fails, or if a member is declared dead."""
    with pooled_database() as database, Testbed(program, 10, database) as testbed:
        yield f"cold start of {hosts} hosts, ten types on PostgreSQL", start_text(cold_start(testbed, hosts, wave))
        require_no_failure(testbed)
        with testbed.measure() as cost, testbed.load(ACTIVE_IDS, LIGHT_LOAD):
            for number in range(restarts):
                testbed.leave(number)
                testbed.start([number])
        yield f"restart of {restarts} hosts in turn", f"{cost.bytes / 1e6:.0f} MB, {cost.seconds:.0f} s"
        require_no_failure(testbed)
        yield "requests, with no failure and no death; the longest", f"{testbed.requests}; {cost.longest_ms:.0f} ms"
