#!/usr/bin/python3
"""Upgrades three hosts from state version 1 to 2 under load, with a rollback halfway.

usage: rolling_upgrade_test.py LEDGER_NODE_1 LEDGER_NODE_2 [unittest arguments]

Three entity types run at once: in memory, with replicas, and on SQLite. Each response lists all entries of a ledger,
so it shows whether an acknowledged entry is lost, and whether the sums were misread."""

import collections
import contextlib
import itertools
import os
import pathlib
import sys
import tempfile
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from node_process import NodeProcess
from skipping import require_programs
from timing import backstop, patient_options

TYPES = ("memory", "replicas", "sqlite")
LEDGERS = [(name, key) for name in TYPES for key in range(30)]
ROLLED_BACK = [0, 1] if "CAF_GOSSIP_ALL_ROUNDS" in os.environ else [0]
PATIENCE = backstop(120)
ROUNDS_MIN = 100  # of requests to all ledgers, before a wait may fail; they measure the speed of the machine


class Node(NodeProcess):
    def __init__(self, command, name, directory):
        super().__init__(name, directory / f"{name}.log")
        self.launch(["setpriv", "--pdeathsig=KILL", *command, f"--gossip.node-id={name}",
                     "--gossip.actors-enabled=true", *patient_options(), "--gossip.log-file=stderr"])

    def read_line(self):
        line = super().read_line()
        assert line, f"no output; {self.describe()}"
        return line


class Cluster(contextlib.ExitStack):
    """Three hosts, and a member that only sends. `errors` has the text of each failed request."""

    def __init__(self):
        super().__init__()
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.names = (f"n{number}" for number in itertools.count())
        self.amounts = itertools.count(1)
        self.acknowledged = collections.defaultdict(list)
        self.in_doubt = collections.defaultdict(set)
        self.errors = []
        self.hosts = []

    def launch(self):
        self.sender = self.start(VERSION_1)
        self.seed = f'--gossip.seeds=["127.0.0.1:{self.sender.read_line().split()[1]}"]'
        self.hosts = [self.start_host(VERSION_1) for _ in range(3)]
        for host in self.hosts:
            host.read_line()
        self.book_until(lambda: all(self.acknowledged[ledger] for ledger in LEDGERS))
        self.errors.clear()

    def start(self, command):
        node = Node(command, next(self.names), self.directory)
        self.callback(node.kill)
        return node

    def start_host(self, program):
        return self.start([*program, self.seed, f"--sqlite={self.directory}/ledgers.db"])

    def request_all(self, amounts):
        """Sends one request to each ledger at once, and checks the responses."""
        self.sender.send("\n".join(f"{name} {key} {next(amounts)}" for name, key in LEDGERS))
        for _ in LEDGERS:
            name, key, amount, outcome, rest = self.sender.read_line().split(maxsplit=4)
            if outcome == "ok":
                self.check((name, int(key)), int(amount), *map(int, rest.split()))
            else:
                self.errors.append(rest)
                self.in_doubt[name, int(key)].add(int(amount))

    def check(self, ledger, amount, count, cents, *entries):
        self.acknowledged[ledger] += [amount] if amount else []
        assert (count, cents) == (len(entries), 100 * sum(entries)), f"{ledger} was misread: {count} {cents} {entries}"
        certain = [entry for entry in entries if entry not in self.in_doubt[ledger]]
        assert certain == self.acknowledged[ledger], f"{ledger} has {entries}, not {self.acknowledged[ledger]}"

    def book_until(self, condition):
        deadline = time.monotonic() + PATIENCE
        for rounds in itertools.count():
            self.request_all(self.amounts)
            if condition():
                return
            assert rounds < ROUNDS_MIN or time.monotonic() < deadline, f"timed out; last errors: {self.errors[-3:]}"
            time.sleep(0.05)

    def replace(self, indexes, program):
        """Restarts these hosts with another program, one after the other and under load."""
        for index in indexes:
            leaving = self.hosts[index]
            leaving.close_input()
            self.book_until(lambda: leaving.process.poll() is not None)
            assert leaving.process.returncode == 0, leaving.log.read_text()
            self.hosts[index] = self.start_host(program)
            self.book_until(lambda: has_activated(self.hosts[index]))

    def logs(self):
        return "".join(log.read_text() for log in self.directory.glob("*.log"))


def has_activated(host):
    """Has this host run an entity of each type, or tried to?"""
    log = host.log.read_text()
    return all(f"activated {name}\n" in log or f"entity {name} " in log for name in TYPES)


class RollingUpgrade(unittest.TestCase):
    def setUp(self):
        self.cluster = self.enterContext(Cluster())
        self.cluster.launch()

    def assert_whole(self):
        self.cluster.errors.clear()
        self.cluster.request_all(itertools.repeat(0))
        self.assertEqual(self.cluster.errors, [])
        self.assertNotIn("states_lost", self.cluster.logs())
        print(sum(map(len, self.cluster.acknowledged.values())), "acknowledged entries are present", file=sys.stderr)

    def test_in_two_steps_no_request_fails(self):
        cluster = self.cluster
        for old, new in (VERSION_1, VERSION_2_WRITING_1), (VERSION_2_WRITING_1, VERSION_2):
            cluster.replace(ROLLED_BACK, new)
            cluster.replace(reversed(ROLLED_BACK), old)
            cluster.replace([0, 1, 2], new)
        self.assertEqual(cluster.errors, [])
        self.assertNotIn("state_unreadable", cluster.logs())
        self.assert_whole()

    def test_in_one_step_old_hosts_keep_and_report_newer_states(self):
        cluster = self.cluster
        cluster.replace([0, 1], VERSION_2)
        cluster.replace([1, 0], VERSION_1)
        cluster.request_all(cluster.amounts)
        expected = "the state of version 2 is kept, but this host with version 1 cannot read it"
        for name in TYPES:
            self.assertRegex("".join(cluster.errors), rf"{name}: the entity \d+ .*{expected}")
            self.assertRegex(cluster.logs(), rf"state_unreadable.*entity {name} \d+: .*{expected}")
        cluster.replace([0, 1, 2], VERSION_2)
        self.assertEqual([error for error in cluster.errors if expected not in error], [])
        self.assert_whole()


if __name__ == "__main__":
    VERSION_1, VERSION_2 = [sys.argv.pop(1)], [sys.argv.pop(1)]
    VERSION_2_WRITING_1 = [*VERSION_2, "--write-version-1"]
    require_programs("setpriv")
    unittest.main()
