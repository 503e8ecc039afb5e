"""One host and one load generator on loopback, with an empty database."""

import contextlib
import dataclasses
import json
import os
import pathlib
import queue
import sys
import tempfile
from collections.abc import Iterator
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests/durability"), str(ROOT / "tests/support")]

from cluster import Node  # type: ignore[import]  # noqa: E402
from postgres_server import PostgresServer, connection_string  # type: ignore[import]  # noqa: E402

ENTITIES = 2000
TIMEOUT = 1.0  # seconds that a caller waits for a response
REQUEST_AGE_MAX = 0.75  # seconds
PATIENCE = 30  # seconds for a node's next line, and for the warm-up


@dataclasses.dataclass(frozen=True)
class Phase:
    """See `phase` in node.cpp."""
    seconds: float
    rate: float = 0
    in_flight: int = 0
    work_ms: int = 0
    attempts: int = 1
    victim_rate: float = 0
    victim_work_ms: int = 0


@dataclasses.dataclass(frozen=True)
class Sample:
    """What has completed in `seconds`, and the resident memory of the host and the client afterwards."""
    seconds: float
    successes: int
    failures: int
    p99_ms: float
    memory_mib: float
    client_mib: float


class Testbed(contextlib.ExitStack):
    def __init__(self, program: pathlib.Path, database: Any, calls: str) -> None:
        super().__init__()
        self.program, self.database, self.calls = program, database, calls
        self.events: queue.Queue[dict[str, Any]] = queue.Queue()
        self.nodes: list[Any] = []

    def start(self) -> None:
        """Returns when the victim and all other entities are active and stored."""
        self.database.query("SELECT pg_terminate_backend(pid) FROM pg_stat_activity"
                            " WHERE backend_type = 'client backend' AND pid <> pg_backend_pid()")
        self.database.query("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        logs = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="caf-gossip-overload-")))
        self._spawn(logs / "host", f"--postgres={connection_string(self.database)}",
                    f"--age-max-ms={round(1000 * REQUEST_AGE_MAX)}")
        self._spawn(logs / "client", "--gossip.mode=client", f"--gossip.seeds={json.dumps([self._next()['address']])}",
                    f"--entities={ENTITIES}", f"--timeout-ms={round(1000 * TIMEOUT)}")
        for _ in range(PATIENCE):
            self.run(Phase(1, in_flight=64, attempts=3, victim_rate=2))
            if int(self.database.query("SELECT count(*) FROM caf_gossip_states")) > ENTITIES:
                self.settle()
                return
        raise RuntimeError(f"{self.program} has not stored {ENTITIES} entities within {PATIENCE} s")

    def run(self, phase: Phase) -> list[Sample]:
        self.nodes[1].send(" ".join(map(str, dataclasses.astuple(phase))))
        samples = []
        while (event := self._next()).pop("event") != "done":
            samples.append(Sample(**event, memory_mib=self._memory(0), client_mib=self._memory(1)))
        return samples

    def settle(self) -> list[Sample]:
        """Lets the last requests complete or time out."""
        return self.run(Phase(1.25 * TIMEOUT))

    def _spawn(self, log: pathlib.Path, *options: str) -> None:
        command = ["setpriv", "--pdeathsig=KILL", self.program, "--gossip.bind-address=127.0.0.1", "--gossip.port=0",
                   f"--calls={self.calls}", *options]
        node = Node(log.name, command, log, lambda _, event: self.events.put(event))
        self.nodes.append(node)
        for step in node.wait, node.close_input, node.process.kill:  # in reverse order
            self.callback(step)

    def _next(self) -> dict[str, Any]:
        for _ in range(PATIENCE):
            for node in self.nodes:
                if node.process.poll() is not None:
                    raise node.exit_failure()
            with contextlib.suppress(queue.Empty):
                return self.events.get(timeout=1)
        raise RuntimeError(f"{self.program} has printed nothing for {PATIENCE} s")

    def _memory(self, node: int) -> float:
        pages = int(pathlib.Path(f"/proc/{self.nodes[node].process.pid}/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGE_SIZE") / (1 << 20)


@contextlib.contextmanager
def temporary_database() -> Iterator[Any]:
    with PostgresServer() as server:
        yield server
