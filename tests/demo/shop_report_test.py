#!/usr/bin/python3
"""The shop's SQL consumer and its best sellers on PostgreSQL, while consumers, nodes and the database fail.

usage: shop_report_test.py PROGRAM GOSSIPCTL
"""

import concurrent.futures
import importlib.util
import os
import signal
import subprocess
import sys
import unittest

from driver import EXAMPLES
from processes import TIMEOUT, Node
from postgres_server import PostgresServer, connection_string, free_port, missing_postgres
from shop_client import BOOK_PRICE, YACHT_PRICE, Shop, await_equal, event_stream, fill_stock, next_event, pay, place
from skipping import run_unittests, skip_script

PROGRAM, GOSSIPCTL = sys.argv[1:]
ORDERS = 600 if "CAF_GOSSIP_ALL_ROUNDS" in os.environ else 40


class Report(unittest.TestCase):
    def setUp(self):
        self.database = self.enterContext(PostgresServer())
        self.shop = self.enterContext(Shop(PROGRAM, "--postgres=" + connection_string(self.database)))
        self.admin = f"127.0.0.1:{free_port()}"
        self.node = self.shop.start("--gossip.admin-address=" + self.admin)
        fill_stock(self.node)

    def start_consumer(self):
        consumer = Node([EXAMPLES / "shop/order_report.py", connection_string(self.database)], self.shop.directory)
        self.addCleanup(consumer.kill)
        return consumer

    def buy(self, number):
        """Returns the order's row, without its number of events."""
        order, is_declined = str(number), number % 2
        place(self.node, order, "yacht" if is_declined else "book")
        pay(self.node, order, 409 if is_declined else 200)
        return f"{order}|reserved|{YACHT_PRICE}" if is_declined else f"{order}|paid|{BOOK_PRICE}"

    def table_has(self, rows, events):
        await_equal(lambda: self.database.query("SELECT * FROM order_report ORDER BY id::int").split(),
                    [f"{row}|{events}" for row in rows])

    def test_both_read_models_are_exact_and_can_be_rebuilt(self):
        victim = self.shop.start()
        consumers = [self.start_consumer() for _ in range(3)]
        for consumer in consumers:
            consumer.expect("following")
        with concurrent.futures.ThreadPoolExecutor(4) as pool:
            purchases = [pool.submit(self.buy, number) for number in range(ORDERS)]
            purchases[ORDERS // 4].result()
            consumers.pop().kill()
            victim.kill()
            purchases[ORDERS // 2].result()
            self.database.stop(signal.SIGQUIT)
            self.database.start()
        rows = [purchase.result() for purchase in purchases]
        self.table_has(rows, events=3)

        with event_stream(self.node, "0") as stream:
            subprocess.run([GOSSIPCTL, "--address", self.admin, "entities", "delete", "order", "0"], check=True)
            self.assertEqual([next_event(stream)["status"] for _ in range(4)],
                             ["reserved", "paying", "paid", "deleted"])
        self.table_has(rows[1:], events=3)
        ranking = {"orders": ORDERS // 2, "products": [{"product": "book", "count": ORDERS // 2}]}
        previous, self.node = self.node, self.shop.start("--next-best-sellers=v2")
        previous.kill()
        await_equal(lambda: self.node.http("GET", "/best-sellers"), (200, ranking))
        node = self.shop.start("--best-sellers=v2")
        await_equal(lambda: node.http("GET", "/best-sellers"), (200, ranking))
        self.assertEqual(self.database.query("SELECT name FROM caf_gossip_followers ORDER BY name").split(),
                         ["best-sellers-v1", "best-sellers-v2", "order_report"])

        # A cursor of another history stops the consumers.
        self.database.query("UPDATE caf_gossip_followers SET stamp = stamp + 1 WHERE name = 'order_report'")
        self.assertEqual([consumer.process.wait(TIMEOUT) for consumer in consumers], [1, 1])
        self.database.query("DROP TABLE order_report")
        self.start_consumer().expect("following")
        self.table_has(rows[1:], events=0)
        row = self.buy(ORDERS)
        await_equal(lambda: self.database.query("SELECT * FROM order_report WHERE events > 0"), f"{row}|3")


if __name__ == "__main__":
    if not importlib.util.find_spec("psycopg"):
        skip_script("psycopg is missing (Debian package python3-psycopg)")
    if reason := missing_postgres():
        skip_script(reason)
    run_unittests([])
