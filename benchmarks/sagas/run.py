#!/usr/bin/python3
"""Measures sagas of three steps on a temporary PostgreSQL server, whose files are in TMPDIR.

  dbos    beside the same sagas on DBOS, which npm installs into BUILD/dbos
  pooler  sagas and keyed requests through pgbouncer, beside a direct connection. CAF_GOSSIP_PGBOUNCER
          selects the program; the default is the pgbouncer on the PATH.

Each measurement has a new process and an empty database, and follows a warm-up of the same length. The sides take
turns, and each ratio is computed within one round. A node reads the commands `sagas|keyed IN_FLIGHT MILLISECONDS`, and
responds with `= COMPLETED SECONDS`.
"""

import argparse
import contextlib
import dataclasses
import functools
import os
import pathlib
import re
import shutil
import statistics
import subprocess
import sys
from collections.abc import Callable, Iterator

sys.path.append(str(pathlib.Path(__file__).resolve().parents[2] / "tests/support"))

from dbos import Dbos  # noqa: E402
from postgres_server import PostgresServer, connection_string, pgbouncer  # type: ignore[import]  # noqa: E402
from relay import CountingRelay  # noqa: E402

NODE = "benchmarks/bench_sagas_node"
TUNED = "64"  # our steps at a time, and the connections of DBOS
PREPARED_STATEMENTS_MAX = 200  # the default since pgbouncer 1.24
PREPARING_PGBOUNCER = (1, 21)  # the first version with max_prepared_statements
EMPTY_DATABASE = """
SELECT pg_terminate_backend(pid) FROM pg_stat_activity
  WHERE backend_type = 'client backend' AND pid <> pg_backend_pid();
DROP SCHEMA IF EXISTS public, dbos CASCADE;
CREATE SCHEMA public"""
# Only a transaction that writes gets an id.
COUNTERS = "SELECT pg_snapshot_xmax(pg_current_snapshot()), pg_current_wal_insert_lsn() - '0/0'"


@dataclasses.dataclass(frozen=True)
class Load:
    workload: str
    in_flight: int
    tuning: str = "defaults"

    def __str__(self) -> str:
        return f"{self.workload}, {self.in_flight} in flight{', tuned' if self.tuning == TUNED else ''}"


@dataclasses.dataclass(frozen=True)
class Sample:
    """All but the rate are for one operation."""
    rate: float
    commits: float
    wal_bytes: float
    round_trips: float  # 0 without a relay


Command = Callable[[PostgresServer | CountingRelay], list[str]]  # starts a node that connects to this endpoint


@contextlib.contextmanager
def running_node(command: list[str], request: str) -> Iterator[Callable[[], tuple[int, float]]]:
    """Yields a function that sends the request, and returns the completed operations and their seconds."""
    with subprocess.Popen(command, text=True, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as process:
        def run_load() -> tuple[int, float]:
            assert process.stdout
            with contextlib.suppress(BrokenPipeError):
                print(request, file=process.stdin, flush=True)
            for line in process.stdout:
                if line.startswith("= "):
                    _, completed, seconds = line.split()
                    return int(completed), float(seconds)
                print(line, end="", file=sys.stderr)
            raise SystemExit(f"{command[0]} has exited during: {request}")

        try:
            yield run_load
        finally:
            process.kill()


class Testbed:
    def __init__(self, server: PostgresServer, options: argparse.Namespace) -> None:
        self.server, self.options = server, options

    def our_command(self, endpoint: object) -> list[str]:
        return [str(self.options.build / NODE), connection_string(endpoint)]

    def measure(self, command: list[str], load: Load, relay: CountingRelay | None = None) -> Sample:
        def counters() -> list[int]:
            return [*map(int, self.server.query(COUNTERS).split("|")), relay.round_trips if relay else 0]

        self.server.query(EMPTY_DATABASE)
        self.server.query("CHECKPOINT")
        request = f"{load.workload} {load.in_flight} {self.options.milliseconds}"
        with running_node([*command, load.tuning], request) as run_load:
            run_load()
            before = counters()
            completed, seconds = run_load()
            return Sample(completed / seconds, *((end - begin) / completed for begin, end in zip(before, counters())))

    def count_round_trips(self, command: Command, load: Load) -> float:
        """Needs a measurement of its own, because the relay lowers the rate."""
        with CountingRelay(self.server.address, self.server.port) as relay:
            return self.measure(command(relay), load, relay).round_trips

    def compare(self, load: Load, sides: dict[str, Callable[[], Sample]]) -> None:
        """Prints the medians, and the rate of the first side as a multiple of the second side's."""
        samples: dict[str, list[Sample]] = {name: [] for name in sides}
        for number in range(self.options.rounds):
            for name in list(sides)[::-1 if number % 2 else 1]:
                samples[name].append(sides[name]())
        for name, rounds in samples.items():
            rate, commits, wal_bytes, _ = map(statistics.median, zip(*map(dataclasses.astuple, rounds)))
            print(f"{load}: {name}: {rate:.1f}/s, {commits:.3f} commits, {wal_bytes:.0f} bytes of WAL")
        ratios = [first.rate / second.rate for first, second in zip(*samples.values())]
        print(f"{load}: ratio: {statistics.median(ratios):.2f} ({min(ratios):.2f} to {max(ratios):.2f})", flush=True)


def beside_dbos(testbed: Testbed) -> None:
    dbos = Dbos(testbed.options.build)
    print(dbos.description, flush=True)
    commands: dict[str, Command] = {
        "caf_gossip": testbed.our_command,
        "DBOS": lambda endpoint: [*dbos.command, f"postgresql://postgres@{endpoint.address}:{endpoint.port}/postgres"]}
    for load in (Load("sagas", in_flight, tuning) for tuning in ("defaults", TUNED) for in_flight in (1, 256)):
        testbed.compare(load, {name: functools.partial(testbed.measure, command(testbed.server), load)
                               for name, command in commands.items()})
        # The page expects adjacent lines, and a node may print warnings.
        counts = {name: testbed.count_round_trips(command, load) for name, command in commands.items()}
        for name, count in counts.items():
            print(f"{load}: {name}: {count:.3f} round trips", flush=True)


def find_pgbouncer() -> tuple[str, tuple[int, ...]]:
    """Returns the program and its version."""
    name = os.environ.get("CAF_GOSSIP_PGBOUNCER") or "pgbouncer"
    program = shutil.which(name)
    output = subprocess.run([program, "--version"], capture_output=True, text=True).stdout if program else ""
    if not program or not (version := re.match(r"PgBouncer (\d+(?:\.\d+)+)", output)):
        raise SystemExit(f"{name} is no pgbouncer; expected it on the PATH, or its path in CAF_GOSSIP_PGBOUNCER")
    return os.path.abspath(program), tuple(map(int, version[1].split(".")))


def through_pooler(testbed: Testbed) -> None:
    program, version = find_pgbouncer()
    prepared_max = PREPARED_STATEMENTS_MAX if version >= PREPARING_PGBOUNCER else 0
    print(f"pgbouncer {'.'.join(map(str, version))} keeps {prepared_max} prepared statements", flush=True)

    def measure_pooled(load: Load) -> Sample:
        settings = f"max_prepared_statements = {prepared_max}\n" if prepared_max else ""
        with pgbouncer(testbed.server, program, settings) as pooler:
            return testbed.measure(testbed.our_command(pooler), load)

    for load in (Load(workload, in_flight) for workload in ("sagas", "keyed") for in_flight in (1, 256)):
        testbed.compare(load, {"pooled": functools.partial(measure_pooled, load),
                               "direct": functools.partial(testbed.measure, testbed.our_command(testbed.server), load)})


def main() -> None:
    parts = {"dbos": beside_dbos, "pooler": through_pooler}
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("build", type=lambda path: pathlib.Path(path).resolve(), help="for example build/bench")
    parser.add_argument("part", choices=parts)
    parser.add_argument("--rounds", type=int, default=5, help="default: %(default)s")
    parser.add_argument("--milliseconds", type=int, default=3000, help="of each measurement; default: %(default)s")
    options = parser.parse_args()
    if min(options.rounds, options.milliseconds) < 1:
        parser.error("--rounds and --milliseconds must be at least 1")
    if not (options.build / NODE).is_file():
        parser.error(f"{options.build / NODE} is missing; expected a build with -DCAF_GOSSIP_BENCHMARKS=ON")
    with PostgresServer() as server:
        parts[options.part](Testbed(server, options))


if __name__ == "__main__":
    main()
