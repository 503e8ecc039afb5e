"""Two hosts of projection_node under a load of payments, and their database. Needs a network namespace."""

import contextlib
import dataclasses
import itertools
import json
import random
import sqlite3
import subprocess
import threading
from typing import NamedTuple

from cluster import PATIENCE, PORT, Failure, Node
from credentials import security_options
from postgres_server import BINARIES, connection_string
from timing import patient_options, wait_until

HOSTS = (0, 1)
ACCOUNTS = range(8)
PAYMENT_INTERVAL = 0.025  # seconds
IN_FLIGHT_MAX = 4  # of each host


class Sums(NamedTuple):
    cents: int
    payments: int


@dataclasses.dataclass(frozen=True)
class Projection:
    """Has one follower for each host, so that each step meets both a restarted owner and a running owner."""
    label: str
    keys: tuple
    counts_payments: bool = False

    def followers(self):
        return {f"{self.label}-{host}": key for host, key in zip(HOSTS, self.keys, strict=True)}


@dataclasses.dataclass(frozen=True)
class Release:
    projections: tuple = ()
    options: tuple = ()

    def with_options(self, *options):
        return Release(self.projections, (*self.options, *options))

    def arguments(self):
        followers = [f"{name}={key}" for projection in self.projections for name, key in projection.followers().items()]
        counts_payments = any(projection.counts_payments for projection in self.projections)
        return [f"--followers={json.dumps(followers)}", *["--counts-payments"] * counts_payments, *self.options]


class SqliteDatabase:
    def __init__(self, path):
        self.path, self.option = path, f"--sqlite={path}"

    def back_up(self, backup):
        with contextlib.closing(sqlite3.connect(self.path, timeout=PATIENCE)) as database:
            database.execute("VACUUM INTO ?", [str(backup)])

    def restore(self, backup):
        """Does the same as the shell's `.restore`."""
        with (contextlib.closing(sqlite3.connect(backup)) as source,
              contextlib.closing(sqlite3.connect(self.path, timeout=PATIENCE)) as database):
            source.backup(database)


class PostgresDatabase:
    def __init__(self, server):
        self.address = connection_string(server)
        self.option = f"--postgres={self.address}"

    def _run(self, tool, *arguments):
        """Returns false if the server has ended a deadlock between the tool and a host."""
        result = subprocess.run([f"{BINARIES}/{tool}", f"--dbname={self.address}", *arguments], capture_output=True,
                                text=True, timeout=PATIENCE)
        if result.returncode != 0 and "deadlock detected" not in result.stderr:
            raise Failure(f"{tool} has failed: {result.stderr}")
        return result.returncode == 0

    def back_up(self, backup):
        wait_until("pg_dump succeeds", lambda: self._run("pg_dump", "--format=custom", f"--file={backup}"))

    def restore(self, backup):
        wait_until("pg_restore succeeds",
                   lambda: self._run("pg_restore", "--clean", "--if-exists", "--single-transaction", backup))


class ProjectionCluster(contextlib.ExitStack):
    """Only the main thread calls it. Another thread sends the payments."""

    def __init__(self, directory, program, gossipctl, database):
        super().__init__()
        self.directory, self.program, self.gossipctl, self.database = directory, program, gossipctl, database
        self.nodes = {}
        self.releases = {}  # by host: what it has last run
        self.acknowledged = dict.fromkeys(ACCOUNTS, 0)  # payments
        self.kills = 0
        self._payments = {}  # by request id: the account
        self._responses = {}  # by request id
        self._request_ids = itertools.count(1)
        self._load_lock = threading.RLock()  # is held while the load pauses

    def launch(self, release):
        self.callback(lambda: self._kill(list(self.nodes)))
        for host in HOSTS:
            self.start(host, release)
        is_stopped = threading.Event()
        load = threading.Thread(target=self._send_payments, args=[is_stopped])
        load.start()
        self.callback(load.join)
        self.callback(is_stopped.set)

    def wait(self, description, condition):
        """Returns the first true result of `condition`."""
        def check():
            for node in self.nodes.values():
                if node.process.poll() is not None:
                    raise node.exit_failure()
            return condition()

        return wait_until(description, check, 120, 0.1)

    # -- hosts -------------------------------------------------------------------------------------------------------

    def command(self, host, release):
        options = {
            "gossip.node-id": f"n{host}",
            "gossip.bind-address": "127.0.0.1",
            "gossip.port": PORT + host,
            "gossip.seeds": json.dumps([f"127.0.0.1:{PORT + seed}" for seed in HOSTS]),
            "gossip.log-file": "stderr",
            "gossip.admin-address": f"unix:{self.directory}/n{host}.admin",
            **security_options("keyring", self.directory, f"n{host}", "127.0.0.1"),
        }
        return ["setpriv", "--pdeathsig=KILL", self.program, self.database.option, *patient_options(),
                *(f"--{name}={value}" for name, value in options.items()), *release.arguments()]

    def start(self, host, release):
        """Returns when the running hosts see each other."""
        self.releases[host] = release
        node = self.nodes[host] = Node(f"n{host}", self.command(host, release), self.directory / f"n{host}.log",
                                       self._on_output)
        self.wait(f"n{host} starts", lambda: node.members)
        self.await_members()

    def await_members(self):
        def sees_all(host):
            members = json.loads(self.control("--json", "members", host=host).stdout or "[]")
            return {member["id"] for member in members if member["status"] == "up"} == {f"n{i}" for i in self.nodes}

        self.wait("the hosts see each other", lambda: all(map(sees_all, self.nodes)))

    def kill(self, *hosts):
        self.kills += len(hosts)
        self._kill(hosts)

    def _kill(self, hosts):
        for node in [self.nodes.pop(host) for host in hosts]:
            node.process.kill()
            node.close_input()
            node.wait()

    def crash(self, host):
        self.kill(host)
        self.start(host, self.releases[host])

    def replace(self, host, release):
        self.nodes[host].close_input()
        if self.nodes[host].wait() != 0:
            raise self.nodes[host].exit_failure()
        self.start(host, release)

    def roll_out(self, release):
        for host in HOSTS:
            self.replace(host, release)

    # -- requests ----------------------------------------------------------------------------------------------------

    def _on_output(self, node, output):
        if "started" in output:
            node.members = 1
            return
        account = self._payments.pop(output["id"], None)
        if account is None:
            self._responses[output["id"]] = output
        elif "error" not in output:
            self.acknowledged[account] += 1
        del node.in_flight[output["id"]]

    def _send_payments(self, is_stopped):
        """Amounts are random, so that a lost event and a doubled event do not cancel out."""
        while not is_stopped.wait(PAYMENT_INTERVAL):
            with self._load_lock:
                nodes = [node for node in list(self.nodes.values())
                         if node.members and len(node.in_flight) < IN_FLIGHT_MAX]
                if nodes:
                    number = next(self._request_ids)
                    account = self._payments[number] = random.choice(ACCOUNTS)
                    cents = random.randrange(1, 10**9)
                    random.choice(nodes).send_request(number, f"{number} account {account} {cents}")

    def await_payments(self):
        """Waits until each account has acknowledged two further payments."""
        before = dict(self.acknowledged)
        self.wait("each account is paid", lambda: all(self.acknowledged[key] >= before[key] + 2 for key in ACCOUNTS))

    @contextlib.contextmanager
    def paused_load(self):
        with self._load_lock:
            self.wait("the payments end", lambda: not any(node.in_flight for node in self.nodes.values()))
            yield

    def read(self, entity_type, keys):
        """Returns the response of each entity, and repeats the reads that fail."""
        def attempt():
            node = next(iter(self.nodes.values()))
            numbers = [next(self._request_ids) for _ in keys]
            for number, key in zip(numbers, keys, strict=True):
                node.send_request(number, f"{number} {entity_type} {key} 0")
            self.wait("the reads end", lambda: all(number in self._responses for number in numbers))
            responses = [self._responses.pop(number) for number in numbers]
            return None if any("error" in response for response in responses) else responses

        return self.wait(f"{entity_type} {keys} can be read", attempt)

    def sum_of_states(self):
        accounts = self.read("account", ACCOUNTS)
        return Sums(*(sum(account[field] for account in accounts) for field in Sums._fields))

    def totals(self, projection):
        return [Sums(total["cents"], total["payments"]) for total in self.read("total", projection.keys)]

    # -- gossipctl ---------------------------------------------------------------------------------------------------

    def control(self, *arguments, host=None):
        address = f"unix:{self.directory}/n{min(self.nodes) if host is None else host}.admin"
        return subprocess.run([self.gossipctl, "--address", address, *map(str, arguments)], capture_output=True,
                              text=True, timeout=PATIENCE)

    def feed(self):
        """Returns the output of `gossipctl feed`, with the followers by name."""
        feed, = self.wait("gossipctl shows the feed", lambda: json.loads(self.control("--json", "feed").stdout or "[]"))
        return feed | {"followers": {follower["name"]: follower for follower in feed["followers"]}}
