#!/usr/bin/env python3
"""The traces that the shop's processes export, from the HTTP header to the commits.

usage: shop_trace_test.py PROGRAM [OPTION...]
"""

import collections
import concurrent.futures
import http.server
import json
import os
import pathlib
import sys
import threading
import unittest
import unittest.mock

from shop_client import Shop, await_equal, fill_stock, pay, place
from skipping import run_unittests

ORDERS = 200 if "CAF_GOSSIP_ALL_ROUNDS" in os.environ else 40
CALLER = "00f067aa0ba902b7"
Span = collections.namedtuple("Span", "name parent node attributes")

PLACED = "handler order (shop::placed)"
PAY = "handler order (shop::pay)"
CHARGED = "handler order (shop::charged, shop::receipt)"
COUNTED = "handler best_sellers"  # Without the signature, because the versions of CAF name a string differently.
# Pairs of a parent and a child. Retries and activations add further spans.
CHECKOUT = {(CALLER, "POST /orders/ID"), ("POST /orders/ID", "call checkout"),
            ("call checkout", "transaction checkout"), ("transaction checkout", "loans checkout"),
            ("transaction checkout", "run checkout"), ("transaction checkout", "commit checkout"),
            ("run checkout", "inbox order"), ("run checkout", PLACED), (PLACED, "commit order"),
            ("run checkout", COUNTED)}
PAYMENT_START = {("call order", "mailbox order"), ("call order", PAY), (PAY, "commit order"), (PAY, COUNTED)}
PAYMENT_END = {(PAY, "service payment"), (PAY, "inbox order"), (PAY, CHARGED), (CHARGED, "commit order"),
               (CHARGED, "inbox best_sellers"), (CHARGED, COUNTED), (COUNTED, "commit best_sellers")}
PURCHASE = {*CHECKOUT, (CALLER, "POST /orders/ID/payment"), ("POST /orders/ID/payment", "call order"),
            *PAYMENT_START, *PAYMENT_END}


def trace_id(order):
    return order.zfill(32)


def traceparent(order, is_sampled=True):
    return {"traceparent": f"00-{trace_id(order)}-{CALLER}-0{is_sampled:d}"}


def attributes_of(owner):
    return {entry["key"]: value for entry in owner["attributes"] for value in entry["value"].values()}


class Collector(http.server.BaseHTTPRequestHandler):
    def do_POST(self):
        (batch,) = json.loads(self.rfile.read(int(self.headers["Content-Length"])))["resourceSpans"]
        node = attributes_of(batch["resource"])["service.instance.id"]
        for span in batch["scopeSpans"][0]["spans"]:
            name = COUNTED if span["name"].startswith(COUNTED) else span["name"]
            self.server.traces.setdefault(span["traceId"], {})[span["spanId"]] = Span(
                name, span.get("parentSpanId"), node, attributes_of(span))
        self.wfile.write(b"HTTP/1.1 200 OK\r\nConnection: close\r\nContent-Length: 2\r\n\r\n{}")


class Traces(unittest.TestCase):
    def setUp(self):
        collector = self.enterContext(http.server.HTTPServer(("127.0.0.1", 0), Collector))
        self.traces = collector.traces = {}
        threading.Thread(target=collector.serve_forever, args=(0.05,)).start()
        self.addCleanup(collector.shutdown)
        self.enterContext(unittest.mock.patch.dict(
            os.environ, {name: value for name, value in os.environ.items() if not name.startswith("OTEL_")}, clear=True,
            OTEL_EXPORTER_OTLP_ENDPOINT=f"http://127.0.0.1:{collector.server_port}",
            OTEL_EXPORTER_OTLP_TIMEOUT="3600000", OTEL_TRACES_SAMPLER="parentbased_always_off"))
        self.shop = self.enterContext(Shop(*sys.argv[1:], "--span-ids=export"))

    def edges(self, order, node=None):
        """A parent that is not in the trace appears as its id."""
        spans = self.traces.get(trace_id(order), {}).copy()
        return {(spans[span.parent].name if span.parent in spans else span.parent, span.name)
                for span in spans.values() if node in (None, span.node)}

    def assert_only_own_spans(self, orders):
        self.assertCountEqual(list(self.traces), map(trace_id, orders))
        for order in orders:
            spans = list(self.traces[trace_id(order)].values())
            self.assertEqual({span.attributes.get("caf.entity.id", order) for span in spans
                              if span.attributes.get("caf.entity.type") in ("order", "cart")}, {order})
            self.assertEqual({span.attributes["caf.entity.id"] for span in spans if span.name == CHARGED}, {order})

    def test_each_of_many_concurrent_orders_has_its_own_spans(self):
        nodes = [self.shop.start() for _ in range(3)]
        fill_stock(nodes[0])
        start = threading.Barrier(ORDERS)

        def buy(number):
            headers = traceparent(str(number), is_sampled=number % 2) if number % 4 else None
            start.wait()
            place(nodes[number % 3], str(number), headers=headers)
            pay(nodes[(number + 1) % 3], str(number), headers=headers)

        with concurrent.futures.ThreadPoolExecutor(ORDERS) as pool:
            list(pool.map(buy, range(ORDERS)))
        traced = [str(number) for number in range(1, ORDERS, 2)]
        for order in traced:
            await_equal(lambda: PURCHASE - self.edges(order), set())
            await_equal(lambda: {parent for parent, _ in self.edges(order)} - {name for _, name in self.edges(order)},
                        {CALLER})
            # All orders share the ranking, so only the number of its turns shows a foreign span.
            self.assertEqual([span.name for span in self.traces[trace_id(order)].copy().values()].count(COUNTED), 3)
        self.assert_only_own_spans(traced)

    def test_the_steps_after_a_kill_keep_their_trace(self):
        victim = self.shop.start()
        fill_stock(victim)
        outage = pathlib.Path(self.shop.directory, "payments.down")
        outage.touch()
        orders = [str(ORDERS + number) for number in range(8)]
        traced = orders[::2]
        for order in orders:
            place(victim, order)
        for order in orders:
            self.enterContext(victim.connect()).request("POST", f"/orders/{order}/payment",
                                                        headers=traceparent(order, order in traced))
        for order in orders:
            await_equal(lambda: victim.http("GET", f"/orders/{order}")[1].get("status"), "paying")
        for order in traced:
            await_equal(lambda: (PAY, "service payment") in self.edges(order), True)
        victim.kill()
        outage.unlink()
        successor = self.shop.start("--gossip.node-id=successor")
        for order in orders:
            await_equal(lambda: successor.http("GET", f"/orders/{order}")[1].get("status"), "paid")
        for order in traced:
            await_equal(lambda: PAYMENT_END - self.edges(order, "successor"), set())
        self.assert_only_own_spans(traced)

    def test_a_malformed_header_starts_a_trace(self):
        del os.environ["OTEL_TRACES_SAMPLER"]
        self.assertEqual(self.shop.start().http("GET", "/orders/none", headers={"traceparent": "00-\xff"})[0], 404)
        await_equal(lambda: [(span.name, span.attributes) for trace in list(self.traces.values())
                             for span in list(trace.values()) if not span.parent],
                    [("GET /orders/ID", {"http.response.status_code": "404"})])


if __name__ == "__main__":
    run_unittests([])
