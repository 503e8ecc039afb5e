#!/usr/bin/env python3
"""Exports the spans of a real node to HTTP servers that work, fail or hang.

usage: otlp_test.py EXPORTING_NODE [TEST...]
"""
import http.client
import http.server
import json
import os
import pathlib
import re
import socket
import subprocess
import sys
import tempfile
import threading
import time
import unittest

sys.path.append(str(pathlib.Path(__file__).resolve().parents[1] / "support"))
from timing import backstop, wait_until  # noqa: E402

PROGRAM = sys.argv.pop(1)
HOUR = "3600000"
# The spans request, load, mailbox and handler. Later requests have no load.
FIRST_SPANS = 4
FLUSH_LIMIT = 0.75  # seconds that a shutdown waits for the collector


def response(status, body="{}", fields=""):
    return f"HTTP/1.1 {status} X\r\n{fields}Content-Length: {len(body)}\r\n\r\n{body}".encode()


class Receiver(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        self.body = self.rfile.read(int(self.headers["Content-Length"]))
        self.arrival = time.monotonic()
        self.server.posts.append(self)
        self.wfile.write(self.server.responses.pop(0) if self.server.responses else response(200))


class NodeTest(unittest.TestCase):
    def start_collector(self, *responses):
        self.collector = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Receiver))
        self.collector.posts, self.collector.responses = [], list(responses)
        threading.Thread(target=self.collector.serve_forever, args=(0.01,)).start()
        self.addCleanup(self.collector.shutdown)
        return self.collector.server_port

    def silent_port(self, listens):
        silent = self.enterContext(socket.socket())
        silent.bind(("127.0.0.1", 0))
        if listens:
            silent.listen()
        return silent.getsockname()[1]

    def start_node(self, port, **variables):
        """By default the spans of the first request are one batch."""
        variables = {"EXPORTER_OTLP_ENDPOINT": f"http://127.0.0.1:{port}", "EXPORTER_OTLP_TIMEOUT": HOUR,
                     "BSP_SCHEDULE_DELAY": HOUR, "BSP_MAX_EXPORT_BATCH_SIZE": FIRST_SPANS, **variables}
        environment = {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}
        environment.update({f"OTEL_{name}": str(value) for name, value in variables.items()})
        self.errors = self.enterContext(tempfile.TemporaryFile("w+"))
        self.node = self.enterContext(subprocess.Popen(
            [PROGRAM, "--gossip.node-id=a", "--gossip.bind-address=127.0.0.1", "--gossip.port=0",
             "--gossip.admin-address=127.0.0.1:0"],
            stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=self.errors, text=True, env=environment))
        self.addCleanup(self.node.kill)
        self.admin = self.node.stdout.readline().strip()
        self.assertRegex(self.admin, r"^127\.0\.0\.1:\d+$")

    def request(self, traceparent="", tracestate="", baggage=""):
        print(traceparent, tracestate, baggage, sep="\n", file=self.node.stdin, flush=True)
        return {name: self.node.stdout.readline().strip() for name in ("traceparent", "tracestate", "baggage")}

    def counters(self):
        connection = http.client.HTTPConnection(self.admin)
        connection.request("GET", "/metrics")
        text = connection.getresponse().read().decode()
        connection.close()
        return tuple(int(re.search(rf"^caf_gossip_tracing_spans_{name}_total (\d+)", text, re.M)[1])
                     for name in ("exported", "dropped"))

    def await_counted(self, spans=FIRST_SPANS):
        wait_until(f"{spans} spans are counted", lambda: sum(self.counters()) >= spans, 60, 0.02)
        return self.counters()

    def stop_node(self):
        self.node.stdin.close()
        self.assertEqual(self.node.wait(backstop(60)), 0)
        self.errors.seek(0)
        return self.errors.read()


class Export(NodeTest):
    def test_a_batch_has_the_configured_headers_and_resource(self):
        self.start_node(self.start_collector(), EXPORTER_OTLP_HEADERS="Authorization=Basic%20YQ==, x-a=b",
                        SERVICE_NAME="shop", RESOURCE_ATTRIBUTES="service.name=other,zone=a%2Cb")
        self.request(f"00-{'1' * 32}-{'2' * 16}-00")
        self.request(f"00-{'3' * 32}-{'4' * 16}-01", "a=b")
        self.request("malformed")
        self.request()
        self.await_counted(8)
        post = self.collector.posts[0]
        self.assertEqual([post.path, *map(post.headers.get, ("Content-Type", "Authorization", "x-a"))],
                         ["/v1/traces", "application/json", "Basic YQ==", "b"])
        [source] = json.loads(post.body.decode())["resourceSpans"]
        self.assertEqual({entry["key"]: entry["value"]["stringValue"] for entry in source["resource"]["attributes"]},
                         {"service.name": "shop", "service.instance.id": "a", "zone": "a,b"})
        span = next(span for span in source["scopeSpans"][0]["spans"] if span["name"] == "request")
        self.assertEqual([span[field] for field in ("traceId", "parentSpanId", "traceState", "kind", "status")],
                         ["3" * 32, "4" * 16, "a=b", 2, {"code": 2, "message": "cut \ufffd"}])

    def test_the_shutdown_sends_an_incomplete_batch(self):
        def export_at_shutdown():
            self.start_node(self.start_collector(), BSP_MAX_EXPORT_BATCH_SIZE=512)
            self.request()
            self.assertEqual(self.collector.posts, [])
            begun = time.monotonic()
            errors = self.stop_node()
            if not self.collector.posts:
                self.assertGreaterEqual(time.monotonic() - begun, FLUSH_LIMIT)
                self.assertIn("dropped", errors)
            return self.collector.posts

        # No setting lengthens the flush, so a stalled machine needs another node.
        [post] = wait_until("a shutdown exports its spans", export_at_shutdown, 120, 0)
        [source] = json.loads(post.body.decode())["resourceSpans"]
        self.assertEqual(len(source["scopeSpans"][0]["spans"]), FIRST_SPANS)

    def test_temporary_failures_are_retried(self):
        self.start_node(self.start_collector(response(429, fields="Retry-After: 1\r\n"), b"", response(503)))
        self.request()
        self.assertEqual(self.await_counted(), (FIRST_SPANS, 0))
        posts = self.collector.posts
        self.assertEqual([post.body for post in posts], [posts[0].body] * 4)
        self.assertGreaterEqual(posts[1].arrival - posts[0].arrival, 1)

    def test_rejected_spans_are_counted_and_not_retried(self):
        partial = '{"partialSuccess": {"rejectedSpans": %s}}'
        chunked = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n2\r\n{}\r\n0\r\n\r\n"
        rejections = [response(401, "wrong token"), response(500), b"\0\0\6\4 is no HTTP/1.1\r\n\r\n",
                      response(200, partial % '"1"'), response(200, partial % 99),
                      b"HTTP/1.1 200 OK\r\nContent-Length: 1048577\r\n\r\n"]
        successes = [response(200, partial % "[]"), response(202, ""), chunked, b"HTTP/1.0 200 OK\r\n\r\nok"]
        self.start_node(self.start_collector(*rejections, *successes), BSP_MAX_EXPORT_BATCH_SIZE=1)
        for _ in range(3):
            self.request()
        self.assertEqual(self.await_counted(10), (len(successes), len(rejections)))
        self.assertEqual(len(self.collector.posts), 10)
        self.assertIn("status 401 wrong token", self.stop_node())

    def test_a_missing_or_hanging_collector_delays_neither_requests_nor_the_shutdown(self):
        for listens in (False, True):
            self.start_node(self.silent_port(listens), BSP_MAX_QUEUE_SIZE=8)
            for _ in range(100):
                self.request()
            self.assertEqual(self.await_counted(301 - 8 - FIRST_SPANS)[0], 0)
            self.assertEqual(sum(map(int, re.findall(r"dropped (\d+) span", self.stop_node()))), 301)

    def test_a_timeout_drops_the_batch(self):
        self.start_node(self.silent_port(True), EXPORTER_OTLP_TIMEOUT=50)
        self.request()
        self.assertEqual(self.await_counted(), (0, FIRST_SPANS))
        self.assertIn("timed out", self.stop_node())

    def test_an_unsupported_protocol_is_reported(self):
        self.start_node(self.start_collector(), EXPORTER_OTLP_PROTOCOL="grpc")
        self.request()
        self.assertIn("OTEL_EXPORTER_OTLP_PROTOCOL=grpc is not supported", self.stop_node())
        self.assertEqual(self.collector.posts, [])


if __name__ == "__main__":
    unittest.main()
