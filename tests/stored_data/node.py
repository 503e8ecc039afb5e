"""A process of stored_node.cpp."""
import contextlib
import json
import pathlib
import subprocess
import tempfile

from gossipd import Connection
from line_reader import LineReader
from timing import backstop, patient_options, wait_until

PATIENCE = 60  # seconds


class Node(contextlib.ExitStack):
    """A context manager. It kills the process unless `stop` was called, and prints its log after a failure."""

    def __init__(self, program, options):
        super().__init__()
        self.directory = pathlib.Path(self.enter_context(tempfile.TemporaryDirectory()))
        self.log = self.directory / "log"
        self.url = f"unix:{self.directory}/admin"
        with self.log.open("w") as log:
            self.process = self.enter_context(subprocess.Popen(
                ["setpriv", "--pdeathsig=KILL", program, *options, *patient_options(), "--gossip.actors-enabled=true",
                 f"--gossip.admin-address={self.url}", "--gossip.log-file=stderr"],
                stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, encoding="utf-8"))
        self.push(self._end)
        self.output = LineReader(self.process.stdout, backstop(PATIENCE))

    def _end(self, failure, *_):
        self.process.kill()
        if failure:
            print(f"the log of {self.process.args[2:4]}:\n{self.log.read_text('utf-8')}", flush=True)

    def await_ready(self):
        assert self.output.read_line() == "ready\n", "the node has not started"

    def stop(self):
        self.process.stdin.close()
        assert self.process.wait(backstop(PATIENCE)) == 0, "the node has not stopped cleanly"

    def attempt(self, line):
        """Returns "ok RESULT" or "error CODE CAUSE OUTCOME AWAITS_FAILOVER TEXT"."""
        print(line, file=self.process.stdin, flush=True)
        return self.output.read_line().removesuffix("\n")

    def run(self, line):
        response = self.attempt(line)
        assert response.startswith("ok "), f"{line}: {response or 'no response'}"
        return response.removeprefix("ok ")

    def call(self, request, key="-"):
        return self.run(f"call {key} {request}")

    def admin(self, path, method="GET"):
        with contextlib.closing(Connection(self.url)) as connection:
            connection.request(method, path)
            response = connection.getresponse()
            text = response.read().decode()
        assert response.status < 300, f"{method} {path}: {text}"
        return json.loads(text)

    def work(self):
        """What the handlers and the provider have logged."""
        lines = self.log.read_text("utf-8").split("\n")[:-1]
        return [line.removeprefix("work: ") for line in lines if line.startswith("work: ")]

    def await_work(self, *lines):
        """Sends nothing, so the node must find the work in the store by itself."""
        for line in lines:
            wait_for(f"the node logs '{line}'", lambda: line in self.work())


def wait_for(description, condition):
    return wait_until(description, condition, PATIENCE, interval=0.05)
