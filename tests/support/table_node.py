"""Processes of tests/tables/programs/table_node.cpp, and a test case that runs gossipctl against them."""

import json
import os
import pathlib
import socket
import subprocess
import tempfile
import unittest

from gossipd import PATIENCE, AdminNode, Connection
from timing import patient_options, wait_until


def eventually(description, condition):
    return wait_until(description, condition, seconds=120, interval=0.1)


class TableNode(AdminNode):
    """Keeps its port and its state directory across restarts."""

    def __init__(self, program, name, folder, seeds=()):
        super().__init__(name, folder)
        self.program, self.seeds = program, [seed.address for seed in seeds]
        self.state_dir = pathlib.Path(folder, name)
        # This socket holds the port without listening on it, so that no other test gets it while the node is down.
        self.reservation = socket.socket()
        self.reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        self.reservation.bind(("127.0.0.1", 0))
        self.port = self.reservation.getsockname()[1]
        self.address = f"127.0.0.1:{self.port}"

    def start(self, *options, environment=()):
        settings = {
            "node-id": self.name,
            "port": self.port,
            "seeds": json.dumps(self.seeds),
            "admin-address": "127.0.0.1:0",
            "state-dir": self.state_dir,
        }
        arguments = (f"--gossip.{key}={value}" for key, value in settings.items())
        # The node inherits that Python ignores SIGXFSZ, so a write beyond RLIMIT_FSIZE fails as on a full disk.
        self.launch(
            [self.program, *arguments, *patient_options(), *options],
            env={**os.environ, **dict(environment)},
            restore_signals=False,
        )
        admin_address = self.read_line().strip()
        if not admin_address:
            raise RuntimeError(f"no start was reported; {self.describe()}")
        self.url = f"http://{admin_address}"
        return self

    def stop(self):
        self.kill()
        self.reservation.close()

    def request(self, method, path, body=None):
        """Returns the status and the body, also of a refusal."""
        connection = Connection(self.url)
        try:
            connection.request(method, path, body)
            response = connection.getresponse()
            return response.status, response.read().decode()
        finally:
            connection.close()

    def wait_until_ready(self):
        eventually(f"{self.name} is ready", lambda: self.request("GET", "/health/ready")[0] == 200)
        return self


class TableTest(unittest.TestCase):
    """The script sets the paths of both programs."""

    table_node = gossipctl = None

    def setUp(self):
        self.folder = self.enterContext(tempfile.TemporaryDirectory())

    def node(self, name, *seeds):
        node = TableNode(self.table_node, name, self.folder, seeds)
        self.addCleanup(node.stop)
        return node

    def cluster(self, names):
        nodes = []
        for name in names:
            nodes.append(self.node(name, *nodes[:1]).start().wait_until_ready())
        for node in nodes:
            eventually(
                f"{node.name} knows all replicas",
                lambda: all(table["replicas"] == len(nodes) for table in node.ask("/v1/data")),
            )
            seats = f"\ncaf_gossip_seats {len(nodes)}\n"
            eventually(f"{node.name} knows all seats", lambda: seats in node.read("/metrics"))
        return nodes

    def run_gossipctl(self, node, *arguments):
        return subprocess.run(
            [self.gossipctl, "--address", node.url, *arguments], capture_output=True, encoding="utf-8", timeout=PATIENCE
        )

    def data(self, node, *arguments):
        """Returns the output of a `gossipctl data` that must succeed. A write gets the longest timeout."""
        if arguments and arguments[0] in ("put", "insert", "add", "erase"):
            arguments = (arguments[0], "--seconds=60", *arguments[1:])
        result = self.run_gossipctl(node, "data", *arguments)
        self.assertEqual((0, ""), (result.returncode, result.stderr), arguments)
        return result.stdout.removesuffix("\n")

    def expect_refusal(self, node, arguments, pattern, exit_code=1):
        result = self.run_gossipctl(node, "data", *arguments)
        self.assertEqual(exit_code, result.returncode, (arguments, result.stderr))
        self.assertRegex(result.stderr, pattern)

    def wait_for_value(self, node, table, key, value):
        eventually(
            f"{node.name} has {key} = {value}",
            lambda: self.run_gossipctl(node, "data", "get", table, key).stdout == value + "\n",
        )
