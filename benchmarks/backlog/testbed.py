"""Three hosts and a client on loopback, with a backlog in a new PostgreSQL server."""

import concurrent.futures
import contextlib
import itertools
import json
import os
import pathlib
import sys
import tempfile
import time
from collections.abc import Iterator, Sequence
from typing import Any

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / "tests/durability"), str(ROOT / "tests/support")]

from cluster import Node, pause_delivery  # type: ignore[import]  # noqa: E402
from postgres_server import PostgresServer, connection_string  # type: ignore[import]  # noqa: E402

HOSTS = 3
SENDERS = 4  # as in node.cpp
MESSAGES_PER_TURN = 500
READS_IN_FLIGHT = 200
PATIENCE = 90  # seconds without progress
SETTLE_SECONDS = 5  # for the shards to spread over new hosts

Response = concurrent.futures.Future[dict[str, Any]]


class Process:
    """One bench_backlog_node that has joined."""

    def __init__(self, name: str, command: list[str], directory: pathlib.Path) -> None:
        greeting = Response()
        self.pending, self.ids = {0: greeting}, itertools.count(1)
        self.node = Node(name, ["setpriv", "--pdeathsig=KILL", *command], directory / f"{name}.log",
                         lambda _, event: self.pending.pop(event["id"]).set_result(event))
        self.address = self.value_of(greeting)

    def send(self, command: str) -> Response:
        number = next(self.ids)
        response = self.pending[number] = Response()
        self.node.send(f"{number} {command}")
        return response

    def value_of(self, response: Response) -> Any:
        for _ in range(PATIENCE):
            if self.node.process.poll() is not None:
                raise SystemExit(self.node.exit_failure())
            with contextlib.suppress(concurrent.futures.TimeoutError):
                if "error" in (event := response.result(1)):
                    raise SystemExit(f"a request has failed: {event['error']}")
                return event["value"]
        raise SystemExit(f"{self.node.name} has not responded for {PATIENCE} s")

    def ask_all(self, commands: list[str]) -> list[Any]:
        return [self.value_of(response) for response in [self.send(command) for command in commands]]

    def resident_mib(self) -> float:
        pages = int(pathlib.Path(f"/proc/{self.node.process.pid}/statm").read_text().split()[1])
        return pages * os.sysconf("SC_PAGE_SIZE") / (1 << 20)

    def kill(self) -> None:
        self.node.process.kill()
        self.node.close_input()
        self.node.wait()


class Testbed(contextlib.ExitStack):
    def __init__(self, program: pathlib.Path, messages: int, receivers: int) -> None:
        super().__init__()
        self.program, self.messages, self.receivers = program, messages, receivers
        self.hosts: list[Process] = []
        self.probes: list[Response] = []

    def prepare(self) -> None:
        """Builds the backlog and restarts all nodes, so that only the database knows of it. Delivery stays paused."""
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="caf-gossip-backlog-")))
        self.database = self.enter_context(PostgresServer())
        self._start_nodes()
        per_sender = self.messages // SENDERS
        for first in range(0, per_sender, MESSAGES_PER_TURN):
            count = min(MESSAGES_PER_TURN, per_sender - first)
            self.client.ask_all([f"fill {sender} {first} {count}" for sender in range(SENDERS)])
        for process in self.client, *self.hosts:
            process.kill()
        self._start_nodes()
        if (waiting := int(self.database.query("SELECT count(*) FROM caf_gossip_inbox"))) != self.messages:
            raise SystemExit(f"{waiting} messages wait; expected {self.messages}")

    def _start_nodes(self) -> None:
        self.hosts = []
        for index in range(HOSTS):
            self.hosts.append(self._spawn(f"n{index}", f"--postgres={connection_string(self.database)}",
                                          f"--receivers={self.receivers}", "--gossip.wakeups-paused=true",
                                          f"--gossip.admin-address=unix:{self.directory}/n{index}.admin"))
        self.client = self._spawn("client", "--gossip.mode=client")
        time.sleep(SETTLE_SECONDS)

    def _spawn(self, name: str, *options: str) -> Process:
        seeds = json.dumps([host.address for host in self.hosts])
        process = Process(name, [str(self.program), f"--gossip.node-id={name}", "--gossip.bind-address=127.0.0.1",
                                 "--gossip.port=0", f"--gossip.seeds={seeds}", "--gossip.log-file=stderr", *options],
                          self.directory)
        self.callback(process.kill)
        return process

    def resume(self) -> None:
        with concurrent.futures.ThreadPoolExecutor(HOSTS) as pool:
            list(pool.map(pause_delivery, [self.directory] * HOSTS, range(HOSTS), [False] * HOSTS))

    def send_probe(self) -> None:
        """Each probe has a sender and a receiver that have never been active."""
        self.probes.append(self.client.send(f"probe {-1 - len(self.probes)}"))

    def is_drained(self) -> bool:
        return not self.database.query("SELECT 1 FROM caf_gossip_inbox LIMIT 1")

    def _read(self, ids: Sequence[int]) -> Iterator[dict[str, Any]]:
        for first in range(0, len(ids), READS_IN_FLIGHT):
            yield from self.client.ask_all([f"read {receiver}" for receiver in ids[first:first + READS_IN_FLIGHT]])

    def probe_latencies(self) -> list[float]:
        """In seconds. Waits for the last probes."""
        for response in self.probes:
            self.client.value_of(response)
        deadline = time.monotonic() + PATIENCE
        while not self.is_drained() and time.monotonic() < deadline:
            time.sleep(0.2)
        states = list(self._read([-1 - index for index in range(len(self.probes))]))
        if wrong := [state for state in states if state["probes"] != 1]:
            raise SystemExit(f"{len(wrong)} probes have not taken effect once: {wrong[0]}")
        return [state["latency_us"] / 1e6 for state in states]

    def verify(self) -> None:
        """Each receiver has committed the sequence numbers 0, 1, ... of each sender, and nothing else."""
        for receiver, state in enumerate(self._read(range(self.receivers))):
            firsts = [(receiver - self.receivers // SENDERS * sender) % self.receivers for sender in range(SENDERS)]
            expected = [len(range(first, self.messages // SENDERS, self.receivers)) for first in firsts]
            if state["misplaced"] or state["received"] != expected:
                raise SystemExit(f"receiver {receiver} has {state}; expected {expected} messages, and none misplaced")
