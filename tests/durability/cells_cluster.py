"""Three hosts of examples/cells, and a load whose effects are known. Needs a network namespace."""

import collections
import contextlib
import dataclasses
import json
import os
import queue
import re

from cluster import PATIENCE, PORT, Failure
from credentials import security_options
from gossipd import Connection
from node_process import NodeProcess
from postgres_server import connection_string
from timing import patient_options, wait_until

HOSTS = (0, 1, 2)
CELLS = (0, 1, 2)
LIMIT = 1000  # of each account; larger payments are refused


def cell_of(account):
    return account % len(CELLS)


def require(condition, problem):
    if not condition:
        raise Failure(problem)


@dataclasses.dataclass
class Call:
    command: str
    values: tuple
    response: str = None

    def __str__(self):
        return " ".join(map(str, (self.command, *self.values)))


class Host(NodeProcess):
    """Puts each call into `responses` when its response has come."""

    def __init__(self, name, command, environment, log, responses):
        super().__init__(name, log)
        self.is_ready = False
        self._calls, self._responses = [], responses
        self.launch(command, log_mode="a", env={**os.environ, **environment})

    def on_line(self, line):
        if match := re.fullmatch(r"(\d+): (.*)\n", line):
            call = self._calls[int(match[1]) - 1]
            call.response = match[2]
            self._responses.put(call)
        self.is_ready |= line.startswith("ready at")

    def call(self, call):
        self._calls.append(call)
        self.send(call)


class CellCluster:
    """A context manager. Host number N runs `programs[N]`, and cell number N is on `servers[N]`."""

    def __init__(self, directory, programs, servers):
        self.directory, self.programs, self.servers = directory, programs, servers
        self.hosts = {}
        self.responses = queue.SimpleQueue()

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for host in list(self.hosts):
            self.kill(host)

    def wait(self, description, condition):
        def check():
            for number, host in self.hosts.items():
                require(host.process.poll() is None, f"n{number} has exited with {host.process.returncode}")
            return condition()

        return wait_until(description, check, 120, 0.2)

    def start(self, host):
        """Returns when each running host knows the transactions and entity types of all."""
        options = {
            "gossip.node-id": f"n{host}",
            "gossip.bind-address": "127.0.0.1",
            "gossip.port": PORT + host,
            "gossip.seeds": json.dumps([f"127.0.0.1:{PORT + seed}" for seed in HOSTS]),
            "gossip.log-file": "stderr",
            "gossip.admin-address": f"unix:{self.directory}/n{host}.admin",
            **security_options("keyring", self.directory, f"n{host}", "127.0.0.1"),
        }
        command = ["setpriv", "--pdeathsig=KILL", self.programs[host], *patient_options(),
                   *(f"--{name}={value}" for name, value in options.items())]
        environment = {f"CELL_{cell}": connection_string(self.servers[cell]) for cell in CELLS}
        self.hosts[host] = Host(f"n{host}", command, environment, self.directory / f"n{host}.log", self.responses)
        self.wait(f"n{host} is ready", lambda: self.hosts[host].is_ready)
        expected = {(f"caf.{name}-{cell}", f"n{member}") for cell in CELLS for member in self.hosts
                    for name in ("transaction/transfer", "entities/account", "entities/relay")}
        self.wait("the hosts know each other", lambda: all(
            expected <= {(actor["name"], actor["member"]) for actor in json.loads(self._get(reader, "/v1/actors"))}
            for reader in self.hosts))

    def kill(self, host):
        self.hosts.pop(host).kill()

    def next_response(self):
        """Returns the call. No call may fail."""
        try:
            call = self.responses.get(timeout=PATIENCE)
        except queue.Empty:
            raise Failure(f"no call has got a response for {PATIENCE:.0f} s") from None
        require(not call.response.startswith("error"), f"'{call}' has failed: {call.response}")
        return call

    def _get(self, host, path):
        with contextlib.closing(Connection(f"unix:{self.directory}/n{host}.admin")) as connection:
            connection.request("GET", path)
            return connection.getresponse().read().decode()

    def handled_requests(self):
        """By host. A transaction counts at its coordinator."""
        pattern = r"^\w*entities_requests_total\{.*\} (\d+)$"
        return [sum(map(int, re.findall(pattern, self._get(host, "/metrics"), re.M))) for host in HOSTS]

    def await_empty_inboxes(self, cells=CELLS, type_prefix=""):
        """Parked messages and reports of interrupted work stay in their inbox, so there are none afterwards."""
        count = f"SELECT count(*) FROM caf_gossip_inbox WHERE convert_from(type, 'UTF8') LIKE '{type_prefix}%'"
        self.wait("the inboxes are empty", lambda: all(self.servers[cell].query(count) == "0" for cell in cells))


class Load:
    """Keeps up to `window` calls in flight in each cell. The hosts `callers` take turns."""

    def __init__(self, cluster, callers=HOSTS, window=4):
        self.cluster, self.window = cluster, window
        self.finished = []
        self._callers = collections.deque(callers)
        self._waiting = {cell: collections.deque() for cell in CELLS}
        self._in_flight = collections.Counter()

    def add(self, calls):
        for call in calls:
            self._waiting[cell_of(call.values[0])].append(call)
        return self

    def run_until(self, condition):
        while True:
            for cell, calls in self._waiting.items():
                while calls and self._in_flight[cell] < self.window:
                    self._callers.rotate()
                    self.cluster.hosts[self._callers[0]].call(calls.popleft())
                    self._in_flight[cell] += 1
            if condition():
                return
            call = self.cluster.next_response()
            self._in_flight[cell_of(call.values[0])] -= 1
            self.finished.append(call)

    def await_responses(self, count):
        goal = len(self.finished) + count
        self.run_until(lambda: len(self.finished) >= goal)

    def finish(self, cells=CELLS):
        self.run_until(lambda: not any(self._in_flight[cell] for cell in cells))
        return self.finished


def expected_accounts(calls):
    """Returns the balances by account, and the numbers of the accepted payments by payee and payer, in order."""
    balances, payments = collections.Counter(), collections.defaultdict(list)
    for call in calls:
        account, amount = call.values[0], call.values[-1]
        if call.command == "deposit":
            balances[account] += amount
        elif call.command == "transfer" or (call.command == "pay" and amount <= LIMIT):
            balances[account] -= amount
            balances[call.values[1]] += amount
            if call.command == "pay":
                payments[call.values[1], account].append(int(call.response))
    return balances, {pair: sorted(numbers) for pair, numbers in payments.items()}


def check_accounts(cluster, calls):
    """No other call has used these accounts, and all inboxes are empty."""
    balances, payments = expected_accounts(calls)
    received = collections.defaultdict(list)
    accounts = {account for call in calls for account in call.values[:-1]}
    for shown in Load(cluster, cluster.hosts).add(Call("show", (account,)) for account in accounts).finish():
        account, (balance, *statement) = shown.values[0], shown.response.split()
        require(int(balance) == balances[account], f"account {account} has {balance} instead of {balances[account]}")
        for payer, number in (map(int, entry.split("#")) for entry in statement):
            received[account, payer].append(number)
    for payee, payer in {*payments, *received}:
        found, expected = received[payee, payer], payments.get((payee, payer), [])
        require(found == expected, f"account {payee} has got the payments {found} of {payer} instead of {expected}")
