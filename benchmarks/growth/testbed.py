"""Hosts and one requester on loopback, in a network namespace that carries nothing else."""

import concurrent.futures
import contextlib
import dataclasses
import http.client
import itertools
import os
import pathlib
import queue
import re
import sys
import tempfile
import threading
import time
from collections.abc import Callable, Iterable, Iterator

ROOT = pathlib.Path(__file__).resolve().parents[2]
sys.path += [str(ROOT / folder) for folder in ("tests/durability", "tests/support", "benchmarks/vs_serf")]

import namespace  # type: ignore[import]  # noqa: E402
from cluster import Node  # type: ignore[import]  # noqa: E402
from postgres_server import PostgresServer, connection_string, pgbouncer  # type: ignore[import]  # noqa: E402
from usage import cpu_seconds, megabytes, sent_on_lo  # type: ignore[import]  # noqa: E402

PATIENCE = 300  # seconds
PORTS = itertools.count(10000, 2)  # the second one is for HTTP


def enter_namespace() -> None:
    # PostgreSQL refuses to run as root, so the user stays the same.
    as_user = ["--map-current-user", "--keep-caps"] if os.geteuid() else []
    if not namespace.enter(["unshare", *as_user, "--net", "--"]):
        sys.exit("this benchmark needs a network namespace to count its traffic, but `unshare --net` fails")


@contextlib.contextmanager
def pooled_database() -> Iterator[str]:
    with PostgresServer() as server, pgbouncer(server) as pooler:
        yield connection_string(pooler)


def wait_until(condition: Callable[[], object], subject: str, interval: float = 0.1) -> None:
    deadline = time.monotonic() + PATIENCE
    while not condition():
        if time.monotonic() > deadline:
            raise RuntimeError(f"waited {PATIENCE} s for {subject}")
        time.sleep(interval)


class Member:
    """One process of bench_growth_node. `ask` is thread-safe."""

    def __init__(self, program: pathlib.Path, log: pathlib.Path, seed: int | None, options: list[str]) -> None:
        self.port = next(PORTS)
        self.lock = threading.Lock()
        self.responses: queue.Queue[dict[str, int]] = queue.Queue()
        command = ["setpriv", "--pdeathsig=KILL", program, f"--gossip.node-id={log.name}", f"--gossip.port={self.port}",
                   "--gossip.bind-address=127.0.0.1", f"--gossip.admin-address=127.0.0.1:{self.port + 1}",
                   f'--gossip.seeds=["127.0.0.1:{seed or self.port}"]', *options]
        self.node = Node(log.name, command, log, lambda _, response: self.responses.put(response))

    def ask(self, line: str) -> dict[str, int]:
        with self.lock:
            self.node.send(line)
            return self.next_response()

    def next_response(self) -> dict[str, int]:
        for _ in range(PATIENCE):
            with contextlib.suppress(queue.Empty):
                return self.responses.get(timeout=1)
            if self.node.process.poll() is not None:
                raise self.node.exit_failure()
        raise RuntimeError(f"{self.node.name} has not responded for {PATIENCE} s")

    def counters(self) -> dict[str, float]:
        with contextlib.closing(http.client.HTTPConnection("127.0.0.1", self.port + 1, timeout=PATIENCE)) as admin:
            admin.request("GET", "/metrics")
            text = admin.getresponse().read().decode()
        return {name: float(value) for name, value in re.findall(r"^caf_gossip_(\w+)_total (\S+)$", text, re.M)}

    def kill(self) -> None:
        self.node.process.kill()
        self.node.close_input()
        self.node.wait()


@dataclasses.dataclass
class Cost:
    """Of the members that run at the end of a step. `bytes` has all traffic, with IP headers."""
    seconds: float = 0
    cpu_seconds: float = 0
    bytes: float = 0
    gossip_bytes: float = 0
    messages: float = 0
    longest_ms: float = 0


class Testbed(contextlib.ExitStack):
    """The requester is the seed. Without a database, the types have one replica."""

    def __init__(self, program: pathlib.Path, types: int, database: str = "") -> None:
        super().__init__()
        self.program, self.types, self.database = program, types, database
        self.logs = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory(prefix="caf-gossip-growth-")))
        self.hosts: dict[int, Member] = {}
        self.requests = 0
        self.deaths_seen_by_former_hosts = 0
        self.requester = self._spawn("requester", None, [])
        self.requester.ask("start")

    def members(self) -> list[Member]:
        return [self.requester, *self.hosts.values()]

    def start(self, numbers: Iterable[int]) -> None:
        """Starts these hosts at once, and waits until they have their shards."""
        options = ["--role=host", *([f"--postgres={self.database}"] if self.database else [])]
        added = {number: self._spawn(f"host{number}", self.requester.port, options) for number in numbers}
        self.hosts |= added
        for command in "status", "start":
            for host in added.values():
                host.node.send(command)
            for host in added.values():
                host.next_response()
        self.settle()

    def leave(self, number: int) -> None:
        host = self.hosts.pop(number)
        self.deaths_seen_by_former_hosts += host.ask("status")["deaths"]
        host.node.close_input()
        if host.node.wait() != 0:
            raise host.node.exit_failure()

    def settle(self) -> None:
        interval = 0.1 if len(self.hosts) <= 60 else 0.5  # Each check sends a request to every host.
        wait_until(lambda: self.requester.ask(f"settled {len(self.hosts)}")["result"], "the shards to settle", interval)

    def reported_deaths(self) -> int:
        return self.deaths_seen_by_former_hosts + sum(member.ask("status")["deaths"] for member in self.members())

    def megabytes_per_host(self) -> float:
        resident: list[float] = [megabytes(f"/proc/{host.node.process.pid}/status", "VmRSS")
                                 for host in self.hosts.values()]
        return sum(resident) / len(resident)

    def write(self, ids: Iterable[int], rate: float, state_bytes: int = 0) -> None:
        """Sends `rate` requests a second, and then waits for their responses."""
        begun = time.monotonic()
        for sent, entity in enumerate(ids, 1):
            self.requester.ask(f"write {entity} {state_bytes}")
            self.requests += 1
            time.sleep(max(0, begun + sent / rate - time.monotonic()))
        wait_until(lambda: self.requester.ask("status")["completed"] == self.requests, "the responses")

    @contextlib.contextmanager
    def load(self, ids: range, rate: float) -> Iterator[None]:
        is_over = threading.Event()
        with concurrent.futures.ThreadPoolExecutor(1) as pool:
            endless = itertools.takewhile(lambda _: not is_over.is_set(), itertools.cycle(ids))
            writer = pool.submit(self.write, endless, rate)
            try:
                yield
            finally:
                is_over.set()
            writer.result()

    @contextlib.contextmanager
    def measure(self) -> Iterator[Cost]:
        """The result is complete after the block. It excludes the cost of reading the metrics."""
        cost = Cost()
        self.requester.ask("reset")
        counters = {member: member.counters() for member in self.members()}
        cpu = {member: cpu_seconds(member.node.process.pid) for member in self.members()}
        begun, sent = time.monotonic(), sent_on_lo()[0]
        yield cost
        cost.seconds, cost.bytes = time.monotonic() - begun, sent_on_lo()[0] - sent
        cost.cpu_seconds = sum(cpu_seconds(member.node.process.pid) - cpu.get(member, 0) for member in self.members())
        cost.longest_ms = self.requester.ask("status")["longest_ms"]
        for member in self.members():
            before, after = counters.get(member, {}), member.counters()
            cost.gossip_bytes += after["network_bytes_sent"] - before.get("network_bytes_sent", 0)
            cost.messages += after["actors_messages_sent"] - before.get("actors_messages_sent", 0)

    def _spawn(self, name: str, seed: int | None, options: list[str]) -> Member:
        member = Member(self.program, self.logs / name, seed, [f"--types={self.types}", *options])
        self.callback(member.kill)
        return member
