"""Tests that use the dashboard in Chromium."""

import json
import shutil
import tempfile
import time
import unittest
import urllib.parse

from gossipd import PATIENCE
from skipping import skip_script

try:
    from selenium import webdriver
    from selenium.webdriver.chrome.service import Service
    from selenium.webdriver.common.by import By
    from selenium.webdriver.common.keys import Keys
    from selenium.webdriver.support.ui import WebDriverWait
except ImportError:
    skip_script("selenium is missing (Debian package python3-selenium)")

__all__ = ["BrowserTest", "By", "Keys", "WebDriverWait", "webdriver"]

# The text of the cells of the rows that a selector finds.
ROWS = "return [...document.querySelectorAll(arguments[0])].map(row => [...row.cells].map(cell => cell.textContent))"

# The tables that hide columns beyond their right edge.
WIDE_TABLES = """
return [...document.querySelectorAll(".table")]
  .filter(box => box.scrollWidth > box.clientWidth + 1).map(box => box.textContent);
"""


class BrowserTest(unittest.TestCase):
    screenshots = None  # a directory

    @classmethod
    def setUpClass(cls):
        options = webdriver.ChromeOptions()
        for option in ("--headless=new", "--no-sandbox", "--disable-dev-shm-usage", "--hide-scrollbars",
                       "--window-size=1280,1100"):
            options.add_argument(option)
        options.set_capability("goog:loggingPrefs", {"browser": "ALL"})
        cls.browser = webdriver.Chrome(options=options, service=Service(shutil.which("chromedriver")))
        cls.addClassCleanup(cls.browser.quit)
        cls.browser.set_script_timeout(PATIENCE)
        cls.blank_tab = cls.browser.current_window_handle

    def setUp(self):
        """Each test has its own tabs, and its nodes' ports give it its own origins."""
        self.folder = self.enterContext(tempfile.TemporaryDirectory())
        self.browser.switch_to.new_window("tab")
        self.browser.get_log("browser")  # discards the lines of earlier tests

    def tearDown(self):
        for tab in set(self.browser.window_handles) - {self.blank_tab}:
            self.browser.switch_to.window(tab)
            self.browser.close()
        self.browser.switch_to.window(self.blank_tab)

    def wait(self, what, script):
        WebDriverWait(self.browser, PATIENCE, 0.1).until(lambda page: page.execute_script(f"return {script}"), what)

    def rows(self, selector):
        return self.browser.execute_script(ROWS, selector)

    def texts(self, selector):
        script = "return [...document.querySelectorAll(arguments[0])].map(node => node.textContent)"
        return self.browser.execute_script(script, selector)

    def wait_for_rows(self, selector, condition):
        deadline = time.monotonic() + PATIENCE
        while not condition(rows := self.rows(selector)):
            self.assertLess(time.monotonic(), deadline, f"{selector}: {rows}")
            time.sleep(0.1)
        return rows

    def wait_for_text(self, selector, text):
        self.wait(f"{selector} shows '{text}'",
                  f"document.querySelector({json.dumps(selector)})?.textContent.includes({json.dumps(text)})")

    def go(self, view, **parameters):
        self.browser.execute_script("location.hash = arguments[0]", f"{view}?{urllib.parse.urlencode(parameters)}")

    def find(self, selector, text=""):
        script = """return [...document.querySelectorAll(arguments[0])]
                      .find(node => node.textContent.includes(arguments[1]))"""
        return WebDriverWait(self.browser, PATIENCE, 0.1).until(
            lambda page: page.execute_script(script, selector, text), f"{selector} with '{text}'")

    def press(self, selector, text=""):
        """Uses the keyboard, which cannot miss a control that another panel has just moved."""
        self.find(selector, text).send_keys(Keys.ENTER)

    def resize(self, width, height):
        self.browser.execute_cdp_cmd("Emulation.setDeviceMetricsOverride",
                                     {"width": width, "height": height, "deviceScaleFactor": 1, "mobile": False})

    def page_size(self):
        return self.browser.execute_script(
            "return [document.documentElement.scrollWidth, document.documentElement.scrollHeight]")

    def save_screenshot(self, name):
        if self.screenshots:
            self.wait("all panels have loaded", "!document.getElementById('view').textContent.includes('Loading')")
            self.browser.save_screenshot(f"{self.screenshots}/{name}.png")

    def check_console(self):
        self.assertEqual([], [line["message"] for line in self.browser.get_log("browser") if line["level"] == "SEVERE"])

    def check_fits(self, name):
        """Nothing is beyond the right edge, on a phone and on a laptop."""
        for width in (390, 1280):
            self.resize(width, 800)
            self.save_screenshot(f"{name}-{width}")
            self.assertEqual(([], width), (self.browser.execute_script(WIDE_TABLES), self.page_size()[0]))
