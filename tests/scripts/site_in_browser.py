#!/usr/bin/python3
"""Uses the built manual in Chromium. scripts/check_site runs this.

usage: site_in_browser.py SITE_DIR
"""

import http.server
import pathlib
import re
import shutil
import sys
import threading
import unittest

from selenium import webdriver
from selenium.webdriver.chrome.service import Service
from selenium.webdriver.common.by import By
from selenium.webdriver.support.wait import WebDriverWait

BACKSTOP_SECONDS = 300


class SiteHandler(http.server.SimpleHTTPRequestHandler):
    def __init__(self, *arguments):
        super().__init__(*arguments, directory=sys.argv[1])

    def log_message(self, *_):
        pass


class Site(unittest.TestCase):
    @classmethod
    def setUpClass(cls):
        cls.server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), SiteHandler)
        threading.Thread(target=cls.server.serve_forever, daemon=True).start()
        cls.addClassCleanup(cls.server.server_close)
        cls.addClassCleanup(cls.server.shutdown)
        options = webdriver.ChromeOptions()
        for option in ("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--window-size=1400,1000",
                       "--no-proxy-server", "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.0.0.1"):
            options.add_argument(option)
        options.set_capability("goog:loggingPrefs", {"browser": "SEVERE"})
        cls.browser = webdriver.Chrome(options=options, service=Service(shutil.which("chromedriver")))
        cls.addClassCleanup(cls.browser.quit)

    def tearDown(self):
        """A request to another host violates the content security policy, which the browser logs."""
        self.assertEqual(self.browser.get_log("browser"), [])

    def open(self, page):
        self.browser.get(f"http://127.0.0.1:{self.server.server_port}/{page}")

    def find(self, selector):
        wait = WebDriverWait(self.browser, BACKSTOP_SECONDS)
        return wait.until(lambda browser: browser.find_element(By.CSS_SELECTOR, selector), selector)

    def test_search_finds_a_function(self):
        self.open("index.html?q=send_durable")
        self.find(".md-search-result__link[href*='guide/durable-messages']")

    def test_a_tab_shows_the_other_version(self):
        self.open("start/caf-versions.html")
        self.assertNotIn("gossip {", self.find(".tabbed-set").text)
        self.find(".tabbed-labels label:nth-child(2)").click()
        self.assertIn("gossip {", self.find(".tabbed-set").text)

    def test_the_front_pages_name_the_version(self):
        for page in "index.html", "repository/index.html":
            self.open(page)
            version = re.search(r"caf_gossip (\d+\.\d+\.\d+)", self.browser.title)[1]
            self.assertIn(f"version {version}.", self.find("article").text)

    def test_the_dark_theme_reaches_the_figures(self):
        self.open("index.html")
        self.addCleanup(self.browser.execute_script, "localStorage.clear()")
        figure = self.find("img[src$='.svg']")
        self.assertNotEqual(figure.value_of_css_property("color-scheme"), "dark")
        self.find("label[title='Switch to the dark theme']").click()
        self.assertEqual(figure.value_of_css_property("color-scheme"), "dark")

    def test_no_code_runs_out_of_its_column(self):
        """The blocks of all pages go into the column of one page, because loading each page takes long."""
        site = pathlib.Path(sys.argv[1])
        pages = [path for path in site.rglob("*.html") if "repository" not in path.relative_to(site).parts]
        blocks = [block for page in [*pages, site / "repository/index.html"]
                  for block in re.findall(r"(?s)<pre>.*?</pre>", page.read_text("utf-8"))]
        self.assertGreater(len(blocks), 100)
        self.open("guide/entities.html")
        too_wide = self.browser.execute_script("""
            const article = document.querySelector("article");
            article.innerHTML = arguments[0].join("");
            return [...article.querySelectorAll("pre > code")]
                .filter(code => code.scrollWidth > code.clientWidth)
                .map(code => code.textContent.split("\\n").sort((a, b) => b.length - a.length)[0]);""", blocks)
        self.assertEqual(too_wide, [])

    def test_the_policy_refuses_another_origin(self):
        self.open("index.html")
        self.browser.execute_async_script("fetch(arguments[0]).catch(() => {}).then(arguments[1])",
                                          f"http://localhost:{self.server.server_port}/")
        self.assertIn("Content Security Policy", str(self.browser.get_log("browser")))


if __name__ == "__main__":
    unittest.main(argv=sys.argv[:1])
