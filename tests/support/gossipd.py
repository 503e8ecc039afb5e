"""Nodes for tests that are written in Python."""

import http.client
import json
import os
import pathlib
import socket
import subprocess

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


class Node:
    """A gossipd that has started. It tells its addresses as it would tell systemd."""

    def __init__(self, program, name, folder, seeds=(), options=("--gossip.port=0", "--gossip.admin-address=127.0.0.1:0"),
                 inside=(), environment=(), token=None):
        """Who asks this node shows the token. The options have to name its file."""
        self.name = name
        self.headers = {"Authorization": b"Bearer " + token.encode()} if token else {}
        socket_path = f"{folder}/{name}.notify"
        self.errors = pathlib.Path(folder, f"{name}.errors")
        with socket.socket(socket.AF_UNIX, socket.SOCK_DGRAM) as told, self.errors.open("w") as errors:
            told.settimeout(PATIENCE)
            told.bind(socket_path)
            self.process = subprocess.Popen(
                [*inside, program, f"--gossip.node-id={name}", f"--gossip.seeds={json.dumps(list(seeds))}", *options],
                env={**os.environ, "NOTIFY_SOCKET": socket_path, **dict(environment)},
                stdout=subprocess.DEVNULL, stderr=errors)
            try:
                lines = dict(line.split("=", 1) for line in told.recv(4096).decode().splitlines())
            except TimeoutError:
                self.process.kill()
                raise RuntimeError(f"{name} has not started: {self.errors.read_text()}") from None
        os.unlink(socket_path)
        self.url = lines["STATUS"].split()[-1]
        self.address = self.ask("/v1/node")["address"]

    def read(self, path, method="GET", body=None):
        if self.process.poll() is not None:
            raise RuntimeError(f"{self.name} has ended with {self.process.returncode}: {self.errors.read_text()}")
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

    def stop(self):
        self.process.terminate()
        self.process.wait(PATIENCE)
