#!/usr/bin/python3
"""The shop's live page in a real browser, behind a load balancer, while nodes are killed.

usage: shop_page_test.py PROGRAM [OPTION...]    CAF_GOSSIP_SCREENSHOTS names a directory for screenshots.
"""

import concurrent.futures
import contextlib
import os
import re
import select
import shutil
import socketserver
import sys
import threading
import unittest

from shop_client import DECLINED, Shop, await_equal, fill_stock, pay, place
from skipping import require_programs, run_unittests, skip_script

try:
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
except ImportError:
    skip_script("selenium is missing (Debian package python3-selenium)")

KILLS = 12 if "CAF_GOSSIP_ALL_ROUNDS" in os.environ else 2
CURSOR = re.compile(rb"(?<=last-event-id: )\S+", re.IGNORECASE)
CONTENT = """return [...document.querySelectorAll("#connection, #status, li")].map(e => e.firstChild?.textContent)"""


class Forwarder(socketserver.StreamRequestHandler):
    def handle(self):
        balancer, request = self.server, b""
        with contextlib.suppress(OSError):
            while (line := self.rfile.readline()).strip():
                request += line
            if not request or not (node := balancer.node):
                return
            is_stream = b"/events" in request
            fault = balancer.faults.pop() if is_stream and balancer.faults else None
            if fault == "bad gateway":
                return self.wfile.write(b"HTTP/1.1 502 Bad Gateway\r\nConnection: close\r\n\r\n")
            if fault == "lost cursor":
                request = CURSOR.sub(b"1-1", request)
            if is_stream and not CURSOR.search(request):
                balancer.fresh_streams += 1
            with node.connect() as upstream:
                upstream.send(request + b"\r\n")
                while (select.select([upstream.sock, self.request], [], [])[0] == [upstream.sock]
                       and (data := upstream.sock.recv(65536))):
                    self.wfile.write(data)


class LoadBalancer(socketserver.ThreadingTCPServer):
    """Forwards to `node`. Without a node, it closes each connection."""
    daemon_threads = True

    def __init__(self):
        super().__init__(("127.0.0.1", 0), Forwarder)
        self.node, self.faults, self.fresh_streams = None, [], 0
        threading.Thread(target=self.serve_forever, args=(0.05,), daemon=True).start()


class LivePage(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        options = webdriver.ChromeOptions()
        for option in ("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--window-size=640,860",
                       "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
            options.add_argument(option)
        cls.browser = webdriver.Chrome(options=options, service=Service(shutil.which("chromedriver")))
        cls.addClassCleanup(cls.browser.quit)

    def setUp(self):
        self.shop = self.enterContext(Shop(*sys.argv[1:]))
        self.balancer = self.enterContext(LoadBalancer())
        self.addCleanup(self.balancer.shutdown)
        self.addCleanup(self.browser.get, "about:blank")
        self.balancer.node = self.shop.start()
        fill_stock(self.balancer.node)

    def open(self, order):
        self.browser.get(f"http://127.0.0.1:{self.balancer.server_address[1]}/orders/{order}/live")

    def shows(self, screenshot, history, connection="live", status=None):
        await_equal(lambda: self.browser.execute_script(CONTENT), [status or history[-1], connection, *history])
        if directory := os.environ.get("CAF_GOSSIP_SCREENSHOTS"):
            self.browser.save_screenshot(f"{directory}/{screenshot}.png")

    def kill_serving_node(self):
        node, self.balancer.node = self.balancer.node, None
        node.kill()

    def test_updates_during_an_outage_arrive_afterwards(self):
        self.open("17")
        self.shows("no_order", [], status="there is no order 17")
        for order in ("1", "17", "170"):
            place(self.balancer.node, order)
        self.shows("reserved", ["reserved"])
        self.kill_serving_node()
        node = self.shop.start()
        pay(node, "17")
        node.kill()
        self.shows("outage", ["reserved"], "reconnecting")
        self.balancer.node = self.shop.start()
        self.shows("paid", ["reserved", "paying", "paid"])
        self.assertEqual(self.balancer.fresh_streams, 1)

    def test_no_update_is_missed_or_repeated_while_each_node_is_killed(self):
        place(self.balancer.node, "18", "yacht")
        self.open("18")
        history = ["reserved"]
        self.shows("kills", history)
        with concurrent.futures.ThreadPoolExecutor(1) as customer:
            for _ in range(KILLS):
                successor = self.shop.start()
                payments = [customer.submit(pay, successor, "18", 409) for _ in range(3)]
                payments[0].result()
                self.kill_serving_node()
                self.balancer.node = successor
                for payment in payments:
                    payment.result()
                    history += DECLINED
                self.shows("kills", history)
        self.assertEqual(self.balancer.fresh_streams, 1)

    def test_the_page_starts_over_if_it_cannot_resume(self):
        place(self.balancer.node, "19", "yacht")
        self.open("19")
        self.shows("started_over", ["reserved"])
        for count, fault in enumerate(("bad gateway", "lost cursor"), 1):
            self.kill_serving_node()
            self.balancer.faults.append(fault)
            self.balancer.node = self.shop.start()
            pay(self.balancer.node, "19", 409)
            self.shows("started_over", ["reserved", *DECLINED * count])
            self.assertEqual(self.balancer.fresh_streams, 1 + count)


if __name__ == "__main__":
    require_programs("chromedriver")
    run_unittests([])
