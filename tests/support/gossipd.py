"""Nodes for tests that are written in Python."""

import http.client
import json
import os
import pathlib
import socket
import subprocess

from node_process import NodeProcess
from timing import backstop

PATIENCE = backstop(120)


class Connection(http.client.HTTPConnection):
    """A connection to "http://HOST:PORT" or "unix:PATH"."""

    def __init__(self, url):
        super().__init__(url.removeprefix("http://") if url.startswith("http:") else "localhost", timeout=PATIENCE)
        self.path = url.removeprefix("unix:") if url.startswith("unix:") else None

    def connect(self):
        if self.path is None:
            return super().connect()
        self.sock = socket.socket(socket.AF_UNIX)
        self.sock.settimeout(PATIENCE)
        self.sock.connect(self.path)


class AdminNode(NodeProcess):
    """A node with an admin endpoint at `url`, which a subclass sets. Each request shows the token."""

    def __init__(self, name, folder=None, token=None):
        super().__init__(name, folder and pathlib.Path(folder, f"{name}.errors"))
        self.headers = {"Authorization": b"Bearer " + token.encode()} if token else {}
        self.url = None

    def read(self, path, method="GET", body=None):
        if self.process.poll() is not None:
            raise RuntimeError(self.describe())
        connection = Connection(self.url)
        try:
            connection.request(method, path, body, self.headers)
            answer = connection.getresponse()
            text = answer.read().decode()
        finally:
            connection.close()
        if answer.status >= 300:
            raise RuntimeError(f"{method} {path}: {answer.status} {text}")
        return text

    def ask(self, path, method="GET", body=None):
        text = self.read(path, method, body)
        return json.loads(text) if text else None

    def members(self):
        return {one["id"] for one in self.ask("/v1/members") if one["status"] == "up"}


class Node(AdminNode):
    """A gossipd that has started. It tells its addresses as it would tell systemd."""

    def __init__(self, program, name, folder, seeds=(), options=("--gossip.port=0", "--gossip.admin-address=127.0.0.1:0"),
                 inside=(), environment=(), token=None):
        """The options have to name the file of the token."""
        super().__init__(name, folder, token)
        socket_path = f"{folder}/{name}.notify"
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as told:
            told.settimeout(PATIENCE)
            told.bind(socket_path)
            self.launch(
                [*inside, program, f"--gossip.node-id={name}", f"--gossip.seeds={json.dumps(list(seeds))}", *options],
                env={**os.environ, "NOTIFY_SOCKET": socket_path, **dict(environment)},
                stdin=subprocess.DEVNULL, stdout=subprocess.DEVNULL)
            try:
                lines = dict(line.split("=", 1) for line in told.recv(4096).decode().splitlines())
            except TimeoutError:
                self.kill()
                raise RuntimeError(f"no start was reported; {self.describe()}") from None
        os.unlink(socket_path)
        self.url = lines["STATUS"].split()[-1]
        self.address = self.ask("/v1/node")["address"]

    def stop(self):
        self.process.terminate()
        self.wait()
