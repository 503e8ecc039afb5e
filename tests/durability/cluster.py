"""Five hosts, two clients and their databases, each in a network namespace of its own."""

import collections
import contextlib
import dataclasses
import itertools
import json
import os
import signal
import time

from credentials import security_options
from gossipd import Connection
from history import DELETE, LeaseTick, Request
from network import Network
from node_process import NodeProcess
from postgres_server import PostgresServer, connection_string, pgbouncer
from timing import Progress, backstop, backstop_setting

HOSTS = (0, 1, 2, 3, 4)
CLIENTS = (5, 6)
PRIMARY, STANDBY = 7, 8
PORT = 7946
APPEND, THROW, READ = None, "throw", 0  # APPEND and THROW stand for a unique number
PATIENCE = backstop(90)  # without progress
WAKE_UP = 2  # seconds in which a singleton may still run after its process was frozen


class Failure(Exception):
    """The cluster did not do what the test requires."""


@dataclasses.dataclass(frozen=True)
class Bootstrap:
    """What a host knows of the cluster when it starts."""
    seeds: tuple = HOSTS
    has_state_dir: bool = False
    expect: int = 0  # the setting bootstrap-expect


def pause_delivery(directory, host, is_paused):
    """Pauses or resumes the wakeups of a host, and with them its durable messages."""
    with contextlib.closing(Connection(f"unix:{directory}/n{host}.admin")) as connection:
        connection.request("PUT" if is_paused else "DELETE", f"/v1/wakeups-paused/n{host}")
        if (response := connection.getresponse()).status >= 300:
            raise Failure(f"n{host} cannot pause or resume its wakeups: {response.read().decode()}")


class Node(NodeProcess):
    """One process of durability_node. `on_event` is called in the thread that reads its output."""

    patience = PATIENCE

    def __init__(self, name, command, log, on_event):
        super().__init__(name, log)
        self.on_event = on_event
        self.members = 0
        self.frozen_since = None
        self.in_flight = {}  # when each request without a result was sent
        self.launch(command, log_mode="a")
        os.set_blocking(self.process.stdin.fileno(), False)

    def on_line(self, line):
        if line:
            self.on_event(self, json.loads(line))

    def send(self, line):
        """Drops the line, and returns false, if the process has exited or its pipe is full."""
        with self.input_lock, contextlib.suppress(BrokenPipeError, BlockingIOError):
            if not self.process.stdin.closed:
                os.write(self.process.stdin.fileno(), line.encode() + b"\n")
                return True
        return False

    def send_request(self, request_id, line):
        self.in_flight[request_id] = time.monotonic()
        if not self.send(line):
            del self.in_flight[request_id]

    def exit_failure(self):
        return Failure(self.describe())


class Cluster(contextlib.ExitStack):
    """Records every request and lease tick. `request` is thread-safe; all else is for the main thread."""

    def __init__(self, directory, programs, types, in_partition, security):
        """`programs` has the path of the program for each host and client. With `in_partition` "auto", the setting is
        omitted, so that each release uses its own default."""
        super().__init__()
        self.directory, self.programs, self.types, self.in_partition = directory, list(programs), types, in_partition
        self.security = security
        self.bootstrap = Bootstrap()
        self.options = {}  # further options for the nodes that start from now on; None omits an option
        self.program_options = {}  # the same by program
        self.timed_types = []  # see alarms.py
        self.on_ledger_result = None  # see ledgers.py
        self.on_feed_result = None  # see feeds.py
        self.firings = {}  # by (type, key): when the reminder has fired, and how many seconds late
        self.last_firing = 0
        self.last_active = {}  # by (type, key): when a remembered entity has last reported
        self.nodes = {}
        self.requests = {}
        self.lease_ticks = collections.defaultdict(list)
        self.reported_losses = set()  # the entity types of entity_states_lost
        self.freezes = []
        self.databases = []
        self.network = None
        self._request_ids = itertools.count(1)
        self._process_ids = itertools.count(1)

    def launch(self, with_standby, with_pooler=False):
        self.create_network(STANDBY + 1)
        if "postgres" in self.types:
            self._add_database(PRIMARY, None)
            if with_standby:
                self._add_database(STANDBY, self.databases[0])
            if with_pooler:
                self.options["postgres"] = connection_string(*(self.enter_context(pgbouncer(server))
                                                               for server in self.databases))
        self.start_nodes()

    def create_network(self, size):
        self.network = Network(size)
        self.callback(self.network.close)

    def start_nodes(self):
        self.callback(lambda: self._kill(list(self.nodes)))
        # Host 0 is the oldest member, so it runs the singletons and decides under in-partition=oldest.
        self.start(0)
        self.start(*HOSTS[1:], *CLIENTS)

    def _add_database(self, index, primary):
        server = PostgresServer(self.network.address(index), self.network.inside(index), primary)
        self.databases.append(self.enter_context(server))
        self.options["postgres"] = connection_string(*self.databases)

    def _command(self, index):
        bootstrap = self.bootstrap if index in HOSTS else Bootstrap()
        options = {
            "types": json.dumps(self.types + self.timed_types),
            "sqlite": self.directory / "entities.db",
            "gossip.node-id": f"n{index}",
            "gossip.mode": "client" if index in CLIENTS else "member",
            "gossip.bind-address": self.network.address(index),
            "gossip.port": PORT,
            "gossip.seeds": json.dumps([f"{self.network.address(host)}:{PORT}" for host in bootstrap.seeds]),
            "gossip.in-partition": None if self.in_partition == "auto" else self.in_partition,
            "gossip.leave-timeout": backstop_setting(80),
            "gossip.log-file": "stderr",
            "gossip.admin-address": f"unix:{self.directory}/n{index}.admin",
            **security_options(self.security, self.directory, f"n{index}", self.network.address(index)),
            **self.options,
            **self.program_options.get(self.programs[index], {}),
        }
        if self.on_ledger_result:
            options["ledgers"] = json.dumps(self.types)
        if bootstrap.has_state_dir:
            options["gossip.state-dir"] = self.directory / f"n{index}.state"
        if bootstrap.expect:
            options["gossip.bootstrap-expect"] = bootstrap.expect
        return [*self.network.inside(index), "setpriv", "--pdeathsig=KILL", self.programs[index],
                *(f"--{name}" if value is True else f"--{name}={value}" for name, value in options.items()
                  if value is not None)]

    def spawn(self, *indexes):
        for index in indexes:
            self.nodes[index] = Node(f"n{index}#{next(self._process_ids)}", self._command(index),
                                     self.directory / f"n{index}.log", self._on_event)

    def start(self, *indexes):
        """Returns when these nodes have joined."""
        self.spawn(*indexes)
        self.count_down(f"nodes {indexes} join", lambda: sum(not self.nodes[index].members for index in indexes))

    def kill(self, *indexes):
        self.check_processes()
        self._kill(indexes)

    def _kill(self, indexes):
        nodes = [self.nodes.pop(index) for index in indexes]
        for node in nodes:
            node.process.kill()
        for node in nodes:
            node.kill()

    def leave(self, index):
        """Fails if `cluster::stop` reports an error."""
        node = self.nodes[index]
        node.close_input()
        if node.wait() != 0:
            raise node.exit_failure()
        del self.nodes[index]

    def freeze(self, index):
        self.nodes[index].frozen_since = time.monotonic()
        self.nodes[index].process.send_signal(signal.SIGSTOP)
        os.waitid(os.P_PID, self.nodes[index].process.pid, os.WSTOPPED | os.WEXITED | os.WNOWAIT)

    def thaw(self, index):
        node = self.nodes[index]
        node.process.send_signal(signal.SIGCONT)
        self.freezes.append((node.name, node.frozen_since, time.monotonic() + WAKE_UP))

    def request(self, index, entity_type, key, value):
        """Returns the request; its result is filled in when it arrives. `value` may be APPEND or THROW."""
        number = next(self._request_ids)
        value = {APPEND: number, THROW: DELETE - number}.get(value, value)
        request = Request(index, entity_type, key, value, time.monotonic())
        if node := self.nodes.get(index):
            self.requests[number] = request
            node.send_request(number, f"{number} {entity_type} {key} {request.value}")
        return request

    def _on_event(self, node, event):
        if event["event"] == "members":
            node.members = event["count"]
        elif event["event"] == "states_lost":
            self.reported_losses.add(event["type"])
        elif event["event"] == "lease":
            self.lease_ticks[event["name"]].append(LeaseTick(event["time"] / 1e9, node.name, event["token"]))
        elif event["event"] == "fired":
            self.firings[event["type"], event["key"]] = event["time"] / 1e9, event["late"] / 1e9
            self.last_firing = event["time"] / 1e9
        elif event["event"] == "active":
            self.last_active[event["type"], event["key"]] = event["time"] / 1e9
        elif "feed" in event:
            self.on_feed_result(event)
        elif "attempt" in event:
            self.on_ledger_result(event)
            del node.in_flight["ledger", event["attempt"]]
        else:
            request = self.requests[event["id"]]
            request.begin = event["begin"] / 1e9
            request.values = tuple(event.get("values", ()))
            request.reason = event.get("reason", "")
            request.outcome = event["event"]
            request.end = event["time"] / 1e9  # last, because the main thread polls it
            del node.in_flight[event["id"]]

    def in_flight(self, since=0):
        """Counts the requests without a result that the running nodes have got since that time. Thread-safe."""
        return sum(sent >= since for node in list(self.nodes.values()) for sent in list(node.in_flight.values()))

    def check_processes(self):
        for node in self.nodes.values():
            if node.process.poll() is not None:
                raise node.exit_failure()

    def wait(self, description, condition):
        """`description` is a string, or a function that returns one."""
        self.count_down(description, lambda: not condition())

    def count_down(self, description, remaining):
        """Waits until `remaining()` is 0, for as long as it keeps falling."""
        progress = Progress(PATIENCE)
        while count := remaining():
            self.check_processes()
            if progress.has_stopped(count):
                raise Failure(f"no progress for {PATIENCE:.0f} s while waiting until "
                              f"{description() if callable(description) else description}")
            time.sleep(0.05)

    def await_members(self):
        def counts():
            return {index: node.members for index, node in self.nodes.items()}

        self.count_down(lambda: f"all nodes see all hosts; member counts: {counts()}",
                        lambda: sum(count != len(HOSTS) for count in counts().values()))
