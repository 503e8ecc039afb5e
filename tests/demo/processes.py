"""The processes of one example, in a temporary directory."""

import contextlib
import http.client
import json
import os
import re
import subprocess
import tempfile
import threading

TIMEOUT = 120  # seconds


class Failure(Exception):
    pass


def check(actual, expected):
    if actual != expected:
        raise Failure(f"expected {expected!r}, got {actual!r}")


class Node:
    def __init__(self, command, directory):
        self.process = subprocess.Popen(["setpriv", "--pdeathsig=KILL", *command], cwd=directory, text=True,
                                        stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=1)
        self.output = ""
        self.is_open = True
        self.changed = threading.Condition()
        self.rounds = 0
        threading.Thread(target=self._read, daemon=True).start()

    def _read(self):
        with self.process.stdout as stream:
            while self.is_open:
                line = stream.readline()
                with self.changed:
                    self.output += line
                    self.is_open = bool(line)
                    self.changed.notify_all()

    def expect(self, pattern):
        """Waits for a match in the node's output, including its past output."""
        with self.changed:
            self.changed.wait_for(lambda: re.search(pattern, self.output) or not self.is_open, TIMEOUT)
            if match := re.search(pattern, self.output):
                return match
            raise Failure(f"expected the output {pattern!r}, got:\n{self.output}")

    def run_rounds(self, count, meanwhile=lambda: None):
        self.process.stdin.write("\n" * count)
        self.rounds += count
        meanwhile()
        self.expect(f"round {self.rounds} done")

    def finish(self, summary):
        """Closes the node's input, and prints its summary."""
        self.process.stdin.close()
        print(self.expect(summary + "\n")[0], end="")
        check(self.process.wait(TIMEOUT), 0)

    def leave(self):
        self.process.terminate()
        check(self.process.wait(TIMEOUT), 0)

    def kill(self):
        self.process.kill()
        self.process.wait()
        with contextlib.suppress(BrokenPipeError):
            self.process.stdin.close()

    def connect(self):
        return contextlib.closing(http.client.HTTPConnection(self.expect(r"http://(\S+)")[1], timeout=TIMEOUT))

    def http(self, method, path, body=None, key=None):
        """Returns the status and the decoded body. A body of bytes is sent as it is."""
        with self.connect() as connection:
            connection.request(method, path, json.dumps(body) if isinstance(body, dict) else body,
                               {} if key is None else {"Idempotency-Key": key})
            response = connection.getresponse()
            return response.status, json.load(response)


class Cluster(contextlib.ExitStack):
    """Its first node is the seed of all others. At its end, all nodes are killed."""

    def __init__(self, program, *options):
        super().__init__()
        self.command = [os.path.abspath(program), *options]
        self.directory = self.enter_context(tempfile.TemporaryDirectory())
        self.seeds = []

    def start(self, *options):
        node = Node([*self.command, *self.seeds, *options], self.directory)
        self.callback(node.kill)
        address = node.expect(r"ready at (\S+)")[1]
        self.seeds = self.seeds or [f"--gossip.seeds={address}"]
        return node
