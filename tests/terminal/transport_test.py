#!/usr/bin/env python3
"""What gossipctl sends, and what it says when a connection fails.

usage: transport_test.py GOSSIPCTL [TEST...]
"""
import itertools
import json
import os
import pathlib
import socket
import subprocess
import sys
import tempfile
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from timing import backstop  # noqa: E402

PROGRAM = sys.argv.pop(1)
TOKEN = "0123456789abcdef"


class Transport(unittest.TestCase):
    def setUp(self):
        self.directory = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))
        self.server = self.listen(("127.0.0.1", 0))
        self.address = f"127.0.0.1:{self.server.getsockname()[1]}"

    def listen(self, address, **options):
        server = self.enterContext(socket.create_server(address, **options))
        server.settimeout(backstop(60))
        return server

    def start(self, *arguments, launcher=(), **options):
        self.process = self.enterContext(subprocess.Popen(
            [*launcher, PROGRAM, "--address", self.address, *arguments], stdout=subprocess.PIPE,
            stderr=subprocess.PIPE, text=True, **options))
        self.addCleanup(self.process.kill)

    def accept(self):
        """Returns the lines of the request's header."""
        self.connection = self.enterContext(self.server.accept()[0])
        self.connection.settimeout(backstop(60))
        return self.read_header()

    def read_header(self):
        with self.connection.makefile() as lines:
            return [line.strip() for line in itertools.takewhile("\n".__ne__, lines)]

    def check_failure(self, text):
        self.assertIn(text, self.process.communicate(timeout=backstop(60))[1])
        self.assertEqual(self.process.returncode, 1)

    def token_file(self, text):
        (self.directory / "token").write_text(text)
        return f"--token-file={self.directory}/token"

    def test_the_token_goes_to_no_proxy_and_follows_no_redirect(self):
        other = self.listen(("127.0.0.1", 0))
        url = f"http://127.0.0.1:{other.getsockname()[1]}"
        self.start(self.token_file(TOKEN), "members", env={"http_proxy": url, "all_proxy": url})
        self.assertIn(f"Authorization: Bearer {TOKEN}", self.accept())
        self.connection.sendall(f"HTTP/1.1 307 X\r\nLocation: {url}\r\nContent-Length: 5\r\n\r\nmoved".encode())
        self.check_failure("moved")
        other.setblocking(False)
        self.assertRaises(BlockingIOError, other.accept)

    def test_a_path_keeps_its_dots(self):
        self.start("member", "..")
        self.assertEqual(self.accept()[0], "GET /v1/members/.. HTTP/1.1")

    def test_events_are_printed_as_they_arrive_and_outlast_the_timeout(self):
        self.start("--json", "events", "--follow")
        self.accept()
        self.connection.sendall(b"HTTP/1.1 200 OK\r\n\r\n")
        for number in range(16):
            time.sleep(1)
            self.connection.sendall(b'data: {"at": %d, "text": "event"}\n\n' % number)
            self.assertIn(f'"at":{number}', self.process.stdout.readline())
        self.connection.close()
        self.assertIn("the node has stopped", self.process.communicate(timeout=backstop(60))[1])

    def respond_with_page(self, cursor):
        body = json.dumps({"rows": [], "entities": [], "messages": [], "entries": [], "next": cursor})
        self.connection.sendall(f"HTTP/1.1 200 OK\r\nContent-Length: {len(body)}\r\n\r\n{body}".encode())

    def test_the_pages_of_a_listing_share_a_connection(self):
        for command in "data list name", "entities list name", "messages list name", "state list":
            with self.subTest(command):
                self.start("--json", *command.split())
                self.accept()
                for cursor in "1", "2":
                    self.respond_with_page(cursor)
                    self.assertIn(f"after={cursor}", " ".join(self.read_header()))
                self.respond_with_page(None)
                self.assertEqual(self.process.wait(timeout=backstop(60)), 0)

    def test_a_listing_reconnects_between_its_pages(self):
        self.start("data", "list", "name")
        self.accept()
        self.respond_with_page("1")
        self.connection.close()
        self.assertIn("after=1", self.accept()[0])
        self.respond_with_page(None)
        self.assertEqual(self.process.wait(timeout=backstop(60)), 0)

    def test_a_closed_connection_is_named(self):
        self.start("members")
        self.accept()
        self.connection.close()
        self.check_failure("the node closed the connection")

    def test_a_silent_node_is_named(self):
        self.start("members")
        self.check_failure("did not respond within 15 s")

    def test_a_missing_socket_is_named(self):
        self.address = f"unix:{self.directory}/missing"
        self.start("members")
        self.check_failure(f"cannot connect to a node at {self.address}: No such file or directory")

    def test_a_forbidden_socket_is_named(self):
        path = self.directory / "admin"
        self.listen(str(path), family=socket.AF_UNIX)
        path.chmod(0)
        self.address = f"unix:{path}"
        self.start("members", launcher=["setpriv", "--bounding-set=-dac_override"] if os.getuid() == 0 else [])
        self.check_failure("permission denied for the node at")


if __name__ == "__main__":
    unittest.main()
