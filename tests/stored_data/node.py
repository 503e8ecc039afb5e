"""A process of stored_node.cpp."""
import contextlib
import json
import pathlib
import tempfile

from gossipd import Connection
from node_process import NodeProcess
from timing import backstop, patient_options, wait_until

PATIENCE = 60  # seconds


class Node(NodeProcess):
    """A context manager. It kills the process unless `stop` was called, and prints its log after a failure."""

    patience = backstop(PATIENCE)

    def __init__(self, program, options):
        self._temporary = tempfile.TemporaryDirectory()
        self.directory = pathlib.Path(self._temporary.name)
        super().__init__(" ".join(map(str, [program, *options[:1]])), self.directory / "log")
        self.url = f"unix:{self.directory}/admin"
        self.launch(["setpriv", "--pdeathsig=KILL", program, *options, *patient_options(),
                     "--gossip.actors-enabled=true", f"--gossip.admin-address={self.url}", "--gossip.log-file=stderr"])

    def __enter__(self):
        return self

    def __exit__(self, failure, *_):
        with self._temporary:
            if failure:
                print(self.describe(), flush=True)
            self.kill()

    def await_ready(self):
        assert self.read_line() == "ready\n", "the node has not started"

    def stop(self):
        self.close_input()
        assert self.wait() == 0, "the node has not stopped cleanly"

    def attempt(self, line):
        """Returns "ok RESULT" or "error CODE CAUSE OUTCOME AWAITS_FAILOVER TEXT"."""
        self.send(line)
        return self.read_line().removesuffix("\n")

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
