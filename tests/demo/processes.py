"""The processes of one example, in a temporary directory."""

import contextlib
import http.client
import json
import os
import pathlib
import re
import sys
import tempfile
import threading

sys.path.insert(0, str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from node_process import NodeProcess  # noqa: E402
from timing import backstop  # noqa: E402

TIMEOUT = backstop(120)  # seconds without progress
# A slow node must not be declared dead or cut its handoff short. A killed node refuses connections, so its
# death needs none of these timers.
PATIENT_TIMERS = [f"--gossip.{name}={min(round(TIMEOUT / 2), 3600)}s"
                  for name in ("suspicion-timeout", "suspicion-timeout-min", "leave-timeout")]


class Failure(Exception):
    pass


def check(actual, expected):
    if actual != expected:
        raise Failure(f"expected {expected!r}, got {actual!r}")


def show(label, actual, expected):
    """Prints a result beside the expected value, and fails if they differ."""
    print(f"  {label:<54} {actual!s:<14} expected {expected!s:<14} {'ok' if actual == expected else 'FAILED'}")
    if actual != expected:
        raise Failure(f"{label}: expected {expected!r}, got {actual!r}")


class Node(NodeProcess):
    def __init__(self, command, directory):
        super().__init__(pathlib.Path(command[0]).name)
        self.output = ""
        self.is_open = True
        self.changed = threading.Condition()
        self.rounds = 0
        self.launch(["setpriv", "--pdeathsig=KILL", *command], cwd=directory)

    def on_line(self, line):
        with self.changed:
            self.output += line
            self.is_open = bool(line)
            self.changed.notify_all()

    def expect(self, pattern, start=0):
        """Waits for a match in the node's output, including its past output. Each line counts as progress."""
        with self.changed:
            while not (match := re.search(pattern, self.output[start:])):
                if not self.is_open or not self.changed.wait(TIMEOUT):
                    raise Failure(f"expected the output {pattern!r}, got:\n{self.output}")
            return match

    def execute(self, command):
        """Enters a line, and returns the response that follows an arrow."""
        start = len(self.output)
        self.send(command)
        return self.expect("-> (.*)\n", start)[1]

    def run_rounds(self, count, meanwhile=lambda: None):
        for _ in range(count):
            self.send("")
        self.rounds += count
        meanwhile()
        self.expect(f"round {self.rounds} done")

    @contextlib.contextmanager
    def summary(self, pattern):
        """Closes the node's input, yields the numbers that the pattern captures, and then checks the exit code."""
        self.close_input()
        yield [int(number) for number in self.expect(pattern + "\n").groups()]
        check(self.wait(), 0)

    def leave(self):
        self.process.terminate()
        check(self.wait(), 0)

    def connect(self):
        return contextlib.closing(http.client.HTTPConnection(self.expect(r"http://(\S+)")[1], timeout=TIMEOUT))

    def http(self, method, path, body=None, key=None, headers=None):
        """Returns the status and the decoded body. A body of bytes is sent as it is."""
        with self.connect() as connection:
            connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                               (headers or {}) | ({} if key is None else {"Idempotency-Key": key}))
            response = connection.getresponse()
            return response.status, json.load(response)


class Cluster(contextlib.ExitStack):
    """Its first node is the seed of all others. At its end, all nodes are killed."""

    def __init__(self, program, *options):
        super().__init__()
        self.command = [os.path.abspath(program), *PATIENT_TIMERS, *options]
        self.directory = self.enter_context(tempfile.TemporaryDirectory())
        self.seeds = []

    def start(self, *options, banner="ready at"):
        node = Node([*self.command, *self.seeds, *options], self.directory)
        self.callback(node.kill)
        address = node.expect(banner + r" (\S+)")[1]
        self.seeds = self.seeds or [f"--gossip.seeds={address}"]
        return node
