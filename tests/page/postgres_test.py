#!/usr/bin/python3
"""The dashboard of the shop on PostgreSQL, with a follower entity and an SQL consumer.

usage: postgres_test.py SHOP GOSSIPCTL    CAF_GOSSIP_SCREENSHOTS names a directory for screenshots.
"""

import importlib.util
import os
import pathlib
import subprocess
import sys

sys.path += [str(pathlib.Path(__file__).resolve().parents[1] / directory) for directory in ("support", "demo")]
import gossipd  # noqa: E402
from browser import BrowserTest  # noqa: E402
from driver import EXAMPLES  # noqa: E402
from postgres_server import PostgresServer, connection_string, free_port, missing_postgres  # noqa: E402
from processes import Node  # noqa: E402
from shop_client import Shop, await_equal, fill_stock, place  # noqa: E402
from skipping import require_programs, run_unittests, skip_script  # noqa: E402
from timing import wait_until  # noqa: E402

SHOP, GOSSIPCTL = sys.argv[1:]
RANKING = "by-region-and-week-v12"
FOLLOWER = "best-sellers-" + RANKING


class ShopNode(gossipd.AdminNode):
    def __init__(self, shop, name):
        super().__init__(name)
        self.url = f"http://127.0.0.1:{free_port()}"
        self.shop = shop.start(f"--gossip.node-id={name}", "--gossip.admin-address=" + self.url.removeprefix("http://"))
        self.process = self.shop.process

    def control(self, *arguments):
        command = [GOSSIPCTL, "--address", self.url.removeprefix("http://"), *arguments]
        return subprocess.run(command, stdout=subprocess.PIPE, text=True, check=False).stdout

    def failing_types(self):
        return {host["kind"] for host in self.ask("/v1/entities") if host["store_failures"]}

    def types_with_old_errors(self):
        return {entry["map_key"] for entry in self.ask("/v1/state") if entry["key"] == "caf.old_errors"}


class ShopDashboard(BrowserTest):
    screenshots = os.environ.get("CAF_GOSSIP_SCREENSHOTS")

    def setUp(self):
        super().setUp()
        self.database = self.enterContext(PostgresServer())
        self.connection = connection_string(self.database)
        self.shop = self.enterContext(Shop(SHOP, "--postgres=" + self.connection, "--best-sellers=" + RANKING))
        self.node = ShopNode(self.shop, "shop-1")
        fill_stock(self.node.shop)

    def start_consumer(self):
        consumer = Node([EXAMPLES / "shop/order_report.py", self.connection], self.shop.directory)
        self.addCleanup(consumer.kill)
        consumer.expect("following")
        return consumer

    def shows_followers(self, *rows, marks=()):
        """A row has the name, the lag, and the waiting and parked events."""
        self.wait_for_rows("#followers tbody tr", lambda shown: sorted(row[:4] for row in shown) == list(rows))
        await_equal(lambda: [text.split()[-1] for text in self.texts("#followers mark")], list(marks))

    def test_marks_followers_that_are_stuck_or_stopped(self):
        consumer = self.start_consumer()
        self.browser.get(self.node.url)
        healthy = [FOLLOWER, "0", "0", "0"], ["order_report (SQL)", "0", "–", "–"]
        self.shows_followers(*healthy)

        consumer.kill()
        self.node.ask("/v1/wakeups-paused/shop-1", "PUT")
        place(self.node.shop, "1")
        await_equal(lambda: sum(follower["waiting"] for follower in self.node.ask("/v1/feed")[0]["followers"]), 1)
        self.database.query("UPDATE caf_gossip_inbox SET sent_at = sent_at - 7200000;"
                            "UPDATE caf_gossip_events SET time_ms = time_ms - 7200000")
        self.shows_followers([FOLLOWER, "0", "1", "0"], ["order_report (SQL)", "1", "–", "–"], marks=["h", "h"])
        self.check_fits("followers-stuck")
        self.assertRegex(self.node.control("feed"), rf"{FOLLOWER} .* 2 ?h")
        findings = self.node.control("doctor")
        self.assertIn(f"'{FOLLOWER}' has 1 messages waiting in its inbox, the oldest for 72", findings)
        self.assertIn("check that its SQL consumer runs", findings)

        self.node.ask("/v1/wakeups-paused/shop-1", "DELETE")
        self.start_consumer()
        self.shows_followers(*healthy)
        for name in (FOLLOWER, "order_report"):
            self.node.ask("/v1/followers/" + name, "DELETE")
        self.shows_followers([FOLLOWER, "–", "–", "–"], marks=["stopped"])
        self.check_fits("followers-stopped")
        self.assertIn(f"stopped: follower '{FOLLOWER}' gets no events", self.node.control("feed"))
        self.node.ask(f"/v1/followers/{FOLLOWER}?to=resume", "PUT")
        self.shows_followers(healthy[0])
        self.check_console()

    def test_a_new_node_reports_no_old_errors(self):
        self.database.stop()
        wait_until("a call of the store has failed", self.node.failing_types, 120, 0.1)
        self.database.start()
        wait_until("the errors are old", lambda: self.node.types_with_old_errors() == self.node.failing_types(), 300, 1)
        newcomer = ShopNode(self.shop, "shop-2")
        await_equal(lambda: (newcomer.failing_types(), newcomer.types_with_old_errors()),
                    (self.node.failing_types(),) * 2)
        self.browser.get(newcomer.url + "#findings")
        self.wait("the findings have loaded", "document.getElementById('findings')?.textContent.search('Loading') < 0")
        for findings in (*self.texts("#findings"), newcomer.control("doctor")):
            self.assertNotIn("store calls or rows failed", findings)


if __name__ == "__main__":
    require_programs("chromedriver")
    if not importlib.util.find_spec("psycopg"):
        skip_script("psycopg is missing (Debian package python3-psycopg)")
    if reason := missing_postgres():
        skip_script(reason)
    run_unittests([])
