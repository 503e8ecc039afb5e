#!/usr/bin/python3
"""Runs the manual's PostgreSQL grants and its backup commands on the shop.

usage: shop_operations_test.py PROGRAM
"""

import os
import re
import shlex
import subprocess
import sys
import unittest

from driver import EXAMPLES
from postgres_server import BINARIES, PATIENCE, PostgresServer, connection_string, missing_postgres
from shop_client import Shop, await_equal, fill_stock, pay, place
from skipping import run_unittests, skip_script

PROGRAM = sys.argv[1]


def manual_lines(page, first_word):
    text = (EXAMPLES.parent / "docs" / page).read_text("utf-8")
    return re.findall(rf"^{first_word} .*", text, re.MULTILINE)


class Operations(unittest.TestCase):
    def setUp(self):
        self.server = self.enterContext(PostgresServer())
        self.server.query("CREATE DATABASE shop")

    def run_tool(self, tool, *arguments):
        login = {"PGHOST": self.server.address, "PGPORT": str(self.server.port), "PGUSER": "postgres"}
        subprocess.run([f"{BINARIES}/{tool}", *arguments], cwd=self.server.directory, env=os.environ | login,
                       check=True, timeout=PATIENCE)

    def run_documented(self, tool):
        [command] = manual_lines("operate/stores.md", tool)
        self.run_tool(*shlex.split(command, comments=True))

    def sell(self, order, expected_orders, role="postgres"):
        """Starts a host, and follows one purchase through the feed into the ranking."""
        with Shop(PROGRAM, f"--postgres={connection_string(self.server)} dbname=shop user={role}") as shop:
            node = shop.start()
            fill_stock(node)
            place(node, order)
            pay(node, order)
            ranking = {"orders": expected_orders, "products": [{"product": "book", "count": expected_orders}]}
            await_equal(lambda: node.http("GET", "/best-sellers"), (200, ranking))

    def test_the_grants_suffice_for_a_host(self):
        self.sell("first", 1)
        self.server.query("CREATE ROLE app LOGIN")
        self.run_tool("psql", "-Xq", "-c", "".join(manual_lines("operate/postgresql.md", "GRANT")), "shop")
        self.sell("second", 2, role="app")

    def test_a_backup_restores_in_place_and_into_an_empty_database(self):
        self.sell("saved", 1)
        self.run_documented("pg_dump")
        self.sell("lost", 2)
        self.run_documented("pg_restore")
        self.sell("in-place", 2)
        self.server.query("DROP DATABASE shop WITH (FORCE)")
        self.server.query("CREATE DATABASE shop")
        self.run_documented("pg_restore")
        self.sell("empty", 2)


if __name__ == "__main__":
    if reason := missing_postgres():
        skip_script(reason)
    run_unittests([])
