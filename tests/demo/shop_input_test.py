#!/usr/bin/env python3
"""The shop example, and with it CAF_GOSSIP_MAIN, under bad input and with broken clients.

usage: shop_input_test.py PROGRAM
"""

import contextlib
import subprocess
import sys
import unittest

from processes import TIMEOUT, Cluster
from shop_client import await_equal, event_stream, fill_stock, next_event, pay, place

PROGRAM = sys.argv.pop(1)
BOOK = {"product": "book", "count": 1}


class ShopInput(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.cluster = cls.enterClassContext(Cluster(PROGRAM))
        cls.node = cls.cluster.start("--http-port=0")

    @classmethod
    def tearDownClass(cls):
        with event_stream(cls.node, "none"):  # An open stream must not hold up the shutdown.
            cls.node.leave()

    def refuses(self, status, text, *request):
        with self.subTest(request=request):
            actual, body = self.node.http(*request)
            self.assertEqual(actual, status, body)
            self.assertIn(text, body["error"])

    def test_exit_codes(self):
        for option, code, text in [("--help", 0, "--http-port"), ("--gossip.prot=1", 2, "gossip.port"),
                                   ("--gossip.host-weight=heavy", 2, "expected 1 to 10000"),
                                   ("--gossip.host-weight=0", 2, "expected 1 to 10000"),
                                   ("--gossip.log-format=xml", 2, "text or json"),
                                   ("--gossip.join-retry-min=1h", 2, "gossip.join-retry-min"),
                                   ("--http-port=web", 2, "--http-port=web"),
                                   ("--span-ids=yes", 1, "omit or export"),
                                   ("--gossip.security-keyring-file=absent", 1, "absent")]:
            done = subprocess.run([*self.cluster.command, "--http-port=0", option], cwd=self.cluster.directory,
                                  text=True, capture_output=True, timeout=TIMEOUT)
            self.assertEqual(done.returncode, code, done.stderr)
            self.assertIn(text, done.stderr if code else done.stdout)

    def test_malformed_bodies(self):
        for count in (0, -1, 1.5, "1", None, 2**63, 2**64):
            self.refuses(400, "count must be an integer", "POST", "/carts/a", {**BOOK, "count": count})
        for body in (b"{", b'"\xff"'):
            self.refuses(400, "parse error", "POST", "/carts/a", body)
        self.refuses(400, "product", "POST", "/carts/a", {"count": 1})
        self.refuses(422, "product id", "POST", "/carts/a", {**BOOK, "product": "x" * 65})
        self.refuses(422, "at least one", "POST", "/orders/a", {"user": "a", "products": []})
        self.assertEqual(self.node.http("GET", "/carts/a"), (200, {"items": {}}))

    def test_unknown_resources(self):
        for path in ("/", "/carts/", "/carts/a%20b", "/carts/" + "x" * 65):
            self.refuses(404, "expected", "GET", path)
        self.refuses(404, "no order", "GET", "/orders/none")
        self.refuses(404, "no order", "POST", "/orders/none/payment")

    def test_idempotency_keys(self):
        for _ in range(2):
            self.assertEqual(self.node.http("POST", "/carts/b", BOOK, "key"), (200, {"items": {"book": 1}}))
        self.refuses(422, "different request", "POST", "/carts/b", {**BOOK, "count": 2}, "key")
        for key in ("", '""', "k" * 1025):
            self.refuses(422, "1024", "POST", "/carts/b", BOOK, key)

    def test_quoted_idempotency_keys(self):
        spellings = [("k", '"k"'), ('"a b"', "a b"), (r'"a\"\\"', 'a"\\'), ("k" * 1024, f'"{"k" * 1024}"'),
                     ("a",), ('"k',), ('k"',), ('"k"x',), ('"',), (r'"\"k\""',)]
        for count, keys in enumerate(spellings, 1):
            for key in keys:
                self.assertEqual(self.node.http("POST", "/carts/q", BOOK, key), (200, {"items": {"book": count}}), key)

    def test_last_event_ids(self):
        fill_stock(self.node)
        place(self.node, "f")
        pay(self.node, "f")
        cursor = ""
        for status in ("reserved", "paying", "paid"):
            with event_stream(self.node, "f", cursor) as stream:
                event = next_event(stream)
            self.assertEqual(event["status"], status)
            cursor = event["id"]
        for cursor in ("nonsense", "\xff", "1-1", "999999-1", "9" * 99):
            with self.subTest(cursor=cursor), event_stream(self.node, "f", cursor) as stream:
                event = next_event(stream)
                self.assertEqual((event["event"], event["id"]), ("reset", ""))
                self.assertIn("cursor", event["error"])
                self.assertNotIn(b"data", stream.read())

    def test_a_stream_asks_proxies_not_to_hold_events_back(self):
        with event_stream(self.node, "none") as stream:
            self.assertEqual(stream.headers["X-Accel-Buffering"], "no")
            self.assertIn("no-transform", stream.headers["Cache-Control"])
            self.assertIn(b":\n", [stream.readline() for _ in range(3)])  # the first heartbeat

    def test_streams_at_their_limit(self):
        def status_of_new_stream():
            with event_stream(node, "g") as stream:
                return stream.status

        node = self.enterContext(Cluster(PROGRAM)).start("--http-port=0")
        streams = [self.enterContext(event_stream(node, "g")) for _ in range(512)]
        self.assertEqual(status_of_new_stream(), 503)
        fill_stock(node)
        place(node, "g")
        self.assertEqual({next_event(stream)["status"] for stream in streams}, {"reserved"})
        streams[0].close()
        await_equal(status_of_new_stream, 200)
        node.leave()

    def test_full_cart(self):
        self.assertEqual(self.node.http("POST", "/carts/c", {**BOOK, "count": 1000})[0], 200)
        self.refuses(409, "at most 1000", "POST", "/carts/c", BOOK)

    def test_clients_that_disconnect(self):
        for _ in range(20):
            with self.node.connect() as connection:
                connection.request("POST", "/stock/d", '{"count": 1, "price": 1}', {"Idempotency-Key": "key"})
        self.assertEqual(self.node.http("POST", "/stock/d", {"count": 1, "price": 1}, "key")[1]["available"], 1)

    def test_more_silent_clients_than_connections(self):
        with contextlib.ExitStack() as silent:
            for _ in range(257):
                silent.enter_context(self.node.connect()).connect()
            self.assertEqual(self.node.http("GET", "/carts/e")[0], 200)


if __name__ == "__main__":
    unittest.main()
