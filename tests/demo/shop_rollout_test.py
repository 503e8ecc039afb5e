#!/usr/bin/env python3
"""Rolls out version 2 of the shop under load, with payments in flight.

usage: shop_rollout_test.py VERSION_1 VERSION_2 [unittest options]
"""

import collections
import concurrent.futures
import contextlib
import itertools
import os
import pathlib
import random
import sqlite3
import sys
import threading
import unittest

from processes import Cluster
from shop_client import await_equal
from timing import wait_until

VERSION_1, VERSION_2 = (os.path.abspath(sys.argv.pop(1)) for _ in range(2))
HOSTS = "abc"
PRODUCTS = [f"product{number}" for number in range(12)]
SHOPPERS = 4
ORDERS_PER_PHASE = 40
PRICE = 5
SUPPLY = 1_000_000


class Shop(Cluster):
    """The hosts, a load balancer, and shoppers. A phase ends after a number of orders."""

    def __init__(self):
        super().__init__(VERSION_1, "--http-port=0")
        self.path = pathlib.Path(self.directory)
        self.hosts = {}
        self.in_flight = collections.Counter()
        self.lock = threading.Lock()
        self.numbers = itertools.count()
        self.failures = []
        self.orders = []
        self.payments = []
        self.stock = dict.fromkeys(PRODUCTS, SUPPLY)
        self.payers = concurrent.futures.ThreadPoolExecutor(200)

    def add_host(self, name, program):
        self.command[0] = program
        self.seeds = ["--gossip.seeds=" + node.expect(r"ready at (\S+)")[1] for node in self.hosts.values()][:1]
        node = self.start(f"--gossip.node-id={name}")
        with self.lock:
            self.hosts[name] = node

    def call(self, kind, method, path, body=None, key=None):
        request = (method, path, body, key or f"key{next(self.numbers)}")
        with self.lock:
            node = random.choice(list(self.hosts.values()))
            self.in_flight[node] += 1
        try:
            status, response = node.http(*request)
        finally:
            with self.lock:
                self.in_flight[node] -= 1
        if status != 200:
            self.failures.append((kind, request, response))
        return response

    def buy(self):
        order, products = f"order{next(self.numbers)}", random.sample(PRODUCTS, 2)
        user = f"user{threading.get_ident()}"
        self.call("stock", "POST", f"/stock/{products[0]}", {"count": 1, "price": PRICE})
        self.call("stock", "GET", f"/stock/{products[1]}")
        for product in products:
            self.call("cart", "POST", f"/carts/{user}", {"product": product, "count": 1})
        self.call("checkout", "POST", f"/orders/{order}", {"user": user, "products": products})
        with self.lock:
            self.stock[products[1]] -= 1
            self.orders.append(order)
            self.payments.append(self.payers.submit(self.call, "payment", "POST", f"/orders/{order}/payment"))
        return order

    @contextlib.contextmanager
    def under_load(self):
        """The shoppers buy during the block, and for one phase afterwards."""
        is_over = threading.Event()

        def shop():
            while not is_over.wait(0.1):
                self.buy()
            for _ in range(ORDERS_PER_PHASE // SHOPPERS):
                self.buy()

        with concurrent.futures.ThreadPoolExecutor(SHOPPERS) as pool:
            shoppers = [pool.submit(shop) for _ in range(SHOPPERS)]
            try:
                yield
            finally:
                is_over.set()
            for shopper in shoppers:
                shopper.result()

    def status_of(self, order):
        return self.call("order", "GET", f"/orders/{order}").get("status")

    def upgrade(self, name):
        with self.lock:
            node = self.hosts.pop(name)
        wait_until(f"{name} has no HTTP request", lambda: not self.in_flight[node], interval=0.05)
        (self.path / "payments.down").touch()
        unpaid = [self.buy() for _ in range(6)]
        wait_until("payments are in flight", lambda: {*map(self.status_of, unpaid)} == {"paying"}, interval=0.05)
        with self.under_load():
            node.leave()
            (self.path / "payments.down").unlink()
            self.add_host(name, VERSION_2)

    def upgraded_stocks(self):
        with contextlib.closing(sqlite3.connect(self.path / "shop.db")) as database:
            # CAF 0.17 has positions instead of names.
            query = """SELECT count(*) FROM caf_gossip_json WHERE type = 'stock'
                       AND coalesce(json_extract(state, '$.restocks'), json_extract(state, '$[2]')) > 0"""
            return database.execute(query).fetchone()[0]


class Rollout(unittest.TestCase):
    def roll_out(self, order, follows_manual):
        shop = self.enterContext(Shop())
        for name in HOSTS:
            shop.add_host(name, VERSION_1)
        for product in PRODUCTS:
            shop.call("stock", "POST", f"/stock/{product}", {"count": SUPPLY, "price": PRICE})
        if not follows_manual:
            (shop.path / "new_fields").touch()
            (shop.path / "undeclared").touch()
        for name in order:
            if name == order[-1]:
                self.assertEqual(shop.upgraded_stocks() == 0, follows_manual)
            shop.upgrade(name)
        with shop.under_load():
            (shop.path / "new_fields").touch()
        for payment in shop.payments:
            payment.result()
        failures, shop.failures = shop.failures, []
        print(f"{len(shop.orders)} orders; failed calls:", dict(collections.Counter(kind for kind, *_ in failures)))
        # An old host can serve neither a stock nor a charge with a new field.
        excused = () if follows_manual else ("stock", "payment")
        self.assertEqual([failure for failure in failures if failure[0] not in excused][:5], [])
        for kind, request, _ in failures:
            shop.call(kind, *request)
        self.audit(shop)

    def audit(self, shop):
        self.assertEqual(shop.failures[:5], [])
        self.assertEqual({*map(shop.status_of, shop.orders)}, {"paid"})
        for product, available in shop.stock.items():
            self.assertEqual(shop.call("stock", "GET", f"/stock/{product}")["available"], available)
        charges = [path.read_text().split() for path in (shop.path / "payments").iterdir()]
        self.assertCountEqual([charge[:2] for charge in charges], [[order, str(2 * PRICE)] for order in shop.orders])
        self.assertIn("USD", {charge[-1] for charge in charges})
        self.assertGreater(shop.upgraded_stocks(), 0)
        await_equal(lambda: shop.call("ranking", "GET", "/best-sellers").get("orders"), len(shop.orders))

    def test_by_the_manual_lowest_id_first(self):
        self.roll_out(HOSTS, True)

    def test_by_the_manual_highest_id_first(self):
        self.roll_out(HOSTS[::-1], True)

    def test_without_precautions_lowest_id_first(self):
        self.roll_out(HOSTS, False)

    def test_without_precautions_highest_id_first(self):
        self.roll_out(HOSTS[::-1], False)


if __name__ == "__main__":
    unittest.main()
